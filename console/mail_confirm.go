package console

import (
	"cmp"
	"errors"
	"net/http"
	"time"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/mail"
	"cadastre/query/texts"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/store"
)

// confirmationWords returns the texts, in the chosen language, for the page that a registrant
// reaches by the link in a mail.
func (req *request) confirmationWords() texts.Locale {
	catalogue := req.server.cfg.Texts
	return texts.Locale{Catalogue: catalogue, Language: cmp.Or(catalogue.Choose("", req.value("lang")), texts.English)}
}

// confirmationPage is the data for confirm_email.html.
type confirmationPage struct {
	Language, Text, Address, Button, ID, Code string
}

// linkedAddress returns the e-mail address that the link in the request can verify, or "" if the
// link is not valid.
func (req *request) linkedAddress() (address string, err error) {
	id, err := registry.ParseContactID(req.value("id"))
	if err != nil {
		return "", nil //nolint:nilerr // such a link is as invalid as any other
	}
	err = req.view(func(tx *store.ReadTx) error {
		if c, found := tx.Contact(id); found && mail.NoticeWithLink(tx, c, req.value("code"), time.Now()) != nil && core.MayConfirmByLink(tx, c) {
			address = idn.DisplayText(c.MailAddress())
		}
		return nil
	})
	return address, err
}

func (req *request) renderConfirmation(status int, title string, page confirmationPage) error {
	page.Language = req.confirmationWords().Language
	return req.render("confirm_email.html", head{Title: title, Status: status}, page)
}

// showConfirmation asks the registrant to confirm the address. It changes nothing, because mail
// scanners open the links in mail.
func showConfirmation(req *request) error {
	words := req.confirmationWords()
	address, err := req.linkedAddress()
	switch {
	case err != nil:
		return err
	case address == "":
		return req.renderConfirmation(http.StatusNotFound, words.Text("confirmation.invalid"), confirmationPage{Text: words.Text("confirmation.help")})
	default:
		return req.renderConfirmation(http.StatusOK, words.Text("confirmation.ask"), confirmationPage{
			Text: words.Text("confirmation.why"), Address: address, Button: words.Text("confirmation.button"), ID: req.value("id"), Code: req.value("code"),
		})
	}
}

// confirmEmail confirms the address. It proposes no command for a link that is not valid, so that
// strangers cannot write to the log.
func confirmEmail(req *request) error {
	words := req.confirmationWords()
	if address, err := req.linkedAddress(); err != nil || address == "" {
		return showConfirmation(req)
	}
	err := error(registry.CodeUnavailable)
	if !req.isReadOnly {
		var result *fsmpb.Result
		result, err = req.server.cfg.Cluster.Propose(req.ctx, &fsmpb.Command{
			Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "mail link"},
			Body:  &fsmpb.Command_MailConfirm{MailConfirm: &fsmpb.MailConfirm{Id: req.value("id"), Secret: req.value("code")}},
		})
		if err == nil {
			err = fsm.ResultError(result)
		}
	}
	switch {
	case err == nil:
		return req.renderConfirmation(http.StatusOK, words.Text("confirmation.done"), confirmationPage{Text: words.Text("confirmation.next")})
	case errors.Is(err, registry.CodeObjectDoesNotExist):
		return req.renderConfirmation(http.StatusNotFound, words.Text("confirmation.invalid"), confirmationPage{Text: words.Text("confirmation.help")})
	default: // there is no leader, or the TLD is frozen
		return req.renderConfirmation(http.StatusServiceUnavailable, words.Text("confirmation.later"), confirmationPage{})
	}
}
