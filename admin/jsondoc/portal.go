package jsondoc

import (
	"slices"
	"strings"

	"cadastre/cluster/clusterpb"
	"cadastre/registry"
)

// PortalRequest is what somebody has asked for on the site for registrants.
type PortalRequest struct {
	ID        string `json:"id" doc:"The reference that an applicant gives with the payment."`
	Kind      string `json:"kind" enum:"application,handover,erasure"`
	State     string `json:"state" enum:"waiting,unconfirmed,approved,refused,lapsed,refund_due"`
	Name      string `json:"name,omitempty"`
	Contact   string `json:"contact,omitempty" doc:"The contact to erase, the one that offers the name, or the one that has got it."`
	Years     uint32 `json:"years,omitempty"`
	Price     string `json:"price,omitempty" doc:"What the applicant was told."`
	Currency  string `json:"currency,omitempty"`
	IsTaken   bool   `json:"is_taken,omitempty" doc:"The name of an open application has been registered meanwhile."`
	CreatedAt string `json:"created_at"`
	EndsAt    string `json:"ends_at,omitempty" doc:"When it lapses or is deleted."`
	DecidedBy string `json:"decided_by,omitempty"`
	// ContactROID distinguishes the contact from a later contact with the same id.
	ContactROID string `json:"contact_roid,omitempty" doc:"The ROID of the contact to erase. Its id may be another person's by now."`
	// Person is left out of lists.
	Person *RequestPerson `json:"person,omitempty" doc:"Only a single request has its personal data."`
}

// RequestPerson is the personal data in a PortalRequest.
type RequestPerson struct {
	Email        string   `json:"email"`
	Kind         string   `json:"kind,omitempty"`
	Name         string   `json:"name,omitempty"`
	Organisation string   `json:"organisation,omitempty"`
	Address      []string `json:"address,omitempty"`
	Voice        string   `json:"voice,omitempty"`
	Identity     string   `json:"identity,omitempty"`
	Reason       string   `json:"reason,omitempty" doc:"Why the request was refused."`
}

// PortalRequestOf converts a request to its JSON form.
func PortalRequestOf(r *clusterpb.PortalRequest) PortalRequest {
	out := PortalRequest{
		ID: r.GetId(), Kind: r.GetKind(), State: r.GetState(), Name: r.GetName(), Contact: r.GetContact(), Years: r.GetYears(), Currency: r.GetCurrency(),
		IsTaken: r.GetIsTaken(), CreatedAt: Time(r.GetCreatedAtMs()), EndsAt: Time(r.GetEndsAtMs()), DecidedBy: r.GetDecidedBy(),
		ContactROID: r.GetContactRoid(),
	}
	if out.Currency != "" {
		out.Price = registry.FormatAmount(r.GetPriceMinor(), out.Currency)
	}
	if r.GetAddress() == "" {
		return out
	}
	h := r.GetHolder()
	p := h.GetPostal()
	id := h.GetIdentity()
	out.Person = &RequestPerson{
		Email: r.GetAddress(), Kind: h.GetKind(), Name: p.GetName(), Organisation: p.GetOrganization(), Voice: h.GetVoice().GetNumber(), Reason: r.GetReason(),
		Identity: registry.IdentityNumber{Type: id.GetType(), Country: id.GetCountry(), Number: id.GetNumber()}.String(),
	}
	for _, line := range append(p.GetStreet(), strings.TrimSpace(p.GetPostalCode()+" "+p.GetCity()), p.GetStateProvince(), p.GetCountryCode()) {
		if line != "" {
			out.Person.Address = append(out.Person.Address, line)
		}
	}
	return out
}

// Facts returns the labels and values that people are shown. A nil person has none.
func (p *RequestPerson) Facts() [][2]string {
	if p == nil {
		return nil
	}
	return slices.DeleteFunc([][2]string{
		{"Name", p.Name}, {"Organisation", p.Organisation}, {"Kind", p.Kind}, {"Address", strings.Join(p.Address, ", ")}, {"Phone", p.Voice}, {"E-mail", p.Email},
		{"Identity number", p.Identity}, {"Refused because", p.Reason},
	}, func(pair [2]string) bool { return pair[1] == "" })
}
