package document

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"cadastre/registry"
	"cadastre/registry/policy"
)

const reviewKey = "approval.needed_for"

// The keys whose zero would give names, money or data away. A document that omits one keeps the value in
// force. A new TLD must state the prices for registrars, and takes the others from startingPolicy.
// So applying a document a second time changes nothing.
var (
	registrarPrices = []string{"create_price", "renew_price", "transfer_price", "restore_price"}
	retailPrices    = []string{"direct.create_price", "direct.renew_price", "direct.restore_price"}
	protections     = []string{
		"auto_renew", "expiry_grace_days", "redemption_days", "pending_delete_days", "contacts_at_transfer", "transfer_codes",
		"rdds.closed_searches", "direct.enabled",
		escrowKey, reviewKey, "approval.people", "approval.days", "approval.verified_passes",
	}
)

// startingPolicy returns what a new TLD has in the place of a policy in force. parent is nil unless it is a second level.
func startingPolicy(name registry.DomainName, parent *registry.TLD) *registry.TLD {
	start := Default(name, []registry.ApexServer{{}})
	if parent != nil {
		ProtectLevel(start, parent)
	}
	return start
}

// fillOmitted gives doc the values of those keys that the file omits. inForce is nil for a new TLD.
func (f *File) fillOmitted(doc reflect.Value, inForce, parent *registry.TLD) error {
	base := inForce
	if inForce == nil {
		base = startingPolicy(f.TLD, parent)
	}
	kept := valuesOf(base)
	keepsPrices := inForce != nil && doc.FieldByName("Currency").String() == inForce.Policy.Currency
	free := registry.FormatAmount(0, base.Policy.Currency)
	var missing []string
	eachEntry(doc, "", func(e Entry, place reflect.Value) {
		isRegistrarPrice := slices.Contains(registrarPrices, e.Key)
		isPrice := isRegistrarPrice || slices.Contains(retailPrices, e.Key)
		switch {
		case isGiven(f.tables, e.Key):
			if isRegistrarPrice && e.Value == "" {
				missing = append(missing, e.Key)
			}
		case slices.Contains(protections, e.Key), isPrice && keepsPrices:
			place.Set(kept[e.Key])
		case isRegistrarPrice, isPrice && kept[e.Key].String() != free:
			missing = append(missing, e.Key)
		}
	})
	if len(missing) == 0 {
		return nil
	}
	reason := "the price is missing; write '0' if it is free"
	if len(missing) > 1 {
		reason = fmt.Sprintf("the price is missing, like %s; write '0' for what is free", strings.Join(missing[1:], ", "))
	}
	return &KeyError{Key: missing[0], Err: errors.New(reason)}
}

// DescribeKept returns a sentence for the deposits and one for the review, if the policy has them although the file
// leaves them out. Each says what to write to end them. tld is what Policy has returned.
func (f *File) DescribeKept(tld *registry.TLD) (sentences []string) {
	p := &tld.Policy
	if len(p.Escrow) > 0 && !isGiven(f.tables, escrowKey) {
		var recipients []string
		for _, recipient := range p.Escrow {
			recipients = append(recipients, recipient.To)
		}
		sentences = append(sentences, fmt.Sprintf(
			"The file leaves out escrow, so deposits of %s go to %s. To have none, begin the file with the line escrow = [].",
			tld.Name, strings.Join(recipients, " and ")))
	}
	if len(p.Approval.NeededFor) > 0 && !isGiven(f.tables, reviewKey) {
		sentences = append(sentences, fmt.Sprintf(
			"The file leaves out %s, so staff review these orders in %s: %s. To have no review, write needed_for = [] under [approval].",
			reviewKey, tld.Name, strings.Join(staffNeeds(p.Approval.NeededFor), ", ")))
	}
	return sentences
}

// valueIn returns the value of a key such as "direct.renew_price", or nil. The decoder of
// documents takes keys in capitals too.
func valueIn(tables map[string]any, key string) any {
	first, rest, isInTable := strings.Cut(key, ".")
	for _, name := range slices.Sorted(maps.Keys(tables)) {
		if !strings.EqualFold(name, first) {
			continue
		}
		if !isInTable {
			return tables[name]
		}
		table, _ := tables[name].(map[string]any)
		return valueIn(table, rest)
	}
	return nil
}

func isGiven(tables map[string]any, key string) bool { return valueIn(tables, key) != nil }

// includeAllRegistrars completes the recipients that omit all_registrars. Most registrars of a
// country code have no IANA number, so its deposits would lack their names.
func includeAllRegistrars(tables map[string]any, tld *registry.TLD) {
	recipients, _ := valueIn(tables, escrowKey).([]any)
	for i, recipient := range recipients[:min(len(recipients), len(tld.Policy.Escrow))] {
		if keys, _ := recipient.(map[string]any); !isGiven(keys, "all_registrars") {
			tld.Policy.Escrow[i].AllRegistrars = policy.IsCountryCode(tld.Name)
		}
	}
}
