package mail

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// A notice of a change on the site holds no values. They are read from the history when the mail is written.

// Change is a value before and after a change on the site. Operators' templates rely on its fields.
type Change struct {
	// Part is one of the item's Lines, and Name the name server whose addresses have changed, or the
	// e-mail address to which an offer went.
	Part, Name string
	// Before and After are empty for nothing.
	Before, After string
}

// describeChange describes a change to a name. The name may be gone by now, or have another holder.
func describeChange(s *Sender, tx *store.ReadTx, n *registry.Notice) (Item, bool) {
	change, isKnown := registry.ParseSiteChange(n.Key)
	item := Item{Name: n.Subject, Text: string(change.By), IsOver: !change.IsPending, State: string(change.Outcome), Date: n.QueuedAt}
	item.EndsCode, item.RejectsTransfer = slices.Contains(change.Parts, registry.ChangeCodeEnded), slices.Contains(change.Parts, registry.ChangeTransferRejected)
	item.Lines = slices.DeleteFunc(change.Parts, func(part string) bool {
		return part == registry.ChangeCodeEnded || part == registry.ChangeTransferRejected
	})
	if tld, found := tx.TLDOf(registry.DomainName(n.Subject)); found {
		item.tldLanguage = tld.Policy.MailLanguage
	}
	item.Link = s.pageOfName(tx, n)
	if d, found := tx.Domain(registry.DomainName(n.Subject)); found && item.Link != "" {
		_, item.IsLeaving = core.PendingTransferOf(tx, d)
	}
	item.Link = cmp.Or(item.Link, s.sitePage("names"))
	if to, found := tx.AddresseeOf(n); found && n.Event != nil {
		(&changeReader{tx: tx, place: n.Event.Place, to: to}).complete(&item, change.By)
	}
	offer := tx.HandoverOf(registry.DomainName(n.Subject))
	isThatOffer := offer != nil && !offer.CreatedAt.After(n.QueuedAt) && change.Outcome == ""
	if isThatOffer && item.IsOwn && slices.Contains(item.Lines, "offer") { // so that the holder sees a mistyped address
		item.Changes = append(item.Changes, Change{Part: "offer", Name: offer.Address})
	}
	return item, isKnown
}

// changeReader reads what the command at a place of the log has changed, as far as the site shows it to the recipient.
type changeReader struct {
	tx    *store.ReadTx
	place registry.LogPlace
	to    *registry.Contact
}

func (r *changeReader) complete(item *Item, by registry.ContactID) {
	actor := r.contact(by)
	item.IsOwn = actor != nil && r.tx.AddressKey(actor) == r.tx.AddressKey(r.to)
	if item.IsOwn || !slices.Contains(item.Lines, "holder") { // the new holder is not told who the former one is
		item.Text = r.who(by)
	}
	for _, c := range r.tx.ChangesAt(r.place) {
		before := r.versionBefore(c.ROID)
		switch {
		case c.Kind == registry.KindDomain && c.Key == item.Name && before != nil && !c.Deleted:
			item.Changes = append(item.Changes, r.ofDomain(before.Domain(), c.Content.Domain())...)
		case c.Kind == registry.KindHost:
			item.Changes = append(item.Changes, Change{Part: "addresses", Name: c.Key, Before: addressesIn(before), After: addressesIn(c.Content)})
		case c.Kind == registry.KindContact && item.IsOwn && before != nil && !c.Deleted:
			item.Changes = append(item.Changes, Change{Part: "details", Before: detailsOf(before.Contact()), After: detailsOf(c.Content.Contact())})
		}
	}
	item.Changes = slices.DeleteFunc(item.Changes, func(c Change) bool { return c.Before == c.After || !slices.Contains(item.Lines, c.Part) })
}

func (r *changeReader) versionBefore(roid registry.ROID) (before *store.Version) {
	r.tx.VersionsBack(roid, r.place.Index, r.place.InEntry, func(v *store.Version) bool {
		before = v
		return false
	})
	return before
}

