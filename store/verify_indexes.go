package store

import (
	"bytes"
	"fmt"
	"hash/maphash"
	"slices"

	"cadastre/registry"
)

// IndexMismatch is an index row that should be there and is not, or that no object accounts for.
type IndexMismatch struct {
	// Index says what the index is for, such as "due domains".
	Index string
	// Kind and Key name the object of the row. For a proposal or a token Kind is zero, and Key says
	// in words what it is.
	Kind      registry.ObjectKind
	Key       string
	IsMissing bool
}

// Objects that have indexes, but no kind of their own.
const (
	kindDataRequest   registry.ObjectKind = 240
	kindPayment       registry.ObjectKind = 217
	kindCustomerLink  registry.ObjectKind = 218
	kindPortalRequest registry.ObjectKind = 246
	kindPortalSession registry.ObjectKind = 247
	kindNotice        registry.ObjectKind = 248
	kindProposal      registry.ObjectKind = 254
	kindToken         registry.ObjectKind = 255
	kindReleasedName  registry.ObjectKind = 220
	kindAbuseReport   registry.ObjectKind = 231
	kindCaseName      registry.ObjectKind = 232
)

func (in *index) mismatch(rest []byte, isMissing bool) IndexMismatch {
	m := IndexMismatch{Index: in.name, IsMissing: isMissing}
	switch m.Kind, m.Key = in.object(rest); m.Kind {
	case kindProposal:
		m.Kind, m.Key = 0, fmt.Sprint("proposal ", decodeUint("open proposal", []byte(m.Key)))
	case kindNotice:
		m.Kind = 0
		m.Key = "a notice for " + m.Key
	case kindReleasedName:
		m.Kind, m.Key = 0, "the released name "+string(afterSeparator([]byte(m.Key)))
	case kindDataRequest:
		m.Kind = 0
		m.Key = "the request for data " + m.Key
	case kindPayment:
		m.Kind = 0
		m.Key = "the payment request " + m.Key
	case kindCustomerLink:
		m.Kind = registry.KindContact
	case kindPortalRequest:
		m.Kind = 0
		m.Key = "the request " + m.Key
	case kindPortalSession:
		m.Kind = 0
		m.Key = "a session of a registrant"
	case kindAbuseReport:
		m.Kind = 0
		m.Key = "the abuse report " + m.Key
	case kindCaseName:
		id, name := cutKey("name of a case", []byte(m.Key))
		m.Kind = 0
		m.Key = name + " in the case " + id
	case kindToken: // its key is the hash of a secret
		m.Kind = 0
		m.Key = "an allocation token"
	}
	return m
}

// The names of the indexes that feature levels below registry.LevelRepair could damage.
const (
	IndexOfSubordinateHosts = "hosts by parent domain"
	IndexOfDueDomains       = "due domains"
)

// index describes a table whose rows follow from objects.
type index struct {
	table table
	name  string
	// object returns the object that a row, given without its table, belongs to.
	object func(rest []byte) (registry.ObjectKind, string)
}

