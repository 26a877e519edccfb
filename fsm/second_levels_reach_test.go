package fsm_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// addLevel adds a second level of .third.
func (s scenario) addLevel(label string) {
	s.t.Helper()
	policy := strings.NewReplacer(`"third"`, `"`+label+`.third"`, `"T3"`, `"T`+strings.ToUpper(label)+`"`,
		"a.nic.third", "a.nic."+label+".third").Replace(s.fileWith("tld_third.json {}"))
	s.do("operator tld_put %s", policy)
	s.do(`operator registrar_update {"id": "reg-a", "add_tlds": ["%s.third"]}`, label)
}

func (s scenario) listFrozen() (frozen string) {
	s.view(func(tx *store.ReadTx) { frozen = strings.Trim(fmt.Sprint(tx.Frozen()), "[]") })
	return frozen
}

const freezeLine = `operator! freeze {"tld": %q, "on": %t, "with_second_levels": %t}`

// A level is frozen while it has a freeze of its own, or follows its parent's.
func TestLevelsFollowTheFreezeOfTheirParent(t *testing.T) {
	s := newScenario(t, "")
	s.addLevel("co")
	s.addLevel("gov")
	dice := rand.New(rand.NewPCG(2, 48))
	own, follows := map[string]bool{}, map[string]bool{}
	levels := []string{"co.third", "gov.third"}
	for range 300 {
		zone, on, withLevels := append(levels, "third")[dice.IntN(3)], dice.IntN(2) == 0, dice.IntN(4) > 0
		answer := s.run(fmt.Sprintf(freezeLine, zone, on, withLevels))
		before := fmt.Sprint(own, follows)
		switch {
		case zone == "third":
			for _, level := range levels {
				own[level] = own[level] || (follows[level] && !on && !withLevels)
				follows[level] = on && (follows[level] || withLevels)
			}
			own[zone] = on
		case on || own[zone]:
			own[zone] = on
		default:
			follows[zone] = false
		}
		var frozen []string
		for _, name := range append(levels, "third") {
			if own[name] || follows[name] {
				frozen = append(frozen, name)
			}
		}
		if got := s.listFrozen(); got != strings.Join(frozen, " ") {
			t.Fatalf("after %s: %s %t %t is answered with %q. Frozen are %q, want %v", before, zone, on, withLevels, answer, got, frozen)
		}
	}
}

func TestFreezeStopsTheLevelsAndTheirPeriods(t *testing.T) {
	s := newScenario(t, "")
	s.addLevel("co")
	s.register("shop.co.third")
	graceEnd := s.domain("shop.co.third").Graces[0].EndsAt
	s.do(freezeLine, "third", true, true)
	s.expect(answerProhibits, freezeLine, "third", true, true)
	s.expect(answerFrozen, `reg-a domain_delete {"name": "shop.co.third"}`)
	s.addLevel("new")
	want(s, "frozen with a new level", s.listFrozen(), "co.third new.third third")
	s.wait(48 * time.Hour)
	s.do(freezeLine, "third", false, true)
	s.tickAll()
	want(s, "frozen at the end", s.listFrozen(), "")
	want(s, "the grace period is longer by", s.domain("shop.co.third").Graces[0].EndsAt.Sub(graceEnd), 48*time.Hour)
}

func TestRemovalEndsTheFreezesThatFollow(t *testing.T) {
	s := newScenario(t, "")
	s.addLevel("co")
	s.addLevel("gov")
	s.do(freezeLine, "gov.third", true, true)
	s.do(freezeLine, "third", true, true)
	s.do(`operator! tld_remove {"tld": "third"}`)
	want(s, "frozen", s.listFrozen(), "gov.third")
}

func TestStaffReachOnlyTheirOwnLevels(t *testing.T) {
	s := newScenario(t, "")
	s.addLevel("co")
	s.addLevel("gov")
	s.do(`operator person_set {"name": "operator", "roles": [%d, %d]}`, registry.KeeperRole, registry.PolicyRole)
	s.do(`operator person_set {"name": "local", "roles": [%d, %d], "tlds": ["third", "co.third"]}`, registry.KeeperRole, registry.PolicyRole)
	asLocal := func(verb, body string) {
		command := s.command("operator!", verb, body)
		command.Actor.Id = "local"
		want(s, verb, registry.Code(s.apply(command).GetCode()), registry.CodeOK)
	}
	asLocal("reserved_load", `{"tld": "third", "labels": ["mayor"], "with_second_levels": true}`)
	want(s, "reserved", s.classesOf("mayor"), "reserved reserved open")
	s.do(freezeLine, "third", true, true)
	asLocal("freeze", `{"tld": "third", "with_second_levels": true}`)
	want(s, "frozen", s.listFrozen(), "gov.third")
}

// classesOf returns the class of a label on the lists of .third, .co.third and .gov.third.
func (s scenario) classesOf(label string) string {
	var classes []string
	s.view(func(tx *store.ReadTx) {
		for _, zone := range []registry.DomainName{"third", "co.third", "gov.third"} {
			if class := tx.ReservedClass(zone, label); class == registry.NotReserved {
				classes = append(classes, "open")
			} else {
				classes = append(classes, class.String())
			}
		}
	})
	return strings.Join(classes, " ")
}

func TestNewReservedLabelsReachTheLevels(t *testing.T) {
	s := newScenario(t, "")
	s.addLevel("co")
	s.addLevel("gov")
	const load = `operator reserved_load {"tld": "third", "labels": ["police", "mayor", "bank*", "www"], "class": %d, "with_second_levels": true}`
	s.do(`operator reserved_load {"tld": "gov.third", "labels": ["police"]}`)
	s.do(load, registry.ClassBlocked)
	want(s, "a level keeps its class", s.classesOf("police"), "blocked blocked reserved")
	want(s, "also that of its policy", s.classesOf("www"), "blocked open open")
	s.expect(answerRefused, `reg-a domain_create {"name": "banking.co.third", "registrant": "c-one"}`)
	s.do(`operator reserved_remove {"tld": "gov.third", "labels": ["mayor"]}`)
	s.do(load, registry.ClassReserved)
	want(s, "after the same list again", s.classesOf("mayor"), "reserved blocked open")
	s.do(`operator reserved_remove {"tld": "third", "labels": ["police"]}`)
	want(s, "after a removal", s.classesOf("police"), "open blocked reserved")
	s.do(`operator reserved_load {"tld": "third", "labels": ["alone"]}`)
	want(s, "with the opt-out", s.classesOf("alone"), "reserved open open")
}
