package core

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// SignersToProto returns DS records as commands have them, without the keys that they may carry.
func SignersToProto(signers []registry.DelegationSigner) (records []*fsmpb.DelegationSigner) {
	for _, ds := range signers {
		records = append(records, &fsmpb.DelegationSigner{
			KeyTag: uint32(ds.KeyTag), Algorithm: uint32(ds.Algorithm), DigestType: uint32(ds.DigestType), Digest: ds.Digest,
		})
	}
	return records
}

// ParseRegistrarContacts replaces the e-mail addresses and telephone numbers that somebody typed for
// a registrar by their canonical forms. It leaves those that are nil or empty.
func ParseRegistrarContacts(email *string, public *fsmpb.RegistrarPublic) error {
	if public == nil {
		public = &fsmpb.RegistrarPublic{}
	}
	for _, entry := range []struct {
		text  *string
		parse func(string) (string, error)
	}{
		{email, registry.ParseTypedMailAddress}, {public.AbuseEmail, registry.ParseTypedMailAddress},
		{public.Phone, registry.ParsePhoneNumber}, {public.Fax, registry.ParsePhoneNumber}, {public.AbusePhone, registry.ParsePhoneNumber},
	} {
		if entry.text == nil || *entry.text == "" {
			continue
		}
		canonical, err := entry.parse(*entry.text)
		if err != nil {
			return err
		}
		*entry.text = canonical
	}
	return nil
}
