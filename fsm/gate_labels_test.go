package fsm_test

import (
	"strings"
	"testing"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

const (
	reviewsSlowly  = `"approval": {"needed_for": [1], "days": 60}`
	casinoToken    = `"AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAI="`
	reserveCasinos = `operator reserved_load {"tld": "example", "labels": ["*casino*"]}`
	bobApproves    = `as-bob approval_decide {"number": 1, "approve": true}`
	blockCasinos   = `operator reserved_load {"tld": "example", "labels": ["*casino*"], "class": 2}`
)

func (s scenario) obstacle(number uint64) (text string) {
	p := s.proposal(number)
	s.view(func(tx *store.ReadTx) { text = core.Obstacle(tx, p) })
	return text
}

func TestLabelIsJudgedWhenTheNameIsGranted(t *testing.T) {
	for name, test := range map[string]struct{ rule, reason string }{
		"blocked":            {blockCasinos, "is blocked"},
		"reserved in a list": {reserveCasinos, "is reserved"},
		"reserved by policy": {`operator tld_put @tld.json {` + reviewsSlowly + `, "reserved_labels": ["best-casino"]}`, "is reserved"},
		"too long":           {`operator tld_put @tld.json {` + reviewsSlowly + `, "max_label_length": 8}`, "at most 8 characters"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScenario(t, reviewsSlowly)
			before := s.balance("reg-a")
			s.register("best-casino.example")
			want(s, "the obstacle at first", s.obstacle(1), "")
			s.do("%s", test.rule)
			want(s, "the obstacle names the rule", strings.Contains(s.obstacle(1), test.reason), true)
			want(s, "the approval is refused for it", strings.Contains(s.run(bobApproves), test.reason), true)
			want(s, "the request", s.proposal(1).State, registry.ProposalWaits)
			s.do(`as-bob approval_decide {"number": 1}`)
			s.tickAll()
			want(s, "the name after the refusal", s.domain("best-casino.example"), nil)
			want(s, "the balance", s.balance("reg-a"), before)
			want(s, "the obstacle of what has ended", s.obstacle(1), "")
		})
	}
}

// TestTokenOpensAReservedLabelAfterReview waits until the registry has forgotten the token.
func TestTokenOpensAReservedLabelAfterReview(t *testing.T) {
	s := newScenario(t, reviewsSlowly+`, "keep_token_days": 1`)
	s.do(reserveCasinos)
	s.do(`operator allocation_token_create {"token_sha256": %s, "name": "casino.example", "unlocks_reserved": true}`, casinoToken)
	s.do(`reg-a domain_create {"name": "casino.example", "registrant": "c-one", "allocation_token_sha256": %s}`, casinoToken)
	s.wait(days(4))
	s.view(func(tx *store.ReadTx) { want(s, "the token is kept", tx.HasAllocationToken("casino.example"), false) })
	s.do(blockCasinos)
	s.expect("parameter value refused", bobApproves)
	s.do(`operator reserved_load {"tld": "example", "labels": ["*casino*"], "class": 1}`)
	s.do(`operator! case_open {"id": "C", "type": "court", "names": ["casino.example"]}`) // it keeps only a free name
	want(s, "the obstacle", s.obstacle(1), "")
	s.approve(1)
	want(s, "the name still waits", s.domain("casino.example").Statuses.Has(registry.StatusPendingCreate), false)
}

func TestTokenOfAnOlderRequestOpensAReservedLabel(t *testing.T) {
	s := scenario{newWorldAt(t, registry.LevelLabelsAtGrant-1)}
	s.setPolicy(reviewsSlowly)
	s.do(`operator registrar_create {"id": "reg-a", "roid": "RA", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 100000}`)
	s.do("reg-a contact_create @contact.json")
	s.do(`operator allocation_token_create {"token_sha256": %s, "name": "casino.example", "unlocks_reserved": true}`, casinoToken)
	s.do(`reg-a domain_create {"name": "casino.example", "registrant": "c-one", "allocation_token_sha256": %s}`, casinoToken)
	s.do(`reg-a domain_create {"name": "casino2.example", "registrant": "c-one"}`)
	s.do(reserveCasinos)
	want(s, "the obstacle before the rule holds", s.obstacle(2), "")
	s.do(`operator feature_level_raise {"level": %d}`, registry.LevelLabelsAtGrant)
	s.approve(1)
	s.expect("parameter value refused", `as-bob approval_decide {"number": 2, "approve": true}`)
}
