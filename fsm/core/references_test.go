package core

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// subjectFields say which object a command is about, or which id a new one gets.
const subjectFields = `
	APITokenCreate.name,registrar PersonSet.name,registrar PersonRemove.name,registrar AuthInfoFailure.roid
	RegistrarCreate.id,roid RegistrarUpdate.id RegistrarMove.id BillingBook.registrar BillingDecide.registrar RecoveredInvoice.registrar
	PaymentShare.payer BillingWaive.payment_request BillingRelease.names
	TLDPut.name,roid TLDRemove.tld ImportFinish.tld PremiumLoad.tld PremiumName.label PremiumRemove.tld,labels ReservedLoad.tld,labels ReservedRemove.tld,labels
	ZoneSerialRaise.tld ZoneKeyImport.tld ImportedKey.id ZoneKeyDSSeen.tld,id ZoneKeyRetire.tld,id ZoneDSGone.tld ZoneKeyDSRemoved.tld,id
	LaunchApplicationCreate.application_roid LaunchApplicationUpdate.application_id LaunchApplicationDelete.application_id,name
	LaunchApplicationDecide.application_id PortalRequest.id,contact
	DomainCreate.roid DomainUpdate.name DomainDelete.name DomainRenew.name DomainRestoreRequest.name DomainRestoreReport.name KeyrelayCreate.name
	DomainTransferRequest.name DomainTransferApprove.name DomainTransferReject.name DomainTransferCancel.name DomainLock.name DomainUnlock.name
	DomainServerUpdate.name DomainServerTransfer.name DomainServerDelete.name DomainServerSet.name DomainServerRestore.name DomainServerRenew.name
	CaseOpen.id CaseAct.id CaseRelease.id CaseClose.id
	HostCreate.roid HostUpdate.name HostDelete.name HostServerUpdate.name
	ContactCreate.id,roid ContactUpdate.id ContactDelete.id ContactServerUpdate.id ContactErase.id ConfirmedContact.roid
	ContactVerify.id ContactVerificationRequest.id TextErase.subject
	ContactTransferRequest.id ContactTransferApprove.id ContactTransferReject.id ContactTransferCancel.id
	OrgCreate.id,roid OrgUpdate.id OrgDelete.id OrgServerUpdate.id`

// unboundFields name what the subject is to lose, have an id that is never given out again,
// or report what a document has said.
const unboundFields = `
	DomainUpdate.remove_name_servers,remove_host_attributes RegistrarUpdate.remove_tlds,remove_thin_tlds CaseRelease.names
	Undo.actor Case.id AuthProof.roid BillingBook.invoice RecoveredInvoice.number,corrects,undoes,payment_request,names`

