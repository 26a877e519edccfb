package fsm_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/house"
	"cadastre/query/events"
	"cadastre/query/listing"
	"cadastre/query/search"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

const (
	answerExists  = "object exists"
	answerRefused = "parameter value refused"
	answerRange   = "parameter value out of range"
	fallingPrice  = `"drop_fees": [{"days": 1, "amount_minor": 50000}, {"days": 3, "amount_minor": 7000}]`
)

// deleteAfterGrace has reg-a register the names and delete them on 7 January, so that they are
// purged 35 days later.
func (s scenario) deleteAfterGrace(names ...string) (purge time.Time) {
	s.t.Helper()
	s.register(names...)
	s.jump(days(6))
	for _, name := range names {
		s.do(`reg-a domain_delete {"name": %q}`, name)
	}
	return s.now.Add(days(35))
}

func (s scenario) drop(name registry.DomainName) (drop policy.Drop, isListed bool) {
	s.view(func(tx *store.ReadTx) {
		tld, _ := tx.TLDOf(name)
		drop, isListed = policy.DropOf(tx, tld, name)
	})
	return drop, isListed
}

// catch returns a create by reg-b with further members.
func catch(name string, members ...string) string {
	return fmt.Sprintf(`reg-b domain_create {%s}`, strings.Join(append(members, `"name": "`+name+`"`), ", "))
}

func fee(minor int64) string { return fmt.Sprintf(`"fee": {"amount_minor": %d}`, minor) }

func token(word string) string { return `"allocation_token_sha256": ` + sumOf(word) }

func newDropScenario(t *testing.T, members ...string) scenario {
	t.Helper()
	return newScenario(t, strings.Join(append(members, `"registrant_required": false`), ", "))
}

// wantFreeAt lets time pass without a tick, and has reg-b try a millisecond early and on time.
func (s scenario) wantFreeAt(name registry.DomainName, at time.Time, early string) {
	s.t.Helper()
	if drop, isListed := s.drop(name); !isListed || !drop.FreeAt.Equal(at) {
		s.t.Errorf("%s is announced for %v (%v), want %v", name, drop.FreeAt, isListed, at)
	}
	s.now = at.Add(-time.Millisecond)
	s.expect(early, "%s", catch(string(name)))
	s.now = at
	s.expect(answerDone, "%s", catch(string(name)))
	s.expect(answerExists, `reg-a domain_create {"name": %q}`, name)
}

func (s scenario) events(types ...string) (all []events.Event) {
	s.view(func(tx *store.ReadTx) {
		page, err := events.Read(tx, events.Query{Audience: events.AudienceOfWebhook(&registry.Webhook{}), Types: types, Limit: 1000, MaxRead: 10000})
		if err != nil {
			s.t.Fatal(err)
		}
		all = page.Events
	})
	return all
}

func TestNameIsFreeAtItsTime(t *testing.T) {
	const name = "gold.example"
	freeze := func(s scenario, d time.Duration) {
		s.do(`operator! freeze {"tld": "example", "on": true}`)
		s.now = s.now.Add(d)
		s.do(`operator! freeze {"tld": "example"}`)
	}
	for title, c := range map[string]struct {
		policy    string
		meanwhile func(scenario)
		delay     time.Duration
	}{
		"no tick since the deletion":  {`"auto_renew": true`, func(scenario) {}, 0},
		"in pending delete":           {`"auto_renew": true`, func(s scenario) { s.jump(days(31)) }, 0},
		"at a time of day":            {`"purge_time_seconds": 50400`, func(scenario) {}, 14 * time.Hour},
		"frozen in redemption":        {`"auto_renew": true`, func(s scenario) { freeze(s, time.Hour); s.tickAll() }, time.Hour},
		"no tick since the freeze":    {`"auto_renew": true`, func(s scenario) { s.jump(days(31)); freeze(s, time.Hour) }, time.Hour},
		"frozen past the time of day": {`"purge_time_seconds": 50400`, func(s scenario) { s.jump(days(31)); freeze(s, time.Hour) }, days(1) + 14*time.Hour},
		"locked for ten days": {`"auto_renew": true`, func(s scenario) {
			s.jump(days(31))
			s.lockByCase("K", name)
			s.jump(days(10))
			_, isListed := s.drop(name)
			want(s, "a locked name is listed", isListed, false)
			s.expect(answerExists, "%s", catch(name))
			s.do(`operator! case_close {"id": "K"}`)
			s.tickAll()
		}, days(10)},
	} {
		t.Run(title, func(t *testing.T) {
			s := newDropScenario(t, c.policy)
			purge := s.deleteAfterGrace(name)
			c.meanwhile(s)
			s.wantFreeAt(name, purge.Add(c.delay), answerExists)
		})
	}
}

