package epp

import (
	"crypto/sha256"
	"fmt"
	"io"
	"regexp"
	"testing"
	"time"

	"cadastre/fsm/fsmpb"
)

// TestDropsOverEPP follows a name through its deletion, its auction and its falling price.
func TestDropsOverEPP(t *testing.T) {
	const (
		day    = 24 * time.Hour
		check  = `<check><domain:check><domain:name>wanted.example</domain:name></domain:check></check>`
		create = `<create><domain:create><domain:name>wanted.example</domain:name><domain:authInfo><domain:pw/></domain:authInfo></domain:create></create>`
		quote  = `<extension><fee:check><fee:command name="create"/></fee:check></extension>`
		token  = `<extension><allocationToken:allocationToken>winner</allocationToken:allocationToken></extension>`
		agree  = `<extension><fee:create><fee:fee>%s</fee:fee></fee:create></extension>`
		fees   = `refundable="0" description="Registration fee">10.00<.*refundable="0" description="Drop fee">%s<`
	)
	h := newHarness(t, Limits{}, io.Discard)
	s := &script{t: t, h: h, clients: map[string]*client{}, frames: &frameCollector{}}
	p := testPolicy("example")
	p.RegistrantRequired, p.CreatePriceMinor, p.AddGraceDays, p.RedemptionDays, p.PendingDeleteDays = false, 1000, 0, 30, 5
	p.AuctionDays, p.DropFees = 2, []*fsmpb.DropFee{{Days: 1, AmountMinor: 900}, {Days: 2, AmountMinor: 300}}
	put := func() {
		h.registry.operator(t, &fsmpb.Command{Body: &fsmpb.Command_TldPut{TldPut: &fsmpb.TLDPut{Name: "example", Roid: "T1", Policy: p}}})
	}
	ask := func(command, want string) {
		t.Helper()
		c := s.client("a+", "a+")
		c.send([]byte(commandFrame(command, 1)))
		if got := c.read(); !regexp.MustCompile("(?s)" + want).Match(got) {
			t.Errorf("%s\n got %s\nwant %s", command, got, want)
		}
	}
	put()
	ask(create, `code="1000"`)
	ask(`<delete><domain:delete><domain:name>wanted.example</domain:name></domain:delete></delete>`, `code="1001"`)
	ask(check, `>In use<`)
	p.DropList = true
	put()
	const free = `avail="0".*>Free at 2026-02-21T10:00:00Z<` // 37 days after startOfTime
	ask(check+quote, free+".*"+fmt.Sprintf(fees, "9.00"))
	h.registry.advance(t, 35*day)
	ask(check, free)
	ask(create, `code="2306".*held for an auction until 2026-02-21T10:00:00Z`)
	sum := sha256.Sum256([]byte("winner"))
	h.registry.operator(t, &fsmpb.Command{Body: &fsmpb.Command_AllocationTokenCreate{AllocationTokenCreate: &fsmpb.AllocationTokenCreate{
		TokenSha256: sum[:], Name: "wanted.example", Auction: true,
	}}})
	ask(check+token, `avail="1"`)
	p.DropList = false
	put()
	ask(check, `>Held for an auction<`)
	h.registry.advance(t, 3*day)
	ask(check, `avail="0".*>Drop fee; needs fee extension<`)
	ask(check+quote, `avail="1".*`+fmt.Sprintf(fees, "3.00"))
	ask(create, `code="2003".*13.00 EUR`)
	ask(create+fmt.Sprintf(agree, "12.99"), `code="2004"`)
	ask(create+fmt.Sprintf(agree, "13.00"), `code="1000".*`+fmt.Sprintf(fees, "3.00"))
}

func TestDropReasonsFitTheSchema(t *testing.T) {
	const longest = 32 // eppcom-1.0, reasonBaseType
	for _, reason := range []string{reasonAuction, reasonDropFee, time.UnixMilli(1e12 + 123).UTC().Format(reasonFreeAt)} {
		if len(reason) > longest {
			t.Errorf("%q has %d characters", reason, len(reason))
		}
	}
}
