package console

import (
	"errors"
	"net/http"
	"strings"
	"time"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// confirmationWords are the texts of the page that a registrant reaches by the link in a mail.
type confirmationWords struct {
	Language, Ask, Why, Button, Done, Next, Invalid, Help, Later string
}

func (req *request) confirmationWords() confirmationWords {
	if language, _, _ := strings.Cut(req.value("lang"), "-"); language == "de" {
		return confirmationWords{
			"de", "Bestätigen Sie Ihre E-Mail-Adresse", "Bestätigen Sie nur, wenn Sie die in der Nachricht genannten Domains innehaben.", "Adresse bestätigen",
			"Ihre E-Mail-Adresse ist bestätigt", "Falls die Nachricht weitere Angaben nennt, lassen Sie diese über Ihren Registrar prüfen.",
			"Dieser Link gilt nicht mehr", "Er wurde schon benutzt, ist abgelaufen oder wird nicht mehr gebraucht. Ihr Registrar hilft Ihnen weiter.",
			"Das geht gerade nicht. Bitte öffnen Sie den Link später noch einmal",
		}
	}
	return confirmationWords{
		"en", "Confirm your e-mail address", "Confirm only if you hold the domain names that the mail lists.", "Confirm the address",
		"Your e-mail address is confirmed", "If the mail lists other details too, ask your registrar to have those verified.",
		"This link is not valid any more", "It has been used, has expired, or is no longer needed. Your registrar can help you.",
		"This cannot be done now. Please open the link again later",
	}
}

// confirmationPage is the data for confirm_email.html.
type confirmationPage struct {
	Language, Text, Address, Button, ID, Code string
}

// linkedAddress returns the address that the link of the request can verify, "" if it can verify none.
func (req *request) linkedAddress() (address string, err error) {
	id, err := registry.ParseContactID(req.value("id"))
	if err != nil {
		return "", nil //nolint:nilerr // such a link is as invalid as any other
	}
	err = req.view(func(tx *store.ReadTx) error {
		if c, found := tx.Contact(id); found && fsm.NoticeWithLink(tx, c, req.value("code"), time.Now()) != nil && fsm.MayConfirmByLink(tx, c) {
			address = c.MailAddress()
		}
		return nil
	})
	return address, err
}

func (req *request) renderConfirmation(status int, title string, page confirmationPage) error {
	page.Language = req.confirmationWords().Language
	return req.render("confirm_email.html", head{Title: title, Status: status}, page)
}

// showConfirmation changes nothing, because scanners open the links in mail.
func showConfirmation(req *request) error {
	words := req.confirmationWords()
	address, err := req.linkedAddress()
	switch {
	case err != nil:
		return err
	case address == "":
		return req.renderConfirmation(http.StatusNotFound, words.Invalid, confirmationPage{Text: words.Help})
	default:
		return req.renderConfirmation(http.StatusOK, words.Ask, confirmationPage{Text: words.Why, Address: address, Button: words.Button, ID: req.value("id"), Code: req.value("code")})
	}
}

// confirmEmail proposes nothing for a link that is not valid, so strangers cannot write to the log.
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
		return req.renderConfirmation(http.StatusOK, words.Done, confirmationPage{Text: words.Next})
	case errors.Is(err, registry.CodeObjectDoesNotExist):
		return req.renderConfirmation(http.StatusNotFound, words.Invalid, confirmationPage{Text: words.Help})
	default: // there is no leader, or the TLD is frozen
		return req.renderConfirmation(http.StatusServiceUnavailable, words.Later, confirmationPage{})
	}
}