func TestNameThatNobodyCanHaveIsNotAnnounced(t *testing.T) {
	s := newDropScenario(t, `"auction_days": 3`)
	purge := s.deleteAfterGrace("case.example", "kept.example", "back.example")
	drop, _ := s.drop("back.example")
	want(s, "restorable", drop.IsRestorable, true)
	s.do(`reg-a domain_restore_request {"name": "back.example"}`)
	s.do("%s", s.report("back.example"))
	s.do(`operator! case_open {"id": "K", "type": "court", "names": ["case.example"]}`)
	s.do(`operator reserved_load {"tld": "example", "labels": ["kept"]}`)
	for _, name := range []registry.DomainName{"case.example", "kept.example", "back.example"} {
		_, isListed := s.drop(name)
		want(s, string(name)+" is listed", isListed, false)
	}
	s.now = purge
	s.expect(answerRefused, "%s", catch("case.example"))
	s.expect(answerRefused, "%s", catch("kept.example"))
	s.tickAll()
	want(s, "auctions", len(s.events("auction.*")), 0)
}

// TestCreateThatPurges: the former holder, the users of its hosts and the feed see what a tick
// would have done, and nothing of the winner.
func TestCreateThatPurges(t *testing.T) {
	const customers = 250 // more than one step
	s := newDropScenario(t, `"no_sacrificial_domain": false`, `"sacrificial_domain": "kept.example"`)
	s.register("op.example")
	s.do(`reg-a host_create {"name": "ns1.op.example", "addresses": ["wAACCg=="]}`)
	for i := range customers {
		s.do(`reg-a domain_create {"name": "c%d.example", "name_servers": ["ns1.op.example", "ns1.net.test"]}`, i)
	}
	s.jump(days(6))
	s.do(`reg-a domain_delete {"name": "op.example"}`)
	former, purge := s.domain("op.example").ROID, s.now.Add(days(35))
	s.now = purge
	s.expect(answerRange, "%s", catch("op.example", fee(1)))
	want(s, "holder after a refused create", s.domain("op.example").ROID, former)
	s.expect(answerDone, "%s", catch("op.example"))
	for i := range customers {
		if servers := s.domain(fmt.Sprintf("c%d.example", i)).NameServers; slices.Contains(servers, "ns1.op.example") || len(servers) != 2 {
			t.Fatalf("customer %d is delegated to %v", i, servers)
		}
	}
	s.view(func(tx *store.ReadTx) {
		tx.HistoryBack(former, func(v *store.Version) bool {
			want(s, "last version", fmt.Sprint(v.Deleted, " ", v.Actor, " ", core.CauseVerb(&v.Cause)), "true ticker tick")
			return false
		})
	})
	var told []string
	for _, e := range s.events("domain.created", "domain.purged") {
		if e.Data.Name == "op.example" {
			told = append(told, e.Type+" "+e.Data.Registrar+" by "+e.Data.By)
		}
	}
	want(s, "events", strings.Join(told, ", "), "domain.created reg-a by registrar, domain.purged reg-a by registry, domain.created reg-b by registrar")
}

func TestCreateWaitsForThePurgeAtLevel5(t *testing.T) {
	s := scenario{newWorldAt(t, 5)}
	s.do(`operator tld_put @tld.json {"registrant_required": false, "add_grace_days": 0}`)
	s.do(`operator registrar_create {"id": "reg-b", "roid": "RB", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 9000}`)
	s.do("%s", catch("old.example"))
	s.do(`reg-b domain_delete {"name": "old.example"}`)
	s.do("%s", catch("new.example"))
	s.now = s.now.Add(days(1))
	s.do(`reg-b domain_delete {"name": "new.example"}`)
	s.now = s.now.Add(days(34))
	s.expect(answerExists, "%s", catch("old.example"))
	s.tickAll()
	s.do(`operator feature_level_raise {"level": 6}`)
	s.tickAll()
	var deleted []registry.DomainName
	s.view(func(tx *store.ReadTx) {
		tx.EachDeletedDomain("example", func(name registry.DomainName) bool { deleted = append(deleted, name); return true })
	})
	want(s, "deleted names after the upgrade", fmt.Sprint(deleted), "[new.example]")
}

