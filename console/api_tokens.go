package console

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

func apiTokenRoutes() []route {
	return []route{
		{Path: "/api-tokens", Access: calls.AccessTo(clusterpb.Admin_APITokens_FullMethodName), List: apiTokenList},
		{Path: "/api-tokens/new", Access: everybody(), Change: createAPIToken},
		{Path: "/api-tokens/revoke", Access: everybody(), Change: revokeAPIToken},
		{Path: "/api-tokens/resume", Access: calls.AccessToSend(&fsmpb.APITokensResume{}), Change: resumeAPITokens},
	}
}

// apiTokens returns the tokens that the viewer may see.
func (req *request) apiTokens() ([]*clusterpb.APIToken, error) {
	listed, err := req.admin.APITokens(req.ctx, &clusterpb.APITokensRequest{})
	return listed.GetTokens(), err
}

func apiTokenList(req *request) (*list, error) {
	add := link{Text: "Create a token", URL: "/api-tokens/new"}
	l := &list{
		Head:    head{Title: "API tokens", Subtitle: "A token lets a program use the HTTP API as a person, with that person's roles.", Actions: []link{add}},
		Filters: []field{{Name: "q", Label: "Person or purpose"}}, Empty: "There are no such tokens.", First: add,
		Columns: []column{
			{Name: "id", Label: "Id"}, {Name: "person", Label: "Person"}, {Name: "registrar", Label: "Works for"},
			{Name: "label", Label: "Purpose"}, {Name: "state", Label: "State"},
			{Name: "may", Label: "May"}, {Name: "from", Label: "From"}, {Name: "expires_at", Label: "Until"},
			{Name: "created_by", Label: "Created by"}, {Label: "Action", Right: true},
		},
	}
	tokens, err := req.apiTokens()
	if slices.ContainsFunc(tokens, (*clusterpb.APIToken).GetSuspended) {
		l.Head.Actions = append(l.Head.Actions, link{Text: "Resume the suspended tokens", URL: "/api-tokens/resume"})
	}
	for _, t := range tokens {
		token := registry.APIToken{IsSuspended: t.GetSuspended(), ExpiresAt: time.UnixMilli(t.GetExpiresAtMs()).UTC()}
		action := cell{Text: "for an administrator", Class: "soft nw"}
		if req.ManagesLoginsOf(registry.RegistrarID(t.GetRegistrar()), t.GetName()) {
			action = cell{Text: "Revoke", URL: withQuery("/api-tokens/revoke", "id", t.GetId())}
		}
		l.Rows = append(l.Rows, row{Cells: []cell{
			{Text: t.GetId(), Class: "m"}, {Text: t.GetName()}, {Text: cmp.Or(t.GetRegistrar(), "the registry"), Blank: t.GetRegistrar() == ""}, {Text: t.GetLabel()},
			{Text: token.State(time.Now())}, {Text: apiTokenRights(t.GetReadOnly())}, {Text: cmp.Or(strings.Join(t.GetNetworks(), " "), "anywhere")},
			req.zone.minuteCell(token.ExpiresAt), {Text: t.GetCreatedBy()}, action,
		}})
	}
	return l, err
}

func apiTokenRights(isReadOnly bool) string {
	if isReadOnly {
		return "only read"
	}
	return "read and change"
}

func apiTokenHead(title, subtitle string) head {
	return head{Title: title, Subtitle: subtitle, Crumbs: []link{{Text: "API tokens", URL: "/api-tokens"}}}
}

// apiTokenOwners returns the options for a token's owner: the viewer, and then the other people for
// whom the viewer may create tokens. An option's value is "of:", the registrar, a space and the
// name.
func (req *request) apiTokenOwners() (owners []option, err error) {
	owners = []option{{string(req.Registrar) + " " + req.Name, req.Name + " (you)"}}
	err = req.view(func(tx *store.ReadTx) error {
		for _, p := range tx.People() {
			if p.Name != registry.Others && !req.is(p.Registrar, p.Name) && req.ManagesLoginsOf(p.Registrar, p.Name) {
				owners = append(owners, option{string(p.Registrar) + " " + p.Name, p.Name + ", " + cmp.Or(string(p.Registrar), "staff")})
			}
		}
		return nil
	})
	for i := range owners {
		owners[i].Value = "of:" + owners[i].Value // a value must not begin with a space
	}
	return owners, err
}

func createAPIToken(req *request) (*change, error) {
	owners, err := req.apiTokenOwners()
	return &change{
		Head: apiTokenHead("Create an API token", "Give each program a person of its own, with only the roles that it needs."), Back: "/api-tokens",
		Fields: []field{
			{Name: "person", Label: "Acts as", Kind: fieldSelect, Options: owners},
			{Name: "label", Label: "Purpose", Hint: "Such as: accounting."},
			{
				Name: "days", Label: "Lasts for", Kind: fieldNumber, Unit: "day", Most: registry.MaxAPITokenDays, Hint: "A number of days.",
				Value: strconv.Itoa(registry.DefaultAPITokenDays), Required: true,
			},
			{Name: "may", Label: "May", Kind: fieldSelect, Options: []option{{"read", "Only read"}, {"write", "Read and change"}}},
			{Name: "from", Label: "Only from", Hint: "Addresses or networks such as 192.0.2.0/24, with spaces between them. Leave it empty for anywhere.", Mono: true},
		},
		Plan: req.planAPIToken,
	}, err
}

