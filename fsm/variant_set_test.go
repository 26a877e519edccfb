package fsm_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/policy"
	"cadastre/store"
)

const (
	sharpS, doubleS  = "xn--strae-oqa.example", "strasse.example"
	accented, simple = "xn--caf-dma.example", "cafe.example"
	nextContact      = `{"id": "c-next", "postal": [{"type": "int", "name": "Next Holder", "city": "Bern", "country_code": "CH"}], "email": "next@example.net"}`
	askForName       = `reg-b domain_transfer_request {"name": %q, "auth_proof": $AUTH}`
)

func offering(tag string) string {
	return `"idn_tables": ["` + tag + `"], "idn_variants_for_registrar": true`
}

// tableParts returns the bodies that load a table in which é is a variant of e, and ß of nothing.
func tableParts(tag string, ideographs rune) (bodies []string) {
	rules := &idn.Ruleset{Tag: tag, Entries: []idn.Entry{{Text: "é", Variants: []idn.Variant{{Text: "e"}}}}}
	for _, r := range "abcdefghijklmnopqrstuvwxyz0123456789ß" {
		rules.Entries = append(rules.Entries, idn.Entry{Text: string(r)})
	}
	for r := range ideographs {
		rules.Entries = append(rules.Entries, idn.Entry{Text: string(0x4E00 + r)})
	}
	for _, part := range core.IDNTableParts(tag, rules.Encode()) {
		bodies = append(bodies, protojson.MarshalOptions{}.Format(part))
	}
	return bodies
}

func newVariantScenario(t *testing.T, members string) scenario {
	s := newScenario(t, offering("und-Latn")+members)
	s.do("operator idn_table_load %s", tableParts("own", 0)[0])
	s.do(`reg-a contact_create %s`, nextContact)
	s.register(sharpS, doubleS)
	return s
}

func TestLoadedTableKeepsItsMeaning(t *testing.T) {
	s := newScenario(t, "")
	const load = "operator idn_table_load %s"
	parts := tableParts("big", 12_000)
	want(s, "a part out of turn is refused", strings.Contains(s.run(fmt.Sprintf(load, parts[1])), "load the file again"), true)
	s.do(load, tableParts("big", 13_000)[0])
	s.expect("parameter value refused by policy: there is no IDN table", `operator tld_put @tld.json {%s}`, offering("big"))
	for _, part := range append(parts, parts...) {
		s.do(load, part)
	}
	s.setPolicy(offering("big"))
	s.register(accented)
	s.expect("object exists", load, tableParts("BIG", 0)[0])
	s.expect("object exists", load, tableParts("de", 0)[0])
	s.expect("parameter value refused", load, strings.Replace(tableParts("one", 0)[0], `"one"`, `"two"`, 1))
	s.expect("object association", `operator idn_table_remove {"tag": "big"}`)
	s.setPolicy("")
	s.do(`operator idn_table_remove {"tag": "big"}`)
}

func TestVariantsHaveOneRegistrant(t *testing.T) {
	s := newVariantScenario(t, "")
	s.register("masse.example")
	s.expect("parameter value refused by policy: the name is a variant of masse.example", `reg-a domain_create {"name": "xn--mae-6ka.example", "registrant": "c-next"}`)
	const change = `reg-a domain_update {"name": "strasse.example", "registrant": "c-next"}`
	s.do(`reg-a domain_update {"name": %q, "add_statuses": ["clientUpdateProhibited"]}`, sharpS)
	s.expect("object status prohibits operation: the variant "+sharpS, change)
	s.do(`reg-a domain_update {"name": %q, "remove_statuses": ["clientUpdateProhibited"]}`, sharpS)
	s.do(change)
	want(s, "the variant's registrant", s.domain(sharpS).Registrant, "c-next")
	want(s, "its code", len(s.domain(sharpS).AuthInfo.Hash), 0)
	s.do(`operator! domain_server_set {"name": %q, "registrant": "c-one"}`, sharpS)
	want(s, "the registrant after a decision", s.domain(doubleS).Registrant, "c-one")
}

