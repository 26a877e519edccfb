package mail

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	netmail "net/mail"
	"strings"
	"time"
	"unicode/utf8"

	gomail "github.com/wneessen/go-mail"

	"cadastre/registry"
)

// maxHeaderChars bounds a name or a subject.
const maxHeaderChars = 200

// Mailbox is an address from registry.ParseMailAddress, with a name that may be any text.
type Mailbox struct{ Name, Address string }

// Attachment is a file that goes with a mail.
type Attachment struct {
	Name, ContentType string
	Data              []byte
}

// message is one mail to one recipient.
type message struct {
	from, to      Mailbox
	id            string // the part of the Message-ID before the @
	date          time.Time
	language      string
	subject, body string
	attachments   []Attachment
	// isAlarm marks a mail of findings, which is tried again after any refusal.
	isAlarm bool
}

// messageID derives an id from what a mail is about.
func messageID(parts ...string) string {
	sum := sha256.Sum256([]byte(strings.Join(parts, "\x00")))
	return hex.EncodeToString(sum[:16])
}

// oneLine makes any text a bounded line that holds no control character.
func oneLine(text string, maxChars int) string {
	runes := []rune(strings.Join(strings.FieldsFunc(text, func(r rune) bool { return r == ' ' || registry.IsDeceptive(r) }), " "))
	if len(runes) > maxChars {
		return string(runes[:maxChars-1]) + "…"
	}
	return string(runes)
}

func isASCII(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r >= utf8.RuneSelf })
}

// headerText returns the text for a header. An invisible joiner keeps a text that looks like an
// encoded word (RFC 2047) from being decoded by the reader.
func headerText(text string) string {
	return strings.ReplaceAll(oneLine(text, maxHeaderChars), "=?", "=\u2060?")
}

// header leaves backslashes out of the name, because net/mail does not escape them in an encoded word.
func (m Mailbox) header() *netmail.Address {
	return &netmail.Address{Name: headerText(strings.ReplaceAll(m.Name, `\`, " ")), Address: m.Address}
}

func (m Mailbox) domain() string {
	_, domain, _ := strings.Cut(m.Address, "@")
	return domain
}

// encode returns the mail in the format of RFC 5322. With isReadable the body is not encoded, which
// is only for mail that is written to files.
func (m *message) encode(isReadable bool) ([]byte, error) {
	encoding := gomail.EncodingQP
	if isReadable {
		encoding = gomail.NoEncoding
	}
	msg := gomail.NewMsg(gomail.WithNoDefaultUserAgent())
	msg.SetDateWithValue(m.date.UTC())
	msg.FromMailAddress(m.from.header())
	msg.ToMailAddress(m.to.header())
	msg.Subject(headerText(m.subject))
	msg.SetMessageIDWithValue(m.id + "@" + m.from.domain())
	msg.SetGenHeader("Auto-Submitted", "auto-generated") // RFC 3834 section 5
	msg.SetGenHeader(gomail.HeaderContentLang, m.language)
	msg.SetBodyString(gomail.TypeTextPlain, strings.ReplaceAll(m.body, "\n", "\r\n"), gomail.WithPartEncoding(encoding))
	for _, a := range m.attachments {
		msg.AttachReadSeeker(a.Name, bytes.NewReader(a.Data), gomail.WithFileContentType(gomail.ContentType(a.ContentType)))
	}
	var out bytes.Buffer
	_, err := msg.WriteTo(&out)
	return out.Bytes(), err
}