func TestDropFeeFalls(t *testing.T) {
	s := newDropScenario(t, fallingPrice)
	purge := s.deleteAfterGrace("n0.example", "n1.example", "n2.example", "n3.example", "n4.example")
	for i, c := range []struct {
		after time.Duration
		price int64
	}{{0, 51000}, {days(1) - time.Millisecond, 51000}, {days(1), 8000}, {days(3) - time.Millisecond, 8000}, {days(3), 1000}} {
		name, before := fmt.Sprintf("n%d.example", i), s.balance("reg-b")
		if s.now = purge.Add(c.after); c.price > 1000 {
			s.expect("required parameter missing", "%s", catch(name))
		}
		s.expect(answerRange, "%s", catch(name, fee(c.price-1)))
		s.expect(answerDone, "%s", catch(name, fee(99000)))
		want(s, "price of "+name, before-s.balance("reg-b"), c.price)
		s.tickAll()
	}
	before := s.balance("reg-b")
	s.do(`reg-b domain_renew {"name": "n0.example", "current_expiry_date": "2001-02-11"}`)
	want(s, "price of a renewal", before-s.balance("reg-b"), 1000)
	s.jump(days(1))
	s.view(func(tx *store.ReadTx) {
		_, isKept := tx.ReleasedName("n0.example")
		want(s, "the release is kept after its last fee", isKept, false)
	})
}

func TestDropFeeIsRefundedOnlyByPolicy(t *testing.T) {
	for refunds, refund := range map[bool]int64{false: 1000, true: 51000} {
		t.Run(fmt.Sprint(refunds), func(t *testing.T) {
			s := newDropScenario(t, fallingPrice, fmt.Sprintf(`"refund_drop_fee": %v`, refunds))
			s.now = s.deleteAfterGrace("gold.example")
			s.do("%s", catch("gold.example", fee(51000)))
			before := s.balance("reg-b")
			s.do(`reg-b domain_delete {"name": "gold.example"}`)
			want(s, "refund", s.balance("reg-b")-before, refund)
			s.expect(answerRange, "%s", catch("gold.example", fee(50999))) // the deletion does not end the fee
		})
	}
}

func TestDropFeeOfAReviewedCreateIsThatOfTheRequest(t *testing.T) {
	s := newDropScenario(t, fallingPrice)
	s.now = s.deleteAfterGrace("gold.example")
	s.setPolicy(fallingPrice + `, "registrant_required": false, "approval": {"needed_for": [1], "is_given": true}`)
	before := s.balance("reg-b")
	s.expect(answerWaits, "%s", catch("gold.example", fee(51000)))
	s.jump(days(2))
	s.approve(1)
	want(s, "price", before-s.balance("reg-b"), 51000)
	s.do(`reg-b domain_delete {"name": "gold.example"}`)
	want(s, "what a deletion leaves paid", before-s.balance("reg-b"), 50000)
}

func TestDropFeeDoesNotFallWhileACreateWaits(t *testing.T) {
	s := newDropScenario(t, fallingPrice)
	s.now = s.deleteAfterGrace("gold.example")
	s.jump(12 * time.Hour)
	s.setPolicy(fallingPrice + `, "registrant_required": false, "approval": {"needed_for": [1], "is_given": true}`)
	s.expect(answerWaits, "%s", catch("gold.example", fee(51000)))
	for range 4 { // beyond the last step, and the daily walk that forgets releases
		s.jump(days(1))
	}
	s.do(`operator! approval_decide {"number": 1}`)
	for _, step := range []struct {
		after time.Duration
		minor int64
	}{{12*time.Hour - time.Millisecond, 50000}, {time.Millisecond, 7000}, {days(2) - time.Millisecond, 7000}, {time.Millisecond, 0}} {
		s.jump(step.after)
		s.view(func(tx *store.ReadTx) {
			tld, _ := tx.TLD("example")
			want(s, fmt.Sprint("the fee at ", s.now), policy.DropFee(tx, tld, "gold.example").Minor(), step.minor)
		})
	}
}

