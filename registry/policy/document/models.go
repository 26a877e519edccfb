package document

import (
	"bytes"
	"embed"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"cadastre/internal/tomlfile"
	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
	"cadastre/registry/policy"
)

// models holds, for each model policy, the settings in which it differs from Default.
//
//go:embed models/*.toml
var models embed.FS

// ModelNames returns the names of the model policies.
func ModelNames() []string { return []string{"country", "country-companies", "bank", "city", "open"} }

// Model returns a TLD with a model policy. A model that limits the countries of registrants gets the
// country whose code is the TLD's last label, and keeps its example if that is no country's code.
func Model(model string, name registry.DomainName, servers []registry.ApexServer) (*registry.TLD, error) {
	if !slices.Contains(ModelNames(), model) {
		return nil, fmt.Errorf("there is no model policy %q: the models are %s", model, strings.Join(ModelNames(), ", "))
	}
	settings, err := models.ReadFile("models/" + model + ".toml")
	if err != nil {
		return nil, err
	}
	doc := Of(Default(name, servers))[0]
	if err := tomlfile.Decode(bytes.NewReader(settings), "the model "+model, doc); err != nil {
		return nil, err
	}
	tld, err := parse(reflect.ValueOf(doc).Elem())
	if err != nil {
		return nil, err
	}
	if country := CountryOf(name); len(tld.Policy.RegistrantCountries) > 0 && country != "" {
		tld.Policy.RegistrantCountries = []string{country}
	}
	// for example, a country code that is newer than the program
	if strings.HasPrefix(model, "country") && !policy.IsCountryCode(name) {
		tld.Policy.RDDS.ICANNNotices = registry.OmitICANNNotices
	}
	return tld, nil
}

// CountryOf returns the country whose code is the name's last label, or "".
func CountryOf(name registry.DomainName) string {
	country := unicode15.Upper(string(name.AncestorWithLabels(1)))
	if country == "UK" { // the one country whose TLD is not its code
		return "GB"
	}
	if !registry.IsAssignedCountry(country) {
		return ""
	}
	return country
}

// WithSettings returns the policy for a new TLD: base, with the given settings replacing its own.
// The result is checked as a document is.
func WithSettings(base *registry.TLD, settings tomlfile.Settings) (*registry.TLD, error) {
	start := *base
	if currency, isText := settings["currency"].(string); isText { // the remaining prices are written in its unit
		start.Policy.Currency = currency
	}
	if _, isSet := settings["apex_servers"]; isSet {
		start.Policy.ApexServers = nil
	}
	if _, isSet := settings["escrow"]; isSet {
		start.Policy.Escrow = nil
	}
	doc := Of(&start)[0]
	if err := settings.Decode(doc); err != nil {
		return nil, err
	}
	tld, err := parse(reflect.ValueOf(doc).Elem())
	if err != nil {
		return nil, err
	}
	if _, isSet := settings["soa.mname"]; !isSet {
		tld.Policy.SOAMName = tld.Policy.ApexServers[0].Name
	}
	recordEmpty(settings.Tables(), &tld.Policy)
	includeAllRegistrars(settings.Tables(), tld)
	return tld, nil
}
