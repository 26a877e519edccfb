<?xml version="1.0" encoding="UTF-8"?>
<!-- Another registry's deposit. It lacks the registrant of birch.example and the host ns.elsewhere.test. -->
<deposit type="FULL" id="1" xmlns="urn:ietf:params:xml:ns:rde-1.0"
  xmlns:x="urn:ietf:params:xml:ns:rdeHeader-1.0"
  xmlns:d="urn:ietf:params:xml:ns:rdeDomain-1.0"
  xmlns:h="urn:ietf:params:xml:ns:rdeHost-1.0"
  xmlns:c="urn:ietf:params:xml:ns:rdeContact-1.0"
  xmlns:r="urn:ietf:params:xml:ns:rdeRegistrar-1.0"
  xmlns:n="urn:ietf:params:xml:ns:rdeNNDN-1.0"
  xmlns:domain="urn:ietf:params:xml:ns:domain-1.0"
  xmlns:contact="urn:ietf:params:xml:ns:contact-1.0">
  <watermark>2019-10-16T00:00:00Z</watermark>
  <rdeMenu>
    <version>1.0</version>
    <objURI>urn:ietf:params:xml:ns:rdeDomain-1.0</objURI>
    <objURI>urn:ietf:params:xml:ns:rdeHost-1.0</objURI>
    <objURI>urn:ietf:params:xml:ns:rdeContact-1.0</objURI>
    <objURI>urn:ietf:params:xml:ns:rdeRegistrar-1.0</objURI>
    <objURI>urn:ietf:params:xml:ns:rdeNNDN-1.0</objURI>
  </rdeMenu>
  <contents>
    <x:header>
      <x:tld>example</x:tld>
      <x:count uri="urn:ietf:params:xml:ns:rdeDomain-1.0">2</x:count>
      <x:count uri="urn:ietf:params:xml:ns:rdeHost-1.0">1</x:count>
      <x:count uri="urn:ietf:params:xml:ns:rdeContact-1.0">1</x:count>
      <x:count uri="urn:ietf:params:xml:ns:rdeRegistrar-1.0">1</x:count>
      <x:count uri="urn:ietf:params:xml:ns:rdeNNDN-1.0">1</x:count>
    </x:header>
    <d:domain>
      <d:name>birch.example</d:name>
      <d:roid>D1-OLD</d:roid>
      <d:status s="ok"/>
      <d:registrant>nobody</d:registrant>
      <d:contact type="admin">mara</d:contact>
      <d:contact type="tech">mara</d:contact>
      <d:ns><domain:hostObj>ns.birch.example</domain:hostObj><domain:hostObj>ns.elsewhere.test</domain:hostObj></d:ns>
      <d:clID>oldreg</d:clID>
      <d:crRr client="clerk">oldreg</d:crRr>
      <d:crDate>2012-06-01T08:30:00Z</d:crDate>
      <d:exDate>2022-06-01T08:30:00Z</d:exDate>
    </d:domain>
    <d:domain>
      <d:name>alder.example</d:name>
      <d:roid>D2-OLD</d:roid>
      <d:status s="inactive"/>
      <d:registrant>mara</d:registrant>
      <d:clID>oldreg</d:clID>
      <d:crRr>oldreg</d:crRr>
      <d:crDate>2015-02-01T12:00:00Z</d:crDate>
      <d:exDate>2021-02-01T12:00:00Z</d:exDate>
    </d:domain>
    <h:host>
      <h:name>ns.birch.example</h:name>
      <h:roid>H1-OLD</h:roid>
      <h:status s="ok"/>
      <h:status s="linked"/>
      <h:addr ip="v4">192.0.2.53</h:addr>
      <h:addr ip="v6">2001:db8::53</h:addr>
      <h:clID>oldreg</h:clID>
    </h:host>
    <c:contact>
      <c:id>mara</c:id>
      <c:roid>C1-OLD</c:roid>
      <c:status s="linked"/>
      <c:status s="clientUpdateProhibited"/>
      <c:postalInfo type="int">
        <contact:name>Mara Holm</contact:name>
        <contact:org>Birch Ltd</contact:org>
        <contact:addr>
          <contact:street>1 Mill Lane</contact:street>
          <contact:street>Back Yard</contact:street>
          <contact:city>Town</contact:city>
          <contact:sp>North</contact:sp>
          <contact:pc>1234</contact:pc>
          <contact:cc>NO</contact:cc>
        </contact:addr>
      </c:postalInfo>
      <c:voice x="7">+47.5550100</c:voice>
      <c:email>mara@birch.example</c:email>
      <c:clID>oldreg</c:clID>
      <c:trDate>2018-03-04T05:06:00Z</c:trDate>
      <c:disclose flag="0"><contact:voice/><contact:email/></c:disclose>
    </c:contact>
    <r:registrar>
      <r:id>oldreg</r:id>
      <r:name>Old Registrar</r:name>
      <r:gurid>9990</r:gurid>
    </r:registrar>
    <n:NNDN>
      <n:aName>oak.example</n:aName>
      <n:nameState>withheld</n:nameState>
    </n:NNDN>
  </contents>
</deposit>
