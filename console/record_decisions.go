package console

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/admin/plans"
	"cadastre/cluster/calls"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/typed"
	"cadastre/registry"
	"cadastre/store"
)

// decisionRoutes returns the routes by which staff change a domain regardless of its registrar and
// its locks.
func decisionRoutes(domains recordKind) []route {
	return []route{
		{Path: "/domains/{name}/lock", Access: calls.AccessToSend(&fsmpb.DomainLock{}), Change: domains.changing(decideLock)},
		{Path: "/domains/{name}/unlock", Access: calls.AccessToSend(&fsmpb.DomainUnlock{}), Change: domains.changing(decideUnlock)},
		{Path: "/domains/{name}/transfer", Access: calls.AccessToSend(&fsmpb.DomainServerTransfer{}), Change: domains.changing(decideTransfer)},
		{Path: "/domains/{name}/delete", Access: calls.AccessToSend(&fsmpb.DomainServerDelete{}), Change: domains.changing(decideDelete)},
		{Path: "/domains/{name}/set", Access: calls.AccessToSend(&fsmpb.DomainServerSet{}), Change: domains.changing(decideSet)},
		{Path: "/domains/{name}/restore", Access: calls.AccessToSend(&fsmpb.DomainServerRestore{}), Change: domains.changing(decideRestore)},
		{Path: "/domains/{name}/renew", Access: calls.AccessToSend(&fsmpb.DomainServerRenew{}), Change: domains.changing(decideRenew)},
	}
}

func caseField() field {
	return field{Name: "case", Label: "Case", Hint: "The number of the case that this decides, if there is one.", Late: true}
}

func (req *request) namedCase() *fsmpb.Case {
	if req.value("case") == "" {
		return nil
	}
	return &fsmpb.Case{Id: req.value("case")}
}

// completeDecision completes the plan for a staff decision about a domain. It adds the command, the
// rows that show its effects, and the equivalent `cadastre domain` command line with the given
// arguments.
func (req *request) completeDecision(p *plan, command *fsmpb.Command, body proto.Message, arguments ...string) (*plan, error) {
	if subject := req.namedCase(); subject != nil {
		arguments = append(arguments, "--case-id", subject.GetId())
	}
	p.Commands, p.Lines, p.Notes = []*fsmpb.Command{command}, []string{
		req.reasoned(append([]string{"domain"}, arguments...)...),
	}, append(p.Notes, registrarIsNotified)
	return req.withEffects(body, p)
}

func decideLock(req *request, r *record) *change {
	return &change{Head: head{Title: "Put " + r.Key + " under registry lock"}, Plan: func() (*plan, error) {
		c := &fsmpb.DomainLock{Name: r.Key}
		p := &plan{
			Button: "Put " + r.Key + " under registry lock", Done: r.Key + " is under registry lock.",
			Notes: []string{"Its registrar cannot change, delete or transfer it, nor change the hosts below it. Renewal goes on."},
		}
		return req.completeDecision(p, &fsmpb.Command{Body: &fsmpb.Command_DomainLock{DomainLock: c}}, c, "lock", r.Key)
	}}
}

func decideUnlock(req *request, r *record) *change {
	spans := []option{{"2h", "For two hours"}, {"24h", "For a day"}, {"168h", "For a week"}, {"0", "Permanently"}}
	return &change{
		Head: head{Title: "Lift the registry lock of " + r.Key}, Fields: []field{{Name: "for", Label: "How long", Kind: fieldSelect, Options: spans, Value: "2h"}},
		Plan: func() (*plan, error) {
			span, err := time.ParseDuration(req.value("for"))
			chosen := slices.IndexFunc(spans, func(o option) bool { return o.Value == req.value("for") })
			if err != nil || chosen < 0 {
				return nil, invalid("for", "Choose for how long")
			}
			c := &fsmpb.DomainUnlock{Name: r.Key, Seconds: uint32(span / time.Second)}
			arguments := []string{"unlock", r.Key}
			p := &plan{Button: "Lift the registry lock permanently", Done: "The registry lock of " + r.Key + " is lifted permanently.", Dangerous: true}
			if span > 0 {
				arguments = append(arguments, "--for", req.value("for"))
				length := strings.ToLower(spans[chosen].Label)
				p.Button, p.Done = "Lift the registry lock "+length, "The registry lock of "+r.Key+" is lifted "+length+". Then it comes back."
			}
			return req.completeDecision(p, &fsmpb.Command{Body: &fsmpb.Command_DomainUnlock{DomainUnlock: c}}, c, arguments...)
		},
	}
}