func TestEarlyPurgeHasNeitherFeeNorAuction(t *testing.T) {
	s := newDropScenario(t, fallingPrice, `"auction_days": 3`)
	s.register("tasted.example", "ordered.example")
	s.do(`reg-a domain_delete {"name": "tasted.example"}`)
	s.jump(days(6))
	s.do(`operator! domain_server_delete {"name": "ordered.example", "now": true}`)
	s.tickAll()
	s.expect(answerDone, "%s", catch("tasted.example"))
	s.expect(answerDone, "%s", catch("ordered.example"))
}

func TestAuction(t *testing.T) {
	s := newDropScenario(t, fallingPrice, `"auction_days": 3`)
	purge := s.deleteAfterGrace("sold.example", "unsold.example", "unpaid.example")
	award := func(word, name, members string) string {
		return fmt.Sprintf(`operator allocation_token_create {"token_sha256": %s, "name": %q, "auction": true%s}`, sumOf(word), name, members)
	}
	s.expect(answerExists, "%s", award("early", "sold.example", ""))
	s.expect(answerProhibits, "%s", award("never", "never.example", ""))
	s.do(`operator allocation_token_create {"token_sha256": %s, "tld": "example", "unlocks_reserved": true}`, sumOf("any"))
	s.now = purge
	s.expect(answerRefused, "%s", catch("sold.example", fee(99000))) // although no tick has come
	s.tickAll()
	opened := s.events("auction.opened")
	if len(opened) != 3 || opened[0].Data.Name != "sold.example" || opened[0].Data.FreeAt != "2000-02-14T00:00:00.000Z" || opened[0].Data.Registrar != "" {
		t.Errorf("the events are %+v", opened)
	}
	s.expect(answerRefused, "%s", catch("sold.example", token("any")))

	s.do("%s", award("first", "sold.example", ""))
	s.do("%s", award("second", "sold.example", ""))
	s.expect("authorization", "%s", catch("sold.example", token("first")))
	before := s.balance("reg-b")
	s.expect(answerDone, "%s", catch("sold.example", token("second")))
	want(s, "price for the winner", before-s.balance("reg-b"), 1000)
	s.do(`reg-b domain_delete {"name": "sold.example"}`)
	s.expect(answerRefused, "%s", catch("sold.example", fee(99000)))

	s.expect(answerRange, "%s", award("long", "unpaid.example", fmt.Sprintf(`, "valid_until_ms": %d`, purge.Add(days(91)).UnixMilli())))
	s.do("%s", award("slow", "unpaid.example", fmt.Sprintf(`, "valid_until_ms": %d`, purge.Add(days(7)).UnixMilli())))
	s.do(`operator! freeze {"tld": "example", "on": true}`)
	s.jump(time.Hour)
	s.do(`operator! freeze {"tld": "example"}`)
	s.setPolicy(`"registrant_required": false`) // what was announced holds without the setting
	s.wantFreeAt("unsold.example", purge.Add(days(3)+time.Hour), answerRefused)
	s.wantFreeAt("unpaid.example", purge.Add(days(7)+time.Hour), answerRefused)
}

func TestDropFeeBeginsAfterTheAuction(t *testing.T) {
	s := newDropScenario(t, fallingPrice, `"auction_days": 3`)
	s.now = s.deleteAfterGrace("gold.example").Add(days(4) - time.Millisecond)
	s.expect(answerRange, "%s", catch("gold.example", fee(50999)))
	s.expect(answerDone, "%s", catch("gold.example", fee(51000)))
}

func TestVariantCannotTakeANameFromItsAuction(t *testing.T) {
	s := newDropScenario(t, `"auction_days": 3`, `"idn_tables": ["und-Latn"]`)
	s.jump(s.deleteAfterGrace("strasse.example").Sub(s.now))
	s.expect(answerRefused, "%s", catch("xn--strae-oqa.example"))
	s.jump(days(3))
	s.expect(answerDone, "%s", catch("xn--strae-oqa.example"))
}

