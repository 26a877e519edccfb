package fsm_test

import (
	"testing"

	"cadastre/registry"
)

func TestStatusChangeRefersToACaseByItsID(t *testing.T) {
	const hold = `operator! domain_server_update {"name": "one.example", "add_statuses": ["serverHold"], "case": {"id": "C1"}}`
	w := worldWithPeople(t)
	w.requireAnswer(hold, "there is no such case")
	w.requireAnswer(`operator! contact_server_update {"id": "c-one", "add_statuses": ["serverUpdateProhibited"], "case": {"id": "C1"}}`, "there is no such case")
	w.must(`operator! case_open {"id": "C1", "type": "urs", "names": ["one.example"]}`)
	w.must(hold)

	newWorldAt(t, registry.LevelStatusInCase-1).requireAnswer(hold, "a case is of type udrp, urs or custom")
}

func TestRefusalOfAnIDNKeepsItsTextAtOlderLevels(t *testing.T) {
	for level, want := range map[uint32]string{
		registry.MinFeatureLevel:     "labels with hyphens as third and fourth characters",
		registry.LevelIDNRefusal - 1: "labels with hyphens as third and fourth characters",
		registry.LevelIDNRefusal:     "does not offer internationalised names",
	} {
		w := newWorldAt(t, level)
		w.must(`operator tld_put @tld.json`)
		w.must(`operator registrar_create {"id": "reg-a", "roid": "RA", "currency": "EUR", "tlds": ["example"]}`)
		w.requireAnswer(`reg-a domain_create {"name": "xn--bcher-kva.example"}`, want)
	}
}