func TestVariantsAreTransferredTogether(t *testing.T) {
	for name, test := range map[string]struct {
		meanwhile func(scenario)
		sponsor   registry.RegistrarID
	}{
		"approved":   {func(s scenario) { s.do(`reg-a domain_transfer_approve {"name": %q}`, sharpS) }, "reg-b"},
		"unanswered": {func(scenario) {}, "reg-b"},
		"rejected":   {func(s scenario) { s.do(`reg-a domain_transfer_reject {"name": %q}`, sharpS) }, "reg-a"},
		"new table":  {func(s scenario) { s.setPolicy(offering("own")); s.tickAll() }, "reg-b"},
		"deleted": {func(s scenario) {
			s.expect("object status prohibits operation: the name goes along", `reg-a domain_delete {"name": %q}`, doubleS)
			s.do(`operator! domain_server_delete {"name": %q}`, doubleS)
		}, "reg-b"},
		"deleted under a new table": {func(s scenario) {
			s.setPolicy(offering("own"))
			s.tickAll()
			s.expect("object status prohibits operation: the name goes along", `reg-a domain_delete {"name": %q}`, doubleS)
		}, "reg-b"},
		"locked": {func(s scenario) {
			s.lockByCase("C1", doubleS)
			s.expect("object status prohibits", `reg-a domain_transfer_approve {"name": %q}`, sharpS)
		}, "reg-a"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newVariantScenario(t, fmt.Sprintf(`, "contacts_at_transfer": %d`, registry.ContactsCopied))
			s.wait(days(6))
			expiry := s.domain(doubleS).ExpiresAt
			s.do(askForName, sharpS)
			want(s, "a second request names the first", strings.Contains(s.run(fmt.Sprintf(askForName, doubleS)), "the variant "+sharpS), true)
			test.meanwhile(s)
			s.wait(days(6))
			asked, variant := s.domain(sharpS), s.domain(doubleS)
			want(s, "the sponsors", asked.Sponsor+variant.Sponsor, test.sponsor+test.sponsor)
			want(s, "the variant's registrant", variant.Registrant, asked.Registrant)
			want(s, "its expiry", variant.ExpiresAt, expiry)
		})
	}
}

func TestNewTablesChangeTheVariantsOfRegisteredNames(t *testing.T) {
	s := newVariantScenario(t, `, "create_price_minor": 0`)
	const count = 510 // more than one step takes
	for i := range count {
		name, err := idn.ASCII(fmt.Sprintf("é%d.example", i))
		want(s, "the error", err, nil)
		s.register(name)
	}
	s.register(accented)
	s.do(`reg-a domain_create {"name": %q, "registrant": "c-next"}`, simple)
	s.setPolicy(offering("own"))
	const create = `reg-a domain_create {"name": "e%d.example", "registrant": "c-next"}`
	s.expect("object status prohibits operation: the IDN tables", create, 99)
	s.register("without-variant.example")
	s.tickAll()
	for i := range count {
		s.expect("parameter value refused by policy: the name is a variant", create, i)
	}
	s.do(askForName, accented)
	s.do(`reg-a domain_transfer_approve {"name": %q}`, accented)
	want(s, "the sponsor of another holder's variant", s.domain(simple).Sponsor, "reg-a")
	for _, step := range [][2]string{{"de", "strasse"}, {"fr", "straße"}} {
		s.setPolicy(offering(step[0]))
		s.tickAll()
		want(s, "the key under "+step[0], s.domain(sharpS).IDN.Key, step[1])
	}
}

func TestVariantsAtTheLevelBefore(t *testing.T) {
	s := newOlderScenario(t, registry.LevelVariantSets)
	s.do(`operator registrar_create {"id": "reg-b", "roid": "RB", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 100000}`)
	s.do(`reg-a contact_create %s`, nextContact)
	s.setPolicy(offering("de"))
	s.do(`reg-a domain_create {"name": %q, "registrant": "c-one", "auth_info": $AUTH}`, sharpS)
	s.do(`reg-a domain_create {"name": %q, "registrant": "c-next"}`, doubleS)
	s.expect("object is not eligible for transfer", askForName, sharpS)
	s.expect("object association", `operator tld_put @tld.json {%s}`, offering("fr"))
}

func TestOnlyNamesRegisteredAsVariantsGoTogetherWithoutRegistrant(t *testing.T) {
	thin := fmt.Sprintf(`, "registrant_required": false, "data_model": %d`, registry.DataModelThin)
	s := newScenario(t, offering("fr")+thin)
	const create = `reg-a domain_create {"name": %q, "auth_info": $AUTH}`
	s.do(create, accented)
	s.do(create, simple)
	s.do("operator idn_table_load %s", tableParts("own", 0)[0])
	s.setPolicy(offering("own") + thin)
	s.tickAll()
	set := []string{aLabels(s, "été.example"), "ete.example", aLabels(s, "eté.example")}
	for _, name := range set {
		s.do(create, name)
	}
	s.do(`reg-a domain_delete {"name": %q}`, set[0])
	s.wait(days(6))
	for _, name := range []string{accented, set[1]} {
		s.do(askForName, name)
		s.do(`reg-a domain_transfer_approve {"name": %q}`, name)
	}
	want(s, "the sponsor of the name that a table linked", s.domain(simple).Sponsor, "reg-a")
	want(s, "that of the name registered as a variant", s.domain(set[2]).Sponsor, "reg-b")
}