// plainFields name no object of the registry.
const plainFields = `
	VerifiedDeposit.id
	PersonSet.openid_issuer,openid_subject Invitation.email APITokenCreate.label,networks PinnedCertificate.subject
	RegistrarCreate.name,email,url,password_hash,currency,sources RegistrarPassword.password_hash,shown_hash
	RegistrarUpdate.name,email,url,password_hash,deposit_reference,add_currencies,account_currency,add_sources,remove_sources
	RegistrarUpdate.deposit_booked_on BillingBook.booked_on BillingSettings.time_zone,language BillingText.key,text
	RegistrarPublic.street,city,state_province,postal_code,country_code,phone,fax,abuse_email,abuse_phone,rdap_base_url,whois_server
	BillingDetails.buyer_reference BillingTax.category,note BillingBook.kind,currency,reference,text BillingSettings.number_prefix,footer
	BillingParty.name,street,postal_code,city,region,country,tax_number,registration_number,email,electronic_address
	BillingTaxChange.from BillingSettings.count_tax_from,tax_currency BillingExchangeRate.month,currency,rate RecoveredInvoice.tax_currency,exchange_rate
	BillingBankAccount.currency,iban,bic BillingClose.month RecoveredInvoice.currency,month,text
	BankPayment.day,currency,reference,creditor_references,payer,text,other_references,account BankDay.account,currency,day BillingImport.accepted_account
	BankLayout.columns,date_order,decimal_mark,currency,encoding
	TLDPolicy.roid_suffix,currency,reserved_labels,soa_mname,soa_rname,idn_tables,idn_custom_tables,required_contacts,required_fields
	TLDPolicy.registrant_countries,local_contact,registrant_kinds,verify_fields,mail_registrants,mail_language,direct_payment_link,portal_payment
	PremiumName.class PriceChange.class Promotion.name,operations TTLBounds.type LaunchPhaseName.type,name SigningPolicy.parent_server
	RDDSPolicy.disclosed,contact_uri,terms_uri,complaint_uri,icann_notices Automation.dsync_target EscrowRecipient.type,to,host_key,day,pgp_key OwnRecord.name,type,data
	RetentionSet.unused_contacts,history,disclosure_log,messages Case.type,name CaseOpen.type
	LaunchApplicationCreate.mark_name LaunchApplicationDecide.status_name LaunchCode.code,validator_id
	ClaimsNotice.id,validator_id SignedMark.id,labels,signer_serial PortalRequest.kind,language,address PortalHolder.kind,terms_version
	TLDPolicy.portal_terms_version,portal_terms_url,portal_privacy_url
	DomainCreate.idn_table,idn_uname DomainContact.role RoleContacts.role DomainUpdate.add_statuses,remove_statuses DomainRenew.current_expiry_date
	DomainRestoreReport.pre_data,post_data,reason,statements,other DomainServerUpdate.add_statuses,remove_statuses DomainServerSet.price_class
	Fee.currency TTL.type RelayedKey.for HostUpdate.add_statuses,remove_statuses HostServerUpdate.add_statuses,remove_statuses
	ContactCreate.email,kind ContactUpdate.add_statuses,remove_statuses,email,kind ContactServerUpdate.add_statuses,remove_statuses
	CheckReport.fields,method,reference ContactVerificationRequest.fields Disclose.fields AdditionalEmail.address
	PostalInfo.type,name,organization,street,city,state_province,postal_code,country_code PostalInfoChange.type,name,organization
	Address.street,city,state_province,postal_code,country_code Phone.number,extension IdentityNumber.type,country,number
	OrgLink.role OrgRole.type,id,statuses OrgContact.type,type_name OrgCreate.statuses,email,url
	OrgUpdate.add_statuses,remove_statuses,email,url OrgServerUpdate.add_statuses,remove_statuses`

// CheckEveryNameIsClassified looks at all commands of registrars, all commands of staff that
// can wait, and the requests on the site.
func CheckEveryNameIsClassified(t *testing.T, rules *Rules) {
	isUsed := map[string]bool{}
	for name := range referents {
		isUsed[name] = false
	}
	for word := range strings.FieldsSeq(subjectFields + unboundFields + plainFields) {
		message, fields, _ := strings.Cut(word, ".")
		for field := range strings.SplitSeq(fields, ",") {
			if _, isListed := isUsed[message+"."+field]; isListed {
				t.Errorf("%s.%s is classified twice", message, field)
			}
			isUsed[message+"."+field] = false
		}
	}
	var visit func(protoreflect.MessageDescriptor)
	visit = func(message protoreflect.MessageDescriptor) {
		for i := range message.Fields().Len() {
			field := message.Fields().Get(i)
			name := nameOfField(field)
			switch _, isListed := isUsed[name]; {
			case field.IsMap():
				t.Errorf("%s is a map, whose order referencesOf cannot rely on", name)
			case isListed:
				isUsed[name] = true
			case field.Kind() == protoreflect.MessageKind:
				visit(field.Message())
			case field.Kind() == protoreflect.StringKind:
				t.Errorf("%s is not classified: if it names an object, add it to referents in references.go, and otherwise to a list in this file", name)
			}
		}
	}
	for _, body := range commandsThatCanWait(t, rules) {
		visit(body)
	}
	for _, name := range slices.Sorted(maps.Keys(isUsed)) {
		if !isUsed[name] {
			t.Errorf("%s is classified, and no command that can wait has it", name)
		}
	}
}

func commandsThatCanWait(t *testing.T, rules *Rules) (messages []protoreflect.MessageDescriptor) {
	st, err := store.Open(store.InMemory)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = st.Close() }()
	err = st.Update(func(tx *store.Tx) error {
		tx.SetFeatureLevel(registry.MaxFeatureLevel)
		bodies := (&fsmpb.Command{}).ProtoReflect().Descriptor().Oneofs().ByName("body").Fields()
		for i := range bodies.Len() {
			command := &fsmpb.Command{}
			command.ProtoReflect().Set(bodies.Get(i), command.ProtoReflect().NewField(bodies.Get(i)))
			from := rules.Lookup(command).row.From
			if from&fromRegistrar != 0 || (from&FromOperatorCall != 0 && baseVersion(&tx.ReadTx, rules.Lookup(command)) != "") || command.GetPortalRequest() != nil {
				messages = append(messages, bodies.Get(i).Message())
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return messages
}
