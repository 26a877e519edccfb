package console

import (
	"time"

	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

const secretsPath = "/secrets"

func secretRoutes() []route {
	staff := calls.AccessTo(clusterpb.Admin_Secrets_FullMethodName)
	return []route{{Path: secretsPath, Access: staff, List: secretList}, {Path: secretsPath + "/end", Access: staff, Change: endSecret}}
}

func secretList(req *request) (*list, error) {
	kinds := []option{{Label: "All"}}
	for _, kind := range registry.SecretKinds() {
		kinds = append(kinds, option{Value: string(kind)})
	}
	l := &list{
		Head: head{
			Title:    "Secrets",
			Subtitle: "Links, invitations, tokens and transfer codes that still work. For the code of a registrar's domain, enter its name.",
		},
		Filters: []field{
			{Name: "about", Label: "Person, contact, registrar or domain"}, {Name: "kind", Label: "Kind", Kind: fieldSelect, Options: kinds},
		},
		Empty: "There are no such secrets.",
		Columns: []column{
			{Name: "id", Label: "Id"}, {Name: "holder", Label: "Holder"}, {Name: "registrar", Label: "Registrar"}, {Name: "purpose", Label: "For"},
			{Name: "created_by", Label: "Created by"}, {Name: "expires_at", Label: "Until"}, {Label: "Action", Right: true},
		},
	}
	listed, err := req.admin.Secrets(req.ctx, &clusterpb.SecretsRequest{Kind: req.value("kind"), About: req.value("about")})
	for _, s := range listed.GetSecrets() {
		role := registry.SecretKind(s.GetKind()).Role()
		until := cell{Text: "never", Blank: true}
		action := cell{Text: "for the role " + role.String(), Class: "soft nw"}
		if s.GetExpiresAtMs() != 0 {
			until = req.zone.minuteCell(time.UnixMilli(s.GetExpiresAtMs()).UTC())
		}
		if req.has(role) {
			action = cell{Text: "End", URL: withQuery(secretsPath+"/end", "id", s.GetId())}
		}
		l.Rows = append(l.Rows, row{Cells: []cell{
			{Text: s.GetId(), Class: "m"}, {Text: s.GetHolder()}, {Text: s.GetRegistrar()}, {Text: s.GetPurpose()}, {Text: s.GetCreatedBy()}, until, action,
		}})
	}
	return l, err
}

func endSecret(req *request) (*change, error) {
	id := req.value("id")
	kind, _ := registry.SecretID(id).Parts()
	if _, err := registry.ParseSecretKind(string(kind)); err != nil {
		return nil, notFound("There is no such secret")
	}
	p := &plan{
		Button: "End the secret", Done: "The secret has ended, on all nodes.", Lines: []string{commandLine("secret", "end", id)},
		Rows:     []difference{{Subject: id, Before: "works", After: "ended"}},
		Commands: []*fsmpb.Command{{Body: &fsmpb.Command_SecretEnd{SecretEnd: &fsmpb.SecretEnd{Id: id}}}},
	}
	return &change{
		Head: head{Title: "End a secret", Subtitle: "It never works again. Its holder can get a new one.", Crumbs: []link{{Text: "Secrets", URL: secretsPath}}},
		Back: secretsPath, Plan: func() (*plan, error) { return p, nil },
	}, nil
}
