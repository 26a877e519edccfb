package console

import (
	"slices"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// bulkAction is something that staff do to many names at once.
type bulkAction struct {
	Path, Description string
	planWords
	// Add and Remove list the statuses to set and to lift, if there is neither Action nor EachName.
	Add, Remove registry.Statuses
	// Order is the address of the house registrar's order that does the same. Ticked names go there
	// if all are its own.
	Order  string
	Fields []field
	// Action reads the form and returns what the plan is to do, or nil if the form asks for nothing
	// yet. It also returns the equivalent arguments of "cadastre domain".
	Action func(*request) (*fsmpb.PlanAction, []string, error)
	// EachName previews an action for which there are no plans, and which takes a command for each
	// name.
	EachName func(bulkAction, *request) (*plan, error)
}

func bulkActions() []bulkAction {
	inCase := caseField()
	inCase.Late = false // the case is part of the plan, so it is needed before the preview
	const keeps = "Empty: as it is."
	hold := registry.Statuses{registry.StatusServerHold}
	return []bulkAction{
		{
			Path: "/domains/lock", planWords: planWords{"Lock", "Locked", ""}, Add: registry.CaseLocks(),
			Description: "Their registrars can no longer change, delete or transfer them.",
		},
		{
			Path: "/domains/release", planWords: planWords{"Unlock", "Unlocked", ""},
			Remove:      registry.CaseLocks().With(registry.StatusServerHold).With(registry.StatusServerRenewProhibited),
			Description: "Lifts all locks that staff set by hand, and puts the names back into the DNS. Those of a case, and a registry lock, stay.",
		},
		{
			Path: "/domains/hold", planWords: planWords{"Take", "Took", " out of the DNS"}, Add: hold,
			Description: "If very many leave at once, the zone is not published until somebody confirms that.",
		},
		{
			Path: "/domains/unhold", planWords: planWords{"Put", "Put", " back into the DNS"}, Remove: hold,
			Description: "This is for names that staff took out by hand. Their other locks stay.",
		},
		{
			Path: "/domains/protect", planWords: planWords{"Put", "Put", " under registry lock"}, Action: bulkLock,
			Description: "This protects a valuable name, with its hosts and contacts, at its holder's wish.",
		},
		{
			Path: "/domains/set", planWords: planWords{"Change", "Changed", ""}, Action: bulkSet, Order: "/do/domain/update",
			Description: "Replaces their contacts or name servers, whatever their locks. What you leave empty stays as it is.",
			Fields: slices.Concat([]field{
				{Name: "ns", Label: "Name servers", Kind: fieldServers, Hint: "One on each line.", Mono: true},
				{Name: "ds", Label: "DS records", Kind: fieldSelect, Options: []option{
					{"", "Ask me if a signed name gets a new name server"}, {keepDS, "Keep them"}, {removeDS, "Remove them"},
				}},
				{Name: "registrant", Label: "Registrant", Hint: "The id of a contact of their registrar, as for the other roles."},
			}, roleFields(&registry.Domain{}, ""), []field{inCase}),
		},
		{
			Path: "/domains/renew", planWords: planWords{"Renew", "Renewed", ""}, EachName: bulkAction.planRenewals, Order: "/do/domain/renew",
			Description: "Renews them for their registrars, whatever their locks.", Fields: renewalFields(),
		},
		{
			Path: "/domains/transfer", planWords: planWords{"Transfer", "Transferred", ""},
			Description: "Gives them to another registrar at once, free of charge.", Action: bulkTransfer,
			Fields: []field{
				{Name: "to", Label: "New registrar", Required: true},
				{Name: "registrant", Label: "New registrant", Hint: "A contact of the new registrar; it replaces all contacts. " + keeps}, inCase,
			},
		},
		{
			Path: "/domains/restore", planWords: planWords{"Restore", "Restored", ""}, Action: bulkRestore, Order: "/do/domain/restore",
			Description: "Takes back their deletion, free of charge.", Fields: []field{inCase},
		},
		{
			Path: "/domains/delete", planWords: planWords{"Delete", "Deleted", ""}, Action: bulkDelete, Order: "/do/domain/delete",
			Description: "Deletes them as their registrars would, whatever their locks.", Fields: []field{inCase},
		},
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
	c := &fsmpb.DomainServerUpdate{AddStatuses: asTexts(action.Add), RemoveStatuses: asTexts(action.Remove)}
	arguments := []string{"status", "--add", strings.Join(c.GetAddStatuses(), ",")}
	if action.Add == nil {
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
	for _, role := range asTexts(contactRoles) {
		if req.value(role) != "" {
			arguments = append(arguments, req.setRole(c, role)...)
		}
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
