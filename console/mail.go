package console

import (
	"cmp"
	"fmt"
	"slices"

	"cadastre/cluster/calls"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/mail"
	"cadastre/query/listing"
	"cadastre/registry"
	"cadastre/store"
)

func mailRoutes() []route {
	return []route{
		{Path: "/mail", Access: access{Staff: registry.ViewerRole}, List: listNotices},
		{Path: "/mail/retry", Access: calls.AccessToSend(&fsmpb.MailDecide{}), Change: decidingMail(false)},
		{Path: "/mail/drop", Access: calls.AccessToSend(&fsmpb.MailDecide{}), Change: decidingMail(true)},
		{Path: "/mail/mine", Access: calls.AccessToSend(&fsmpb.MailSet{}), Change: changeOwnMail},
		{Path: "/registrars/{registrar}/mail", Access: access{Staff: registry.PolicyRole, Registrar: []registry.PersonRole{registry.ManagerRole}}, Change: ofRegistrar(changeRegistrarMail)},
		{Path: "/confirm-email", Access: access{Public: true}, Page: showConfirmation, Post: confirmEmail},
	}
}

func countFailedNotices(_ *request, tx *store.ReadTx) int {
	return int(tx.CountNotices(store.FailedNotices))
}

func listNotices(req *request) (*list, error) {
	to := req.value("to")
	l := &list{
		Head: head{Title: "Mail", Actions: []link{
			{Text: "Try again", URL: withQuery("/mail/retry", "to", to)}, {Text: "Drop", URL: withQuery("/mail/drop", "to", to)}, {Text: "My mail", URL: "/mail/mine"},
		}},
		Empty: "There is no " + req.such() + "notice. Mail to registrants, registrars and staff is listed here for 45 days.",
		Filters: []field{
			{Name: "show", Label: "State", Kind: fieldSelect, Options: []option{{"", "All"}, {"waiting", "Waiting"}, {"failed", "Failed"}, {"done", "Sent or dropped"}}},
			{Name: "to", Label: "To: contact:ID, registrar:ID or staff:NAME"},
		},
		Columns: []column{
			{Name: "at", Label: "Time"}, {Name: "state", Label: "State"}, {Name: "recipient", Label: "To"}, {Name: "kind", Label: "Notice"},
			{Name: "subject", Label: "About"}, {Name: "problem", Label: "Problem"}, {Name: "message_id", Label: "Message-ID"},
		},
	}
	return l, req.view(func(tx *store.ReadTx) error {
		notices, hasMore, err := listing.Notices(tx, to, req.value("show"), listing.MaxNotices)
		l.Head.Subtitle = fmt.Sprintf("Notices that wait: %s. Failed: %s.",
			formatCount(tx.CountNotices(store.OpenNotices)), formatCount(tx.CountNotices(store.FailedNotices)))
		if hasMore {
			l.Head.Subtitle += " Only the latest " + formatCount(listing.MaxNotices) + " are listed; choose a recipient or a state."
		}
		if tx.Outbox().IsHeld() {
			l.Head.Subtitle += " " + outboxHeldText
			l.Head.Actions = append(l.Head.Actions, link{Text: "Resume sending", URL: "/outbox/resume"})
		}
		for _, n := range notices {
			problem := n.Problem()
			if problem != "" && n.ReplyCode() != 0 {
				problem += fmt.Sprintf(" (%d)", n.ReplyCode())
			}
			state := cell{
				Text: keyText(string(n.State)), Value: string(n.State),
				Class: "st " + map[registry.NoticeState]string{registry.NoticeWaiting: "wait", registry.NoticeFailed: "stop"}[n.State],
			}
			l.Rows = append(l.Rows, row{Cells: []cell{
				req.zone.minuteCell(n.At), state, {Text: string(n.Recipient), URL: withQuery("/mail", "to", string(n.Recipient))}, {Text: keyText(n.Kind), Value: n.Kind},
				{Text: n.Subject, Class: "m"}, {Text: problem}, {Text: n.MessageID, Class: "soft brk"},
			}})
		}
		return err
	})
}