// indexes lists the tables that VerifyIndexes compares with their objects.
func indexes() []index {
	last := func(kind registry.ObjectKind) func([]byte) (registry.ObjectKind, string) {
		return func(rest []byte) (registry.ObjectKind, string) {
			return kind, string(rest[bytes.LastIndexAny(rest, "\x00\x01")+1:])
		}
	}
	afterTime := func(kind registry.ObjectKind) func([]byte) (registry.ObjectKind, string) {
		return func(rest []byte) (registry.ObjectKind, string) { return kind, string(skipBytes(rest, 8)) }
	}
	return []index{
		{tableContactUse, "domains by contact", last(registry.KindDomain)},
		{tableHostUse, "domains by name server", last(registry.KindDomain)},
		{tableAttributeOf, "domains by host attribute", last(registry.KindDomain)},
		{tableVariant, "variants of names", last(registry.KindDomain)},
		{tableSubordinate, IndexOfSubordinateHosts, last(registry.KindHost)},
		{tableContactName, "contacts by name", last(registry.KindContact)},
		{tableContactAddress, "contacts by e-mail address", objectOfContactAddressRow},
		{tableContactValue, "contacts by number", objectOfContactAddressRow},
		{tablePaymentIndex, "payment requests", func(rest []byte) (registry.ObjectKind, string) { return kindPayment, requestReferenceOf(rest) }},
		{tableCustomerContact, "contacts by customer", afterTime(kindCustomerLink)},
		{tablePortalIndex, "requests from the site", func(rest []byte) (registry.ObjectKind, string) { return kindPortalRequest, requestIDOf(rest) }},
		{tablePortalLogout, "sessions of registrants by time", afterTime(kindPortalSession)},
		{tableOrgContact, "organisations by contact", last(registry.KindOrg)},
		{tableApplicationName, "applications by name", last(registry.KindApplication)},
		{tableLockedUse, "locked domains by host and contact", last(registry.KindDomain)},
		{tableAwaitedChecks, "deadlines for verification by registrant", objectOfAwaitedChecksRow},
		{tableCodeMaker, "transfer codes by who made them", objectOfCodeRow},
		{tableExternalHost, "external hosts by the names above them", last(registry.KindHost)},
		{tableAttributeAbove, "domains by the name above a host attribute", last(registry.KindDomain)},
		{tableDeletedDomain, "deleted domains by TLD", last(registry.KindDomain)},
		{tableDue, IndexOfDueDomains, afterTime(registry.KindDomain)},
		{tableDueContact, "due contacts", afterTime(registry.KindContact)},
		{tableDueMaint, "due maintenance", afterTime(registry.KindMaintenance)},
		{tableSponsored, "domains by registrar", func(rest []byte) (registry.ObjectKind, string) {
			return registry.KindDomain, string(skipBytes(afterSeparator(rest), placeBytes))
		}},
		{tableReleasedVariant, "variants of released names", func(rest []byte) (registry.ObjectKind, string) {
			name := registry.DomainName(afterSeparator(afterSeparator(rest)))
			return kindReleasedName, string(releasedNameKey(name)[1:])
		}},
		{tableRedirectServer, "name servers of redirects", last(registry.KindCase)},
		{tableCaseOfName, "cases by name", func(rest []byte) (registry.ObjectKind, string) {
			name, id, _ := bytes.Cut(rest, []byte{separator})
			return kindCaseName, string(tableCaseName.key().str(string(id)).bytes(name)[1:])
		}},
		{tableOpenProposal, "open proposals", func(rest []byte) (registry.ObjectKind, string) { return kindProposal, string(skipBytes(rest, 1)) }},
		{tableDataRequestQueue, "requests for data by time", func(rest []byte) (registry.ObjectKind, string) { return kindDataRequest, string(skipBytes(rest, 1+8)) }},
		{tableAbuseQueue, "abuse reports by time", func(rest []byte) (registry.ObjectKind, string) {
			id, _ := cutAbuseQueueKey(skipBytes(rest, 1))
			return kindAbuseReport, string(id)
		}},
		{tableNoticeQueue, "notices by state and time", func(rest []byte) (registry.ObjectKind, string) {
			to, _, _ := bytes.Cut(skipBytes(rest, 1+8), []byte{separator})
			return kindNotice, string(to)
		}},
		{tableOfRegistrar, "hosts and requested transfers by registrar", objectOfRegistrarRow},
		{tableOwned, "organisations and applications by registrar", objectOfRegistrarRow},
		{tableAddress, "name servers by address", objectOfAddressRow},
		{tableOrgUse, "objects by organisation", func(rest []byte) (registry.ObjectKind, string) {
			if rest = afterSeparator(afterSeparator(rest)); len(rest) > 0 {
				return registry.ObjectKind(rest[0]), string(rest[1:])
			}
			return registry.KindOrg, ""
		}},
		{tableAllocationTokenName, "allocation tokens by name", func(rest []byte) (registry.ObjectKind, string) {
			return kindToken, string(afterSeparator(rest))
		}},
	}
}

func objectOfAddressRow(rest []byte) (registry.ObjectKind, string) {
	const addressBytes = 16
	kind := registry.KindHost
	if len(rest) > addressBytes && rest[addressBytes] == addressOfDomain {
		kind = registry.KindDomain
	}
	return kind, string(skipBytes(rest, addressBytes+1))
}

func skipBytes(b []byte, n int) []byte { return b[min(n, len(b)):] }

func afterSeparator(b []byte) []byte {
	_, after, _ := bytes.Cut(b, []byte{separator})
	return after
}

// indexedTable is a table of objects. keys returns the index rows that should exist for one of the
// table's rows.
type indexedTable struct {
	table table
	kind  registry.ObjectKind
	keys  func(rest, value []byte) []key
}

