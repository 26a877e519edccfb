package mail

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"cadastre/internal/durable"
	"cadastre/query/listing"
	"cadastre/query/namestate"
	"cadastre/query/texts"
	"cadastre/registry"
)

// Transport takes mail: a *Relay or a Directory.
type Transport interface {
	fmt.Stringer
	open(ctx context.Context, from Mailbox) (session, error)
}

type session interface {
	// begin tells the relay the sender of the next mail. send does this itself if begin was not
	// called. After an error the session is unusable.
	begin(*message) error
	// send returns a *refusal if only this mail failed. After any other error the session is lost.
	send(*message) error
	close()
}

// Directory is a Transport that writes each mail as a file into a directory, so that nothing leaves
// the machine.
type Directory string

func (d Directory) String() string { return string(d) }

func (d Directory) open(context.Context, Mailbox) (session, error) {
	return d, os.MkdirAll(string(d), 0o700)
}

func (Directory) begin(*message) error { return nil }

func (d Directory) send(m *message) error {
	content, err := m.encode(true)
	if err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(string(d), m.date.UTC().Format("20060102-150405-")+m.id+".eml"), content, 0o600)
}

func (Directory) close() {}

// Mailer is what all mail of a node has in common.
type Mailer struct {
	NodeID    string
	Transport Transport
	From      Mailbox
	// Language is for recipients who have none of their own, and TemplateDir may be empty.
	Language, TemplateDir string
	// Console and Portal are the URLs of the console and of the site for registrants, with a trailing slash, or empty.
	Console, Portal string
	// Texts has the words for the states of names. Without it, mail leaves them out.
	Texts texts.Catalogue
	// TimeZone is the time zone for mail to the public. If it is nil, the time zone of the billing
	// settings is used.
	TimeZone *time.Location
	// Interval is how often the node looks for mail to send, and how long a notice waits for others
	// that can share its mail.
	Interval time.Duration
	Log      *slog.Logger

	sent, deferred, failed atomic.Uint64
	isBroken               atomic.Bool
}

// Stats are the counters of a Mailer since the node's start.
type Stats struct {
	Sent, Deferred, Failed uint64
	// IsBroken says that the last attempt failed for a reason that holds for all mail.
	IsBroken bool
}

// Stats returns the present numbers.
func (m *Mailer) Stats() Stats {
	return Stats{m.sent.Load(), m.deferred.Load(), m.failed.Load(), m.isBroken.Load()}
}

// broken records a failure that holds for all mail.
func (m *Mailer) broken(err error) error {
	if !m.isBroken.Swap(true) {
		m.Log.Error("this node cannot send mail", "via", m.Transport.String(), "error", err)
	}
	return err
}

// deliver sends a mail and counts the result. It returns a refusal if only this mail failed, and an
// error if the session was lost.
func (m *Mailer) deliver(s session, mail *message) (*refusal, error) {
	err := s.send(mail)
	refused, isRefused := errors.AsType[*refusal](err)
	switch {
	case err == nil:
		m.sent.Add(1)
	case !isRefused:
		m.deferred.Add(1)
		return nil, m.broken(err)
	case refused.isOfAddress && !mail.isAlarm:
		m.failed.Add(1)
	default:
		m.deferred.Add(1)
	}
	if isRefused {
		m.Log.Warn("a mail was not accepted", "message_id", mail.id, "code", refused.code)
	}
	if m.isBroken.Swap(false) {
		m.Log.Info("this node can send mail again")
	}
	return refused, nil
}

// write makes a mail by filling in the template of a kind of notice. The mail has no id yet.
func (m *Mailer) write(t templates, kind, language string, to Mailbox, items []Item) (*message, error) {
	mail := &message{from: m.From, to: to, date: time.Now()}
	data := &letter{
		Registry: cmp.Or(m.From.Name, m.From.domain()), Recipient: oneLine(to.Name, maxHeaderChars), Console: m.Console, Node: m.NodeID, Items: slices.Clone(items),
	}
	var err error
	mail.language = t.languageOf(kind, language, m.Language)
	data.locale = texts.Locale{Catalogue: m.Texts, Language: mail.language}
	for i, item := range items {
		data.locale.Zone = item.zone
		if m.Texts != nil {
			data.Items[i].Status = strings.Join(namestate.InLanguage(data.locale, item.states), ". ")
		}
	}
	if isToPublic := data.locale.Zone != nil; isToPublic && len(items) > 1 {
		listing.SortAsWritten(listing.NewAlphabet(mail.language), data.Items, func(item Item) string { return item.Name })
	}
	if kind == registry.NoticeChanged {
		foldRepeats(data.Items)
	}
	for i, item := range data.Items {
		if len(item.Payment.Names) > 1 {
			alphabet := listing.NewAlphabet(mail.language)
			data.Items[i].Payment.Names = slices.SortedStableFunc(slices.Values(item.Payment.Names), func(a, b BilledName) int {
				return strings.Compare(alphabet.Key(a.Name), alphabet.Key(b.Name))
			})
		}
	}
	mail.subject, mail.body, err = t.fill(kind, mail.language, data)
	return mail, err
}

// Test sends a test mail. Its errors are for the operator who asked, and have the relay's own words.
func (m *Mailer) Test(ctx context.Context, address, language string) (via string, err error) {
	if address, err = registry.ParseMailAddress(address); err != nil {
		return "", err
	}
	if err := m.test(ctx, address, cmp.Or(language, m.Language)); err != nil {
		return "", &registry.Error{Code: registry.CodeParameterPolicy, Field: "node", Value: m.NodeID, Reason: "the test mail was not sent: " + err.Error()}
	}
	return m.Transport.String(), nil
}

func (m *Mailer) test(ctx context.Context, address, language string) error {
	t, err := loadTemplates(m.TemplateDir)
	if err != nil {
		return err
	}
	if t[language] == nil {
		return fmt.Errorf("there are no templates in the language %q", language)
	}
	mail, err := m.write(t, kindTest, language, Mailbox{Address: address}, nil)
	if err != nil {
		return err
	}
	mail.id = messageID(rand.Text())
	s, err := m.Transport.open(ctx, m.From)
	if err != nil {
		return err
	}
	defer s.close()
	if err := s.send(mail); err != nil {
		return err
	}
	m.isBroken.Store(false)
	return nil
}
