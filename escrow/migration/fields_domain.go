package migration

import (
	"errors"
	"strings"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	policydoc "cadastre/registry/policy/document"
	"cadastre/zone"
)

const (
	// keyMark is the word that separates a DS record from the key that it was made from, in the
	// value of the field "ds".
	keyMark = "key"
	// standardClass is what RFC 8748 calls the class of the usual prices.
	standardClass = "standard"
)

func (r *record) setDomain(field, value string) bool {
	d := r.Domain
	switch field {
	case "registrant":
		d.Registrant = value
	case "contact_admin", "contact_tech", "contact_billing":
		d.Contacts = append(d.Contacts, &fsmpb.DomainContact{Role: strings.TrimPrefix(field, "contact_"), Id: value})
	case "name_servers":
		for _, name := range items(value) {
			d.NameServers = append(d.NameServers, canonicalName(name))
		}
	case "host_attributes":
		name, addresses, _ := strings.Cut(strings.TrimPrefix(value, "name="), " ")
		d.NameServers = append(d.NameServers, canonicalName(name))
		if glue := r.addresses(items(strings.TrimPrefix(addresses, "addresses="))); len(glue) > 0 {
			d.HostAttributes = append(d.HostAttributes, &fsmpb.HostAttribute{Name: canonicalName(name), Addresses: glue})
		}
	case "ds":
		d.Ds = append(d.Ds, r.signer(value))
	case "key":
		d.Keys = append(d.Keys, r.publicKey(value))
	case "max_sig_life_seconds":
		d.MaxSigLifeSeconds = r.number(field, value)
	case "idn":
		d.IdnTable, _, _ = strings.Cut(strings.TrimPrefix(value, "table="), " ")
	case "variant_origin":
		r.VariantOrigin = value
	case "ttl_ns", "ttl_ds":
		d.Ttls = append(d.Ttls, r.ttl(field, value))
	case "has_registry_lock":
		r.HasRegistryLock = r.flag(field, value)
	case "own_delegation":
		r.addLoss(lossRedirect, "a case had redirected it, and it comes so; when the case ends, give it back its own delegation: "+value)
	case "price_class":
		if !strings.EqualFold(value, standardClass) {
			r.PriceClass = value
		}
	case "agreed_prices":
		r.setAgreedPrices(field, value)
	case "grace", "deletion_phase":
		r.setPeriod(field, value)
	case "phase_ends_at": // the phase may be in a later column
		r.period("").EndsAtMs = r.millis(field, value)
	default:
		return false
	}
	return true
}

// setAgreedPrices parses a value such as "500.00 80.00 2027-03-01": the yearly price, the price of
// a restore, and the date from which they apply.
func (r *record) setAgreedPrices(field, value string) {
	words := append(strings.SplitN(value, " ", 3), "", "")
	renewMinor, renewErr := parseAgreedPrice(words[0])
	restoreMinor, err := parseAgreedPrice(words[1])
	if renewErr != nil || err != nil {
		r.fail(field, value, `the prices of a year and of a restore, and their date, such as "500.00 80.00 2027-03-01"`)
		return
	}
	r.AgreedPrices = &fsmpb.ImportedPrices{RenewMinor: renewMinor, RestoreMinor: restoreMinor, AtMs: r.millis(field, words[2])}
}

// parseAgreedPrice reads a price whose currency is not known yet. A third decimal must not be 0, since
// 1.500 may mean 1500. The state machine compares it with the currency of the TLD.
func parseAgreedPrice(text string) (minor int64, err error) {
	const withThreeDecimals = "KWD"
	if minor, err := registry.ParseAmount(text, withThreeDecimals); err == nil && registry.HasThirdDecimal(minor) {
		return minor, nil
	}
	return policydoc.ParseAmount(text, "")
}

// setPeriod reads "add", "addPeriod" or "add until 2027-03-01T00:00:00Z".
func (r *record) setPeriod(field, value string) {
	name, end, hasEnd := strings.Cut(value, " until ")
	status, found := periodNamed(name)
	if !found {
		status, found = periodNamed(name + "Period")
	}
	if !found {
		r.fail(field, value, `a period of RFC 3915, such as "auto-renew until 2027-03-01" or "redemption"`)
		return
	}
	period := r.period(status)
	if hasEnd {
		end, _, _ = strings.Cut(end, ",")
		period.EndsAtMs = max(period.GetEndsAtMs(), r.millis(field, end))
	}
}

func periodNamed(word string) (registry.RGPStatus, bool) {
	return spelled(word, registry.RGPAddPeriod, registry.RGPRenewPeriod, registry.RGPAutoRenewPeriod, registry.RGPTransferPeriod,
		registry.RGPRedemptionPeriod, registry.RGPPendingRestore, registry.RGPPendingDelete)
}

// period returns the record's period with the status. It adds the period if the record lacks it.
func (r *record) period(status registry.RGPStatus) *fsmpb.ImportedPeriod {
	for _, p := range r.GetPeriods() {
		if p.GetStatus() == string(status) {
			return p
		}
	}
	r.Periods = append(r.Periods, &fsmpb.ImportedPeriod{Status: string(status)})
	return r.Periods[len(r.Periods)-1]
}

func (r *record) signer(value string) *fsmpb.DelegationSigner {
	text, key, hasKey := strings.Cut(value, " "+keyMark+" ")
	signers, err := zone.ParseDS(registry.DomainName(r.GetKey()), text)
	if err != nil || len(signers) != 1 {
		r.fail("ds", text, wantedRecord(err, "key tag, algorithm, digest type and the digest in hexadecimal"))
		return &fsmpb.DelegationSigner{}
	}
	ds := core.SignersToProto(signers)[0]
	if hasKey {
		ds.Key = r.publicKey(key)
	}
	return ds
}

func (r *record) publicKey(value string) *fsmpb.PublicKey {
	keys, err := zone.ParseKeys(registry.DomainName(r.GetKey()), value)
	if err != nil || len(keys) != 1 {
		r.fail("key", value, wantedRecord(err, "flags, protocol, algorithm and the key in base 64"))
		return &fsmpb.PublicKey{}
	}
	return &fsmpb.PublicKey{Flags: uint32(keys[0].Flags), Protocol: uint32(keys[0].Protocol), Algorithm: uint32(keys[0].Algorithm), Data: keys[0].Data}
}

// wantedRecord returns the text that says what was expected instead of a DS or DNSKEY record whose
// parsing failed with err. data describes the record's fields.
func wantedRecord(err error, data string) string {
	if errors.Is(err, registry.CodeParameterPolicy) {
		return "a record of the domain whose name is in an earlier column"
	}
	return data
}