func (tx *ReadTx) indexedTables() []indexedTable {
	domain := &registry.Domain{}
	return []indexedTable{
		{tableDomain, registry.KindDomain, func(_, value []byte) []key {
			d := decodeDomainInto(domain, value)
			keys := slices.Concat(domainIndexKeys(d), domainSearchKeys(d), gateIndexKeys(d), requestedDomainKeys(d), []key{sponsoredKey(d)})
			keys = tx.withIdleMarks(d, append(keys, awaitedChecksKeys(d)...))
			return slices.DeleteFunc(keys, func(k key) bool { return table(k[0]) == tableDue && tx.awaitsThaw(k, Due{Domain: d.Name}) })
		}},
		{tableHost, registry.KindHost, func(_, value []byte) []key {
			h := decodeHost(value)
			keys := slices.Concat(hostOrgKeys(h), hostSearchKeys(h), externalHostKeys(h), sponsoredHostKeys(h))
			if h.Superordinate != "" {
				keys = append(keys, tableSubordinate.key().str(string(h.Superordinate)).tail(string(h.Name)))
			}
			return keys
		}},
		{tableContact, registry.KindContact, func(_, value []byte) []key {
			c := decodeContact(value)
			keys := slices.Concat(contactOrgKeys(c), tx.contactSearchKeys(c), requestedContactKeys(c), contactCodeKeys(c))
			if at := c.NextDueAt(); !at.IsZero() && !tx.awaitsThaw(dueContactKey(at, c.ID), Due{Contact: c.ID}) {
				keys = append(keys, dueContactKey(at, c.ID))
			}
			return keys
		}},
		{tableOrg, registry.KindOrg, func(_, value []byte) []key {
			o := decodeOrg(value)
			return append(orgIndexKeys(o), ownedOrgKeys(o)...)
		}},
		{tableApplication, registry.KindApplication, func(id, value []byte) []key {
			a := decodeApplication(string(id), value)
			return append(ownedApplicationKeys(a), tableApplicationName.key().str(string(a.Domain.Name)).tail(a.ID))
		}},
		{tableMaintenance, registry.KindMaintenance, func(_, value []byte) []key {
			m := decodeMaintenance(value)
			return []key{dueMaintenanceKey(m.NextDueAt(), m.ID)}
		}},
		{tableDataRequest, kindDataRequest, func(_, value []byte) []key { return dataRequestKeys(decodeDataRequest(value)) }},
		{tableReleasedName, kindReleasedName, func(_, value []byte) []key { return []key{releasedVariantKey(decodeReleasedName(value))} }},
		{tablePaymentRequest, kindPayment, func(_, value []byte) []key { return paymentRequestKeys(decodePaymentRequest(value)) }},
		{tableCustomerLink, kindCustomerLink, func(_, value []byte) []key { return decodeCustomerLink(value).indexKeys() }},
		{tablePortalRequest, kindPortalRequest, func(_, value []byte) []key { return tx.portalRequestKeys(decodePortalRequest(value)) }},
		{tablePortalSession, kindPortalSession, func(rest, value []byte) []key { return []key{new(decodePortalSession(rest, value)).logoutKey()} }},
		{tableAbuseReport, kindAbuseReport, func(_, value []byte) []key { return abuseReportKeys(decodeAbuseReport(value)) }},
		{tableNotice, kindNotice, func(rest, value []byte) []key { return noticeQueueKeys(decodeNotice(rest, value)) }},
		{tableCase, registry.KindCase, func(id, value []byte) []key { return redirectServerKeys(decodeCase(string(id), value)) }},
		{tableCaseName, kindCaseName, func(rest, _ []byte) []key {
			id, name := cutKey("name of a case", rest)
			return []key{caseOfNameRow(name, id)}
		}},
		{tableProposal, kindProposal, func(number, value []byte) []key {
			p := decodeProposal(decodeUint("proposal", number), value)
			if queue := proposalQueue(p); queue != 0 {
				return []key{queue.key().uint(p.Number)}
			}
			return nil
		}},
		{tableAllocationToken, kindToken, func(sha256, value []byte) []key {
			if t := decodeAllocationToken(sha256, value); t.Name != "" {
				return []key{tableAllocationTokenName.key().str(string(t.Name)).bytes(t.SHA256)}
			}
			return nil
		}},
	}
}

// awaitsThaw reports whether a due row is parked, and will come back.
func (tx *ReadTx) awaitsThaw(row key, due Due) bool {
	if !tx.standsParked(row, due) {
		return false
	}
	_, isThawing := tx.FirstTask(TaskThaw)
	isAnyStopped := len(tx.Frozen()) > 0 || slices.ContainsFunc(tx.TLDs(), (*registry.TLD).IsFollowing)
	return isThawing || (due.Contact != "" && isAnyStopped) || tx.IsTimeStopped(due.Domain.Parent())
}

