package api

import (
	"cmp"

	"cadastre/admin/jsondoc"
	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

func webhookRoutes() []route {
	owners := calls.AccessTo(clusterpb.Admin_Webhooks_FullMethodName) // whoever may read a webhook may change it
	return []route{
		handle("GET /v1/webhooks", "listWebhooks", "List webhooks, by owner and name", owners, listWebhooks).
			explained("Staff get those of all registrars too, unless they name one."),
		handle("POST /v1/webhooks", "createWebhook", "Create a webhook", owners, createWebhook).created().showsSecret().
			explained("The answer has the secret that verifies its requests by the Standard Webhooks specification."),
		handle("GET /v1/webhooks/{name}", "getWebhook", "Show a webhook with its delivery log", owners, getWebhook),
		handle("PATCH /v1/webhooks/{name}", "changeWebhook", "Change a webhook, or switch it off or on", owners, changeWebhook).
			explained("What is left out stays as it is. A failing webhook is tried again at once."),
		handle("DELETE /v1/webhooks/{name}", "removeWebhook", "Remove a webhook", owners, removeWebhook),
		handle("POST /v1/webhooks/{name}/secret", "replaceWebhookSecret", "Replace a webhook's secret", owners, replaceWebhookSecret).showsSecret().
			explained("For 24 hours, requests are signed with both the old and the new secret."),
		handle("POST /v1/webhooks/{name}/test", "testWebhook", "Send a test event", owners, testWebhook).
			explained("It waits up to 20 seconds for the result, which is then in deliveries with the type webhook.test."),
	}
}

type webhookOwner struct {
	Registrar registry.RegistrarID `query:"registrar" doc:"For staff: the registrar that owns the webhook. Without it, the webhook is the caller's."`
}

func (o webhookOwner) of(c *call) string { return string(cmp.Or(o.Registrar, c.person.Registrar)) }

type webhookPath struct {
	Name string `path:"name" example:"shop"`
	webhookOwner
}

func (p webhookPath) named(c *call) *fsmpb.WebhookName {
	return &fsmpb.WebhookName{Name: p.Name, Registrar: p.of(c)}
}

type listWebhooksInput struct {
	webhookOwner
	paging
}

func listWebhooks(c *call, in *listWebhooksInput) (*Page[jsondoc.Webhook], error) {
	response, err := c.admin().Webhooks(c.ctx, &clusterpb.WebhooksRequest{RegistrarId: in.of(c), All: true})
	if err != nil {
		return nil, err
	}
	all := converted(response.GetWebhooks(), func(w *clusterpb.Webhook) jsondoc.Webhook { return *jsondoc.WebhookOf(w) })
	return pageOf(all, in.paging, func(w jsondoc.Webhook) string { return w.Registrar + "\x00" + w.Name })
}

func (c *call) readWebhook(in *webhookPath, awaitsTest bool) (*jsondoc.Webhook, error) {
	response, err := c.admin().Webhooks(c.ctx, &clusterpb.WebhooksRequest{RegistrarId: in.of(c), Name: in.Name, AwaitTest: awaitsTest})
	if err != nil {
		return nil, err
	}
	return jsondoc.WebhookOf(response.GetWebhooks()[0]), nil
}

func getWebhook(c *call, in *webhookPath) (*jsondoc.Webhook, error) { return c.readWebhook(in, false) }

func (c *call) setWebhook(request *clusterpb.SetWebhookRequest) (*jsondoc.Webhook, error) {
	response, err := c.admin().SetWebhook(c.ctx, request)
	if err != nil {
		return nil, goneOr(err)
	}
	out := jsondoc.WebhookOf(response.GetWebhook())
	out.Secret = response.GetSecret()
	return out, nil
}

type webhookSettings struct {
	Types []string `json:"types,omitempty" max:"100" example:"[\"domain.*\"]" doc:"Only these types of events; an empty list for all."`
	After string   `json:"after,omitempty" doc:"A cursor of the feed, or now: deliveries go on after it."`
}

func (s *webhookSettings) request(c *call, name string, owner webhookOwner) *clusterpb.SetWebhookRequest {
	request := &clusterpb.SetWebhookRequest{Name: name, RegistrarId: owner.of(c), After: s.After}
	if s.Types != nil {
		request.Types = &fsmpb.EventTypes{Types: s.Types}
	}
	return request
}

type createWebhookInput struct {
	webhookOwner
	Name string `json:"name" pattern:"^[a-z0-9][a-z0-9_-]*$" max:"40" example:"shop"`
	URL  string `json:"url" max:"2000" example:"https://hooks.example.net/registry"`
	webhookSettings
}

func createWebhook(c *call, in *createWebhookInput) (*jsondoc.Webhook, error) {
	request := in.request(c, in.Name, in.webhookOwner)
	request.Create = true
	request.Url = &in.URL
	return c.setWebhook(request)
}

type changeWebhookInput struct {
	webhookPath
	URL *string `json:"url,omitempty" max:"2000"`
	Off *bool   `json:"off,omitempty" doc:"A webhook that is switched on again goes on where it stopped."`
	webhookSettings
}

func changeWebhook(c *call, in *changeWebhookInput) (*jsondoc.Webhook, error) {
	request := in.request(c, in.Name, in.webhookOwner)
	request.Url = in.URL
	request.Off = in.Off
	return c.setWebhook(request)
}

func replaceWebhookSecret(c *call, in *webhookPath) (*jsondoc.Webhook, error) {
	return c.setWebhook(&clusterpb.SetWebhookRequest{Name: in.Name, RegistrarId: in.of(c), NewSecret: true})
}

func removeWebhook(c *call, in *webhookPath) (*Outcome, error) {
	return c.execute("", &fsmpb.Command{Body: &fsmpb.Command_WebhookRemove{WebhookRemove: in.named(c)}})
}

func testWebhook(c *call, in *webhookPath) (*jsondoc.Webhook, error) {
	if _, err := c.execute("", &fsmpb.Command{Body: &fsmpb.Command_WebhookTest{WebhookTest: in.named(c)}}); err != nil {
		return nil, err
	}
	return c.readWebhook(in, true)
}