func decidingMail(drops bool) func(*request) (*change, error) {
	verb := "retry"
	title := "Try failed mail again"
	after := "Failed notices are sent again. A contact with a deadline for verification gets a new link."
	if drops {
		verb = "drop"
		title = "Drop mail that waits or has failed"
		after = "These notices are never sent."
	}
	return func(req *request) (*change, error) {
		return &change{
			Head: head{Title: title, Crumbs: []link{{Text: "Mail", URL: "/mail"}}}, Back: "/mail",
			Fields: []field{{Name: "to", Label: "Recipient", Hint: "contact:ID, registrar:ID or staff:NAME. Empty means all.", Mono: true}},
			Plan: func() (_ *plan, err error) {
				var to registry.Recipient
				if req.value("to") != "" {
					to, err = registry.ParseRecipient(req.value("to"))
				}
				return &plan{
					Button: keyText(verb) + " the mail", Done: "That is done.", NoReason: true,
					Rows:     []difference{{Subject: "Mail to " + cmp.Or(string(to), "all"), After: after}},
					Notes:    []string{fmt.Sprintf("This changes up to %d notices at a time.", mail.MaxNoticesOfStep)},
					Lines:    []string{commandLine("mail", verb, cmp.Or(string(to), "--all"))},
					Commands: []*fsmpb.Command{{Body: &fsmpb.Command_MailDecide{MailDecide: &fsmpb.MailDecide{Recipient: string(to), Drop: drops}}}},
				}, err
			},
		}, nil
	}
}

func changeOwnMail(req *request) (*change, error) {
	h := head{Title: "My mail", Subtitle: "You get mail about the proposals that you can decide on and, with the support role, about overdue cases."}
	return req.changeMail(registry.StaffRecipient(req.Name), h, "/me", "Without an address, you get no mail.", nil)
}

func changeRegistrarMail(req *request, r *registry.Registrar) (*change, error) {
	h := accountHead(r, "Mail", "The registry sends mail when the balance is low and before a certificate expires.")
	digest := field{Name: "digest", Label: "Daily list of unread poll messages", Kind: fieldSelect, Options: []option{{"false", "No"}, {"true", "Yes"}}}
	return req.changeMail(registry.RegistrarRecipient(r.ID), h, accountPath(r), "If this is empty, mail goes to "+cmp.Or(r.Email, "nobody")+".", []field{digest})
}

// changeMail returns the form for a recipient's mail settings. digest holds the field for the daily
// digest, or is nil if the recipient cannot have a digest.
func (req *request) changeMail(to registry.Recipient, h head, back, hint string, digest []field) (*change, error) {
	var old registry.MailSettings
	err := req.view(func(tx *store.ReadTx) error {
		old = tx.MailSettings(to)
		return nil
	})
	for i := range digest {
		digest[i].Value = fmt.Sprint(old.WantsDigest)
	}
	return &change{
		Head: h, Back: back, BaseVersion: fmt.Sprint(old),
		Fields: append([]field{
			{Name: "address", Label: "E-mail address", Kind: fieldEmail, Hint: hint, Value: old.Address},
			{Name: "language", Label: "Language", Hint: "Such as en or de. Empty means the registry's.", Value: old.Language},
		}, digest...),
		Plan: func() (*plan, error) {
			set := &fsmpb.MailSet{
				Recipient: string(to), Address: new(req.value("address")),
				Language: new(req.value("language")), Digest: new(len(digest) > 0 && req.value("digest") == "true"),
			}
			yes := map[bool]string{false: "No", true: "Yes"}
			rows := slices.DeleteFunc([]difference{
				{Subject: "E-mail address", Before: old.Address, After: set.GetAddress()}, {Subject: "Language", Before: old.Language, After: set.GetLanguage()},
				{Subject: "Daily list of messages", Before: yes[old.WantsDigest], After: yes[set.GetDigest()]},
			}, func(d difference) bool { return d.Before == d.After })
			if len(rows) == 0 {
				return &plan{Notes: []string{"Nothing would change."}, NoReason: true}, nil
			}
			return &plan{
				Button: "Change the mail settings", Done: "The mail settings are changed.", NoReason: true, Rows: rows,
				Lines: []string{
					commandLine("mail", "set", string(to), "--address="+set.GetAddress(), "--language="+set.GetLanguage(), fmt.Sprint("--digest=", set.GetDigest())),
				},
				Commands: []*fsmpb.Command{{Body: &fsmpb.Command_MailSet{MailSet: set}}},
			}, nil
		},
	}, err
}