func TestFurtherVariantOfIndependentThinNames(t *testing.T) {
	thin := fmt.Sprintf(`, "registrant_required": false, "data_model": %d`, registry.DataModelThin)
	s := newScenario(t, offering("fr")+thin)
	const create = `reg-a domain_create {"name": %q}`
	oldest, third := aLabels(s, "été.example"), aLabels(s, "eté.example")
	s.do(create, oldest)
	s.wait(days(1))
	s.do(create, "ete.example")
	s.do("operator idn_table_load %s", tableParts("own", 0)[0])
	s.setPolicy(offering("own") + thin)
	s.tickAll()
	s.do(create, third)
	s.do(`operator! domain_server_transfer {"name": %q, "to": "reg-b"}`, third)
	want(s, "the sponsor of the oldest", s.domain(oldest).Sponsor, "reg-b")
	want(s, "that of the other", s.domain("ete.example").Sponsor, "reg-a")
}

func TestThinVariantsOfTheLevelBeforeStayTogether(t *testing.T) {
	for _, count := range []int{1, 260} { // in one step, and in several
		s := newOlderScenario(t, registry.LevelVariantSets)
		s.do(`operator registrar_create {"id": "reg-b", "roid": "RB", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 100000}`)
		s.setPolicy(offering("de") + fmt.Sprintf(`, "create_price_minor": 0, "registrant_required": false, "data_model": %d`, registry.DataModelThin))
		name := func(label string, i int) string { return aLabels(s, fmt.Sprint(label, i, ".example")) }
		const create = `reg-a domain_create {"name": %q}`
		for i := range count {
			s.do(create, name("maßfuß", i))
			s.do(create, name("massfuss", i))
		}
		s.do(`operator feature_level_raise {"level": %d}`, registry.LevelVariantSets)
		s.tickAll()
		for i := range count {
			s.do(create, name("maßfuss", i))
			s.do(`operator! domain_server_transfer {"name": %q, "to": "reg-b"}`, name("massfuss", i))
			want(s, "the sponsors", s.domain(name("maßfuß", i)).Sponsor+s.domain(name("maßfuss", i)).Sponsor, "reg-breg-b")
		}
	}
}

func TestVariantsThatLoseTheirRegistrantStayTogether(t *testing.T) {
	members := fmt.Sprintf(`, "data_model": %d`, registry.DataModelPerRegistrar)
	s := newVariantScenario(t, members)
	s.do(`operator registrar_update {"id": "reg-b", "add_thin_tlds": ["example"]}`)
	s.register(accented, simple)
	s.setPolicy(offering("own") + members)
	s.tickAll()
	for _, to := range []registry.RegistrarID{"reg-b", "reg-a"} {
		s.do(`operator! domain_server_transfer {"name": %q, "to": %q}`, accented, to)
		want(s, "the variant's sponsor", s.domain(simple).Sponsor, to)
		want(s, "its registrant", s.domain(simple).Registrant, "")
	}
}

func TestVariantWithoutRegistrantStaysInItsSetAtEveryRegistrar(t *testing.T) {
	s := newScenario(t, offering("fr")+fmt.Sprintf(`, "data_model": %d`, registry.DataModelPerRegistrar))
	s.do("operator idn_table_load %s", tableParts("own", 0)[0])
	s.setPolicy(offering("own") + fmt.Sprintf(`, "data_model": %d`, registry.DataModelPerRegistrar))
	s.tickAll()
	s.register(accented)
	s.do(`operator registrar_update {"id": "reg-a", "add_thin_tlds": ["example"]}`)
	s.do(`reg-a domain_create {"name": %q}`, simple)
	s.do(`operator registrar_update {"id": "reg-a", "remove_thin_tlds": ["example"]}`)
	for _, to := range []registry.RegistrarID{"reg-b", "reg-a"} {
		s.do(`operator! domain_server_transfer {"name": %q, "to": %q}`, simple, to)
		want(s, "the variant's sponsor", s.domain(accented).Sponsor, to)
	}
}

func aLabels(s scenario, name string) string {
	ascii, err := idn.ASCII(name)
	want(s, "the error", err, nil)
	return ascii
}