func TestDropFeesMustFall(t *testing.T) {
	s := newDropScenario(t)
	for _, members := range []string{
		`"drop_fees": [{"days": 0, "amount_minor": 1}]`, `"drop_fees": [{"days": 366, "amount_minor": 1}]`, `"drop_fees": [{"days": 1}]`,
		`"drop_fees": [{"days": 2, "amount_minor": 2}, {"days": 2, "amount_minor": 1}]`, `"drop_fees": [{"days": 1, "amount_minor": 2}, {"days": 2, "amount_minor": 2}]`,
		`"auction_days": 91`,
	} {
		s.expect("parameter value r", "operator tld_put @tld.json {%s}", members)
	}
}

// TestSecretCaseShowsOnlyWhenTheNameIsTaken compares a name in a secret case with one in none.
func TestSecretCaseShowsOnlyWhenTheNameIsTaken(t *testing.T) {
	s := newDropScenario(t, `"auction_days": 3`)
	purge := s.deleteAfterGrace("plain.example", "secret.example")
	s.do(`operator! case_open {"id": "K", "type": "court", "secret": true, "names": ["secret.example"]}`)
	shown := func(name registry.DomainName) (text string) {
		drop, isListed := s.drop(name)
		s.view(func(tx *store.ReadTx) {
			tld, _ := tx.TLDOf(name)
			_, err := policy.CheckName(tx, &policy.NameRequest{TLD: tld, Name: name, OnlyAsks: true})
			text = fmt.Sprint(isListed, drop.FreeAt, drop.AuctionAt, drop.IsRestorable, policy.ReasonOf(err))
		})
		return text
	}
	want(s, "in redemption", shown("secret.example"), shown("plain.example"))
	s.jump(purge.Sub(s.now))
	want(s, "in the auction", shown("secret.example"), shown("plain.example"))
	want(s, "auctions", s.auctions(10), "plain.example open, secret.example open")
	s.expect(answerProhibits, `operator allocation_token_create {"token_sha256": %s, "name": "secret.example", "auction": true}`, sumOf("w"))
	s.jump(days(3))
	s.expect(answerRefused, "%s", catch("secret.example"))
	s.expect(answerDone, "%s", catch("plain.example"))
}

// auctions reads their list in pages of a size.
func (s scenario) auctions(size int, tlds ...registry.DomainName) string {
	var all []string
	s.view(func(tx *store.ReadTx) {
		var page []listing.Auction
		for next, isFirst := registry.DomainName(""), true; isFirst || next != ""; isFirst = false {
			page, next = listing.Auctions(tx, tlds, next, size)
			for _, a := range page {
				all = append(all, string(a.Name)+" "+a.State)
			}
		}
	})
	return strings.Join(all, ", ")
}

func TestListOfAuctions(t *testing.T) {
	s := newDropScenario(t, `"auction_days": 3`)
	s.jump(s.deleteAfterGrace("a.example", "b.example", "c.example", "d.example", "e.example").Sub(s.now))
	for _, label := range []string{"b", "c", "e"} {
		s.do(`operator allocation_token_create {"token_sha256": %s, "name": "%s.example", "auction": true}`, sumOf(label), label)
	}
	s.do("%s", catch("c.example", token("c")))
	s.do(`operator reserved_load {"tld": "example", "labels": ["d"]}`)
	s.do(`operator allocation_token_revoke {"token_sha256": %s}`, sumOf("e"))
	for _, size := range []int{1, 2, 5} {
		want(s, "auctions", s.auctions(size), "a.example open, b.example awarded, c.example registered, d.example withdrawn, e.example open")
	}
	want(s, "auctions of another TLD", s.auctions(5, "test"), "")
	s.jump(days(3))
	want(s, "auctions after their end", s.auctions(5), "")
}

func TestRoleOfAnAuctionService(t *testing.T) {
	s := newDropScenario(t, `"auction_days": 3`)
	s.jump(s.deleteAfterGrace("gold.example").Sub(s.now))
	s.expect(answerRefused, `operator person_set {"name": "gavel", "roles": [1, 7]}`)
	s.do(`operator person_set {"name": "gavel", "roles": [7], "tlds": ["example"]}`)
	const award = `as-gavel allocation_token_create {"token_sha256": %s, %s}`
	for _, members := range []string{
		`"name": "gold.example"`, `"tld": "example"`, `"name": "gold.other", "auction": true`, `"name": "gold.example", "auction": true, "price_minor": 0`,
		`"name": "gold.example", "auction": true, "discount_percent": 1`, `"name": "gold.example", "auction": true, "unlocks_reserved": true`,
	} {
		s.expect("authorization", award, sumOf("w"), members)
	}
	s.expect("authorization", `as-gavel tld_put @tld.json {}`)
	s.expect(answerDone, award, sumOf("w"), `"name": "gold.example", "auction": true, "registrar": "reg-b"`)
	s.expect(answerDone, "%s", catch("gold.example", token("w")))
}

