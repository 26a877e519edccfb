package console

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/mail"
	"cadastre/query/events"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/store"
)

// webhookRoutes returns the routes for webhooks. The staff's webhooks and those of each registrar
// have the same pages, under different paths.
func webhookRoutes() (all []route) {
	keepers := access{Staff: registry.KeeperRole}
	for base, who := range map[string]access{"/webhooks": keepers, "/registrars/{registrar}/webhooks": forTechnicians(registry.KeeperRole)} {
		all = append(all, []route{
			{Path: base, Access: who, List: listWebhooks},
			{Path: base + "/new", Access: who, Change: addWebhook},
			{Path: base + "/{webhook}/log", Access: who, List: listDeliveries},
			{Path: base + "/{webhook}/change", Access: who, Change: ofWebhook(changeWebhook)},
			{Path: base + "/{webhook}/secret", Access: who, Change: ofWebhook(replaceWebhookSecret)},
			{Path: base + "/{webhook}/test", Access: who, Change: ofWebhook(testWebhook)},
			{Path: base + "/{webhook}/remove", Access: who, Change: ofWebhook(removeWebhook)},
		}...)
	}
	slices.SortFunc(all, func(a, b route) int { return cmp.Compare(a.Path, b.Path) })
	return append(all, route{Path: "/outbox/resume", Access: calls.AccessToSend(&fsmpb.OutboxHold{}), Change: resumeOutbox})
}

func webhooksPath(owner registry.RegistrarID, below ...string) string {
	if owner == "" {
		return "/webhooks" + pathTo(below...)
	}
	return pathTo("registrars", string(owner), "webhooks") + pathTo(below...)
}

func (req *request) webhookOwner() registry.RegistrarID {
	return registry.RegistrarID(req.path("registrar"))
}

func (req *request) webhookCrumbs() []link {
	return []link{{Text: "Webhooks", URL: webhooksPath(req.webhookOwner())}}
}

// webhookLine returns the command that does the same as a form.
func (req *request) webhookLine(verb, name string, flags ...string) []string {
	if owner := req.webhookOwner(); owner != "" {
		flags = append(flags, "--registrar", string(owner))
	}
	return []string{commandLine(slices.Concat([]string{"webhook", verb}, flags, []string{"--", name})...)}
}

func webhookTypes(w *registry.Webhook) string {
	if len(w.Types) == 0 && w.Registrar != "" {
		return "All but payments"
	}
	return cmp.Or(strings.Join(w.Types, " "), "All")
}

func webhookState(w *registry.Webhook) cell {
	return cell{Text: keyText(w.State()), Value: w.State(), Class: map[string]string{"active": "st", "failing": "st stop", "off": "soft"}[w.State()]}
}

const outboxHeldText = "Nothing is sent at the moment: a restore or an administrator has stopped webhooks and mail."

func listWebhooks(req *request) (*list, error) {
	owner := req.webhookOwner()
	first := link{Text: "Add a webhook", URL: webhooksPath(owner, "new"), Main: true}
	l := &list{
		Head:  head{Title: "Webhooks", Subtitle: "A webhook tells another system of events, such as a new domain, as they happen.", Actions: []link{first}},
		Empty: "There is no webhook.", First: first,
		Columns: []column{
			{Name: "name", Label: "Name"}, {Name: "owner", Label: "Owner"}, {Name: "state", Label: "State"},
			{Name: "url", Label: "Address"}, {Name: "types", Label: "Events"}, {Name: "problem", Label: "Problem"},
		},
	}
	return l, req.view(func(tx *store.ReadTx) error {
		hooks, err := req.visibleIn(tx).Webhooks(visible.WebhookFilter{Owner: owner, WithRegistrars: true})
		if err != nil {
			return notFound("There is no such registrar")
		}
		if tx.Outbox().IsHeld() {
			l.Head.Subtitle, l.Head.Actions = outboxHeldText, append(l.Head.Actions, link{Text: "Resume sending", URL: "/outbox/resume"})
		}
		for _, w := range hooks {
			l.Rows = append(l.Rows, row{Cells: []cell{
				{Text: w.Name, URL: webhooksPath(w.Registrar, w.Name, "log")}, {Text: cmp.Or(string(w.Registrar), "Staff"), Blank: w.Registrar == ""}, webhookState(w),
				{Text: w.URL, Class: "m brk"}, {Text: webhookTypes(w), Class: "brk"}, {Text: w.Problem.String()},
			}})
		}
		return nil
	})
}

