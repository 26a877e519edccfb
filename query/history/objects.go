package history

import (
	"slices"
	"strings"

	"cadastre/query/disclose"
	"cadastre/registry"
	"cadastre/store"
)

// Object is an object that has or had a name. For a host, HostName is the name by which it was
// found, because a host may have had other names.
type Object struct {
	ROID     registry.ROID
	HostName registry.DomainName
}

// Objects returns all that the name stands for or stood for: domains, hosts, contacts and
// organisations of the name, the TLD or registrar, applications for it, the case, or the object of
// that ROID.
func Objects(tx *store.ReadTx, name string) []Object {
	var objects []Object
	add := func(hostName registry.DomainName, roids ...registry.ROID) {
		for _, roid := range roids {
			if !slices.ContainsFunc(objects, func(o Object) bool { return o.ROID == roid }) {
				objects = append(objects, Object{ROID: roid, HostName: hostName})
			}
		}
	}
	if canonical, err := registry.ParseDomainName(name); err == nil {
		if tld, found := tx.TLD(canonical); found {
			add("", tld.ROID)
		}
		add("", tx.ROIDsOf(registry.KindDomain, string(canonical))...)
		add(canonical, tx.ROIDsOf(registry.KindHost, string(canonical))...)
		tx.EachApplicationFor(canonical, func(a *registry.Application) bool {
			add("", registry.ROID(a.ID))
			return len(objects) < maxObjects
		})
	}
	if id, err := registry.ParseRegistrarID(name); err == nil {
		if registrar, found := tx.Registrar(id); found {
			add("", registrar.ROID)
		}
	}
	if id, err := registry.ParseContactID(name); err == nil {
		add("", tx.ROIDsOf(registry.KindContact, id.Key())...)
	}
	if id, err := registry.ParseOrgID(name); err == nil {
		add("", tx.ROIDsOf(registry.KindOrg, id.Key())...)
	}
	if _, found := tx.CaseFile(name); found {
		add("", store.CaseROID(name))
	}
	tx.History(registry.ROID(name), func(*store.Version) bool { // what is gone, too
		add("", registry.ROID(name))
		return false
	})
	return objects
}

// maxObjects stops Objects from adding further applications, which bounds the histories that are
// sent at once.
const maxObjects = 1000

// Present returns what a domain, host, contact or organisation is like now, with its name or id as
// it is written. cases are the ids of those cases of a domain that the reader may see.
func Present(tx *store.ReadTx, kind registry.ObjectKind, key string, look Look, cases []string) (name string, roid registry.ROID, f Facts, err error) {
	switch kind {
	case registry.KindDomain:
		if domain, ok := tx.Domain(registry.DomainName(key)); ok {
			name = string(domain.Name)
			roid = domain.ROID
			f.domain(domain)
			f.add("cases", strings.Join(cases, " "))
			if tld, ok := tx.TLD(domain.TLD); ok {
				f.time("free_at", disclose.FreeAt(tx, tld, domain))
			}
		}
	case registry.KindHost:
		if host, ok := tx.Host(registry.DomainName(key)); ok {
			name = string(host.Name)
			roid = host.ROID
			f.host(host)
		}
	case registry.KindContact:
		if contact, ok := tx.Contact(registry.ContactID(key)); ok {
			name = string(contact.ID)
			roid = contact.ROID
			f.contact(contact, look)
		}
	case registry.KindOrg:
		if org, ok := tx.Org(registry.OrgID(key)); ok {
			name = string(org.ID)
			roid = org.ROID
			f.org(org)
		}
	default:
		return "", "", nil, &registry.Error{Code: registry.CodeParameterPolicy, Field: "kind", Reason: "want a domain, host, contact or organisation"}
	}
	if name == "" {
		return "", "", nil, &registry.Error{Code: registry.CodeObjectDoesNotExist, Field: "name", Value: key, Reason: "there is no such " + kind.String()}
	}
	return name, roid, f, nil
}
