package console

import (
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// bulkAction is something that staff do to many names at once.
type bulkAction struct {
	Path, Verb, Done, Description string
	// Add lists the statuses to set, and is used only if Action is nil. If Add is nil too, the
	// action lifts all statuses that staff have set.
	Add    registry.Statuses
	Fields []field
	// Action reads the form and returns what the plan is to do, or nil if the form asks for nothing
	// yet. It also returns the equivalent arguments of "cadastre domain".
	Action func(*request) (*fsmpb.PlanAction, []string, error)
}

func bulkActions() []bulkAction {
	inCase := caseField()
	inCase.Late = false // the case is part of the plan, so it is needed before the preview
	const keeps = "Empty: as it is."
	return []bulkAction{
		{Path: "/domains/lock", Verb: "Lock", Done: "Locked", Description: "Their registrars can no longer change, delete or transfer them.", Add: registry.CaseLocks()},
		{Path: "/domains/release", Verb: "Unlock", Done: "Unlocked", Description: "Lifts the locks and holds that staff set by hand. Those of a case, and a registry lock, stay."},
		{
			Path: "/domains/hold", Verb: "Hold", Done: "Held", Add: registry.Statuses{registry.StatusServerHold},
			Description: "Takes them out of the DNS. If very many leave at once, the zone is not published until somebody confirms that.",
		},
		{Path: "/domains/protect", Verb: "Protect", Done: "Protected", Description: "Puts them under registry lock, which also covers their hosts and contacts.", Action: bulkLock},
		{
			Path: "/domains/set", Verb: "Change", Done: "Changed", Description: "Replaces their registrant or name servers, whatever their locks.", Action: bulkSet,
			Fields: []field{
				{Name: "registrant", Label: "Registrant", Hint: "A contact of their registrar. " + keeps},
				{Name: "ns", Label: "Name servers", Hint: "One on each line. " + keeps, Kind: fieldLines, Mono: true},
				{Name: "ds", Label: "DS records", Kind: fieldSelect, Options: []option{
					{"", "Ask me if a signed name loses all its name servers"}, {keepDS, "Keep them"}, {removeDS, "Remove them"},
				}},
				inCase,
			},
		},
		{
			Path: "/domains/transfer", Verb: "Transfer", Done: "Transferred",
			Description: "Gives them to another registrar at once, free of charge.", Action: bulkTransfer,
			Fields: []field{
				{Name: "to", Label: "New registrar", Hint: "Its id.", Required: true},
				{Name: "registrant", Label: "New registrant", Hint: "A contact of the new registrar; it replaces all contacts. " + keeps}, inCase,
			},
		},
		{Path: "/domains/restore", Verb: "Restore", Done: "Restored", Description: "Takes back their deletion, free of charge.", Action: bulkRestore, Fields: []field{inCase}},
		{Path: "/domains/delete", Verb: "Delete", Done: "Deleted", Description: "Deletes them as their registrars would, whatever their locks.", Action: bulkDelete, Fields: []field{inCase}},
	}
}

// filledFlags returns a flag for each of the fields that has a value.
func (req *request) filledFlags(names ...string) (flags []string) {
	for _, name := range names {
		if req.value(name) != "" {
			flags = append(flags, req.flagForEachLine(name)...)
		}
	}
	return flags
}

func (action bulkAction) read(req *request) (*fsmpb.PlanAction, []string, error) {
	if action.Action != nil {
		return action.Action(req)
	}
	c := &fsmpb.DomainServerUpdate{AddStatuses: asTexts(action.Add)}
	arguments := []string{"status", "--add", strings.Join(c.GetAddStatuses(), ",")}
	if action.Add == nil {
		c.RemoveStatuses = asTexts(registry.CaseLocks().With(registry.StatusServerHold).With(registry.StatusServerRenewProhibited))
		arguments = []string{"status", "--remove", strings.Join(c.GetRemoveStatuses(), ",")}
	}
	return &fsmpb.PlanAction{Body: &fsmpb.PlanAction_DomainServerUpdate{DomainServerUpdate: c}}, arguments, nil
}

func bulkLock(*request) (*fsmpb.PlanAction, []string, error) {
	return &fsmpb.PlanAction{Body: &fsmpb.PlanAction_DomainLock{DomainLock: &fsmpb.DomainLock{}}}, []string{"lock"}, nil
}

func bulkSet(req *request) (_ *fsmpb.PlanAction, arguments []string, err error) {
	c := &fsmpb.DomainServerSet{Case: req.namedCase()}
	arguments = append([]string{"set"}, req.filledFlags("registrant", "ns")...)
	if req.value("registrant") != "" {
		c.Registrant = new(req.value("registrant"))
	}
	if req.value("ds") == removeDS {
		c.Ds = &fsmpb.DelegationSignerSet{}
		arguments = append(arguments, "--ds", "")
	}
	if req.value("ns") != "" {
		c.NameServers, err = req.serverSet()
		if req.value("ds") == keepDS {
			arguments = append(arguments, "--keep-ds")
		}
	}
	if len(arguments) == 1 {
		return nil, nil, nil
	}
	return &fsmpb.PlanAction{Body: &fsmpb.PlanAction_DomainServerSet{DomainServerSet: c}}, arguments, err
}

func bulkTransfer(req *request) (*fsmpb.PlanAction, []string, error) {
	c := &fsmpb.DomainServerTransfer{To: req.value("to"), Registrant: req.value("registrant"), Case: req.namedCase()}
	return &fsmpb.PlanAction{
		Body: &fsmpb.PlanAction_DomainServerTransfer{DomainServerTransfer: c},
	}, append([]string{"transfer"}, req.filledFlags("to", "registrant")...), nil
}

func bulkRestore(req *request) (*fsmpb.PlanAction, []string, error) {
	c := &fsmpb.DomainServerRestore{Case: req.namedCase()}
	return &fsmpb.PlanAction{Body: &fsmpb.PlanAction_DomainServerRestore{DomainServerRestore: c}}, []string{"restore"}, nil
}

func bulkDelete(req *request) (*fsmpb.PlanAction, []string, error) {
	c := &fsmpb.DomainServerDelete{Case: req.namedCase()}
	return &fsmpb.PlanAction{Body: &fsmpb.PlanAction_DomainServerDelete{DomainServerDelete: c}}, []string{"delete"}, nil
}
