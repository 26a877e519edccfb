package fsm_test

import (
	"strings"
	"testing"

	"cadastre/registry"
)

// The parent's DS record was seen to live for two days, and the zone takes an hour to reach all servers.
func TestSigningEndsAfterTheSeenTTLOfTheParent(t *testing.T) {
	w := newWorldAt(t, registry.LevelSeenDSTTL)
	const key = `"id": "11111111111111111111111111111111"`
	for _, step := range []string{
		`operator tld_put @tld_limits.json`,
		`operator zone_key_add {"tld": "example", ` + key + `, "role": 3, "algorithm": 13, "public_key": "AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQE=", "rolling": true}`,
		`system zone_key_step {"tld": "example", "moves": [{` + key + `, "from": 1, "to": 5}]}`,
		`system zone_ds_ttl_seen {"tld": "example", "ttl_seconds": 172800}`,
		`system zone_ds_ttl_seen {"tld": "example", "ttl_seconds": 60}`,
	} {
		w.must(step)
	}
	w.run("at 2000-02-01T00:00:00Z")
	w.must(`operator zone_ds_gone {"tld": "example"}`)
	w.run("at 2000-02-03T00:59:00Z")
	if got := w.run(`operator tld_put @tld_limits_unsigned.json`); !strings.Contains(got, "has not left caches until 2000-02-03T01:00:00Z") {
		t.Errorf("a minute early: %s", got)
	}
	w.run("at 2000-02-03T01:00:00Z")
	w.must(`operator tld_put @tld_limits_unsigned.json`)
}

func TestThePolicyRoleGivesASecondLevelOnlyTheRecipientsOfItsParent(t *testing.T) {
	for _, c := range []struct {
		level     uint32
		to        string
		isAllowed bool
	}{
		{registry.LevelParentsRecipients, "file:///in/", true},
		{registry.LevelParentsRecipients, "file:///elsewhere/", false},
		{registry.LevelParentsRecipients - 1, "file:///in/", false},
	} {
		w := newWorldAt(t, c.level)
		w.must(`operator person_set {"name": "operator", "roles": [3, 5]}`)
		w.must(`operator person_set {"name": "ann", "roles": [3]}`)
		w.must("operator tld_put " + keptTLD(t))
		level := strings.NewReplacer(`"kept"`, `"co.kept"`, `"T4"`, `"T5"`, "file:///in/", c.to).Replace(keptTLD(t))
		got := w.run("as-ann tld_put " + level)
		if strings.HasPrefix(got, "ok") != c.isAllowed || strings.Contains(got, "also needs the role") == c.isAllowed {
			t.Errorf("%+v: %s", c, got)
		}
	}
}
