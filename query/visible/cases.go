package visible

import (
	"iter"
	"strings"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// Case is a case that the viewer sees.
type Case struct {
	registry.CaseFile
	// Reason replaces the Reason of the embedded CaseFile, which is empty.
	Reason Text
}

func caseOf(file *store.CaseFile) *Case {
	c := &Case{CaseFile: file.CaseFile}
	c.Reason = takeText(registry.KindCase, c.ID, &c.CaseFile.Reason)
	return c
}

// ROID returns the key of the case's history.
func (c *Case) ROID() registry.ROID { return store.CaseROID(c.ID) }

func (v *View) seesCase(file *store.CaseFile) bool {
	return v.isStaff() && core.SeesCase(v.tx, v.person.Name, v.person.TLDs, file)
}

// Case returns the case with the id. A case that is hidden from the viewer is reported as not
// found.
func (v *View) Case(id string) (*Case, bool) {
	file, found := v.tx.CaseFile(id)
	if !found || !v.seesCase(file) {
		return nil, false
	}
	return caseOf(file), true
}

// IsCaseIDTaken reports whether any case has the id, even a hidden one. It is for staff who are
// about to open a case with that id, which would be refused.
func (v *View) IsCaseIDTaken(id string) bool {
	_, found := v.tx.CaseFile(id)
	return found && v.isStaff()
}

// CaseFilter selects cases. The zero value selects all.
type CaseFilter struct {
	// After is the id of the last case of the page before.
	After    string
	OnlyOpen bool
	// Prefix is what the id begins with. Upper and lower case are not distinguished.
	Prefix string
}

// Cases yields the cases that the viewer sees, by id. It stops early if the viewer's context is
// done.
func (v *View) Cases(f CaseFilter) iter.Seq[*Case] {
	return func(yield func(*Case) bool) {
		prefix := strings.ToLower(f.Prefix)
		hasPrefix := func(id string) bool { return strings.HasPrefix(strings.ToLower(id), prefix) }
		goesOn := true
		visit := func(file *store.CaseFile) bool {
			if goesOn && file.ID > f.After && hasPrefix(file.ID) && (!f.OnlyOpen || file.ClosedAt.IsZero()) && v.seesCase(file) {
				goesOn = yield(caseOf(file))
			}
			return goesOn && v.viewer.ctx.Err() == nil
		}
		switch { // closed cases are kept for good, so the first two branches avoid decoding all of them
		case prefix != "":
			v.tx.EachCaseID(func(id []byte) bool {
				if !hasPrefix(string(id)) {
					return true
				}
				file, found := v.tx.CaseFile(string(id))
				return !found || visit(file)
			})
		case f.OnlyOpen:
			v.tx.EachOpenCaseFile(func(file *store.CaseFile) { visit(file) })
		default:
			v.tx.EachCaseFileFrom(f.After, visit)
		}
	}
}

// CountOpenCases returns the number of open cases. It is 0 unless the viewer sees all of them.
func (v *View) CountOpenCases() int {
	if !v.seesAllTLDs() {
		return 0
	}
	return int(v.tx.OpenCases())
}

// CasesOf returns the open cases about a name, by id. The name's registrar sees those that are not
// secret, without their reasons.
func (v *View) CasesOf(name registry.DomainName) (cases []*Case) {
	for _, file := range v.tx.CasesOf(name) {
		if v.seesCase(file) {
			cases = append(cases, caseOf(file))
		} else if !file.IsSecret && v.isSponsorOf(name) {
			cases = append(cases, &Case{CaseFile: caseOf(file).CaseFile})
		}
	}
	return cases
}

func (v *View) isSponsorOf(name registry.DomainName) bool {
	d, found := v.tx.Domain(name)
	return found && d.Sponsor == v.person.Registrar
}

// CaseNames returns up to limit names of a case that come after the given one.
func (v *View) CaseNames(c *Case, after registry.DomainName, limit int) (names []registry.DomainName) {
	if !v.isStaff() {
		return nil
	}
	for _, n := range v.tx.CaseNamesAfter(c.ID, after, limit) {
		names = append(names, n.Name)
	}
	return names
}

// HasCaseName reports whether the case is about the name.
func (v *View) HasCaseName(c *Case, name registry.DomainName) bool {
	return v.isStaff() && v.tx.HasCaseName(c.ID, name)
}

// CaseSteps yields the changes of a case, the latest first, each with the case as it was after the
// change.
func (v *View) CaseSteps(c *Case) iter.Seq2[*store.Version, *Case] {
	return func(yield func(*store.Version, *Case) bool) {
		if v.isStaff() {
			v.tx.HistoryBack(c.ROID(), func(step *store.Version) bool { return yield(step, caseOf(step.CaseFile())) })
		}
	}
}
