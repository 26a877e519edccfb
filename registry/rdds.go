package registry

import "time"

// RDDSPolicy says what a TLD's registration data directory services (RDAP and WHOIS) show. The
// zero value shows the public no personal data.
type RDDSPolicy struct {
	Availability         bool     `toml:"availability" label:"Availability check over WHOIS" doc:"If true, WHOIS answers the query \"das NAME\" with one line that says whether the name is available."`
	Disclosed            []string `toml:"disclosed" range:"id, name, org, street, city, postal_code, phone, fax, email" label:"Public contact fields" doc:"Everybody can see these fields of a contact, in addition to its state or province and its country."`
	ContactURI           string   `toml:"contact_uri" label:"Contact form address" doc:"The public can reach a contact through this web page, in which {name} stands for the domain. If it is empty, the registrar's web page is shown."`
	TermsURI             string   `toml:"terms_uri" label:"Terms of use address" doc:"This web page has the terms of use. If it is empty, answers link to the help of the RDAP server."`
	ComplaintURI         string   `toml:"complaint_uri" label:"Address for complaints" doc:"WHOIS, RDAP and the lookup page name this web page or mailto address for complaints about wrong data."`
	ICANNNotices         string   `toml:"icann_notices" range:"show, omit" label:"ICANN's notices" doc:"With omit, WHOIS, RDAP and the lookup page leave out ICANN's complaint form, its list of statuses and its RDAP profile. If it is empty, a TLD keeps what it has; a new one gets omit if it ends in a country code of any script, and otherwise shows them."`
	ClosedSearches       bool     `toml:"closed_searches" omitted:"unchanged; false for a new TLD" label:"Restrict RDAP searches" doc:"If true, only registrars and authorised RDAP users may search for names. If one TLD sets this, searches are restricted for all TLDs."`
	PublishOrganisations bool     `toml:"publish_organisations" label:"Publish organisations" doc:"If true, everybody can see the name, address and telephone number of a contact whose kind is organisation, even if the contact objects."`
}

// IsZero says whether nothing is said.
func (p *RDDSPolicy) IsZero() bool {
	return !p.Availability && len(p.Disclosed) == 0 && p.ContactURI == "" && p.TermsURI == "" && !p.ClosedSearches && !p.PublishOrganisations &&
		p.ComplaintURI == "" && p.ICANNNotices == ""
}

// The values of RDDSPolicy.ICANNNotices.
const (
	ShowICANNNotices = "show"
	OmitICANNNotices = "omit"
)

// OmitsICANN reports whether answers leave out what ICANN requires of generic TLDs.
func (p *RDDSPolicy) OmitsICANN() bool { return p.ICANNNotices == OmitICANNNotices }

// RegistrarPublic is what everybody may know of a registrar beside its name, e-mail address, web
// address and IANA number.
type RegistrarPublic struct {
	Street        []string // up to three lines
	City          string
	StateProvince string
	PostalCode    string
	CountryCode   string // ISO 3166-1 alpha-2
	Phone         string // E.164 with a dot after the country code, as EPP has it
	Fax           string
	AbuseEmail    string
	AbusePhone    string
	RDAPBaseURL   string // that of its own RDAP service, https, with a slash at its end
	WHOISServer   string // host name of its own WHOIS service
}

// IsZero says whether nothing is known.
func (p *RegistrarPublic) IsZero() bool {
	return len(p.Street) == 0 && p.City == "" && p.StateProvince == "" && p.PostalCode == "" && p.CountryCode == "" &&
		p.Phone == "" && p.Fax == "" && p.AbuseEmail == "" && p.AbusePhone == "" && p.RDAPBaseURL == "" && p.WHOISServer == ""
}

// DisclosureGrant lets a requester with a legitimate interest see personal data for a purpose and a
// time. The requester proves who it is by a client certificate or by an OpenID provider.
type DisclosureGrant struct {
	// ID names the grant for ever.
	ID string
	// Requester is who it is for, as in the certificate: a short name.
	Requester string
	// CertificateSHA256 is the fingerprint of the requester's certificate, empty if OpenID says who it is.
	CertificateSHA256 []byte
	OpenID            OpenIDRequester
	// Purpose is what the data are for, in the words of the request that was approved.
	Purpose string
	// TLDs are those whose data it covers; empty: all.
	TLDs      []DomainName
	CreatedAt time.Time
	CreatedBy string
	// Reason is why the operator gave it, RevokedFor why it was revoked, "" if nobody said.
	Reason     string
	ExpiresAt  time.Time
	RevokedAt  time.Time
	RevokedBy  string
	RevokedFor string
	// Disclosures counts the answers that were given under it.
	Disclosures uint64
	// IsSuspended is set by a restore: the grant may have been revoked after the backup was made. It
	// opens nothing meanwhile.
	IsSuspended bool
}

// InForce says whether the grant has not ended at the given time.
func (g *DisclosureGrant) InForce(now time.Time) bool {
	return g.RevokedAt.IsZero() && now.Before(g.ExpiresAt)
}

// Covers says whether the grant is for data of the TLD.
func (g *DisclosureGrant) Covers(tld DomainName) bool {
	if len(g.TLDs) == 0 {
		return true
	}
	for _, covered := range g.TLDs {
		if covered == tld {
			return true
		}
	}
	return false
}

// Via is the way by which somebody without a grant got personal data. Stored. It is empty for a grant,
// and for staff who opened a contact in the console.
type Via string

// The ways.
const (
	ViaStatus  Via = "status"  // the present data of a contact
	ViaHistory Via = "history" // its past data
	ViaSearch  Via = "search"  // a search by name found the contact
	ViaExport  Via = "export"  // the copy for the person
	ViaDeposit Via = "deposit" // a deposit with the contacts of a TLD
	ViaBackup  Via = "backup"  // a backup, which has all contacts
	ViaTables  Via = "tables"  // an export of tables, which has all contacts
	ViaRequest Via = "request" // the answer to a DataRequest
	ViaText    Via = "text"    // a note, a reason or a reference that is about the contact or quotes it
)

// Disclosure is one answer with personal data that was given to an authorised requester or to staff.
type Disclosure struct {
	Number    uint64
	At        time.Time
	GrantID   string
	Requester string
	Purpose   string
	// Kind and Key are of the object that was asked for.
	Kind ObjectKind
	Key  string
	// Node answered, to the client at Address.
	Node    string
	Address string
	// QueryPurpose is what the requester said that the query was for, "" for nothing.
	QueryPurpose string
	Via          Via
}