func decideTransfer(req *request, r *record) *change {
	to := field{Name: "to", Label: "New registrar", Kind: fieldSelect, Required: true}
	readErr := req.view(func(tx *store.ReadTx) error {
		to.Options = slices.DeleteFunc(req.sponsorOptions(tx, "Choose"), func(o option) bool { return o.Value == string(r.Sponsor) })
		return nil
	})
	return &change{
		Head: head{Title: "Transfer " + r.Key + " to another registrar"},
		Fields: []field{
			to, {
				Name: "registrant", Label: "New registrant",
				Hint: "A contact of the new registrar; it replaces all contacts. If left empty, the name keeps them or gets copies.",
			},
			caseField(),
		},
		Plan: func() (*plan, error) {
			if readErr != nil {
				return nil, readErr
			}
			c := &fsmpb.DomainServerTransfer{Name: r.Key, To: req.value("to"), Registrant: req.value("registrant"), Case: req.namedCase()}
			arguments := []string{"transfer", r.Key, "--to", c.GetTo()}
			if c.GetRegistrant() != "" {
				arguments = append(arguments, "--registrant", c.GetRegistrant())
			}
			names, err := req.registrarNames()
			if err != nil {
				return nil, err
			}
			p := &plan{
				Button: "Transfer " + r.Key, Done: r.Key + " is with " + names[c.GetTo()] + " now.", Dangerous: true,
				Notes: []string{"It happens at once and costs nothing. Locks stay, variants and the hosts below it go along, and the transfer code is void."},
			}
			return req.completeDecision(p, &fsmpb.Command{Body: &fsmpb.Command_DomainServerTransfer{DomainServerTransfer: c}}, c, arguments...)
		},
	}
}

func decideDelete(req *request, r *record) *change {
	ways := []option{{"", "As its registrar would"}, {"true", "Free it at once: nobody can restore it"}}
	return &change{
		Head: head{Title: "Delete " + r.Key}, Fields: []field{{Name: "now", Label: "How", Kind: fieldSelect, Options: ways}, caseField()},
		Plan: func() (*plan, error) {
			c := &fsmpb.DomainServerDelete{Name: r.Key, Now: req.value("now") == "true", Case: req.namedCase()}
			arguments := []string{"delete", r.Key}
			if c.GetNow() {
				arguments = append(arguments, "--now")
			}
			p := &plan{
				Button: "Delete " + r.Key, Done: r.Key + " is deleted.", Dangerous: true,
				Notes: []string{"It leaves the DNS, whatever its locks. Charges whose grace periods still run are refunded."},
			}
			return req.completeDecision(p, &fsmpb.Command{Body: &fsmpb.Command_DomainServerDelete{DomainServerDelete: c}}, c, arguments...)
		},
	}
}

func decideRestore(req *request, r *record) *change {
	return &change{Head: head{Title: "Restore " + r.Key}, Fields: []field{caseField()}, Plan: func() (*plan, error) {
		if r.Domain.Phase == registry.PhaseNone {
			return &plan{Notes: []string{"Nothing: the name is not being deleted."}}, nil
		}
		c := &fsmpb.DomainServerRestore{Name: r.Key, Case: req.namedCase()}
		p := &plan{
			Button: "Restore " + r.Key, Done: r.Key + " is restored.", Dangerous: true,
			Notes: []string{"It costs nothing and needs no report. The term stays as it was, so a name that has expired is restored as expired."},
		}
		return req.completeDecision(p, &fsmpb.Command{Body: &fsmpb.Command_DomainServerRestore{DomainServerRestore: c}}, c, "restore", r.Key)
	}}
}

func renewalFields() []field {
	payers := []option{{"", "Its registrar, at the usual price"}, {"true", "Nobody: it is free"}}
	return []field{
		{Name: "years", Label: "Years", Kind: fieldNumber, Unit: "year", Most: math.MaxUint8, Value: "1", Required: true},
		{Name: "free", Label: "Who pays", Kind: fieldSelect, Options: payers}, caseField(),
	}
}

// renewalOf reads renewalFields. It also returns the equivalent arguments of "cadastre domain".
func (req *request) renewalOf(name string) (*fsmpb.DomainServerRenew, []string, error) {
	years := req.number("years")
	if years == 0 {
		return nil, nil, invalid("years", "A period has at least one year")
	}
	c := &fsmpb.DomainServerRenew{Name: name, PeriodYears: uint32(years), Free: req.value("free") == "true", Case: req.namedCase()}
	arguments := []string{"renew", name, "--years", fmt.Sprint(years)}
	if c.GetFree() {
		arguments = append(arguments, "--free")
	}
	return c, arguments, nil
}

func decideRenew(req *request, r *record) *change {
	return &change{
		Head: head{Title: "Renew " + r.Key + " for its registrar"}, Fields: renewalFields(),
		Plan: func() (*plan, error) {
			c, arguments, err := req.renewalOf(r.Key)
			if err != nil {
				return nil, err
			}
			p := &plan{Button: "Renew " + r.Key, Done: r.Key + " is renewed.", Notes: []string{"It is renewed whatever its locks."}}
			return req.completeDecision(p, &fsmpb.Command{Body: &fsmpb.Command_DomainServerRenew{DomainServerRenew: c}}, c, arguments...)
		},
	}
}

