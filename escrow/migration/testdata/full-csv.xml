<?xml version="1.0" encoding="UTF-8"?>
<!-- The columns of a deposit in the CSV model. TestCSVModel adds the tables; they have one contact less than the header says. -->
<deposit type="FULL" id="20191017001" xmlns="urn:ietf:params:xml:ns:rde-1.0"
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
  <contents>
    <x:header>
      <x:tld>example</x:tld>
      <x:count uri="urn:ietf:params:xml:ns:csvDomain-1.0">4</x:count>
      <x:count uri="urn:ietf:params:xml:ns:csvHost-1.0">2</x:count>
      <x:count uri="urn:ietf:params:xml:ns:csvContact-1.0">2</x:count>
      <x:count uri="urn:ietf:params:xml:ns:csvRegistrar-1.0">1</x:count>
      <x:count uri="urn:ietf:params:xml:ns:csvNNDN-1.0">2</x:count>
    </x:header>
    <d:contents>
      <t:csv name="domain">
        <t:fields>
          <d:fName/><t:fRoid/><t:fIdnTableId/><d:fOriginalName/><t:fRegistrant/><t:fClID/><t:fCrRr/><t:fCrID/>
          <t:fCrDate/><t:fUpRr/><t:fUpID/><t:fUpDate/><t:fExDate/>
        </t:fields>
        <t:files><t:file cksum="00000000">domain-YYYYMMDD.csv</t:file></t:files>
      </t:csv>
      <t:csv name="domainContacts">
        <t:fields>
          <d:fName parent="true"/><c:fId/><d:fContactType/>
        </t:fields>
        <t:files><t:file cksum="00000000">domainContacts-YYYYMMDD.csv</t:file></t:files>
      </t:csv>
      <t:csv name="domainStatuses">
        <t:fields>
          <d:fName parent="true"/><d:fStatus/><t:fStatusDescription/><t:fLang/><d:fRgpStatus/>
        </t:fields>
        <t:files><t:file cksum="00000000">domainStatuses-YYYYMMDD.csv</t:file></t:files>
      </t:csv>
      <t:csv name="domainNameServers">
        <t:fields>
          <d:fName parent="true"/><h:fName/>
        </t:fields>
        <t:files><t:file cksum="00000000">domainNameServers-name-YYYYMMDD.csv</t:file></t:files>
      </t:csv>
      <t:csv name="domainNameServers">
        <t:fields>
          <d:fName parent="true"/><t:fRoid/>
        </t:fields>
        <t:files><t:file cksum="00000000">domainNameServers-roid-YYYYMMDD.csv</t:file></t:files>
      </t:csv>
      <t:csv name="dnssec">
        <t:fields>
          <d:fName parent="true"/><d:fMaxSigLife/><d:fKeyTag/><d:fDsAlg/><d:fDigestType/><d:fDigest/>
        </t:fields>
        <t:files><t:file cksum="00000000">dnssec-ds-YYYYMMDD.csv</t:file></t:files>
      </t:csv>
      <t:csv name="dnssec">
        <t:fields>
          <d:fName parent="true"/><d:fMaxSigLife/><d:fFlags/><d:fProtocol/><d:fKeyAlg/><d:fPubKey/>
        </t:fields>
        <t:files><t:file cksum="00000000">dnssec-key-YYYYMMDD.csv</t:file></t:files>
      </t:csv>
      <t:csv name="domainTransfer">
        <t:fields>
          <d:fName parent="true"/><t:fTrStatus/><t:fReRr/><t:fReID/><t:fReDate/><t:fAcRr/><t:fAcID/><t:fAcDate/>
          <t:fExDate/>
        </t:fields>
        <t:files><t:file cksum="00000000">domainTransfer-YYYYMMDD.csv</t:file></t:files>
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
    <c:contents>
      <t:csv name="contact">
        <t:fields>
          <c:fId/><t:fRoid/><c:fVoice/><c:fVoiceExt/><c:fFax/><c:fFaxExt/><c:fEmail/><t:fClID/><t:fCrRr/>
          <t:fCrID/><t:fCrDate/><t:fUpRr/><t:fUpID/><t:fUpDate/>
        </t:fields>
        <t:files><t:file cksum="00000000">contact-YYYYMMDD.csv</t:file></t:files>
      </t:csv>
      <t:csv name="contactPostal">
        <t:fields>
          <c:fId parent="true"/><c:fPostalType/><c:fName/><c:fOrg/><c:fStreet index="0"/><c:fStreet index="1"/>
          <c:fStreet index="2"/><c:fCity/><c:fSp/><c:fPc/><c:fCc/>
        </t:fields>
        <t:files><t:file cksum="00000000">contactPostal-YYYYMMDD.csv</t:file></t:files>
      </t:csv>
      <t:csv name="contactDisclose">
        <t:fields>
          <c:fId parent="true"/><c:fDiscloseFlag/><c:fDiscloseNameLoc/><c:fDiscloseNameInt/><c:fDiscloseOrgLoc/>
          <c:fDiscloseOrgInt/><c:fDiscloseAddrLoc/><c:fDiscloseAddrInt/><c:fDiscloseVoice/><c:fDiscloseFax/>
          <c:fDiscloseEmail/>
        </t:fields>
        <t:files><t:file cksum="00000000">contactDisclose-YYYYMMDD.csv</t:file></t:files>
      </t:csv>
    </c:contents>
    <r:contents>
      <t:csv name="registrar">
        <t:fields>
          <r:fId/><r:fName/><r:fGurid/><r:fStatus/><c:fStreet index="0"/><c:fStreet index="1"/>
          <c:fStreet index="2"/><c:fCity/><c:fSp/><c:fPc/><c:fCc/><c:fVoice/><c:fVoiceExt/><c:fFax/><c:fFaxExt/>
          <c:fEmail/><t:fUrl/><r:fWhoisUrl/><t:fCrDate/><t:fUpDate/>
        </t:fields>
        <t:files><t:file cksum="00000000">registrar-YYYYMMDD.csv</t:file></t:files>
      </t:csv>
    </r:contents>
    <n:contents>
      <t:csv name="NNDN">
        <t:fields>
          <n:fAName/><t:fIdnTableId/><n:fOriginalName/><n:fNameState/><n:fMirroringNS/><t:fCrDate/>
        </t:fields>
        <t:files><t:file cksum="00000000">NNDN-YYYYMMDD.csv</t:file></t:files>
      </t:csv>
    </n:contents>
  </contents>
</deposit>
