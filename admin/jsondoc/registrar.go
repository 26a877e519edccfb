package jsondoc

import (
	"encoding/hex"
	"strings"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// Registrar is a registrar as --json prints it.
type Registrar struct {
	ID           string   `json:"id"`
	ROID         string   `json:"roid"`
	Name         string   `json:"name"`
	Email        string   `json:"email"`
	URL          string   `json:"url"`
	IANAID       uint32   `json:"iana_id"`
	State        string   `json:"state"`
	TLDs         []string `json:"tlds"`
	Currency     string   `json:"currency"`
	Balance      string   `json:"balance"`
	CreditLimit  string   `json:"credit_limit"`
	LowBalance   string   `json:"low_balance"`
	Certificates []string `json:"certificate_sha256"`
	// PinsCertificates is true if the registrar can log in only with the listed Certificates. If
	// that list is empty, no certificate admits it.
	PinsCertificates bool     `json:"pins_certificates"`
	Sources          []string `json:"sources"`
	ThinTLDs         []string `json:"thin_tlds"`
	QueryRate        uint32   `json:"query_rate"`
	TransformRate    uint32   `json:"transform_rate"`
	ChangeLimit      uint32   `json:"change_limit"`
	NoAutomation     bool     `json:"no_automation"`
	CreatedAt        string   `json:"created_at"`

	Public    RegistrarPublic `json:"public"`
	UpdatedAt string          `json:"updated_at"`

	PaymentReference string         `json:"payment_reference"`
	OtherAccounts    []OtherAccount `json:"other_accounts"`

	House           bool             `json:"house" doc:"It is the registry's own registrar."`
	IsAccessHeld    bool             `json:"access_held,omitempty" doc:"A restore has shut it out until staff admit it."`
	OwnCertificates []OwnCertificate `json:"own_certificates" doc:"Those of its certificates that the registry did not issue."`
	Checklist       []ChecklistItem  `json:"checklist,omitempty" doc:"The steps of its onboarding. Lists leave them out."`
	Tests           []ChecklistItem  `json:"technical_test,omitempty" doc:"The EPP operations of its technical test. Lists leave them out."`
}

// OwnCertificate is a certificate of another issuer that is pinned for EPP.
type OwnCertificate struct {
	SHA256    string `json:"sha256"`
	Subject   string `json:"subject"`
	ExpiresAt string `json:"expires_at"`
}

// ChecklistItem is a step of a registrar's onboarding, or an operation of its technical test.
type ChecklistItem struct {
	Name   string `json:"name"`
	Title  string `json:"title"`
	Done   bool   `json:"done"`
	Detail string `json:"detail"`
}

func checklistOf(items []*clusterpb.ChecklistItem) (list []ChecklistItem) {
	for _, i := range items {
		list = append(list, ChecklistItem{i.GetName(), i.GetTitle(), i.GetDone(), i.GetDetail()})
	}
	return list
}

// OtherAccount is a registrar's account in a further currency.
type OtherAccount struct {
	Currency    string `json:"currency"`
	Balance     string `json:"balance"`
	CreditLimit string `json:"credit_limit"`
}

// RegistrarOf converts a registrar.
func RegistrarOf(r *clusterpb.Registrar) Registrar {
	d := Registrar{
		ID: r.GetId(), ROID: r.GetRoid(), Name: r.GetName(), Email: r.GetEmail(), URL: r.GetUrl(), IANAID: r.GetIanaId(),
		State: registry.RegistrarState(r.GetState()).String(), TLDs: append([]string{}, r.GetTlds()...), Currency: r.GetCurrency(),
		Balance: registry.FormatAmount(r.GetBalanceMinor(), r.GetCurrency()), CreditLimit: registry.FormatAmount(r.GetCreditLimitMinor(), r.GetCurrency()),
		LowBalance: registry.FormatAmount(r.GetLowBalanceMinor(), r.GetCurrency()),
		Sources:    append([]string{}, r.GetSources()...), ThinTLDs: append([]string{}, r.GetThinTlds()...), QueryRate: r.GetQueryRate(),
		TransformRate: r.GetTransformRate(), ChangeLimit: r.GetChangeLimit(), NoAutomation: r.GetNoAutomation(),
		Public: registrarPublicOf(r.GetPublic()), Certificates: []string{}, PinsCertificates: r.GetPinsCertificates() ||
			len(r.GetCertificateSha256()) > 0, CreatedAt: Time(r.GetCreatedAtMs()), UpdatedAt: Time(r.GetUpdatedAtMs()),
	}
	d.PaymentReference = registry.PaymentReference(registry.RegistrarID(d.ID))
	d.IsAccessHeld = r.GetIsAccessHeld()
	d.OtherAccounts = []OtherAccount{}
	for _, a := range r.GetOtherAccounts() {
		d.OtherAccounts = append(d.OtherAccounts,
			OtherAccount{a.GetCurrency(), registry.FormatAmount(a.GetBalanceMinor(), a.GetCurrency()),
				registry.FormatAmount(a.GetCreditLimitMinor(), a.GetCurrency())})
	}
	d.House, d.OwnCertificates, d.Checklist, d.Tests = r.GetHouse(), []OwnCertificate{}, checklistOf(r.GetChecklist()), checklistOf(r.GetTests())
	for _, c := range r.GetOwnCertificates() {
		d.OwnCertificates = append(d.OwnCertificates, OwnCertificate{hex.EncodeToString(c.GetSha256()), c.GetSubject(), Time(c.GetExpiresAtMs())})
	}
	for _, fingerprint := range r.GetCertificateSha256() {
		d.Certificates = append(d.Certificates, hex.EncodeToString(fingerprint))
	}
	return d
}

// RegistrarPublic is what RDAP and WHOIS show of a registrar.
type RegistrarPublic struct {
	Street        []string `json:"street"`
	City          string   `json:"city"`
	StateProvince string   `json:"state_province"`
	PostalCode    string   `json:"postal_code"`
	Country       string   `json:"country"`
	Phone         string   `json:"phone"`
	Fax           string   `json:"fax"`
	AbuseEmail    string   `json:"abuse_email"`
	AbusePhone    string   `json:"abuse_phone"`
	RDAPURL       string   `json:"rdap_url"`
	WHOISServer   string   `json:"whois_server"`
}

func registrarPublicOf(p *fsmpb.RegistrarPublic) RegistrarPublic {
	d := RegistrarPublic{
		Street: []string{}, City: p.GetCity(), StateProvince: p.GetStateProvince(), PostalCode: p.GetPostalCode(), Country: p.GetCountryCode(),
		Phone: p.GetPhone(), Fax: p.GetFax(), AbuseEmail: p.GetAbuseEmail(),
		AbusePhone: p.GetAbusePhone(), RDAPURL: p.GetRdapBaseUrl(), WHOISServer: p.GetWhoisServer(),
	}
	if p.GetStreet() != "" {
		d.Street = strings.Split(p.GetStreet(), "\n")
	}
	return d
}
