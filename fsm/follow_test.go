package fsm_test

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
	"time"

	"cadastre/store"
)

const allAutomation = `"automation": {"ds": true, "first_ds": true, "csync": true}`

const forbidUpdates = `operator! domain_server_update {"name": "shop.example", "add_statuses": ["serverUpdateProhibited"]}`

// followingWorld has shop.example, delegated with the DS record of key 1, in a TLD with further settings.
func followingWorld(t *testing.T, settings string) *world {
	w := newWorld(t)
	w.must(`operator tld_put @tld.json {` + settings + `}`)
	w.must(`operator registrar_create {"id": "reg-a", "roid": "RA", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 1000000}`)
	w.must(`reg-a contact_create @contact.json`)
	servers := `"host_attributes": [{"name": "ns1.hoster.test"}, {"name": "ns2.hoster.test"}]`
	if !strings.Contains(settings, "host_attributes") {
		w.must(`reg-a host_create {"name": "ns1.hoster.test"}`)
		w.must(`reg-a host_create {"name": "ns2.hoster.test"}`)
		servers = `"name_servers": ["ns1.hoster.test", "ns2.hoster.test"]`
	}
	w.must(`reg-a domain_create {"name": "shop.example", "registrant": "c-one", ` + servers + `, "ds": ` + dsOfKey(1) + `}`)
	return w
}

func dsOfKey(tag int) string {
	return fmt.Sprintf(`[{"key_tag": %d, "algorithm": 13, "digest_type": 2, "digest": "MTIzNDU2Nzg5MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTI="}]`, tag)
}

// withDigest puts the digest of the delegation of user.example in the place of USERDIGEST, and the
// ids of abuse reports in those of OPENREPORT and DECIDEDREPORT.
func (w *world) withDigest(line string) string {
	if strings.Contains(line, "USERDIGEST") {
		w.view(func(tx *store.ReadTx) {
			d, _ := tx.Domain("user.example")
			line = strings.ReplaceAll(line, "USERDIGEST", base64.StdEncoding.EncodeToString(d.DelegationDigest()))
		})
	}
	for word, isDecided := range map[string]bool{"OPENREPORT": false, "DECIDEDREPORT": true} {
		if strings.Contains(line, word) {
			line = strings.ReplaceAll(line, word, w.abuseReports(isDecided)[0].ID)
		}
	}
	return line
}

// aboutShop returns a node's command about shop.example as it is now.
func (w *world) aboutShop(verb, more string) (line string) {
	w.view(func(tx *store.ReadTx) {
		d, _ := tx.Domain("shop.example")
		line = fmt.Sprintf(`system %s {"name": "shop.example", "digest": %q%s}`, verb, base64.StdEncoding.EncodeToString(d.DelegationDigest()), more)
	})
	return line
}

func (w *world) followKey(tag int, signedAtMs int) string {
	return w.aboutShop("ds_follow", fmt.Sprintf(`, "node": "n1", "signed_at_ms": %d, "ds": %s`, signedAtMs, dsOfKey(tag)))
}

// followServers asks for a.shop.example with the address 192.0.2.last, and a new server elsewhere.
func (w *world) followServers(last byte) string {
	address := base64.StdEncoding.EncodeToString([]byte{192, 0, 2, last})
	return w.aboutShop("servers_follow", `, "signed_at_ms": 5, "servers": [{"name": "a.shop.example", "addresses": ["`+address+`"]}, {"name": "ns.new.test"}]`)
}

// expect runs a line of a script, whose answer must contain the text.
func (w *world) expect(line, text string) {
	w.t.Helper()
	if got := w.run(line); !strings.Contains(got, text) || (text == "ok" && got != text) {
		w.t.Errorf("%s\ngot  %s\nwant %s", line, got, text)
	}
}

