<?xml version="1.0" encoding="UTF-8"?>
<!-- What changed since full-csv.xml. TestCSVModel adds the tables. -->
<deposit type="DIFF" id="2" prevId="20191017001" xmlns="urn:ietf:params:xml:ns:rde-1.0"
  xmlns:x="urn:ietf:params:xml:ns:rdeHeader-1.0"
  xmlns:t="urn:ietf:params:xml:ns:rdeCsv-1.0"
  xmlns:d="urn:ietf:params:xml:ns:csvDomain-1.0"
  xmlns:h="urn:ietf:params:xml:ns:csvHost-1.0"
  xmlns:c="urn:ietf:params:xml:ns:csvContact-1.0"
  xmlns:r="urn:ietf:params:xml:ns:csvRegistrar-1.0"
  xmlns:n="urn:ietf:params:xml:ns:csvNNDN-1.0">
  <watermark>2019-10-18T00:00:00Z</watermark>
  <rdeMenu>
    <version>1.0</version>
    <objURI>urn:ietf:params:xml:ns:csvDomain-1.0</objURI>
    <objURI>urn:ietf:params:xml:ns:csvHost-1.0</objURI>
    <objURI>urn:ietf:params:xml:ns:csvContact-1.0</objURI>
    <objURI>urn:ietf:params:xml:ns:csvRegistrar-1.0</objURI>
    <objURI>urn:ietf:params:xml:ns:csvNNDN-1.0</objURI>
  </rdeMenu>
  <deletes>
    <d:deletes>
      <t:csv name="domain">
        <t:fields>
          <d:fName/>
        </t:fields>
        <t:files><t:file cksum="00000000">domain-delete-YYYYMMDD.csv</t:file></t:files>
      </t:csv>
    </d:deletes>
    <h:deletes>
      <t:csv name="host">
        <t:fields>
          <t:fRoid/>
        </t:fields>
        <t:files><t:file cksum="00000000">host-delete-YYYYMMDD.csv</t:file></t:files>
      </t:csv>
    </h:deletes>
    <n:deletes>
      <t:csv name="NNDN">
        <t:fields>
          <n:fAName/>
        </t:fields>
        <t:files><t:file cksum="00000000">NNDN-delete-YYYYMMDD.csv</t:file></t:files>
      </t:csv>
    </n:deletes>
  </deletes>
  <contents>
    <x:header>
      <x:tld>example</x:tld>
      <x:count uri="urn:ietf:params:xml:ns:csvDomain-1.0">3</x:count>
      <x:count uri="urn:ietf:params:xml:ns:csvHost-1.0">1</x:count>
      <x:count uri="urn:ietf:params:xml:ns:csvContact-1.0">2</x:count>
      <x:count uri="urn:ietf:params:xml:ns:csvRegistrar-1.0">1</x:count>
      <x:count uri="urn:ietf:params:xml:ns:csvNNDN-1.0">1</x:count>
    </x:header>
    <d:contents>
      <t:csv name="domain">
        <t:fields>
          <d:fName/><t:fRoid/><t:fIdnTableId/><d:fOriginalName/><t:fRegistrant/><t:fClID/><t:fCrRr/><t:fCrID/>
          <t:fCrDate/><t:fUpRr/><t:fUpID/><t:fUpDate/><t:fExDate/>
        </t:fields>
        <t:files><t:file cksum="00000000">domain-YYYYMMDD.csv</t:file></t:files>
      </t:csv>
    </d:contents>
    <h:contents>
      <t:csv name="host">
        <t:fields>
          <h:fName/><t:fRoid/><t:fClID/><t:fCrRr/><t:fCrID/><t:fCrDate/><t:fUpRr/><t:fUpID/><t:fUpDate/>
          <t:fTrDate/>
        </t:fields>
        <t:files><t:file cksum="00000000">host-YYYYMMDD.csv</t:file></t:files>
      </t:csv>
      <t:csv name="hostAddresses">
        <t:fields>
          <t:fRoid parent="true"/><h:fAddr/><h:fAddrVersion/>
        </t:fields>
        <t:files><t:file cksum="00000000">hostAddresses-YYYYMMDD.csv</t:file></t:files>
      </t:csv>
    </h:contents>
  </contents>
</deposit>
