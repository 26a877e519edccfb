package visible

import (
	"iter"
	"slices"
	"strings"

	"cadastre/registry"
)

// LaunchFilter selects applications of launch phases. The zero value selects all.
type LaunchFilter struct {
	// Name selects the applications for this domain name.
	Name registry.DomainName
	// ByName sorts the applications by name instead of by id, so that rivals follow each other.
	// Prefix, AfterID and AfterName apply only with ByName.
	ByName bool
	// Prefix is the beginning of the name.
	Prefix string
	// AfterID and AfterName are those of the last application of the page before. The name is
	// needed only if that application is gone.
	AfterID, AfterName string
	// Passing, if set, is called with the id of each application that is read but hidden from the
	// viewer. If it returns false, the list ends.
	Passing func(id string) bool
}

// LaunchApplications yields the applications that the viewer sees. A registrar does not learn of
// its rivals' applications. The sequence stops early if the viewer's context is done.
func (v *View) LaunchApplications(f LaunchFilter) iter.Seq[*registry.Application] {
	return func(yield func(*registry.Application) bool) {
		visit := func(a *registry.Application) bool {
			switch {
			case v.viewer.ctx.Err() != nil:
				return false
			case v.seesLaunchApplication(a):
				return yield(a)
			default:
				return f.Passing == nil || f.Passing(a.ID)
			}
		}
		switch {
		case f.Name != "":
			v.tx.EachApplicationFor(f.Name, visit)
		case f.ByName:
			if last, found := v.tx.Application(f.AfterID); found {
				f.AfterName = string(last.Domain.Name)
			}
			if f.AfterName > f.Prefix && !strings.HasPrefix(f.AfterName, f.Prefix) {
				return // the previous page has passed all names with the prefix
			}
			v.tx.EachApplicationByName(f.Prefix, f.AfterName, f.AfterID, visit)
		default:
			v.tx.EachApplication(visit)
		}
	}
}

// LaunchApplication returns the application with the id, if the viewer sees it.
func (v *View) LaunchApplication(id string) (*registry.Application, bool) {
	if a, found := v.tx.Application(id); found && v.seesLaunchApplication(a) {
		return a, true
	}
	return nil, false
}

func (v *View) seesLaunchApplication(a *registry.Application) bool {
	isInTLDs := len(v.person.TLDs) == 0 || slices.Contains(v.person.TLDs, a.Domain.TLD)
	return isInTLDs && (v.isStaff() || v.person.Registrar == a.Domain.Sponsor)
}