func (req *request) planAPIToken() (_ *plan, err error) {
	days := req.number("days")
	if days == 0 {
		return nil, invalid("days", "Give a number of days from 1 to "+formatCount(registry.MaxAPITokenDays))
	}
	create := &fsmpb.APITokenCreate{Label: req.value("label"), LifetimeSeconds: days * 24 * 3600, ReadOnly: req.value("may") != "write"}
	create.Registrar, create.Name, _ = strings.Cut(strings.TrimPrefix(req.value("person"), "of:"), " ")
	if create.Networks, err = registry.ParseAPITokenNetworks(splitWords(req.value("from"))); err != nil {
		return nil, invalidEntry("from", err)
	}
	line := slices.Concat([]string{"api", "token", "create", "--person", create.GetName(), "--expires", fmt.Sprint(days, "d")},
		flagEach("--registrar", []string{create.GetRegistrar()}), flagEach("--from", create.GetNetworks()), flagEach("--label", req.values("label")))
	if create.GetReadOnly() {
		line = append(line, "--read-only")
	}
	token, sum := registry.FormatAPIToken(registry.RegistrarID(create.GetRegistrar()), create.GetName(), [registry.LoginSecretOctets]byte(newLoginSecret()))
	create.TokenSha256 = sum // that of a preview is thrown away
	command := &fsmpb.Command{Body: &fsmpb.Command_ApiTokenCreate{ApiTokenCreate: create}}
	return &plan{
		Button: "Create the token", Dangerous: true, Lines: []string{commandLine(line...)},
		Rows: apiTokenRows(create), Commands: []*fsmpb.Command{command},
		Do: func() (*outcome, error) {
			_, err := req.execute(command)
			if number, waits := proposalFromError(err); waits {
				return &outcome{Message: "The token will work once a second person has approved proposal " + number + ".", Secret: token}, nil
			}
			return &outcome{Message: "The token is created.", Secret: token}, err
		},
	}, nil
}

func revokeAPIToken(req *request) (*change, error) {
	tokens, err := req.apiTokens()
	at := slices.IndexFunc(tokens, func(t *clusterpb.APIToken) bool { return t.GetId() == req.value("id") })
	if at < 0 {
		return nil, cmp.Or(err, notFound("There is no such token"))
	}
	t := tokens[at]
	p := &plan{
		Button: "Revoke the token", Done: "The token is revoked, on all nodes.", Lines: []string{commandLine("api", "token", "revoke", t.GetId())},
		Rows: []difference{{Subject: "Token " + t.GetId() + " of " + t.GetName(), Before: cmp.Or(t.GetLabel(), "exists"), After: "revoked"}},
		Commands: []*fsmpb.Command{
			{Body: &fsmpb.Command_ApiTokenRevoke{ApiTokenRevoke: &fsmpb.APITokenRevoke{Name: t.GetName(), Registrar: t.GetRegistrar(), Id: t.GetId()}}},
		},
	}
	return &change{
		Head: apiTokenHead("Revoke an API token", "The program that uses it is refused from then on."),
		Back: "/api-tokens", Plan: func() (*plan, error) { return p, nil },
	}, nil
}

func resumeAPITokens(req *request) (*change, error) {
	return &change{
		Head: apiTokenHead("Resume access",
			"A restore suspends tokens, grants and the earlier logins of staff, because it may bring back some that were revoked later. Revoke those first."),
		Back: "/api-tokens",
		Plan: func() (*plan, error) {
			tokens, err := req.apiTokens()
			if err != nil {
				return nil, err
			}
			p := &plan{
				Dangerous: true, Done: "All that was suspended works again.", Lines: []string{commandLine("api", "token", "resume")},
				Commands: []*fsmpb.Command{{Body: &fsmpb.Command_ApiTokensResume{ApiTokensResume: &fsmpb.APITokensResume{}}}},
			}
			for _, t := range tokens {
				if t.GetSuspended() {
					p.Rows = append(p.Rows, difference{Subject: "Token " + t.GetId() + " of " + t.GetName(), Before: "suspended", After: "active"})
				}
			}
			err = req.view(func(tx *store.ReadTx) error {
				p.Rows = append(p.Rows, heldAccessRows(tx)...)
				return nil
			})
			if len(p.Rows) == 0 {
				p.Notes = []string{"Nothing is suspended."}
			} else {
				p.Button = "Resume access"
			}
			return p, err
		},
	}, nil
}

// heldAccessRows lists the logins of staff and the grants that a restore holds.
func heldAccessRows(tx *store.ReadTx) (rows []difference) {
	if _, isHeld := tx.LoginHold(); isHeld {
		rows = append(rows, difference{Subject: "Earlier logins of staff", Before: "suspended", After: "active"})
	}
	for _, g := range tx.DisclosureGrants() {
		if g.IsSuspended && g.InForce(tx.Now()) {
			rows = append(rows, difference{Subject: "Grant " + g.ID + " of " + g.Requester, Before: "suspended", After: "active"})
		}
	}
	return rows
}