func (req *request) webhook(tx *store.ReadTx) (*registry.Webhook, error) {
	w, found := req.visibleIn(tx).Webhook(req.webhookOwner(), req.path("webhook"))
	if !found {
		return nil, notFound("There is no such webhook")
	}
	return w, nil
}

func webhookStanding(tz timeZone, w *registry.Webhook, outbox registry.Outbox) string {
	switch {
	case outbox.IsHeld():
		return outboxHeldText
	case w.IsOff && w.Problem != 0:
		return "It was switched off because " + w.Problem.String() + ". When you switch it on, it goes on where it stopped."
	case w.IsOff:
		return "It is switched off. When you switch it on, it goes on where it stopped."
	case w.Failures > 0:
		return fmt.Sprintf("Deliveries have failed since %s: %s. The next attempt is at %s.", tz.minute(w.FailingSince), w.Problem, tz.minute(w.RetryAt))
	default:
		return "It is switched on, with the address " + w.URL
	}
}

func listDeliveries(req *request) (*list, error) {
	l := &list{
		Empty: "Nothing has been sent yet.", NewestFirst: true,
		Columns: []column{
			{Name: "at", Label: "Time"}, {Name: "event_type", Label: "Event"}, {Name: "event_id", Label: "Id"}, {Name: "result", Label: "Result"},
			{Name: "status", Label: "HTTP status", Right: true}, {Name: "milliseconds", Label: "Milliseconds", Right: true},
		},
	}
	return l, req.view(func(tx *store.ReadTx) error {
		w, err := req.webhook(tx)
		if err != nil {
			return err
		}
		to := func(page string) string { return webhooksPath(w.Registrar, w.Name, page) }
		l.Head = head{Title: "Webhook " + w.Name, Crumbs: req.webhookCrumbs(), Subtitle: webhookStanding(req.zone, w, tx.Outbox()), Actions: []link{
			{Text: "Send a test event", URL: to("test"), Main: true}, {Text: "Change", URL: to("change")},
			{Text: "Replace the secret", URL: to("secret")}, {Text: "Remove", URL: to("remove")},
		}}
		for _, a := range req.visibleIn(tx).Deliveries(w) {
			result := cell{Text: "Delivered", Value: "delivered", Class: "st"}
			status := cell{}
			if a.Problem != 0 {
				result = cell{Text: "Failed: " + a.Problem.String(), Class: "st stop"}
			}
			if a.Status != 0 {
				status.Text = fmt.Sprint(a.Status)
			}
			l.Rows = append(l.Rows,
				row{Cells: []cell{req.zone.minuteCell(a.At), {Text: a.EventType}, {Text: a.EventID, Class: "m"}, result, status, {Text: fmt.Sprint(a.Milliseconds)}}})
		}
		return nil
	})
}

func ofWebhook(describe func(*request, *registry.Webhook) *change) func(*request) (*change, error) {
	return func(req *request) (*change, error) {
		var w *registry.Webhook
		err := req.view(func(tx *store.ReadTx) (err error) {
			w, err = req.webhook(tx)
			return err
		})
		if err != nil {
			return nil, err
		}
		c := describe(req, w)
		c.Head.Crumbs, c.Back, c.BaseVersion = req.webhookCrumbs(), webhooksPath(w.Registrar, w.Name, "log"), fmt.Sprint(w.Revision)
		return c, nil
	}
}

func webhookFields(w *registry.Webhook) []field {
	return []field{
		{Name: "url", Label: "Address", Hint: "It begins with https://", Value: w.URL, Required: true, Mono: true},
		{Name: "type", Label: "Only these events", Value: strings.Join(w.Types, " "), Mono: true,
			Hint: "With spaces between them, such as domain.created contact.* payment.booked. Empty for all; a registrar gets payments and invoices only if they are named."},
	}
}