func TestVariantPaysTheDropFee(t *testing.T) {
	const plain, variant = "strasse.example", "xn--strae-oqa.example"
	for dropped, taken := range map[string]string{plain: variant, variant: plain} {
		t.Run(dropped, func(t *testing.T) {
			s := newDropScenario(t, fallingPrice, `"idn_tables": ["und-Latn"]`)
			s.jump(s.deleteAfterGrace(dropped).Sub(s.now))
			s.expect(answerRange, "%s", catch(taken, fee(50999)))
			s.expect(answerDone, "%s", catch(taken, fee(51000)))
		})
	}
}

func TestShownPricesIncludeTheDropFee(t *testing.T) {
	s := newDropScenario(t, fallingPrice)
	s.jump(s.deleteAfterGrace("gold.example").Sub(s.now))
	s.view(func(tx *store.ReadTx) {
		tld, _ := tx.TLD("example")
		want(s, "price in the portal", house.HousePrice(tx, tld, "reg-b", "gold.example", 1).Minor(), 51000)
		if offers := search.Offers(tx, &registry.Person{Registrar: "reg-b"}, "gold.example"); len(offers) != 1 || offers[0].Price != "510.00" {
			t.Errorf("a search offers %+v", offers)
		}
	})
}

func TestImportCannotTakeANameFromItsAuction(t *testing.T) {
	s := newDropScenario(t, `"auction_days": 3`)
	s.jump(s.deleteAfterGrace("gold.example").Sub(s.now))
	isImported := func() (found bool) {
		s.run(`operator! object_import {"objects": [{"kind": 1, "key": "gold.example", "roid": "D1-OLD", "sponsor": "reg-a", "expires_at_ms": 4102444800000}]}`)
		s.view(func(tx *store.ReadTx) { found = tx.HasDomain("gold.example") })
		return found
	}
	want(s, "imported while it is held", isImported(), false)
	s.jump(days(3))
	want(s, "imported afterwards", isImported(), true)
}

func TestAuctionDoesNotEndWhileTheWinnerWaits(t *testing.T) {
	const auction = `"auction_days": 3, "registrant_required": false`
	s := newScenario(t, auction)
	s.now = s.deleteAfterGrace("gold.example")
	s.jump(days(2))
	s.setPolicy(auction + `, "approval": {"needed_for": [1], "is_given": true}`)
	const award = `operator allocation_token_create {"token_sha256": %s, "name": "gold.example", "auction": true}`
	s.do(award, sumOf("first"))
	s.expect(answerWaits, "%s", catch("gold.example", token("first")))
	s.jump(days(2))
	s.do(`operator! freeze {"tld": "example", "on": true}`)
	s.jump(days(1))
	s.do(`operator! freeze {"tld": "example"}`)
	s.do(`operator! approval_decide {"number": 1}`)
	s.do(award, sumOf("second"))
	drop, _ := s.drop("gold.example")
	want(s, "the rest of the hold", drop.FreeAt.Sub(s.now), days(1))
}

func TestWinnersTokenEndsWithTheHold(t *testing.T) {
	s := newDropScenario(t, `"auction_days": 3`)
	purge := s.deleteAfterGrace("sold.example", "short.example")
	s.now = purge
	s.tickAll()
	const award = `operator allocation_token_create {"token_sha256": %s, "name": %q, "auction": true, "valid_until_ms": %d}`
	s.do(award, sumOf("whole"), "sold.example", 0)
	s.do(award, sumOf("short"), "short.example", purge.Add(days(2)).UnixMilli())
	s.do(`operator! freeze {"tld": "example", "on": true}`)
	s.jump(days(2))
	s.do(`operator! freeze {"tld": "example"}`)
	s.jump(days(2))
	s.expect("authorization", "%s", catch("short.example", token("short")))
	s.expect(answerDone, "%s", catch("sold.example", token("whole")))
}
