package console

import (
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

func TestChangeTextTellsWhatHappened(t *testing.T) {
	now := time.Date(2027, 3, 16, 9, 0, 0, 0, time.UTC)
	past, future := now.AddDate(0, -1, 0), now.AddDate(0, 6, 0)
	type domain = registry.Domain
	const redemption, restoring = registry.PhaseRedemption, registry.PhasePendingRestore
	for _, test := range []struct {
		verb      string
		old, next domain
		changed   []string
		want      string
	}{
		{"undo", domain{Phase: redemption}, domain{}, nil, "Restored, to undo an earlier change"},
		{"undo", domain{ExpiresAt: past}, domain{ExpiresAt: past, Phase: redemption}, nil, "Deleted, to undo an earlier change"},
		{"tick", domain{ExpiresAt: past}, domain{ExpiresAt: past, Phase: redemption}, nil, "Expired and was deleted"},
		{"tick", domain{ExpiresAt: future}, domain{ExpiresAt: future, Phase: redemption}, nil, "Deleted"},
		{
			"tick", domain{ExpiresAt: past, Verification: &registry.VerificationDeadline{DeleteAt: now}}, domain{ExpiresAt: past, Phase: redemption},
			nil, "Deleted, because the registrant was not verified",
		},
		{"tick", domain{Phase: restoring}, domain{Phase: redemption}, nil, "The restore lapsed"},
		{"tick", domain{ExpiresAt: now}, domain{ExpiresAt: now.AddDate(1, 0, 0)}, nil, "Renewed automatically"},
		{"domain_server_delete", domain{}, domain{Phase: redemption}, nil, "Deleted by staff"},
		{"domain_delete", domain{}, domain{}, []string{"Name servers"}, "Name servers changed"}, // another name was deleted, with its hosts
		{"domain_lock", domain{}, domain{HasRegistryLock: true}, nil, "Put under registry lock"},
		{"domain_unlock", domain{HasRegistryLock: true}, domain{}, nil, "Registry lock lifted permanently"},
		{"domain_unlock", domain{HasRegistryLock: true}, domain{HasRegistryLock: true, UnlockedUntil: now}, nil, "Registry lock lifted until 16 Mar 2027, 09:00"},
		{"tick", domain{HasRegistryLock: true, UnlockedUntil: now}, domain{HasRegistryLock: true}, nil, "Registry lock in force again"},
		{"case_act", domain{}, domain{}, nil, ""}, // a row would give a secret case away
		{"tick", domain{}, domain{}, nil, ""},
	} {
		version := &store.Version{Cause: store.Cause{Verb: test.verb, At: now}, Kind: registry.KindDomain}
		of := func(d *domain) *record { return &record{Version: version, Provenance: &d.Provenance, Domain: d} }
		if got := changeText(timeZone{}, of(&test.old), of(&test.next), test.changed); got != test.want {
			t.Errorf("%s: got %q, want %q", test.verb, got, test.want)
		}
	}
}

func TestDailyExtensionsAreOneMoment(t *testing.T) {
	var line timeline
	until := func(day int) *record {
		return &record{Domain: &registry.Domain{ExpiryGraceEndsAt: time.Date(2027, 3, day, 0, 0, 0, 0, time.UTC)}}
	}
	for day := 15; day > 1; day-- {
		line.addPast(moment{Message: extensionText(timeZone{}, until(day-1), until(day)), Extensions: 1})
	}
	line.addPast(moment{Message: "Expired."})
	if len(line.Past) != 2 || line.Past[0].Extensions != 14 || line.Past[0].Message != "The time to renew was extended until 15 Mar 2027" {
		t.Errorf("the timeline is %+v", line.Past)
	}
}