// planWebhook reads the fields that the forms for adding and for changing a webhook share. It
// returns the beginning of the plan, the request for the admin API and the equivalent command-line
// flags.
func (req *request) planWebhook(old *registry.Webhook) (*plan, *clusterpb.SetWebhookRequest, []string, error) {
	next := &registry.Webhook{Registrar: old.Registrar, URL: req.value("url"), Types: strings.Fields(strings.ReplaceAll(req.value("type"), ",", " "))}
	set := &clusterpb.SetWebhookRequest{Name: old.Name, RegistrarId: string(old.Registrar), Url: &next.URL, Types: &fsmpb.EventTypes{Types: next.Types}}
	p := &plan{
		Dangerous: true, NoReason: true, Rows: []difference{{Subject: "Address", Before: old.URL, After: next.URL}, {Subject: "Events", After: webhookTypes(next)}},
	}
	flags := []string{"--url", next.URL}
	if len(next.Types) > 0 {
		flags = append(flags, "--type", strings.Join(next.Types, ","))
	}
	return p, set, flags, events.CheckTypes(next.Types, events.Types())
}

// setsWebhook completes a plan that makes the call. The command to try has a stand-in for the secret,
// which the call makes.
func (req *request) setsWebhook(p *plan, set *clusterpb.SetWebhookRequest, message string) (*plan, error) {
	tried := &fsmpb.WebhookSet{Name: set.GetName(), Registrar: set.GetRegistrarId(), Create: set.GetCreate(), Url: set.Url, Types: set.GetTypes(), Off: set.Off}
	if set.GetCreate() || set.GetNewSecret() {
		tried.Salt = make([]byte, registry.WebhookSaltBytes)
	}
	p.Commands = []*fsmpb.Command{{Body: &fsmpb.Command_WebhookSet{WebhookSet: tried}}}
	p.Do = func() (*outcome, error) {
		response, err := req.admin.SetWebhook(req.ctx, set)
		return &outcome{Message: message, Secret: response.GetSecret(), Next: webhooksPath(req.webhookOwner(), set.GetName(), "log")}, err
	}
	if set.GetAfter() == "" {
		return p, nil
	}
	return p, req.view(func(tx *store.ReadTx) error {
		place, err := events.PlaceOf(tx, set.GetAfter())
		tried.After = mail.EventPlaceToProto(place)
		return invalidEntry("after", err)
	})
}

func addWebhook(req *request) (*change, error) {
	w := &registry.Webhook{Registrar: req.webhookOwner(), Name: req.value("name")}
	return &change{
		Head:   head{Title: "Add a webhook", Crumbs: req.webhookCrumbs(), Subtitle: "It gets the events from now on. Its secret is shown once."},
		Back:   webhooksPath(w.Registrar),
		Fields: append([]field{{Name: "name", Label: "Name", Hint: "Lower-case letters, digits and hyphens.", Required: true, Mono: true}}, webhookFields(w)...),
		Plan: func() (*plan, error) {
			p, set, flags, err := req.planWebhook(w)
			if err != nil {
				return nil, err
			}
			set.Create = true
			p.Button, p.Lines = "Add the webhook", req.webhookLine("add", w.Name, flags...)
			return req.setsWebhook(p, set, "The webhook is added. Give this secret to the receiver")
		},
	}, nil
}

func changeWebhook(req *request, w *registry.Webhook) *change {
	was := "on"
	if w.IsOff {
		was = "off"
	}
	fields := append(webhookFields(w),
		field{Name: "switch", Label: "Deliveries", Kind: fieldSelect, Value: was, Options: []option{{"on", "On"}, {"off", "Off"}}},
		field{
			Name: "after", Label: "Go on after", Mono: true,
			Hint: "Empty to go on where it is. “now” skips what has not been delivered, and an event's cursor repeats all after that event.",
		},
	)
	return &change{Head: head{Title: "Change the webhook " + w.Name}, Fields: fields, Plan: func() (*plan, error) {
		p, set, flags, err := req.planWebhook(w)
		is := cmp.Or(req.value("switch"), was)
		if err != nil || (is != "on" && is != "off") {
			return nil, cmp.Or(err, invalid("switch", "Choose whether deliveries are on or off"))
		}
		set.Off, set.After = new(is == "off"), req.value("after")
		p.Rows[1].Before, p.Rows = webhookTypes(w), append(p.Rows, difference{Subject: "Deliveries", Before: keyText(was), After: keyText(is)})
		if set.GetAfter() != "" {
			p.Rows = append(p.Rows, difference{Subject: "Go on after", After: set.GetAfter()})
		}
		if len(set.GetTypes().GetTypes()) == 0 {
			flags = append(flags, "--all-types")
		}
		p.Button = "Change the webhook"
		p.Lines = req.webhookLine("set", w.Name, slices.Concat(flags, req.asFlags("after"), []string{"--" + is})...)
		return req.setsWebhook(p, set, "The webhook is changed.")
	}}
}

