// Package followed lists what a following TLD holds, so that an import can compare it with its source.
//
// Start with followed.go.
package followed

import (
	"fmt"
	"time"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone"
)

// List names one of the lists.
type List string

// These are the lists. Contacts, Hosts and Reserved list what the source registry had, under the
// source's names.
const (
	Domains  List = "domains"
	Contacts List = "contacts"
	Hosts    List = "hosts"
	Reserved List = "reserved"
	// Patterns is the part of Reserved that deposits give as one list.
	Patterns List = "patterns"
	// Due lists the names that fall due by Request.AsOf. Overdue lists the due names that ticks
	// have already set aside. Names move from Due to Overdue, so read the lists in this order.
	Due     List = "due"
	Overdue List = "overdue"
	// WithServers and WithDS have the domains with name servers, and with DS records or keys.
	// WithAddresses has the hosts inside the TLD that have addresses.
	WithServers   List = "with-servers"
	WithDS        List = "with-ds"
	WithAddresses List = "with-addresses"
	// HostName has the name of the host with Request.ROID, if there is one.
	HostName List = "host-name"
)

// A page looks at up to pageRows rows, and ends after pageBytes, well below gRPC's limit.
const pageRows, pageBytes = 5000, 512 << 10

// Request asks for one page.
type Request struct {
	TLD   registry.DomainName
	List  List
	After string
	AsOf  time.Time
	ROID  registry.ROID
	// ForZoneFile leaves out the names and addresses about which a zone file says nothing.
	ForZoneFile bool
}

// Page is a part of a list. It may be empty without being the last.
type Page struct {
	Items []string
	// Next is the cursor for the next page, "" after the last.
	Next string
	// Names is how many names the TLD has.
	Names uint64

	rows, bytes int
}

func (p *Page) addIf(condition bool, item string) {
	if condition {
		p.Items = append(p.Items, item)
		p.bytes = p.bytes + len(item)
	}
}

// hasRoomAfter counts a row, and ends the page with its cursor if it is full.
func (p *Page) hasRoomAfter(cursor string) bool {
	if p.rows++; p.rows >= pageRows || p.bytes >= pageBytes {
		p.Next = cursor
	}
	return p.Next == ""
}

// Read returns a page.
func Read(tx *store.ReadTx, req *Request) (*Page, error) {
	tld, err := core.MirrorTLD(tx, string(req.TLD))
	if err != nil {
		return nil, err
	}
	p := &Page{Names: tx.NamesUnder(tld.Name)}
	domain := func(name registry.DomainName) bool {
		p.addIf(name.Parent() == tld.Name, string(name))
		return p.hasRoomAfter(string(name))
	}
	object := func(name string, o store.Mirrored) bool {
		p.addIf(req.List != Patterns || o.IsPattern, name)
		return p.hasRoomAfter(name)
	}
	switch req.List {
	case Domains:
		tx.EachDomainFrom("", req.After, func(name registry.DomainName) bool {
			p.addIf(name.Parent() == tld.Name && (!req.ForZoneFile || dependsOnZoneFile(tx, name)), string(name))
			return p.hasRoomAfter(string(name))
		})
	case Contacts:
		tx.EachMirrored(tld.Name, registry.KindContact, req.After, object)
	case Hosts:
		tx.EachMirrored(tld.Name, registry.KindHost, req.After, object)
	case Reserved, Patterns:
		tx.EachMirrored(tld.Name, registry.KindReservedName, req.After, object)
	case Due:
		return p, p.readDue(tx, req)
	case Overdue:
		tx.EachParkedDomainAfter(registry.DomainName(req.After), domain)
	case WithServers, WithDS:
		tx.EachDomainAfter(req.After, func(d *registry.Domain) bool {
			has := (req.List == WithServers && len(d.NameServerNames()) > 0) || (req.List == WithDS && len(d.DS)+len(d.Keys) > 0)
			p.addIf(has && d.TLD == tld.Name && (!req.ForZoneFile || d.IsDelegated()), string(d.Name))
			return p.hasRoomAfter(string(d.Name))
		})
	case WithAddresses:
		tx.EachHostFrom("", req.After, func(name registry.DomainName) bool {
			h, found := tx.Host(name)
			has := found && h.Superordinate.Parent() == tld.Name && len(h.Addresses) > 0
			p.addIf(has && (!req.ForZoneFile || len(zone.Content(tx, tld, name, 0)) > 0), string(name))
			return p.hasRoomAfter(string(name))
		})
	case HostName:
		kind, name, found := tx.ROID(req.ROID)
		p.addIf(found && kind == registry.KindHost, name)
	default:
		return nil, &registry.Error{Code: registry.CodeParameterSyntax, Field: "list", Value: string(req.List), Reason: "there is no such list"}
	}
	return p, nil
}

// dependsOnZoneFile reports whether a name changes if a zone file lacks it.
func dependsOnZoneFile(tx *store.ReadTx, name registry.DomainName) bool {
	d, found := tx.Domain(name)
	return (found && d.IsDelegated()) || tx.IsZoneOnly(name.Parent(), registry.KindDomain, string(name))
}

func (p *Page) readDue(tx *store.ReadTx, req *Request) error {
	var ms int64
	var after registry.DomainName
	if _, err := fmt.Sscan(req.After, &ms, &after); err != nil && req.After != "" {
		return &registry.Error{Code: registry.CodeParameterSyntax, Field: "after", Value: req.After, Reason: "this is not the cursor of the page before"}
	}
	tx.EachDueDomain(time.UnixMilli(ms), after, func(at time.Time, name registry.DomainName) bool {
		p.addIf(!at.After(req.AsOf) && name.Parent() == req.TLD, string(name))
		return !at.After(req.AsOf) && p.hasRoomAfter(fmt.Sprintf("%d %s", at.UnixMilli(), name))
	})
	return nil
}
