package document

import (
	"cmp"
	"fmt"
	"reflect"

	"cadastre/registry"
)

// form converts a type of package registry to and from the type that documents show for it. Types
// without a form are shown as they are.
type form struct {
	displayType reflect.Type
	write       func(stored reflect.Value) reflect.Value
	read        func(key string, displayType reflect.Value) (reflect.Value, error)
}

// formsUnder returns the forms for the documents of a TLD whose prices are in the currency.
func formsUnder(tld registry.DomainName, currency string) map[reflect.Type]form {
	forms := map[reflect.Type]form{}
	add(forms, registry.UnitOf(currency).Format, keyed(func(text string) (int64, error) { return ParseAmount(cmp.Or(text, "0"), currency) }))
	add(forms, func(name registry.DomainName) string { return string(name) }, keyed(parseOptionalName))
	add(forms, present[string], sameList[string])
	add(forms, present[uint32], sameList[uint32])
	add(forms, registry.DataModel.String, keyed(func(text string) (registry.DataModel, error) {
		return registry.ParseDataModel(cmp.Or(text, registry.DataModelThick.String()))
	}))
	add(forms, registry.ContactsAtTransfer.String, keyed(registry.ParseContactsAtTransfer))
	add(forms, registry.TransferCodes.String, keyed(registry.ParseTransferCodes))
	add(forms, registry.HoldDelay.Days, keyed(registry.HoldDelayOf))
	add(forms, staffNeeds, keyed(parseStaffNeeds))
	add(forms, registry.BeforeChange.String, keyed(registry.ParseBeforeChange))
	add(forms, registry.Denial.String, keyed(parseDenial))
	add(forms, registry.KeyLayout.String, keyed(parseLayout))
	addPriced(forms, currency, premiumNames, func(key string, names []PremiumName, currency string) ([]registry.PremiumName, error) {
		return parsePremiumNames(key, names, tld, currency)
	})
	addPriced(forms, currency, PriceChanges, parsePriceChanges)
	addPriced(forms, currency, directPriceChanges, parseDirectPriceChanges)
	addPriced(forms, currency, Promotions, parsePromotions)
	addPriced(forms, currency, dropFees, parseDropFees)
	add(forms, launchPhases, parseLaunchPhases)
	add(forms, newTTLBounds, parseTTLBounds)
	add(forms, apexServers, parseApexServers)
	add(forms, addressTexts, parseAddresses)
	add(forms, ownRecords, func(key string, records []ownRecord) ([]registry.OwnRecord, error) {
		return parseOwnRecords(key, records, tld)
	})
	add(forms, present[registry.EscrowRecipient], parseEscrow)
	return forms
}

// add registers the form for the stored type K, which documents show as S.
func add[K, S any](forms map[reflect.Type]form, write func(K) S, read func(key string, display S) (K, error)) {
	forms[reflect.TypeFor[K]()] = form{
		displayType: reflect.TypeFor[S](),
		write:       func(stored reflect.Value) reflect.Value { return reflect.ValueOf(write(stored.Interface().(K))) },
		read: func(key string, display reflect.Value) (reflect.Value, error) {
			stored, err := read(key, display.Interface().(S))
			return reflect.ValueOf(stored), err
		},
	}
}

// addPriced is add for a type that has amounts.
func addPriced[K, S any](forms map[reflect.Type]form, currency string, write func(K, string) S, read func(string, S, string) (K, error)) {
	add(forms, func(stored K) S { return write(stored, currency) }, func(key string, display S) (K, error) { return read(key, display, currency) })
}

// present returns a copy of the list that is never nil, so that documents show an empty list too.
func present[T any](list []T) []T { return append([]T{}, list...) }

func sameList[T any](_ string, list []T) ([]T, error) { return list, nil }

// keyed wraps a parse function so that its errors name the key of the setting.
func keyed[S, K any](parse func(S) (K, error)) func(string, S) (K, error) {
	return func(key string, display S) (K, error) {
		stored, err := parse(display)
		if err != nil {
			return stored, &KeyError{Key: key, Err: err}
		}
		return stored, nil
	}
}

