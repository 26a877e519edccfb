package mail

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"mime"
	"mime/quotedprintable"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"cadastre/registry"
)

const (
	// maxHeaderChars bounds a name or a subject.
	maxHeaderChars = 200
	// wordBytes is the number of bytes in one encoded word. It keeps the line within 76 characters
	// even after "Reply-To: " (RFC 2047 section 2).
	wordBytes = 39
	// base64LineChars is the length of a line of an attachment (RFC 2045 section 6.8).
	base64LineChars = 76
)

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

// headerText returns the text as a header can hold it. It stays as it is only if it is ASCII, has
// none of the special characters, and cannot be mistaken for an encoded word.
func headerText(text, special string) string {
	if text = oneLine(text, maxHeaderChars); isASCII(text) && !strings.Contains(text, "=?") && !strings.ContainsAny(text, special) {
		return text
	}
	var words []string
	for text != "" {
		end := min(len(text), wordBytes)
		for end < len(text) && !utf8.RuneStart(text[end]) {
			end--
		}
		words = append(words, "=?utf-8?b?"+base64.StdEncoding.EncodeToString([]byte(text[:end]))+"?=")
		text = text[end:]
	}
	return strings.Join(words, "\r\n ")
}

func (m Mailbox) header() string {
	name := headerText(m.Name, `()<>[]:;@\,."`)
	switch {
	case name == "":
		return "<" + m.Address + ">"
	case strings.HasPrefix(name, "=?"):
		return name + "\r\n <" + m.Address + ">"
	default:
		return name + " <" + m.Address + ">"
	}
}

func (m Mailbox) domain() string {
	_, domain, _ := strings.Cut(m.Address, "@")
	return domain
}

// encode returns the mail in the format of RFC 5322. With isReadable the body is not encoded, which
// is only for mail that is written to files.
func (m *message) encode(isReadable bool) []byte {
	var out bytes.Buffer
	header := func(name, value string) { fmt.Fprintf(&out, "%s: %s\r\n", name, value) }
	header("Date", m.date.UTC().Format(time.RFC1123Z))
	header("From", m.from.header())
	header("To", m.to.header())
	header("Subject", headerText(m.subject, ""))
	header("Message-ID", "<"+m.id+"@"+m.from.domain()+">")
	header("Auto-Submitted", "auto-generated") // RFC 3834 section 5
	header("Content-Language", m.language)
	header("MIME-Version", "1.0")
	boundary := "=_" + m.id // neither quoted-printable nor base64 can hold "=_"
	if len(m.attachments) > 0 {
		header("Content-Type", `multipart/mixed; boundary="`+boundary+`"`)
		out.WriteString("\r\n--" + boundary + "\r\n")
	}
	header("Content-Type", "text/plain; charset=utf-8")
	if isReadable {
		header("Content-Transfer-Encoding", "8bit")
		out.WriteString("\r\n" + strings.ReplaceAll(m.body, "\n", "\r\n"))
	} else {
		header("Content-Transfer-Encoding", "quoted-printable")
		out.WriteString("\r\n")
		w := quotedprintable.NewWriter(&out)
		_, _ = w.Write([]byte(m.body)) // a buffer takes everything
		_ = w.Close()
	}
	for _, a := range m.attachments {
		out.WriteString("\r\n--" + boundary + "\r\n")
		header("Content-Type", oneLine(a.ContentType, maxHeaderChars))
		header("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": oneLine(a.Name, base64LineChars)}))
		header("Content-Transfer-Encoding", "base64")
		for line := range slices.Chunk(base64.StdEncoding.AppendEncode(nil, a.Data), base64LineChars) {
			out.WriteString("\r\n")
			out.Write(line)
		}
		out.WriteString("\r\n")
	}
	if len(m.attachments) > 0 {
		out.WriteString("\r\n--" + boundary + "--\r\n")
	}
	return out.Bytes()
}