func TestDSFollowsAndIsUndone(t *testing.T) {
	w := followingWorld(t, allAutomation)
	const shown = "show dns shop.example"
	w.expect(w.aboutShop("ds_rollback", ""), "no recent automatic change")
	second := w.followKey(2, 2000)
	w.expect(second, "ok")
	w.expect(shown, "600 IN DS 2 13 2")
	w.expect("polled reg-a", "update after by registry")
	w.expect(second, "the delegation has changed")
	w.expect(w.followKey(1, 1000), "signed before")

	w.now = w.now.Add(9 * time.Minute)
	w.expect(w.aboutShop("ds_rollback", ""), "ok")
	w.expect(shown, "600 IN DS 1 13 2")
	w.expect("polled reg-a", "is undone")
	w.expect(w.aboutShop("ds_rollback", ""), "no recent automatic change")

	w.expect(w.followKey(3, 3000), "ok")
	w.now = w.now.Add(10 * time.Minute)
	w.expect(w.aboutShop("ds_rollback", ""), "no recent automatic change")
	w.now = w.now.Add(48*time.Hour - 11*time.Minute) // the first change is forgotten, and the last is not
	w.run("tick")
	w.expect(shown, ". 600 IN DS 3 13 2")
	w.now = w.now.Add(time.Minute)
	w.run("tick")
	w.expect(shown, "3600 IN DS 3 13 2")

	w.expect(w.followKey(4, 4000), "ok")
	w.must(`reg-a domain_update {"name": "shop.example", "add_ds": ` + dsOfKey(5) + `}`)
	w.expect(w.aboutShop("ds_rollback", ""), "no recent automatic change")
	w.checkInvariants()
}

func TestRemovalByHandSuspendsAutomation(t *testing.T) {
	w := followingWorld(t, allAutomation)
	w.expect(w.aboutShop("ds_follow", `, "node": "n1", "signed_at_ms": 9000, "remove_all": true`), "ok")
	w.expect(w.followKey(2, 9500), "ok") // the zone's own removal suspends nothing
	w.must(`reg-a domain_update {"name": "shop.example", "remove_all_ds": true}`)
	w.expect(w.followKey(2, 9600), "suspends automatic updates")
	w.must(`reg-a domain_update {"name": "shop.example", "add_ds": ` + dsOfKey(3) + `}`)
	w.expect(w.followKey(4, 9700), "ok")
}

func TestOnlyNewerRecordsAreFollowed(t *testing.T) {
	w := followingWorld(t, allAutomation)
	w.expect(w.followKey(2, int(w.now.Add(25*time.Hour).UnixMilli())), "in the future")
	w.expect(w.aboutShop("ds_follow", `, "node": "n1", "signed_at_ms": 9000, "remove_all": true`), "ok")
	w.expect(w.followKey(1, 1000), "signed before") // the records from before the removal
	w.must(`reg-a host_create {"name": "ns.other.test"}`)
	w.must(`reg-a domain_update {"name": "shop.example", "add_name_servers": ["ns.other.test"], "remove_name_servers": ["ns1.hoster.test"]}`)
	w.expect(w.followKey(2, 1000), "ok") // those of the next operator
	w.checkInvariants()
}

func TestAZoneCannotChangeItsDelegationWithoutEnd(t *testing.T) {
	w := followingWorld(t, allAutomation)
	for i := range 5 {
		w.now = w.now.Add(time.Minute)
		w.expect(w.followServers(byte(1+i)), "ok")
		w.expect(w.followKey(2+i, 1000), "ok")
	}
	w.expect(w.followKey(9, 1000), "10 times in the last 24 hours")
	w.expect(w.followServers(9), "10 times in the last 24 hours")
	w.expect(w.aboutShop("ds_rollback", ""), "ok")
	w.must(`reg-a domain_update {"name": "shop.example", "add_ds": ` + dsOfKey(8) + `}`)
	w.now = w.now.Add(24*time.Hour - 4*time.Minute)
	w.expect(w.followKey(9, 1000), "ok")
	w.checkInvariants()
}