func parseOptionalName(text string) (registry.DomainName, error) {
	if text == "" {
		return "", nil
	}
	return registry.ParseTypedName(text)
}

func staffNeeds(needs []registry.StaffNeed) []string {
	names := []string{}
	for _, need := range needs {
		names = append(names, need.String())
	}
	return names
}

func parseStaffNeeds(names []string) ([]registry.StaffNeed, error) {
	var needs []registry.StaffNeed
	for _, name := range names {
		need, err := registry.ParseStaffNeed(name)
		if err != nil {
			return nil, err
		}
		needs = append(needs, need)
	}
	return needs, nil
}

func parseDenial(text string) (registry.Denial, error) {
	for _, denial := range []registry.Denial{registry.DenialNone, registry.DenialNSEC3, registry.DenialNSEC} {
		if cmp.Or(text, registry.DenialNone.String()) == denial.String() {
			return denial, nil
		}
	}
	return 0, fmt.Errorf("%q is none of nsec3, nsec and none", text)
}

func parseLayout(text string) (registry.KeyLayout, error) {
	for _, layout := range []registry.KeyLayout{registry.LayoutCSK, registry.LayoutSplit} {
		if cmp.Or(text, registry.LayoutCSK.String()) == layout.String() {
			return layout, nil
		}
	}
	return 0, fmt.Errorf("%q is neither csk nor ksk-zsk", text)
}

type apexServer struct {
	Name      string   `toml:"name" json:"name" required:"yes" doc:"This is the host name of the name server."`
	Addresses []string `toml:"addresses" json:"addresses" doc:"These are its IPv4 and IPv6 addresses. A name server whose name is under the TLD needs at least one."`
}

func apexServers(servers []registry.ApexServer) (documents []apexServer) {
	for _, s := range servers {
		documents = append(documents, apexServer{Name: string(s.Name), Addresses: addressTexts(s.Addresses)})
	}
	return documents
}

func parseApexServers(key string, input []apexServer) ([]registry.ApexServer, error) {
	var servers []registry.ApexServer
	for _, s := range input {
		name, err := registry.ParseTypedName(s.Name)
		if err != nil {
			return nil, &KeyError{Key: key + ".name", Err: err}
		}
		addresses, err := parseAddresses(key+".addresses", s.Addresses)
		if err != nil {
			return nil, err
		}
		servers = append(servers, registry.ApexServer{Name: name, Addresses: addresses})
	}
	return servers, nil
}

// ttlBounds holds the TTLs that registrars may set for NS, DS, A or AAAA records.
type ttlBounds struct {
	Type           string `toml:"type" json:"type" required:"yes" range:"NS, DS, A, AAAA" doc:"The entry applies to this record type."`
	MinSeconds     uint32 `toml:"min_seconds" json:"min_seconds" doc:"Registrars may not set a lower TTL than this."`
	MaxSeconds     uint32 `toml:"max_seconds" json:"max_seconds" doc:"Registrars may not set a higher TTL than this. With 0, they cannot set the TTL at all."`
	DefaultSeconds uint32 `toml:"default_seconds" json:"default_seconds" doc:"Records have this TTL if the registrar sets none. With 0, they use delegation_ttl_seconds."`
}

func newTTLBounds(all []registry.TTLBounds) []ttlBounds {
	documents := []ttlBounds{}
	for _, b := range all {
		documents = append(documents, ttlBounds{Type: string(b.Type), MinSeconds: b.Min, MaxSeconds: b.Max, DefaultSeconds: b.Default})
	}
	return documents
}

func parseTTLBounds(_ string, input []ttlBounds) ([]registry.TTLBounds, error) {
	var all []registry.TTLBounds
	for _, b := range input {
		all = append(all, registry.TTLBounds{Type: registry.RecordType(b.Type), Min: b.MinSeconds, Max: b.MaxSeconds, Default: b.DefaultSeconds})
	}
	return all, nil
}
