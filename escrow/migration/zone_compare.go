package migration

import (
	"slices"
	"strings"

	"cadastre/internal/shellword"
	"cadastre/registry"
)

const (
	onlyInOld = "is in the zone file, and not published here"
	onlyInNew = "is published here, and not in the zone file"
)

// ownerRecords holds the records that the old and the new zone have for one owner name.
type ownerRecords struct {
	name string
	// texts has the text of each record once, and places[i] says in which zones texts[i] is. For
	// the empty text, places holds the marks on the owner.
	texts  []string
	places [][]string
}

func (o *ownerRecords) add(text, where string) {
	if last := len(o.texts) - 1; last < 0 || o.texts[last] != text {
		o.texts = append(o.texts, text)
		o.places = append(o.places, nil)
	}
	if places := &o.places[len(o.places)-1]; !slices.Contains(*places, where) {
		*places = append(*places, where)
	}
}

func (o *ownerRecords) hasMark(mark string) bool {
	return o.texts[0] == "" && slices.Contains(o.places[0], mark)
}

// isNew reports whether the record texts[i] is in the new zone.
func (o *ownerRecords) isNew(i int) bool {
	isGlue := slices.Contains(o.places[i], asGlue) && o.hasMark(asGlue) && !o.hasMark(hasNoGlue)
	return o.texts[i] != "" && (isGlue || slices.Contains(o.places[i], inNewZone))
}

// strandsNames reports whether the old zone delegated names to the owner, and the owner has no
// address in the new zone.
func (o *ownerRecords) strandsNames() bool {
	for i, text := range o.texts {
		if kind, _, _ := strings.Cut(text, " "); isAddress(kind) && o.isNew(i) {
			return false
		}
	}
	return o.hasMark(wasServer)
}

// compareZone reports each record that only one of the two zones has.
func (m *importer) compareZone() error {
	var owner ownerRecords
	err := m.zone.Each(func(key []byte, where string) error {
		name, text, _ := strings.Cut(string(key), "\x00")
		if name != owner.name {
			m.compareOwner(&owner)
			owner = ownerRecords{name, owner.texts[:0], owner.places[:0]}
		}
		owner.add(text, where)
		return m.failed()
	})
	m.compareOwner(&owner)
	return err
}

// compareOwner reports the records of one owner that only one zone has. Every difference counts if
// the zones are expected to be equal. A zone file that is only imported may be just a part of the
// zone, so in that case an owner that the file lacks is skipped.
func (m *importer) compareOwner(o *ownerRecords) {
	isOld := func(places []string) bool { return slices.Contains(places, inOldZone) }
	if m.Zone == "" && m.mirror == nil && !slices.ContainsFunc(o.places, isOld) {
		return
	}
	for i, text := range o.texts {
		if text != "" && isOld(o.places[i]) != o.isNew(i) && !m.isLeftOut(m.levelOf(o.name)) {
			m.reportRecord(o, text, o.isNew(i))
		}
	}
}

// reportRecord reports a record that only one zone has: the new zone if isNew, otherwise the old
// zone. A difference that the read-back of the objects already covers is not counted a second time.
func (m *importer) reportRecord(o *ownerRecords, text string, isNew bool) {
	kind, _, _ := strings.Cut(text, " ")
	level := m.levelOf(o.name)
	isApexAddress := isAddress(kind) && string(level) != o.name && !o.strandsNames()
	finding := findingNote
	cause := onlyInOld
	if isNew {
		cause = onlyInNew
	}
	advice := ""
	switch {
	case o.hasMark(ofApex) && (isNew || kind == "NS" || kind == "DS" || isApexAddress):
		cause += "; the TLD's own records follow from its policy"
	case isAddress(kind) && !m.summary.Zone.hadDelegations(level):
		cause += "; it belongs to another zone, and only an import of that zone brings it"
	case m.Zone == "" && o.hasMark(ofHost) && isAddress(kind), !isNew && o.hasMark(acceptedLossOf+kind):
	case !isNew && !o.isOfDelegation(kind):
		m.loseRecord(o.name, kind, text)
		return
	case m.Zone == "" && o.hasMark(isExplained):
	case kind == "NS" && !m.tlds[level]:
		finding = findingZone
		advice = "; the files have no names of ." + string(level) + ": import those too"
	case kind == "NS" && ((isNew && !m.DryRun) || o.hasMark(isStored)):
		finding = findingZone
		advice = "; for its statuses and name servers see: cadastre show " + shellword.Quote(o.name)
	case kind == "NS":
		finding = findingZone
		cause += "; check that the files have the name, and its statuses and name servers there"
	case !isNew && isAddress(kind):
		finding = findingZone
		cause += "; names are delegated to it: import its host and domain, " +
			"or add it to the policy's [[records]] if it lies under the registry's own name"
	default:
		finding = findingZone
	}
	if finding == findingZone {
		m.summary.Zone.Differences++
	}
	m.report(finding, nil, cause+causeOf("", advice), o.name+" "+text+" "+cause+advice)
}

// isOfDelegation reports whether the owner's records of the given type are part of the delegation
// of a name that can be registered: NS records, DS records or glue.
func (o *ownerRecords) isOfDelegation(kind string) bool {
	if isAddress(kind) {
		return o.hasMark(wasServer)
	}
	return (kind == "NS" || kind == "DS") && !isSpecialOwner(o.name)
}

// isSpecialOwner reports whether a name is a wildcard, or has a label for a service (RFC 8552).
func isSpecialOwner(name string) bool {
	return strings.HasPrefix(name, "*.") || strings.Contains("."+name, "._")
}

// loseRecord reports a record of the old zone that is no part of a delegation.
func (m *importer) loseRecord(owner, kind, text string) {
	const name = string(lossRecords)
	finding := findingZone
	if slices.Contains(m.accepted, name) {
		finding = findingAccepted
		m.summary.Accepted[name]++
	} else {
		m.summary.Losses[name]++
		m.summary.Zone.Differences++
	}
	advice := m.howToKeep(owner, kind)
	if above := m.superordinate(owner); m.TLDs[registry.DomainName(owner)] == nil && m.mayBeCustomers(above) {
		advice += "; with this loss accepted, " + above + " is registered without it"
	}
	m.report(finding, nil, causeOf("", advice), owner+" "+text+" "+onlyInOld+"; "+advice+" ["+name+"]")
}

func (m *importer) howToKeep(owner, kind string) string {
	isApex := m.TLDs[registry.DomainName(owner)] != nil
	above := m.superordinate(owner)
	isDelegable := !isApex && above != "" && !isSpecialOwner(above)
	isPublishable := kind == "TXT" || ((isAddress(kind) || kind == "MX" || kind == "SRV") && strings.Contains(owner, "."))
	isPublishable = isPublishable && !strings.HasPrefix(owner, "*.")
	delegate := "put the records at and below " + above + " into a zone on other name servers, and delegate that name to them"
	switch {
	case isPublishable && isDelegable:
		return "to keep it, use the policy's [[records]] for the registry's own name or [parking] for parked ones, or " + delegate
	case isPublishable:
		return "to keep it, add it to the policy's [[records]]"
	case isDelegable:
		return "Cadastre does not serve such a record: to keep it, " + delegate
	default:
		return "Cadastre does not serve such a record, and its name cannot be delegated: move the service to a delegated name"
	}
}
