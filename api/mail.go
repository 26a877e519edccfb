package api

import (
	"cadastre/admin/jsondoc"
	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

func mailRoutes() []route {
	viewers := calls.AccessTo(clusterpb.Admin_MailNotices_FullMethodName)
	settings := calls.AccessTo(clusterpb.Admin_MailSettings_FullMethodName)
	return []route{
		handle("GET /v1/mail/notices", "listNotices", "List the latest mail: what was sent, waits or has failed", viewers, listNotices),
		handle("GET /v1/registrars/{id}/mail", "getRegistrarMail", "Show how a registrar gets mail", settings.ForAllTLDs(), getRegistrarMail),
		handle("PATCH /v1/registrars/{id}/mail", "setRegistrarMail", "Change how a registrar gets mail",
			access{Staff: registry.PolicyRole, Registrar: []registry.PersonRole{registry.ManagerRole}}, setRegistrarMail),
		handle("GET /v1/staff/{name}/mail", "getStaffMail", "Show how a member of staff gets mail", settings.ForStaff(), getStaffMail).
			explained("Staff who are limited to some TLDs see only their own settings."),
		handle("PATCH /v1/staff/{name}/mail", "setStaffMail", "Change how a member of staff gets mail", calls.AccessToSend(&fsmpb.MailSet{}), setStaffMail).
			explained("All staff can change their own settings. Those of others need the role keeper."),
	}
}

// Notice is one thing that somebody is told by mail.
type Notice struct {
	Recipient string `json:"recipient"`
	Kind      string `json:"kind"`
	Subject   string `json:"subject"`
	State     string `json:"state" enum:"waiting,sending,sent,failed,dropped"`
	At        string `json:"at" doc:"When it ended or, while it waits, when it is tried next."`
	Attempts  uint32 `json:"attempts"`
	Code      uint32 `json:"code,omitempty" doc:"The SMTP reply code of the last failure."`
	Problem   string `json:"problem,omitempty"`
	MessageID string `json:"message_id,omitempty" doc:"The part of the mail's Message-ID before the @."`
}

// Notices are the latest notices.
type Notices struct {
	Items   []Notice `json:"items"`
	HasMore bool     `json:"has_more" doc:"Whether older ones are left out."`
}

type listNoticesInput struct {
	Recipient string `query:"recipient" doc:"Only those for contact:ID, registrar:ID or staff:NAME."`
	State     string `query:"state" enum:"waiting,failed,done"`
	Limit     int    `query:"limit" max:"1000" doc:"The most items. The default, and the meaning of 0, is 100."`
}

func listNotices(c *call, in *listNoticesInput) (*Notices, error) {
	response, err := c.admin().MailNotices(c.ctx, &clusterpb.MailNoticesRequest{Recipient: in.Recipient, State: in.State, Limit: uint32(in.Limit)})
	return &Notices{HasMore: response.GetHasMore(), Items: converted(response.GetNotices(), func(n *clusterpb.MailNotice) Notice {
		return Notice{
			n.GetRecipient(), n.GetKind(), n.GetSubject(), n.GetState(), jsondoc.Time(n.GetAtMs()), n.GetAttempts(), n.GetCode(), n.GetProblem(), n.GetMessageId(),
		}
	})}, err
}

// MailSettings say how somebody gets mail.
type MailSettings struct {
	Address  string `json:"address"`
	SentTo   string `json:"sent_to" doc:"The address or, without one, that in the registrar's record. It is empty if no mail is sent."`
	Language string `json:"language"`
	Digest   bool   `json:"digest"`
}

func mailSettings(c *call, to registry.Recipient) (*MailSettings, error) {
	s, err := c.admin().MailSettings(c.ctx, &clusterpb.MailSettingsRequest{Recipient: string(to)})
	return &MailSettings{s.GetAddress(), s.GetSentTo(), s.GetLanguage(), s.GetDigest()}, err
}

type registrarMailPath struct {
	ID string `path:"id" example:"registrar-a"`
}

type staffMailPath struct {
	Name string `path:"name" example:"alice"`
}

type mailChange struct {
	Address  *string `json:"address,omitempty" example:"noc@registrar.example" doc:"An empty one removes it."`
	Language *string `json:"language,omitempty" example:"de" doc:"An empty one stands for the registry's."`
}

type setRegistrarMailInput struct {
	registrarMailPath
	mailChange
	Digest *bool `json:"digest,omitempty" doc:"Send a daily list of the unread poll messages."`
}

type setStaffMailInput struct {
	staffMailPath
	mailChange
}

func getRegistrarMail(c *call, in *registrarMailPath) (*MailSettings, error) {
	return mailSettings(c, registry.RegistrarRecipient(registry.RegistrarID(in.ID)))
}

func getStaffMail(c *call, in *staffMailPath) (*MailSettings, error) {
	return mailSettings(c, registry.StaffRecipient(in.Name))
}

func (m mailChange) execute(c *call, to registry.Recipient, digest *bool) (*Outcome, error) {
	return c.execute("", &fsmpb.Command{
		Body: &fsmpb.Command_MailSet{MailSet: &fsmpb.MailSet{Recipient: string(to), Address: m.Address, Language: m.Language, Digest: digest}},
	})
}

func setRegistrarMail(c *call, in *setRegistrarMailInput) (*Outcome, error) {
	return in.execute(c, registry.RegistrarRecipient(registry.RegistrarID(in.ID)), in.Digest)
}

func setStaffMail(c *call, in *setStaffMailInput) (*Outcome, error) {
	return in.execute(c, registry.StaffRecipient(in.Name), nil)
}
