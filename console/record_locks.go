package console

import (
	"cmp"
	"slices"
	"strings"

	"cadastre/epp/orders"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

const (
	// registrarIsNotified is the note below the preview of a change that staff make to a
	// registrar's object.
	registrarIsNotified   = "Its registrar gets a message with your name and reason."
	registrarsAreNotified = "Their registrars get messages with your name and reason."
	holdWarning           = "Its web sites and mail stop working, and so may names whose servers are under it."
	holdsWarning          = "Their web sites and mail stop working, and so may names whose servers are under them."
)

// ownLocks returns the server statuses that staff have set by hand, as opposed to those that come
// from a case or a registry lock.
func (r *record) ownLocks() []string {
	if r.Domain != nil {
		return serverLocks(r.Kind, r.Domain.OwnStatuses())
	}
	return serverLocks(r.Kind, r.Statuses)
}

// reasoned returns a command line that ends in --reason with the viewer's reason, or with a
// placeholder if they have given none.
func (req *request) reasoned(arguments ...string) string {
	return commandLine(append(arguments, "--reason", cmp.Or(req.reason(), "WHY"))...)
}

func chooseLocks(req *request, r *record) *change {
	locks := field{
		Name: "lock", Label: "Locks of the registry", Kind: fieldTicks, Values: r.ownLocks(), Hint: "Those of cases and of the registrar stay as they are.",
	}
	for _, status := range serverLocks(r.Kind, append(registry.CaseLocks(),
		registry.StatusServerRenewProhibited, registry.StatusServerHold, registry.StatusServerLinkProhibited, registry.StatusHold, registry.StatusTerminated)) {
		locks.Options = append(locks.Options, option{status, lockDescription(registry.Status(status))})
	}
	return &change{
		Head: head{Title: "Change the locks of " + r.Key}, Fields: []field{locks},
		Plan: func() (*plan, error) {
			return req.planLocks(r, req.values("lock"), orders.Missing(req.values("lock"), r.ownLocks()))
		},
	}
}

// changeStatus returns the form that sets the statuses in the URL parameter "add" and lifts those
// in "remove".
func changeStatus(req *request, r *record) *change {
	title := "Change the locks of " + r.Key
	if slices.Contains(req.values("add"), string(registry.StatusServerHold)) {
		title = "Take " + r.Key + " out of the DNS"
	} else if slices.Equal(req.values("remove"), []string{string(registry.StatusServerHold)}) {
		title = "Put " + r.Key + " back into the DNS"
	}
	return &change{
		Head: head{Title: title}, Fields: []field{{Name: "add", Kind: fieldHidden}, {Name: "remove", Kind: fieldHidden}},
		Plan: func() (*plan, error) { return req.planLocks(r, req.values("add"), req.values("remove")) },
	}
}

func (req *request) planLocks(r *record, add, remove []string) (*plan, error) {
	for _, status := range slices.Concat(add, remove) {
		if !registry.IsServerStatus(r.Kind, registry.Status(status)) {
			return nil, invalid("lock", "The registry has no lock "+status+" for this object")
		}
	}
	own := r.ownLocks()
	add = orders.Missing(own, add)
	remove = orders.Missing(orders.Missing(remove, own), own)
	if len(add)+len(remove) == 0 {
		return &plan{Notes: []string{"Nothing: the locks are so already."}}, nil
	}
	p := &plan{
		Button: "Change the locks", Done: "The locks of " + r.Key + " are changed.",
		Notes: []string{registrarIsNotified}, Rows: lockDifferences(r.Domain, add, remove),
		Dangerous: len(remove) > 0 || slices.Contains(add, string(registry.StatusServerHold)),
		Commands:  []*fsmpb.Command{statusCommand(r.Kind, r.Key, add, remove)}, Lines: []string{req.statusLine(r.Kind, r.Key, add, remove)},
	}
	switch hold := string(registry.StatusServerHold); {
	case slices.Contains(add, hold):
		p.Button = "Take " + r.Key + " out of the DNS"
		p.UrgentUnder = registry.ApproveHold
		p.Warnings = []string{holdWarning}
		if r.Statuses.Has(registry.StatusServerHold) {
			p.Button = "Keep " + r.Key + " out of the DNS"
			p.Warnings = []string{"A case has taken it out of the DNS already. With this, it stays out when the case closes."}
		}
	case len(add) == 0 && slices.Equal(remove, []string{hold}):
		p.Button = "Put " + r.Key + " back into the DNS"
	case len(add) == 0:
		p.Button = "Lift " + counted(len(remove), "lock", "locks")
	}
	if slices.Contains(add, string(registry.StatusServerTransferProhibited)) && r.Statuses.Has(registry.StatusPendingTransfer) {
		p.Notes = append(p.Notes, "The transfer that is under way ends.")
	}
	for _, status := range remove {
		if r.Domain != nil && r.Domain.CaseStatuses.Has(registry.Status(status)) {
			p.Notes = append(p.Notes, "A case or the registry lock keeps this in force: "+lockDescription(registry.Status(status))+".")
		}
	}
	return p, nil
}

// lockDifferences compares the locks that are added and removed with those in force. Only a domain
// can have a lock twice, by hand and by a case; d is nil for other objects.
func lockDifferences(d *registry.Domain, add, remove []string) (rows []difference) {
	for i, text := range slices.Concat(add, remove) {
		status := registry.Status(text)
		isAdded := i < len(add)
		wasOwn := !isAdded
		byCase := false
		if d != nil {
			wasOwn = d.OwnStatuses().Has(status)
			byCase = d.CaseStatuses.Has(status)
		}
		rows = append(rows, difference{Subject: lockDescription(status), Before: lockState(wasOwn, byCase), After: lockState(isAdded, byCase)})
	}
	return rows
}

func lockState(byHand, byCase bool) string {
	switch {
	case byHand && byCase:
		return "Yes, by hand as well"
	case byCase:
		return "Yes, by a case or the registry lock"
	case byHand:
		return "Yes"
	default:
		return "No"
	}
}

func (req *request) statusLine(kind registry.ObjectKind, key string, add, remove []string) string {
	var flags []string
	if len(add) > 0 {
		flags = append(flags, "--add", strings.Join(add, ","))
	}
	if len(remove) > 0 {
		flags = append(flags, "--remove", strings.Join(remove, ","))
	}
	return req.lineAbout([]string{kind.String(), "status"}, flags, key)
}

// lineAbout is like reasoned, for a command line with object ids that somebody else chose. If the
// first id begins with a hyphen, the ids go at the end after "--", so that it is not taken for a
// flag.
func (req *request) lineAbout(verb, flags []string, ids ...string) string {
	if !strings.HasPrefix(ids[0], "-") {
		return req.reasoned(slices.Concat(verb, ids, flags)...)
	}
	return req.reasoned(slices.Concat(verb, flags)...) + " --" + strings.TrimPrefix(commandLine(ids...), commandLine())
}

func statusCommand(kind registry.ObjectKind, key string, add, remove []string) *fsmpb.Command {
	c := &fsmpb.Command{}
	switch kind {
	case registry.KindDomain:
		c.Body = &fsmpb.Command_DomainServerUpdate{DomainServerUpdate: &fsmpb.DomainServerUpdate{Name: key, AddStatuses: add, RemoveStatuses: remove}}
	case registry.KindHost:
		c.Body = &fsmpb.Command_HostServerUpdate{HostServerUpdate: &fsmpb.HostServerUpdate{Name: key, AddStatuses: add, RemoveStatuses: remove}}
	case registry.KindContact:
		c.Body = &fsmpb.Command_ContactServerUpdate{ContactServerUpdate: &fsmpb.ContactServerUpdate{Id: key, AddStatuses: add, RemoveStatuses: remove}}
	default:
		c.Body = &fsmpb.Command_OrgServerUpdate{OrgServerUpdate: &fsmpb.OrgServerUpdate{Id: key, AddStatuses: add, RemoveStatuses: remove}}
	}
	return c
}

func writeNote(req *request, r *record) *change { return req.noteForm(r.Key) }

// noteForm returns the form that writes a note about a name, an id or the number of a case.
func (req *request) noteForm(about string) *change {
	return &change{
		Head: head{Title: "Write a note on " + about}, Fields: []field{{Name: "text", Label: "Note", Required: true, Late: true}},
		Plan: func() (*plan, error) {
			return &plan{
				Button: "Keep the note", Done: "The note is kept.", NoReason: true,
				Notes:    []string{"The note is kept permanently, with your name and the time. Only staff see it."},
				Lines:    []string{commandLine("note", "add", "--", about, cmp.Or(req.value("text"), "TEXT"))},
				Commands: []*fsmpb.Command{{Body: &fsmpb.Command_NoteAdd{NoteAdd: &fsmpb.NoteAdd{Name: about, Text: req.value("text")}}}},
			}, nil
		},
	}
}
