package migration

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	"cadastre/fsm/core"
	"cadastre/registry"
)

// factOf returns the fact, that is the part of an object, to which a table's field belongs. It
// returns 0 if there is none.
func factOf(kind registry.ObjectKind, field string) core.ImportFacts {
	for _, f := range []struct {
		fact     core.ImportFacts
		prefixes string
	}{
		{core.FactSponsor, "sponsor"}, {core.FactCreation, "creat"}, {core.FactUpdate, "update transferred_at"},
		{core.FactState, "statuses transfer grace deletion_phase phase_ends_at restore_ redemption_ paused_at has_registry_lock verification"},
		{core.FactTerm, "expir"}, {core.FactRegistrant, "registrant"}, {core.FactContacts, "contact_"}, {core.FactNameServers, "name_servers host_attributes"},
		{core.FactSecurity, "ds key max_sig_life"}, {core.FactTTLs, "ttl_"}, {core.FactIDN, "idn"}, {core.FactPrices, "price_class"},
		{core.FactAddresses, "addresses"}, {core.FactVoice, "voice"}, {core.FactFax, "fax"}, {core.FactEmail, "email"},
		{core.FactDisclosure, "disclosed not_disclosed"}, {core.FactIdentity, "kind identity"}, {core.FactChecks, "check has_unconfirmed_email"},
	} {
		if slices.ContainsFunc(strings.Fields(f.prefixes), func(prefix string) bool { return strings.HasPrefix(field, prefix) }) {
			return f.fact
		}
	}
	if kind == registry.KindContact && (strings.HasPrefix(field, "city") || strings.HasPrefix(field, "address")) {
		return core.FactPostal
	}
	return 0
}

// omitted returns the facts for which the table has no column. Correcting an existing object leaves
// these facts alone.
func (t *table) omitted() core.ImportFacts {
	untold := core.AllFacts
	for _, field := range slices.Concat(t.fields...) {
		untold &^= factOf(t.kind, field)
	}
	return untold
}

// omittedColumns returns the parts of facts that the table has no column for.
func (t *table) omittedColumns() (untold core.ImportColumns) {
	columns := map[string]core.ImportColumns{
		"creator": core.ColumnCreator, "updater": core.ColumnUpdater, "updated_at": core.ColumnUpdatedAt, "transferred_at": core.ColumnTransferredAt,
		"expires_at": core.ColumnExpiresAt, "contact_admin": core.ColumnAdmin, "contact_tech": core.ColumnTech, "contact_billing": core.ColumnBilling,
		"ds": core.ColumnDS, "key": core.ColumnKey, "max_sig_life_seconds": core.ColumnMaxSigLife, "former_name": core.ColumnFormerName,
		"ttl_ns": core.ColumnTTLNS, "ttl_ds": core.ColumnTTLDS, "ttl_a": core.ColumnTTLA, "ttl_aaaa": core.ColumnTTLAAAA,
		"voice": core.ColumnVoice, "voice_extension": core.ColumnVoiceExtension, "fax": core.ColumnFax, "fax_extension": core.ColumnFaxExtension,
		"additional_email": core.ColumnAdditionalEmail, "primary_email": core.ColumnAdditionalEmail,
		"disclosed": core.ColumnDisclosed, "not_disclosed": core.ColumnNotDisclosed, "kind": core.ColumnKind, "identity": core.ColumnIdentity,
		"check": core.ColumnCheck, "has_unconfirmed_email": core.ColumnUnconfirmedEmail,
	}
	for _, column := range columns {
		untold |= column
	}
	for _, field := range slices.Concat(t.fields...) {
		untold &^= columns[field]
	}
	return untold
}

// takeDefault stores one key of the map's section "defaults". A default is used where the old data
// lack a value that EPP requires.
func (w *tableMap) takeDefault(field, value string) error {
	probe := (&record{}).sibling(registry.KindDomain, "", roleObject)
	if printable(value) == "" && field != "trunk_prefix" {
		return idleKeyError("an empty default has no effect: give one, or remove the line")
	}
	switch field {
	case "name", "city", "email":
	case "country_code":
		value = strings.ToUpper(value)
	case "calling_code":
		value = strings.TrimPrefix(value, "+")
		if sample, err := registry.ParsePhoneNumber("+" + value + " 5551234"); err != nil || sample != "+"+value+".5551234" {
			return errors.New("want the calling code of a country, such as '+354'")
		}
	case "phone_digits":
		if !regexp.MustCompile(`^(([1-9]|1[0-4])( +|$))+$`).MatchString(value) {
			return errors.New("want the lengths of telephone numbers after the calling code, from 1 to 14, such as '9' or '7 9'")
		}
	case "trunk_prefix":
		if strings.Trim(value, "0123456789") != "" {
			return errors.New("want the digits that callers from abroad leave out, such as '0', or '' for none")
		}
	case "identity_type", "organisation_identity_type":
		if !slices.Contains(registry.IdentityTypes(), value) {
			return errors.New("want one of " + strings.Join(registry.IdentityTypes(), ", "))
		}
	case "expires_at":
		probe.set(field, value)
		if probe.problem != "" {
			return errors.New("want a date such as '2030-01-01'")
		}
	default:
		return errors.New("there can be defaults for name, city, country_code, email and expires_at, and for calling_code, trunk_prefix, phone_digits, identity_type and organisation_identity_type")
	}
	w.defaults[field] = printable(value)
	return nil
}
