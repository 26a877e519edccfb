package api

import (
	"cadastre/admin/jsondoc"
	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
)

func secretRoutes() []route {
	staff := calls.AccessTo(clusterpb.Admin_Secrets_FullMethodName)
	return []route{
		handle("GET /v1/secrets", "listSecrets", "List the links, invitations, tokens and transfer codes that still work", staff, listSecrets).
			explained("The secrets themselves are never shown. Of transfer codes, the list has those of the house registrar's names, and those of the object in about."),
		handle("POST /v1/secrets/{id}/end", "endSecret", "End a link, an invitation, a token or a transfer code for good", staff, endSecret).
			explained("Tokens, invitations and links to the console need the role keeper, and all other secrets the role support."),
	}
}

type listSecretsInput struct {
	Kind  string `query:"kind" enum:"token,console-link,invitation,login-link,verification-link,application-link,offer,transfer-code,contact-code"`
	About string `query:"about" max:"255" doc:"The name of a person, the id of a contact or a registrar, or a domain name."`
	paging
}

func listSecrets(c *call, in *listSecretsInput) (*Page[jsondoc.Secret], error) {
	response, err := c.admin().Secrets(c.ctx, &clusterpb.SecretsRequest{Kind: in.Kind, About: in.About})
	if err != nil {
		return nil, err
	}
	return pageOf(converted(response.GetSecrets(), jsondoc.SecretOf), in.paging, func(s jsondoc.Secret) string { return s.ID })
}

type endSecretInput struct {
	ID string `path:"id" max:"300" example:"transfer-code:meadow.example"`
	reasoned
}

func endSecret(c *call, in *endSecretInput) (*Outcome, error) {
	return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_SecretEnd{SecretEnd: &fsmpb.SecretEnd{Id: in.ID}}})
}
