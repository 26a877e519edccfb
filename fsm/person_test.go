package fsm_test

import "testing"

func TestStaffOfOneTLDWorkOnItsCasesOnly(t *testing.T) {
	w := worldWithPeople(t)
	w.must("operator tld_put " + spareTLD(t))
	w.must(`operator person_set {"name": "lea", "roles": [2], "tlds": ["example"]}`)
	w.must(`operator! case_open {"id": "WIDE", "type": "court", "names": ["one.example", "a.spare"]}`)
	w.must(`operator! case_open {"id": "EMPTY", "type": "court"}`)
	const further = "affects more than that"
	for _, step := range [][2]string{
		{`note_add {"name": "one.example", "text": "called"}`, "ok"},
		{`note_add {"name": "a.spare", "text": "called"}`, further},
		{`note_add {"name": "reg-a", "text": "called"}`, further},
		{`case_open {"id": "OWN", "type": "abuse"}`, "ok"},
		{`case_open {"id": "OWN", "names": ["one.example", "b.spare"]}`, further},
		{`case_open {"id": "OWN", "names": ["one.example"]}`, "ok"},
		{`case_act {"id": "OWN", "lock": true}`, "ok"},
		{`case_release {"id": "OWN", "lock": true}`, "ok"},
		{`case_close {"id": "OWN"}`, "ok"},
		{`case_act {"id": "WIDE", "hold": true}`, further},
		{`case_release {"id": "WIDE", "names": ["one.example"]}`, further},
		{`case_open {"id": "EMPTY", "names": ["one.example"]}`, further},
	} {
		w.requireAnswer("as-lea! "+step[0], step[1])
	}
}

func TestManagerRemovesAPersonInAnEmergency(t *testing.T) {
	for _, emergency := range []string{`operator! freeze {"on": true}`, `operator! registrar_update {"id": "reg-a", "state": 2}`} {
		w := worldWithPeople(t)
		w.must(emergency)
		w.holds("nobody is added", w.run(`mia@reg-a person_set {"name": "eve", "registrar": "reg-a", "roles": [10]}`) != "ok")
		w.requireAnswer(`bill@reg-a person_remove {"name": "tom", "registrar": "reg-a"}`, "authorization error")
		w.must(`mia@reg-a person_remove {"name": "tom", "registrar": "reg-a"}`)
	}
}

func TestSettingsOfAPersonThatHaveNoEffectAreRefused(t *testing.T) {
	w := worldWithPeople(t)
	w.requireAnswer(`operator person_set {"name": "tom", "registrar": "reg-a", "roles": [10], "tlds": ["example"]}`, "only the roles of staff")
	w.requireAnswer(`operator person_set {"name": "ann", "roles": [2], "certificate_sha256": "AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQE="}`, "for a registrar's people")
	w.requireAnswer(`operator person_set {"roles": [5], "openid_issuer": "https://idp.example", "openid_subject": "7"}`, "belongs to one person")
}
