package history

import "cadastre/registry"

// PersonalData is what a contact says about a person, as programs get it.
type PersonalData struct {
	Addresses       []PostalAddress `json:"postal"`
	Email           string          `json:"email"`
	AdditionalEmail string          `json:"additional_email,omitempty"`
	Phone           string          `json:"voice,omitempty"`
	PhoneExtension  string          `json:"voice_extension,omitempty"`
	Fax             string          `json:"fax,omitempty"`
	FaxExtension    string          `json:"fax_extension,omitempty"`
	Kind            string          `json:"kind,omitempty"`
	Identity        *IdentityNumber `json:"identity,omitempty"`
}

// PostalAddress is the JSON form of a registry.PostalInfo.
type PostalAddress struct {
	Type          string   `json:"type"`
	Name          string   `json:"name"`
	Organization  string   `json:"organization,omitempty"`
	Street        []string `json:"street,omitempty"`
	City          string   `json:"city"`
	StateProvince string   `json:"state_province,omitempty"`
	PostalCode    string   `json:"postal_code,omitempty"`
	CountryCode   string   `json:"country"`
}

// IdentityNumber is the JSON form of a registry.IdentityNumber.
type IdentityNumber struct {
	Type    string `json:"type"`
	Country string `json:"country"`
	Number  string `json:"number"`
}

// PersonalDataOf returns nil unless the look opens the contact.
func PersonalDataOf(c *registry.Contact, look Look) *PersonalData {
	if !look.Opens(c) {
		return nil
	}
	data := &PersonalData{
		Email: c.Email, AdditionalEmail: c.AdditionalEmail.Address, Kind: string(c.Kind),
		Phone: c.Voice.Number, PhoneExtension: c.Voice.Extension, Fax: c.Fax.Number, FaxExtension: c.Fax.Extension,
	}
	for _, p := range c.Postal {
		data.Addresses = append(data.Addresses, PostalAddress(p))
	}
	if !c.Identity.IsZero() {
		data.Identity = new(IdentityNumber(c.Identity))
	}
	return data
}

// NameAndTown returns "" unless the look opens the contact.
func NameAndTown(c *registry.Contact, look Look) string {
	if !look.Opens(c) || len(c.Postal) == 0 {
		return ""
	}
	if c.Postal[0].City == "" {
		return c.Postal[0].Name
	}
	return c.Postal[0].Name + ", " + c.Postal[0].City
}
