<?xml version="1.0" encoding="UTF-8"?>
<!-- What changed since full-xml.xml. -->
<deposit type="DIFF" id="2" prevId="1" xmlns="urn:ietf:params:xml:ns:rde-1.0"
  xmlns:x="urn:ietf:params:xml:ns:rdeHeader-1.0"
  xmlns:d="urn:ietf:params:xml:ns:rdeDomain-1.0">
  <watermark>2019-10-17T00:00:00Z</watermark>
  <rdeMenu>
    <version>1.0</version>
    <objURI>urn:ietf:params:xml:ns:rdeDomain-1.0</objURI>
    <objURI>urn:ietf:params:xml:ns:rdeHost-1.0</objURI>
    <objURI>urn:ietf:params:xml:ns:rdeContact-1.0</objURI>
    <objURI>urn:ietf:params:xml:ns:rdeRegistrar-1.0</objURI>
    <objURI>urn:ietf:params:xml:ns:rdeNNDN-1.0</objURI>
  </rdeMenu>
  <deletes>
    <d:delete><d:name>alder.example</d:name></d:delete>
  </deletes>
  <contents>
    <x:header>
      <x:tld>example</x:tld>
      <x:count uri="urn:ietf:params:xml:ns:rdeDomain-1.0">1</x:count>
      <x:count uri="urn:ietf:params:xml:ns:rdeHost-1.0">1</x:count>
      <x:count uri="urn:ietf:params:xml:ns:rdeContact-1.0">1</x:count>
      <x:count uri="urn:ietf:params:xml:ns:rdeRegistrar-1.0">1</x:count>
      <x:count uri="urn:ietf:params:xml:ns:rdeNNDN-1.0">1</x:count>
    </x:header>
  </contents>
</deposit>
