package fsm_test

import (
	"testing"
	"time"

	"cadastre/registry"
)

func TestNameOfTheZoneRenewsItself(t *testing.T) {
	const servers = `"apex_servers": [{"name": "a.own.example", "addresses": ["wAACAQ=="]}], "soa_mname": "a.own.example", `
	for name, c := range map[string]struct {
		before, after string
		isFree        bool
	}{
		"with auto_renew":    {`"auto_renew": true`, `"auto_renew": true`, false},
		"without auto_renew": {`"auto_renew": false`, `"auto_renew": false`, true},
		"after its expiry":   {`"auto_renew": false, "expiry_grace_days": 30`, `"auto_renew": false, "expiry_grace_days": 30`, true},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScenario(t, c.before)
			s.register("own.example", "other.example")
			s.do(`operator! domain_server_update {"name": "own.example", "add_statuses": ["serverUpdateProhibited"]}`)
			if name == "after its expiry" {
				s.jump(days(370))
			}
			s.setPolicy(servers + c.after)
			s.do(`reg-a domain_delete {"name": "other.example"}`)
			balance := s.balance("reg-a")
			s.jump(time.Date(2001, 6, 1, 0, 0, 0, 0, time.UTC).Sub(s.now))
			want(s, "phase", s.domain("own.example").Phase, registry.PhaseNone)
			want(s, "year", s.domain("own.example").ExpiresAt.Year(), 2002)
			want(s, "free of charge", s.balance("reg-a") == balance, c.isFree)
		})
	}
}

func TestFirstFailedTransferLeavesAWeekToRenew(t *testing.T) {
	const request = `reg-b domain_transfer_request {"name": "one.example", "auth_proof": $AUTH}`
	for name, fail := range map[string]string{
		"rejected":  `reg-a domain_transfer_reject {"name": "one.example"}`,
		"cancelled": `reg-b domain_transfer_cancel {"name": "one.example"}`,
	} {
		t.Run(name, func(t *testing.T) {
			s := newScenario(t, `"auto_renew": false, "transfer_pending_days": 5`)
			s.register("one.example")
			failAcross := func(lastDay time.Time) {
				s.jump(lastDay.Add(-days(2)).Sub(s.now))
				s.do(request)
				s.wait(days(4))
				s.do("%s", fail)
				s.tickAll()
			}
			failAcross(s.domain("one.example").ExpiresAt)
			want(s, "last day", s.domain("one.example").ExpiryGraceEndsAt, s.now.Add(days(7)))
			s.wait(days(6))
			s.do(`reg-a domain_renew {"name": "one.example", "current_expiry_date": "2001-01-01"}`)

			failAcross(s.domain("one.example").ExpiresAt) // each term has its week
			want(s, "last day of the next term", s.domain("one.example").ExpiryGraceEndsAt, s.now.Add(days(7)))
			failAcross(s.now.Add(days(7)))
			want(s, "phase after a second failure", s.domain("one.example").Phase, registry.PhaseRedemption)
		})
	}
}