// contact returns a contact of the recipient's registrar as it was before the command, or nil.
func (r *changeReader) contact(id registry.ContactID) *registry.Contact {
	if c, found := r.tx.Contact(id); found && c.Sponsor == r.to.Sponsor && !r.tx.IsErased(c.ROID) {
		if v := r.versionBefore(c.ROID); v != nil && !v.Deleted && !v.IsErased {
			return v.Contact()
		}
	}
	return nil
}

// who returns the name and the e-mail address of a contact, or else its id.
func (r *changeReader) who(id registry.ContactID) string {
	c := r.contact(id)
	if c == nil {
		return string(id)
	}
	return strings.TrimSpace(addresseeOfContact(c).Name + " (" + c.MailAddress() + ")")
}

func (r *changeReader) ofDomain(before, after *registry.Domain) []Change {
	servers := func(d *registry.Domain) string {
		all := textsOf(d.NameServers, func(name registry.DomainName) string { return string(name) })
		for _, h := range d.HostAttributes {
			all = append(all, strings.Join(append([]string{string(h.Name)}, textsOf(h.Addresses, netip.Addr.String)...), " "))
		}
		return strings.Join(all, ", ")
	}
	records := func(d *registry.Domain) string {
		return strings.Join(textsOf(d.DS, func(ds registry.DelegationSigner) string {
			return fmt.Sprintf("DS %d %d %d %.4X…", ds.KeyTag, ds.Algorithm, ds.DigestType, ds.Digest)
		}), ", ")
	}
	contacts := func(d *registry.Domain) string {
		all := textsOf(d.Contacts, func(link registry.DomainContact) string { return r.who(link.ID) })
		slices.Sort(all)
		return strings.Join(slices.Compact(all), ", ")
	}
	return []Change{
		{Part: "servers", Before: servers(before), After: servers(after)},
		{Part: "dnssec", Before: records(before), After: records(after)},
		{Part: "contacts", Before: contacts(before), After: contacts(after)},
	}
}

func textsOf[T any](values []T, text func(T) string) (all []string) {
	for _, value := range values {
		all = append(all, text(value))
	}
	return all
}

// addressesIn returns the addresses in a version of a host, which may be nil.
func addressesIn(v *store.Version) string {
	if v == nil || v.Deleted {
		return ""
	}
	return strings.Join(textsOf(v.Host().Addresses, netip.Addr.String), ", ")
}

// detailsOf returns in one line what a contact can change on the site.
func detailsOf(c *registry.Contact) string {
	var parts []string
	for _, p := range c.Postal {
		parts = slices.Concat(parts, p.Street, []string{strings.TrimSpace(p.PostalCode + " " + p.City), p.StateProvince, p.CountryCode})
	}
	parts = append(parts, strings.Replace(c.Voice.Number, ".", " ", 1))
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), ", ")
}

// foldRepeats gives the first item about a contact's new details the names of the equal items, and marks those.
func foldRepeats(items []Item) {
	for i := range items {
		item := &items[i]
		isSame := func(first Item) bool {
			return slices.Equal(first.Lines, item.Lines) && first.Text == item.Text && first.IsOver == item.IsOver && slices.Equal(first.Changes, item.Changes)
		}
		if !slices.Equal(item.Lines, []string{"details"}) {
			continue
		}
		if at := slices.IndexFunc(items[:i], isSame); at >= 0 {
			item.IsRepeat = true
			if first := &items[at]; first.Name != item.Name && !slices.Contains(first.OtherNames, item.Name) {
				first.OtherNames = append(first.OtherNames, item.Name)
			}
		}
	}
}

// describeNewHolder describes the notices that tell the new and the former holder of a handover.
func describeNewHolder(s *Sender, tx *store.ReadTx, n *registry.Notice) (Item, bool) {
	item := Item{Name: n.Subject, Date: n.QueuedAt, Link: s.pageOfName(tx, n)}
	if tld, found := tx.TLDOf(registry.DomainName(n.Subject)); found {
		item.tldLanguage = tld.Policy.MailLanguage
	}
	return item, true
}
