package console

import (
	"cmp"
	"slices"
	"strings"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/query/visible"
	"cadastre/registry"
)

// staffAccessLinks returns the links to the forms that shut out and that invite a staff user.
func staffAccessLinks(p *registry.Person) []link {
	links := []link{{Text: "Shut out", URL: personURL("/people/shut-out", p)}}
	if p.Has(registry.KeeperRole) || p.IsOutsider() {
		return links
	}
	return append(links, link{Text: "Send an invitation", URL: personURL("/people/invite", p)})
}

func inviteStaff(req *request) (*change, error) {
	known, err := req.namedPerson()
	if err != nil {
		return nil, err
	}
	old := cmp.Or(known, &registry.Person{})
	if old.Registrar != "" {
		return nil, errNoPerson()
	}
	fields := slices.DeleteFunc(personFields(old, false), func(f field) bool {
		return f.Name != "role" && f.Name != "tlds"
	})
	fields[0].Options = slices.DeleteFunc(fields[0].Options, func(o option) bool {
		return slices.Contains([]string{"keeper", "zone", "auction"}, o.Value)
	})
	if len(old.Roles) > 0 { // an invitation does not change existing roles
		fields = nil
	}
	fields = slices.Insert(fields, 0, field{Name: "email", Label: "E-mail", Kind: fieldEmail, Required: true})
	if old.Name == "" {
		name := field{Name: "name", Label: "Name", Hint: "In lower case, such as ann.lee.", Required: true}
		fields = slices.Insert(fields, 0, name)
	}
	return &change{
		Head: head{
			Title: "Invite " + cmp.Or(old.Name, "a colleague"), Crumbs: peopleCrumbs(),
			Subtitle: "They get a link by mail, with which they log in and add a passkey. It works once, for seven days.",
		},
		Fields: fields, Back: "/people", Plan: func() (*plan, error) { return req.planStaffInvitation(old) },
	}, nil
}

func (req *request) planStaffInvitation(old *registry.Person) (*plan, error) {
	next := &registry.Person{Name: cmp.Or(old.Name, strings.ToLower(req.value("name")))}
	if old.Name == "" {
		if err := req.requireNewPerson(next); err != nil {
			return nil, err
		}
	}
	if err := req.readPerson(next); err != nil {
		return nil, err
	}
	flags := []string{"--role", strings.Join(personRoles(next), ","), "--tld", strings.Join(personTLDs(next), ",")}
	if len(old.Roles) > 0 {
		next = old
		flags = nil
	}
	email := req.value("email")
	p, err := req.personPlan(old, next, &fsmpb.Invitation{Email: email})
	if err != nil {
		return nil, err
	}
	p.Button = "Invite " + next.Name
	p.Done = "The link is being mailed to " + email + "."
	p.Notes = []string{"Whoever reads that mail can log in as " + next.Name + ". That ends any earlier passkeys."}
	p.Lines = personLine("invite", next, nil, append(flags, "--email", email)...)
	if !req.server.hasPasskeys() {
		p.Warnings = []string{"Passkeys need a host name, and this console is at an IP address."}
	}
	outbox, err := req.admin.OutboxStatus(req.ctx, &clusterpb.OutboxStatusRequest{})
	sendsMail := func(l *fsmpb.OutboxLease) bool { return l.GetJob() == "mail" }
	if err == nil && !slices.ContainsFunc(outbox.GetSenders(), sendsMail) {
		p.Warnings = append(p.Warnings, "No node sends mail at the moment, and the invitation waits until one does.")
	}
	return p, nil
}

func shutOutStaff(req *request) (*change, error) {
	person, err := req.namedPerson()
	if err != nil || person == nil || person.Registrar != "" || person.Name == registry.Others {
		return nil, cmp.Or(err, errNoPerson())
	}
	p := &plan{
		Button: "Shut out " + person.Name, Dangerous: true, UrgentUnder: registry.ApproveNodes,
		Rows: append(personDifferences(person, &registry.Person{}),
			difference{Subject: "Certificates, passkeys and sessions", Before: "Accepted", After: "Refused"}),
		Notes: []string{"The tokens, invitations and transfer codes that " + person.Name + " has made end too."},
		Lines: []string{req.reasoned("operator", "revoke", person.Name)},
		Do:    func() (*outcome, error) { return req.shutOut(person) },
		Try: func() error {
			revocation := &clusterpb.RevokeOperatorRequest{Name: person.Name, Reason: standInReason}
			_, err := req.admin.DryRunCall(req.ctx, &clusterpb.DryRunCallRequest{Call: &clusterpb.DryRunCallRequest_RevokeOperator{RevokeOperator: revocation}})
			return err
		},
	}
	if len(person.Roles) > 0 {
		p.Lines = append(p.Lines, personLine("remove", person, nil)...)
	}
	err = req.readVisible(func(v *visible.View) error {
		for _, t := range v.UsedTokensOf(person.Name) {
			p.Warnings = append(p.Warnings, "A program uses the token “"+t.Purpose+"” of "+t.Holder+", and will stop.")
		}
		return nil
	})
	h := head{Title: p.Button, Crumbs: peopleCrumbs()}
	return &change{Head: h, Back: "/people", Plan: func() (*plan, error) { return p, nil }}, err
}

// shutOut revokes a staff user's certificates and then removes the person. It revokes first because
// that can be urgent, while the removal may have to wait for a second person.
func (req *request) shutOut(p *registry.Person) (*outcome, error) {
	_, err := req.admin.RevokeOperator(req.ctx, &clusterpb.RevokeOperatorRequest{Name: p.Name, Reason: req.reason()})
	if number, waits := proposalFromError(err); waits {
		waiting := awaitingSecond([]string{number})
		waiting.Message += " Once it is approved, remove " + p.Name + " from this list."
		return waiting, nil
	}
	done := &outcome{Message: p.Name + " is shut out."}
	if err != nil || len(p.Roles) == 0 {
		return done, err
	}
	removal := &fsmpb.Command_PersonRemove{PersonRemove: &fsmpb.PersonRemove{Name: p.Name}}
	_, err = req.execute(&fsmpb.Command{Body: removal})
	if number, waits := proposalFromError(err); waits {
		done.Message += " The name stays on this list until a second person approves proposal " + number + "."
	} else if err != nil {
		done.Message += " The name stays on this list. " + req.zone.inPlainWords(req.explain(err)).Text
	}
	return done, nil
}