func TestGainingRegistrarPaysTheAutomaticRenewalOfVariants(t *testing.T) {
	s := newVariantScenario(t, "")
	losing := s.balance("reg-a")
	s.wait(days(368))
	price, expiry := (losing-s.balance("reg-a"))/2, s.domain(doubleS).ExpiresAt
	want(s, "the renewals were charged", price > 0, true)
	s.do(`reg-a domain_update {"name": %q, "auth_info": $AUTH}`, sharpS)
	s.do(askForName, sharpS)
	gaining := s.balance("reg-b")
	s.do(`reg-a domain_transfer_approve {"name": %q}`, sharpS)
	want(s, "the gaining registrar's balance", s.balance("reg-b"), gaining-price)
	want(s, "the losing registrar's", s.balance("reg-a"), losing)
	want(s, "the variant's expiry", s.domain(doubleS).ExpiresAt, expiry)
	s.do(`reg-b domain_delete {"name": %q}`, doubleS)
	want(s, "the balance after a deletion", s.balance("reg-b"), gaining)
}

func TestStaffPassTheLockOfAVariantOnlyByNamingIt(t *testing.T) {
	s := newVariantScenario(t, "")
	s.lockByCase("C1", doubleS)
	const set = `operator! domain_server_set {"name": %q, "registrant": "c-next"}`
	s.expect("object status prohibits operation: the variant "+doubleS, set, sharpS)
	s.do(set, doubleS)
	want(s, "the other name's registrant", s.domain(sharpS).Registrant, "c-next")
}

func TestNamesMoveToTheTableThatReplacesTheirs(t *testing.T) {
	s := newVariantScenario(t, "")
	s.setPolicy(offering("de"))
	s.tickAll()
	want(s, "the table", s.domain(sharpS).IDN.Table, "de")
	s.setPolicy(offering("ru"))
	s.tickAll()
	want(s, "the table when none allows the name", s.domain(sharpS).IDN.Table, "de")
}

func TestVariantsOfListedLabelsAreReserved(t *testing.T) {
	s := newOlderScenario(t, registry.LevelReservedVariants)
	const (
		create  = `reg-a domain_create {"name": "%s.example", "registrant": "c-one"}`
		load    = `operator reserved_load {"tld": "example", "labels": ["%s"], "class": %d}`
		refused = "parameter value refused by policy: the label is a variant of one that is "
	)
	labels := make([]string, 510) // more than one step takes
	for i := range labels {
		labels[i] = aLabels(s, fmt.Sprint("ß", i))
	}
	s.setPolicy(offering("de"))
	for part := range slices.Chunk(labels, 100) {
		s.do(load, strings.Join(part, `", "`), registry.ClassReserved)
	}
	s.do(create, "ss0")
	s.do(`operator feature_level_raise {"level": %d}`, registry.LevelReservedVariants)
	s.expect("object status prohibits operation: the IDN tables", create, "ss99")
	s.tickAll()
	for i := 1; i < len(labels); i++ {
		s.expect(refused+"reserved", create, fmt.Sprint("ss", i))
	}
	s.do(load, aLabels(s, "été"), registry.ClassReserved)
	s.do("operator idn_table_load %s", tableParts("own", 0)[0])
	s.setPolicy(offering("own"))
	s.tickAll()
	s.do(create, "ss99")
	s.do(load, aLabels(s, "éte"), registry.ClassBlocked)
	for _, step := range [][2]string{{"blocked", "éte"}, {"reserved", "été"}} {
		s.expect(refused+step[0], create, aLabels(s, "eté"))
		s.do(`operator reserved_remove {"tld": "example", "labels": [%q]}`, aLabels(s, step[1]))
	}
	s.do(create, "ete")
}

func TestNonJoinerNeedsAJoiningLetterAfterIt(t *testing.T) {
	s := newScenario(t, "")
	rules := &idn.Ruleset{Tag: "own"}
	for _, r := range "\u0621\u0627\u0628\u064e\u0915\u094d\u200c" {
		rules.Entries = append(rules.Entries, idn.Entry{Text: string(r)})
	}
	s.do("operator idn_table_load %s", protojson.MarshalOptions{}.Format(core.IDNTableParts("own", rules.Encode())[0]))
	s.setPolicy(offering("own"))
	for label, isRefused := range map[string]bool{
		"\u0628\u200c\u0621": true, "\u0628\u200c\u064e\u0621": true, "\u0628\u200c\u064e\u0627": false, "\u0915\u094d\u200c\u0915": false,
	} {
		answer := s.run(fmt.Sprintf(`reg-a domain_create {"name": "%s.example", "registrant": "c-one"}`, aLabels(s, label)))
		want(s, answer, strings.Contains(answer, "RFC 5892"), isRefused)
	}
}

