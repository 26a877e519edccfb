package rehearsal

import (
	"cmp"
	"crypto/x509"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"cadastre/admin/calendar"
	"cadastre/query/listing"
	"cadastre/registry"
	"cadastre/store"
)

// Certificate describes a certificate whose expiry is not recorded in the state.
type Certificate struct {
	Object    string
	ExpiresAt time.Time
	// NoticeDays is the number of days after the start of the rehearsal within which an expiry
	// needs attention. A later expiry is routine, and appears only in the calendar.
	NoticeDays int
	Fix        string
}

// isAhead reports whether a time is within the days that are rehearsed.
func (r *run) isAhead(at time.Time) bool { return at.After(r.report.From) && !at.After(r.report.Until) }

// listEnds adds the dates that pass by themselves to the calendar: the expiry of certificates,
// tokens and grants, the reviews of cases, and the start of maintenance.
func (r *run) listEnds() {
	r.view(func(tx *store.ReadTx) {
		r.listCertificates(tx)
		r.listTokens(tx)
		tx.EachCaseFile(func(file *store.CaseFile) bool {
			if file.ClosedAt.IsZero() && r.isAhead(file.ReviewAt) {
				r.event(file.ReviewAt, calendar.KindCase, "case "+file.ID, "its review is due")
			}
			return true
		})
		for _, m := range tx.Maintenances() {
			if !m.Cancelled && r.isAhead(m.StartsAt) {
				r.event(m.StartsAt, calendar.KindMaintenance, "maintenance "+m.ID, "it begins at %s UTC", m.StartsAt.UTC().Format("15:04"))
			}
		}
	})
}

func (r *run) listCertificates(tx *store.ReadTx) {
	certificates := slices.Clone(r.job.Certificates)
	_, authorities := tx.Trust()
	for _, der := range authorities {
		// The state machine admits only certificates that parse.
		if ca, err := x509.ParseCertificate(der); err == nil {
			certificates = append(certificates, Certificate{
				Object: "CA " + ca.Subject.CommonName, ExpiresAt: ca.NotAfter, NoticeDays: MaxDays, Fix: "replace the CA before that day: cadastre ca rotate",
			})
		}
	}
	for _, c := range certificates {
		at := c.ExpiresAt.Add(-r.lead) // Certificates expire by the machines' clocks, so convert to registry time.
		switch {
		case !at.After(r.report.From):
			r.find("", calendar.Date(r.report.From), calendar.KindCertificate, c.Object, "the certificate has expired", c.Fix)
		case !r.isAhead(at):
		case at.Before(r.report.From.AddDate(0, 0, c.NoticeDays)):
			r.find("", calendar.Date(at), calendar.KindCertificate, c.Object, "the certificate expires", c.Fix)
		default:
			r.event(at, calendar.KindCertificate, c.Object, "the certificate expires")
		}
	}
}

func (r *run) listTokens(tx *store.ReadTx) {
	tx.EachLogins(func(l *registry.Logins) {
		for _, token := range l.APITokens {
			if at := token.ExpiresAt.Add(-r.lead); r.isAhead(at) {
				r.event(at, calendar.KindToken, strings.TrimSpace(string(l.Registrar)+" "+l.Name), "the API token %q expires", token.Label)
			}
		}
	})
	for _, grant := range tx.DisclosureGrants() {
		if grant.RevokedAt.IsZero() && r.isAhead(grant.ExpiresAt) {
			r.event(grant.ExpiresAt, calendar.KindToken, "grant "+grant.ID, "the grant of access to registration data ends")
		}
	}
	ending := map[[2]string]int64{} // by date and TLD
	tx.EachAllocationToken(func(t *registry.AllocationToken) bool {
		if t = tx.WithPresentEnd(t); t.RevokedAt.IsZero() && (t.Unlimited || t.Uses == 0) && r.isAhead(t.ValidUntil) {
			ending[[2]string{calendar.Date(t.ValidUntil), string(cmp.Or(t.TLD, t.Name.Parent()))}]++
		}
		return r.goesOn()
	})
	for _, key := range slices.SortedFunc(maps.Keys(ending), func(a, b [2]string) int { return slices.Compare(a[:], b[:]) }) {
		r.report.Events = append(r.report.Events, calendar.Event{
			Date: key[0], Kind: calendar.KindToken, Object: key[1], Text: "end of " + counted(ending[key], "allocation token"),
		})
	}
}

// listPolicyDates adds to the calendar the dates between start and now at which prices, promotions
// or launch phases change. It uses the policies as they are now.
func (r *run) listPolicyDates(start time.Time) {
	r.view(func(tx *store.ReadTx) {
		for _, tld := range tx.TLDs() {
			add := func(at time.Time, kind calendar.Kind, format string, args ...any) {
				if at.After(start) && !at.After(r.now) {
					r.event(at, kind, string(tld.Name), format, args...)
				}
			}
			p := &tld.Policy
			for _, c := range p.PriceChanges {
				class := ""
				if c.Class != "" {
					class = fmt.Sprintf(" of the class %s", c.Class)
				}
				add(c.From, calendar.KindPrice, "new prices%s: %s %s to register, %s to renew", class,
					registry.FormatAmount(c.CreatePriceMinor, p.Currency), p.Currency, registry.FormatAmount(c.RenewPriceMinor, p.Currency))
			}
			for _, c := range p.DirectPriceChanges {
				add(c.From, calendar.KindPrice, "new prices for direct customers: %s %s to register, %s to renew",
					registry.FormatAmount(c.CreatePriceMinor, p.Currency), p.Currency, registry.FormatAmount(c.RenewPriceMinor, p.Currency))
			}
			for _, promotion := range p.Promotions {
				add(promotion.From, calendar.KindPrice, "the promotion %s begins", promotion.Name)
				add(promotion.Until, calendar.KindPrice, "the promotion %s ends", promotion.Name)
			}
			for _, phase := range p.LaunchPhases {
				add(phase.StartsAt, calendar.KindLaunch, "the phase %s begins", phase.Phase)
				add(phase.EndsAt, calendar.KindLaunch, "the phase %s ends", phase.Phase)
			}
		}
	})
}

// auctionsAtOnce bounds the auctions that are in memory.
const auctionsAtOnce = 10_000

// listAuctions adds to the calendar the auctions that end between now and end, the end of the day.
func (r *run) listAuctions(end time.Time) {
	r.view(func(tx *store.ReadTx) {
		for _, z := range r.zones {
			var count int64
			var example, after registry.DomainName
			for more := !tx.IsFrozen(z.name); more && r.goesOn(); more = after != "" {
				var page []listing.Auction
				page, after = listing.Auctions(tx, []registry.DomainName{z.name}, after, auctionsAtOnce)
				for _, a := range page {
					if !a.FreeAt.After(end) && (a.State == listing.AuctionOpen || a.State == listing.AuctionAwarded) {
						count = count + 1
						example = cmp.Or(example, a.Name)
					}
				}
			}
			if count == 1 {
				r.event(end, calendar.KindAuction, string(z.name), "end of the auction of %s", example)
			} else if count > 1 {
				r.event(end, calendar.KindAuction, string(z.name), "end of %d auctions, such as that of %s", count, example)
			}
		}
	})
}