// replaceableFields returns the fields that a decision can replace, with the domain's values. Their
// names are those of the command line's flags.
func replaceableFields(d *registry.Domain) []field {
	return slices.Concat(
		[]field{{Name: "registrant", Label: "Registrant", Hint: "The id of a contact of its registrar, as for the other roles.", Value: string(d.Registrant)}},
		roleFields(d, ""), delegationFields(d),
		[]field{{Name: "price-class", Label: "Price class", Hint: "Its class on the list of premium names. Empty: the usual prices.", Value: d.PriceClass}},
	)
}

func delegationFields(d *registry.Domain) []field {
	return []field{
		{Name: "ns", Label: "Name servers", Kind: fieldServers, Hint: "One on each line.", Mono: true, Value: strings.Join(asTexts(d.NameServerNames()), "\n")},
		{
			Name: "ds", Label: "DS records", Kind: fieldSigners, Hint: "On each line: key tag, algorithm, digest type, digest.", Mono: true,
			Value: strings.Join(signerLines(d.DS), "\n"),
		},
	}
}

func decideSet(req *request, r *record) *change {
	fields := replaceableFields(r.Domain)
	afterDS := slices.IndexFunc(fields, func(f field) bool { return f.Name == "ds" }) + 1
	fields = slices.Insert(fields, afterDS, dsChoiceFields(r.Domain)...)
	return &change{
		Head: head{Title: "Replace the contacts or name servers of " + r.Key}, Fields: append(fields, caseField()),
		Plan: func() (_ *plan, err error) {
			c := &fsmpb.DomainServerSet{Name: r.Key, Case: req.namedCase()}
			var flags []string
			for _, f := range replaceableFields(r.Domain) {
				switch value := req.value(f.Name); {
				case value == f.Value:
					continue
				case slices.Contains(contactRoles, registry.ContactRole(f.Name)):
					flags = append(flags, req.setRole(c, f.Name)...)
					continue
				case f.Name == "registrant":
					c.Registrant = &value
				case f.Name == "price-class":
					c.PriceClass = &value
				case f.Name == "ns":
					c.NameServers, err = req.serverSet()
				default:
					c.Ds, err = req.signerSet(registry.DomainName(r.Key))
				}
				if err != nil {
					return nil, err
				}
				flags = append(flags, req.flagForEachLine(f.Name)...)
			}
			if flags == nil {
				return &plan{Notes: []string{"Nothing: the name has all this already."}}, nil
			}
			switch choice := req.value(dsChoice); {
			case !plans.KeepsFormerDS(r.Domain, c):
			case choice == keepDS:
				flags = append(flags, "--keep-ds")
			case choice == removeDS:
				c.Ds = &fsmpb.DelegationSignerSet{}
				flags = append(flags, "--ds", "")
			default:
				return nil, askAboutDS(dsChoice, keepRemoveOrReplaceDS, r.Key)
			}
			p := &plan{Button: "Change " + r.Key, Done: r.Key + " is changed.", Dangerous: true}
			return req.completeDecision(p, &fsmpb.Command{Body: &fsmpb.Command_DomainServerSet{DomainServerSet: c}}, c, append([]string{"set", r.Key}, flags...)...)
		},
	}
}

// flagForEachLine returns the flag --name once for each line of the form field. Unlike flagEach, it
// also returns the flag for an empty field, because the empty value has a meaning. Text with
// parentheses or comments is passed whole, since its lines are not separate records.
func (req *request) flagForEachLine(name string) []string {
	text := req.value(name)
	if name == "ds" {
		text = typed.Signers(text, false)
	}
	if text == "" || strings.ContainsAny(text, "(;") {
		return []string{"--" + name, text}
	}
	return flagEach("--"+name, splitLines(text))
}

func (req *request) serverSet() (*fsmpb.NameServerSet, error) {
	names := req.linesOf("ns")
	if slices.ContainsFunc(names, func(line string) bool { return strings.Contains(line, " ") }) {
		return nil, invalid("ns", "Give only the names of the servers here, without their addresses")
	}
	return &fsmpb.NameServerSet{Names: names}, nil
}

// signerSet parses the DS records in the form field "ds". name is the domain that they are for, or
// empty if they are for many domains.
func (req *request) signerSet(name registry.DomainName) (*fsmpb.DelegationSignerSet, error) {
	if req.value("ds") == "" {
		return &fsmpb.DelegationSignerSet{}, nil
	}
	signers, err := typed.DS(name, req.value("ds"))
	return &fsmpb.DelegationSignerSet{Records: core.SignersToProto(signers)}, invalidEntry("ds", err)
}