func replaceWebhookSecret(req *request, w *registry.Webhook) *change {
	return &change{Head: head{Title: "Replace the secret of " + w.Name}, Plan: func() (*plan, error) {
		return req.setsWebhook(&plan{
			Button: "Replace the secret", Dangerous: true, NoReason: true, Lines: req.webhookLine("set", w.Name, "--new-secret"),
			Rows:  []difference{{Subject: "Secret", After: "A new one, shown once"}},
			Notes: []string{"For 24 hours, requests are signed with both the old and the new secret."},
		}, &clusterpb.SetWebhookRequest{Name: w.Name, RegistrarId: string(w.Registrar), NewSecret: true}, "Give this secret to the receiver")
	}}
}

func testWebhook(req *request, w *registry.Webhook) *change {
	command := &fsmpb.Command{Body: &fsmpb.Command_WebhookTest{WebhookTest: &fsmpb.WebhookName{Name: w.Name, Registrar: string(w.Registrar)}}}
	do := func() (*outcome, error) {
		if _, err := req.execute(command); err != nil {
			return nil, err
		}
		done := &outcome{Message: "The test event is ordered. Its result will appear in this log."}
		// The error is ignored, because the test has been queued in any case.
		response, _ := req.admin.Webhooks(req.ctx, &clusterpb.WebhooksRequest{RegistrarId: string(w.Registrar), Name: w.Name, AwaitTest: true})
		for _, hook := range response.GetWebhooks() {
			log := hook.GetLog()
			at := slices.IndexFunc(log, func(a *fsmpb.WebhookAttempt) bool { return a.GetEventType() == events.TestType })
			switch {
			case at < 0 || hook.GetTestWaits():
			case log[at].GetProblem() == 0:
				done.Message = "The receiver accepted the test event."
			default:
				done.Message = "The test failed: " + registry.WebhookProblem(log[at].GetProblem()).String() + "."
			}
		}
		return done, nil
	}
	return &change{Head: head{Title: "Send a test event to " + w.Name}, Plan: func() (*plan, error) {
		return &plan{
			Button: "Send the test event", NoReason: true, Rows: []difference{{Subject: events.TestType, After: w.URL}}, Lines: req.webhookLine("test", w.Name),
			Commands: []*fsmpb.Command{command}, Do: do,
		}, nil
	}}
}

func removeWebhook(req *request, w *registry.Webhook) *change {
	return &change{Head: head{Title: "Remove the webhook " + w.Name}, Plan: func() (*plan, error) {
		return &plan{
			Button: "Remove the webhook", NoReason: true,
			Rows: []difference{{Subject: "Webhook " + w.Name, Before: w.URL, After: "Removed"}}, Lines: req.webhookLine("remove", w.Name),
			Commands: []*fsmpb.Command{{Body: &fsmpb.Command_WebhookRemove{WebhookRemove: &fsmpb.WebhookName{Name: w.Name, Registrar: string(w.Registrar)}}}},
			Done:     "The webhook is removed.", Next: webhooksPath(w.Registrar),
		}, nil
	}}
}

func resumeOutbox(req *request) (*change, error) {
	return &change{Head: head{Title: "Resume webhooks and mail", Crumbs: req.webhookCrumbs()}, Back: "/webhooks", Plan: func() (*plan, error) {
		return &plan{
			Button: "Resume sending", Done: "Webhooks and mail are sent again.", Lines: []string{req.reasoned("outbox", "resume")},
			Rows:     []difference{{Subject: "Webhooks and mail", After: "Sent"}},
			Warnings: []string{"Do not resume if this registry is a drill or a copy: it would write to the real registrars and registrants."},
			Commands: []*fsmpb.Command{{Body: &fsmpb.Command_OutboxHold{OutboxHold: &fsmpb.OutboxHold{}}}},
		}, nil
	}}, nil
}