func TestZoneCannotRemoveRequiredDS(t *testing.T) {
	w := followingWorld(t, allAutomation+`, "require_ds": true`)
	w.expect(w.aboutShop("ds_follow", `, "node": "n1", "remove_all": true`), "refused by policy")
	w.expect(w.followKey(2, 1000), "ok")
}

func TestWhatStopsAutomation(t *testing.T) {
	const inCase = `operator! case_open {"id": "C-1", "type": "court", "names": ["shop.example"]}`
	for name, test := range map[string]struct {
		before      []string
		ds, servers string
	}{
		"the client lock": {[]string{`reg-a domain_update {"name": "shop.example", "add_statuses": ["clientUpdateProhibited"]}`}, "ok", "ok"},
		"the server lock": {[]string{forbidUpdates}, "ok", "protects the name servers"},
		"a registry lock": {[]string{`operator! domain_lock {"name": "shop.example"}`}, "ok", "protects the name servers"},
		"a case's lock":   {[]string{inCase, `operator! case_act {"id": "C-1", "lock": true}`}, "ok", "protects the name servers"},
		"a redirect":      {[]string{inCase, `operator! case_act {"id": "C-1", "redirect": {"names": ["ns1.court.test", "ns2.court.test"]}}`}, "not in the zone", "status prohibits"},
		"a hold":          {[]string{`reg-a domain_update {"name": "shop.example", "add_statuses": ["clientHold"]}`}, "not in the zone", "not in the zone"},
		"a freeze":        {[]string{`operator! freeze {"tld": "example", "on": true}`}, "stopped all changes", "stopped all changes"},
		"an opt-out":      {[]string{`operator registrar_update {"id": "reg-a", "no_automation": true}`}, "opted out", "opted out"},
		"the policy":      {[]string{`operator tld_put @tld.json`}, "does not update DS records", "does not update name servers"},
		"manual review": {
			[]string{`operator tld_put @tld.json {` + allAutomation + `, "approval": {"needed_for": [4], "is_given": true}}`}, "has to agree", "has to agree",
		},
		"no first records": {[]string{
			`operator tld_put @tld.json`, `reg-a domain_update {"name": "shop.example", "remove_all_ds": true}`,
			`operator tld_put @tld.json {"automation": {"ds": true, "csync": true}}`,
		}, "does not add first DS records", "only a name with DS records"},
	} {
		t.Run(name, func(t *testing.T) {
			w := followingWorld(t, allAutomation)
			for _, line := range test.before {
				w.must(line)
			}
			w.expect(w.followKey(2, 1000), test.ds)
			w.expect(w.followServers(1), test.servers)
			w.checkInvariants()
		})
	}
}

func TestZoneCannotUndoALockOfStaff(t *testing.T) {
	const overriding = `"automation": {"ds": true, "csync": true, "override_locks": true}`
	registryLock := []string{`operator! domain_lock {"name": "shop.example"}`}
	caseLock := []string{`operator! case_open {"id": "C-1", "type": "court", "names": ["shop.example"]}`, `operator! case_act {"id": "C-1", "lock": true}`}
	const staysSigned, keepsServers = "cannot remove its DS records", "protects the name servers"
	for name, test := range map[string]struct {
		settings         string
		lock             []string
		servers, removal string
	}{
		"status":                    {allAutomation, []string{forbidUpdates}, keepsServers, staysSigned},
		"registry lock":             {allAutomation, registryLock, keepsServers, staysSigned},
		"case":                      {allAutomation, caseLock, keepsServers, staysSigned},
		"status, overridden":        {overriding, []string{forbidUpdates}, "ok", "ok"},
		"registry lock, overridden": {overriding, registryLock, keepsServers, "ok"},
		"case, overridden":          {overriding, caseLock, keepsServers, "ok"},
	} {
		t.Run(name, func(t *testing.T) {
			w := followingWorld(t, test.settings)
			for _, line := range test.lock {
				w.must(line)
			}
			w.expect(w.followServers(1), test.servers)
			w.expect(w.followKey(2, 1000), "ok") // keys still roll
			w.expect(w.aboutShop("ds_follow", `, "node": "n1", "signed_at_ms": 2000, "remove_all": true`), test.removal)
			w.checkInvariants()
		})
	}
}