func TestRegistrantChosenByStaffCancelsTransfers(t *testing.T) {
	for _, decided := range []string{sharpS, doubleS} {
		t.Run(decided, func(t *testing.T) {
			s := newVariantScenario(t, "")
			s.jump(days(70))
			s.do(`reg-a domain_update {"name": %q, "auth_info": $AUTH}`, sharpS)
			before := s.balance("reg-b")
			s.do(askForName, sharpS)
			s.do(`operator! domain_server_set {"name": %q, "registrant": "c-one"}`, decided)
			want(s, "it is pending with the same registrant", s.domain(sharpS).Transfer.IsPending(), true)
			s.do(`operator! domain_server_set {"name": %q, "registrant": "c-next"}`, decided)
			s.jump(days(6))
			want(s, "the transfer", s.domain(sharpS).Transfer.Status, registry.TransferServerCancelled)
			want(s, "the registrant", s.domain(sharpS).Registrant, "c-next")
			want(s, "the balance", s.balance("reg-b"), before)
		})
	}
}

func TestDeletedNameGetsNoVariant(t *testing.T) {
	s := newScenario(t, offering("und-Latn"))
	s.deleteAfterGrace(sharpS)
	s.expect(answerExists, `reg-a domain_create {"name": %q, "registrant": "c-one"}`, doubleS)
	s.do(`operator! domain_server_restore {"name": %q}`, sharpS)
	s.register(doubleS)
}

func TestCaseReservesVariants(t *testing.T) {
	for kept, variant := range map[string]string{sharpS: doubleS, doubleS: sharpS} {
		t.Run(kept, func(t *testing.T) {
			s := newScenario(t, offering("und-Latn"))
			s.do(`operator! case_open {"id": "C", "type": "court", "names": [%q]}`, kept)
			s.expect(answerRefused+" by policy: the name is reserved", `reg-a domain_create {"name": %q, "registrant": "c-one"}`, variant)
			s.register("masse.example")
			s.do(`operator! case_close {"id": "C"}`)
			s.register(variant)
		})
	}
}

func TestVariantsInLargeCasesAreIndexed(t *testing.T) {
	s := newOlderScenario(t, registry.LevelReservedVariants)
	const (
		create   = `reg-a domain_create {"name": %q, "registrant": "c-one"}`
		open     = `operator! case_open {"id": %q, "type": "court", "names": ["%s"]}`
		reserved = answerRefused + " by policy: the name is reserved"
	)
	names := make([]string, 510) // more than one step takes
	for i := range names {
		names[i] = aLabels(s, fmt.Sprint("ß", i)) + ".example"
	}
	s.setPolicy(offering("de"))
	for part := range slices.Chunk(names, 100) {
		s.do(open, "C", strings.Join(part, `", "`))
	}
	s.do(`operator feature_level_raise {"level": %d}`, registry.LevelReservedVariants)
	s.tickAll()
	for i := range names {
		s.expect(reserved, create, fmt.Sprint("ss", i, ".example"))
	}
	s.view(func(tx *store.ReadTx) {
		tld, _ := tx.TLD("example")
		before := s.store.Work()
		want(s, "the names that are kept", len(policy.KeptByCases(tx, tld, "ss7.example")), 1)
		s.checkWork("the question for one name", before, 20)
	})

	s.do(open, "D", names[0]+`", "`+accented)
	s.do(`operator! case_close {"id": "C"}`)
	s.tickAll()
	s.do(create, "ss1.example")
	s.expect(reserved, create, "ss0.example")

	s.do("operator idn_table_load %s", tableParts("own", 0)[0])
	s.setPolicy(offering("own"))
	s.tickAll()
	s.do(create, "ss0.example")
	s.expect(reserved, create, simple)
}

func TestLockedNameThatBecomesAVariantStopsTheTransfer(t *testing.T) {
	s := newVariantScenario(t, "")
	s.register(accented, simple)
	s.do(`reg-a domain_update {"name": %q, "add_statuses": ["clientTransferProhibited"]}`, simple)
	s.do(askForName, accented)
	s.setPolicy(offering("own"))
	s.tickAll()
	s.expect("object status prohibits operation: the variant "+simple, `reg-a domain_transfer_approve {"name": %q}`, accented)
	s.wait(days(6))
	want(s, "the sponsors", s.domain(accented).Sponsor+s.domain(simple).Sponsor, "reg-areg-a")
}