// VerifyIndexes compares the indexes with the objects in both directions. It calls next for each
// row that it reads, and stops when next returns false.
//
// It needs no memory for rows and, on a sound state, no look-ups: it compares sums of the hashes of
// the keys that the objects should have with sums for the keys that exist. Only the keys whose sum
// differs are looked up.
func (tx *ReadTx) VerifyIndexes(next func() bool, report func(IndexMismatch)) {
	seed := maphash.MakeSeed()
	objects := tx.indexedTables()
	var sums [lastTable + 1]*keySums
	all := indexes()
	for _, in := range all {
		sums[in.table] = &keySums{}
	}
	tx.eachExpectedIndexRow(objects, next, func(k key) {
		if hash, s := maphash.Bytes(seed, k[1:]), sums[k[0]]; s != nil {
			s[byte(hash)] += hash
		}
	})
	for _, in := range all {
		if !tx.isComplete(in.table) {
			continue
		}
		s := sums[in.table]
		tx.walk(in.table, func(rest, _ []byte) bool {
			hash := maphash.Bytes(seed, rest)
			s[byte(hash)] -= hash
			return next()
		})
		if *s != (keySums{}) && next() {
			tx.searchIndex(in, objects, func(rest []byte) bool { return s[byte(maphash.Bytes(seed, rest))] != 0 }, next, report)
		}
	}
}

// keySums are sums of the hashes of keys, by the last byte of the hash.
type keySums [256]uint64

// isComplete reports whether an index exists at this feature level, and ticks have filled it.
func (tx *ReadTx) isComplete(t table) bool {
	switch t {
	case tableSponsored:
		return tx.HasNamesByRegistrar()
	case tableOfRegistrar:
		return tx.hasOfRegistrar()
	case tableOwned:
		return tx.FindsOwned()
	case tableLockedUse, tableAttributeAbove, tableDeletedDomain:
		return tx.hasGateIndexes()
	case tableAwaitedChecks:
		return tx.KnowsAwaitedChecks()
	case tableExternalHost:
		return tx.FeatureLevel() >= registry.LevelRepair && !tx.IsRepairing()
	case tableRedirectServer:
		return tx.FeatureLevel() >= registry.LevelCaseRules
	case tableCaseOfName:
		_, isFilling := tx.Task(TaskCasesOfNames, "")
		return tx.FeatureLevel() >= registry.LevelConfirmedErasure && !isFilling
	case tableOpenProposal:
		return tx.hasProposalQueues()
	default:
		return true
	}
}

// eachExpectedIndexRow calls fn once for each index row that an object accounts for.
func (tx *ReadTx) eachExpectedIndexRow(objects []indexedTable, next func() bool, fn func(key)) {
	for _, o := range objects {
		tx.walk(o.table, func(rest, value []byte) bool {
			keys := o.keys(rest, value)
			for i, k := range keys {
				if !containsKey(keys[:i], k) { // a contact can have several roles
					fn(k)
				}
			}
			return next()
		})
	}
}

func containsKey(keys []key, k key) bool {
	return slices.ContainsFunc(keys, func(other key) bool { return bytes.Equal(other, k) })
}

// searchIndex reports the rows in which an index differs from the objects. It looks up only the
// keys for which isDoubtful returns true.
func (tx *ReadTx) searchIndex(in index, objects []indexedTable, isDoubtful func(rest []byte) bool, next func() bool, report func(IndexMismatch)) {
	tx.eachExpectedIndexRow(objects, next, func(k key) {
		if table(k[0]) == in.table && isDoubtful(k[1:]) && !tx.has(k) {
			report(in.mismatch(k[1:], true))
		}
	})
	tx.scan(in.table.key(), nil, func(rest, _ []byte) bool {
		if !isDoubtful(rest) {
			return next()
		}
		kind, name := in.object(rest)
		isExpected := slices.ContainsFunc(objects, func(o indexedTable) bool {
			if o.kind != kind {
				return false
			}
			value, found := tx.get(o.table.key().tail(name))
			return found && containsKey(o.keys([]byte(name), value), in.table.key().bytes(rest))
		})
		if !isExpected {
			report(in.mismatch(rest, false))
		}
		return next()
	})
}