func TestRollbackIsJudgedLikeTheChange(t *testing.T) {
	w := followingWorld(t, allAutomation)
	w.expect(w.aboutShop("ds_follow", `, "node": "n1", "signed_at_ms": 1000, "remove_all": true`), "ok")
	w.expect(w.followKey(2, 2000), "ok")
	w.must(`operator tld_put @tld.json {` + allAutomation + `, "approval": {"needed_for": [4], "is_given": true}}`)
	w.expect(w.aboutShop("ds_rollback", ""), "has to agree")

	// Neither a lock nor require_ds leaves a name with the first DS records that broke it.
	w.must(`operator tld_put @tld.json {` + allAutomation + `, "approval": {"is_given": true}, "require_ds": true}`)
	w.must(`operator! domain_lock {"name": "shop.example"}`)
	w.expect(w.aboutShop("ds_rollback", ""), "ok")
	if shown := w.run("show dns shop.example"); strings.Contains(shown, " DS ") {
		t.Errorf("the name has kept its DS records:\n%s", shown)
	}
	w.checkInvariants()
}

func TestServersFollow(t *testing.T) {
	for _, settings := range []string{allAutomation, allAutomation + `, "host_attributes": true`} {
		w := followingWorld(t, settings)
		w.expect(w.followServers(1), "ok")
		w.expect("show dns shop.example", "NS a.shop.example.\nshop.example. 3600 IN NS ns.new.test.\nshop.example. 3600 IN DS")
		w.expect("show dns a.shop.example", "A 192.0.2.1")
		glue := w.followServers(2)
		w.expect(glue, "ok")
		w.expect("show dns a.shop.example", "A 192.0.2.2")
		w.expect("polled reg-a", "CSYNC")
		w.expect(glue, "ok")
		if messages := w.run("polled reg-a"); strings.Contains(messages, "CSYNC") {
			t.Errorf("the same command has changed the name again:\n%s", messages)
		}
		w.expect(strings.Replace(glue, "wAACAg==", "fwAAAQ==", 1), "not a unicast address")
		w.checkInvariants()
	}
}

func TestAutomationDuringATransfer(t *testing.T) {
	const code = `{"salt": "c2FsdC1vbmU=", "hash": "aGhoaGhoaGhoaGhoaGhoaGhoaGhoaGhoaGhoaGhoaGg="}`
	w := followingWorld(t, allAutomation)
	w.must(`operator registrar_create {"id": "reg-b", "roid": "RB", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 1000000}`)
	w.must(`operator registrar_update {"id": "reg-b", "no_automation": true}`)
	w.must(`reg-a domain_update {"name": "shop.example", "auth_info": ` + code + `}`)
	w.now = w.now.Add(61 * 24 * time.Hour)
	w.must(`reg-b domain_transfer_request {"name": "shop.example", "auth_proof": ` + code + `}`)
	w.expect(w.followKey(2, 1000), "ok")
	w.expect(w.followServers(1), "ok")
	w.must(`reg-a domain_transfer_approve {"name": "shop.example"}`)
	w.expect(w.followKey(3, 2000), "opted out")
	w.must(`reg-b host_update {"name": "a.shop.example", "add_addresses": ["wAACAg=="]}`) // the new host went with its domain
	w.checkInvariants()
}

func TestLockedHostDoesNotFollow(t *testing.T) {
	w := followingWorld(t, allAutomation)
	w.must(w.followServers(1))
	w.must(`operator! host_server_update {"name": "a.shop.example", "add_statuses": ["serverUpdateProhibited"]}`)
	w.expect(w.followServers(2), "protects the addresses of a.shop.example")
}
