package jsondoc

import "cadastre/cluster/clusterpb"

// Secret describes a link, an invitation, a token or a transfer code that still works. It never has the
// secret itself.
type Secret struct {
	ID        string `json:"id" doc:"The kind, a colon and a key."`
	Kind      string `json:"kind" enum:"token,console-link,invitation,login-link,verification-link,application-link,offer,transfer-code,contact-code"`
	Holder    string `json:"holder" doc:"The person, the contact or the request for which it was made."`
	Registrar string `json:"registrar,omitempty"`
	Purpose   string `json:"purpose,omitempty" doc:"The label of a token, the roles of an invitation, or the domain name."`
	CreatedBy string `json:"created_by,omitempty"`
	CreatedAt string `json:"created_at,omitempty" format:"date-time"`
	ExpiresAt string `json:"expires_at,omitempty" format:"date-time"`
}

// SecretOf converts the description of a secret to its JSON form.
func SecretOf(s *clusterpb.Secret) Secret {
	return Secret{
		ID: s.GetId(), Kind: s.GetKind(), Holder: s.GetHolder(), Registrar: s.GetRegistrar(), Purpose: s.GetPurpose(),
		CreatedBy: s.GetCreatedBy(), CreatedAt: Time(s.GetCreatedAtMs()), ExpiresAt: Time(s.GetExpiresAtMs()),
	}
}
