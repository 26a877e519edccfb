package migration

import (
	"cmp"
	"encoding/xml"
	"net/url"
	"path/filepath"
	"slices"
	"strings"

	"cadastre/escrow"
	"cadastre/fsm/core"
	"cadastre/registry"
)

// extra returns the name and value of a processing instruction. found is true only for the
// instructions that Cadastre writes into its deposits (see escrow.ExtraTarget).
func extra(token xml.ProcInst) (field, value string, found bool) {
	field, escaped, _ := strings.Cut(string(token.Inst), " ")
	value, err := url.PathUnescape(escaped)
	return strings.ToLower(field), value, err == nil && token.Target == escrow.ExtraTarget
}

// takeExtra stores what a processing instruction says about the deposit as a whole: its scope, and
// what it lacks.
func (d *deposit) takeExtra(token xml.ProcInst) {
	switch field, value, found := extra(token); {
	case !found:
	case field == escrow.ExtraScope:
		d.scope = printable(value)
		d.isOurs = true
	case field == escrow.ExtraOmitted:
		d.omitted = printable(value)
	case field == escrow.ExtraNotHeld && len(d.notHeld) < maxListed:
		d.notHeld = append(d.notHeld, printable(value))
	}
}

// scopeByName sets the scope of a deposit from its file name, unless Cadastre wrote the deposit,
// which then states its scope itself.
func (d *deposit) scopeByName() {
	name, err := escrow.ParseFileName(filepath.Base(d.file))
	switch {
	case d.isOurs:
	case err == nil && name.Type == escrow.Thin:
		d.scope = escrow.ScopeThin
	case err == nil && name.Registrar != "":
		d.scope = escrow.ScopeRegistrar + string(name.Registrar)
	default:
		d.scope = cmp.Or(d.scope, escrow.ScopeWhole)
	}
}

// wholest returns the deposits to use. If there is a full deposit of the whole registry, it leaves
// out the partial deposits, so that the deposit of a single registrar never replaces a whole one.
func (m *importer) wholest(all []*deposit) []*deposit {
	isPart := func(d *deposit) bool { return d.scope != escrow.ScopeWhole }
	hasWhole := slices.ContainsFunc(all, func(d *deposit) bool { return !isPart(d) && d.kind == "FULL" })
	var used []*deposit
	for _, d := range all {
		switch {
		case hasWhole && isPart(d):
			m.note(nil, "%s is not used: it holds only a part of the registry (%s), and there is a whole deposit", d.file, d.scope)
			continue
		case d.scope == escrow.ScopeThin:
			m.obstruct("%s is a thin deposit, which has no contacts, glue or DS records: take a full one", d.file)
		case !hasWhole && d.scope != all[0].scope:
			m.obstruct("%s (%s) and %s (%s) hold different parts of the registry: import one after the other", all[0].file, all[0].scope, d.file, d.scope)
		}
		used = append(used, d)
	}
	return used
}

// reportScope reports what d, the last of the deposits that are used, lacks.
func (m *importer) reportScope(d *deposit) {
	if m.isPartial = strings.HasPrefix(d.scope, escrow.ScopeRegistrar); m.isPartial {
		m.loseNamed(lossPartial, nil, "%s holds only the names of the %s, not the whole registry", d.file, d.scope)
	}
	if d.omitted != "" {
		m.loseNamed(lossPartial, nil, "%s leaves out %s names, whose registrars have no IANA number: ask for one with all_registrars", d.file, d.omitted)
	}
	m.summary.NotHeld = d.notHeld
	m.isOwnDeposit = d.isOurs
	if !d.isOurs {
		m.omitted[registry.KindDomain] = core.FactPrices
	}
}
