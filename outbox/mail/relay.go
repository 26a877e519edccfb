package mail

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/smtp"
	"net/textproto"
	"slices"
	"strings"
	"time"

	"cadastre/internal/smallfile"
	"cadastre/registry"
)

const (
	// connectTimeout bounds the connection, TLS and the login together.
	connectTimeout = 20 * time.Second
	// mailTimeout bounds one mail. It is the ten minutes that RFC 5321 section 4.5.3.2.6 asks for,
	// because giving up while the relay works on a mail sends it twice.
	mailTimeout = 10 * time.Minute
	// stopGrace is how long a mail that is under way may still take when the sender has to stop.
	stopGrace = 3 * time.Second
	// codeEndOfSession says that the relay closes the connection (RFC 5321 section 3.8).
	codeEndOfSession = 421
	// codeNeedsLogin is about the session, whichever command gets it (RFC 4954 section 6).
	codeNeedsLogin = 530
	// codeBadSyntax and codeNotLocal are about the address, if they answer RCPT.
	codeBadSyntax = 501
	codeNotLocal  = 551
	// firstPermanentCode is the lowest reply code that means not to try again.
	firstPermanentCode = 500
)

// Relay is an SMTP server that takes all mail. Its files are read for each connection.
type Relay struct {
	// Address is host:port. The relay's certificate must be for that host.
	Address string
	// HasImplicitTLS says that TLS begins at once (RFC 8314), and not with STARTTLS.
	HasImplicitTLS bool
	// HasNoTLS is for a relay on this machine.
	HasNoTLS bool
	// CAFile is empty for the system's authorities.
	CAFile string
	// User and PasswordFile are empty for a relay that needs no login.
	User, PasswordFile string
}

// refusal is the failure of one mail, after which others can be sent.
type refusal struct {
	// code is a registry.Notice.Code.
	code uint32
	// text may quote the address, so it is never logged or stored.
	text string
	// isOfAddress says that no mail can go to the address. Any other refusal may be temporary.
	isOfAddress bool
}

func (r *refusal) Error() string { return r.text }

// refusesAddress reports whether a reply to RCPT is about the recipient's address itself. Relays
// also answer RCPT with 550 for a quota or a sender, so an enhanced status code (RFC 3463, RFC
// 7505) is needed to tell.
func refusesAddress(reply *textproto.Error) bool {
	status, _, _ := strings.Cut(reply.Msg, " ")
	if reply.Code >= firstPermanentCode && strings.HasPrefix(status, "5.") {
		return slices.Contains([]string{"5.1.1", "5.1.2", "5.1.3", "5.1.4", "5.1.6", "5.1.10"}, status)
	}
	return reply.Code == codeBadSyntax || reply.Code == codeNotLocal
}

func (r *Relay) String() string { return r.Address }

func (r *Relay) tlsConfig() (*tls.Config, error) {
	host, _, err := net.SplitHostPort(r.Address)
	config := &tls.Config{ServerName: host, MinVersion: tls.VersionTLS12}
	if err != nil || r.CAFile == "" {
		return config, err
	}
	content, err := smallfile.Read(r.CAFile)
	if config.RootCAs = x509.NewCertPool(); err == nil && !config.RootCAs.AppendCertsFromPEM(content) {
		err = fmt.Errorf("%s holds no certificate in PEM form", r.CAFile)
	}
	return config, err
}

func (r *Relay) open(ctx context.Context, from Mailbox) (session, error) {
	config, err := r.tlsConfig()
	if err != nil {
		return nil, fmt.Errorf("mail.ca_file: %w", err)
	}
	var password []byte
	if r.User != "" {
		if password, err = smallfile.Read(r.PasswordFile); err != nil {
			return nil, fmt.Errorf("mail.password_file: %w", err)
		}
	}
	deadline := time.Now().Add(connectTimeout)
	conn, err := (&net.Dialer{Deadline: deadline}).DialContext(ctx, "tcp", r.Address)
	if err != nil {
		return nil, fmt.Errorf("connect to the relay: %w", err)
	}
	s := &smtpSession{conn: conn}
	s.release = context.AfterFunc(ctx, func() { time.AfterFunc(stopGrace, func() { _ = conn.Close() }) })
	_ = conn.SetDeadline(deadline) // This fails only if the connection has failed.
	if err := s.greet(config, r, from.domain()); err != nil {
		s.drop()
		return nil, err
	}
	if r.User == "" {
		return s, nil
	}
	if err := s.logIn(r.User, strings.TrimRight(string(password), "\r\n")); err != nil {
		s.drop()
		return nil, fmt.Errorf("log in at the relay: %w; check mail.user and mail.password_file", err)
	}
	return s, nil
}

type smtpSession struct {
	conn    net.Conn
	client  *smtp.Client
	release func() bool
	// isBegun is set between the MAIL FROM and the RCPT TO of a mail.
	isBegun bool
}

// greet sends EHLO and starts TLS, unless the relay is configured without TLS.
func (s *smtpSession) greet(config *tls.Config, r *Relay, ownName string) (err error) {
	conn := s.conn
	if r.HasImplicitTLS {
		conn = tls.Client(conn, config)
	}
	if s.client, err = smtp.NewClient(conn, config.ServerName); err == nil {
		err = s.client.Hello(ownName)
	}
	if err != nil {
		return fmt.Errorf("greet the relay: %w; check mail.relay, mail.tls and mail.ca_file", err)
	}
	if r.HasImplicitTLS || r.HasNoTLS {
		return nil
	}
	if isOffered, _ := s.client.Extension("STARTTLS"); !isOffered {
		return errors.New("the relay does not offer STARTTLS; only a relay on this machine can do without, with mail.tls = 'none'")
	}
	if err := s.client.StartTLS(config); err != nil {
		return fmt.Errorf("start TLS with the relay: %w; if its certificate is from a CA of your own, set mail.ca_file", err)
	}
	return nil
}

func (s *smtpSession) logIn(user, password string) error {
	switch _, offered := s.client.Extension("AUTH"); {
	case slices.Contains(strings.Fields(strings.ToUpper(offered)), "PLAIN"):
		return s.client.Auth(&login{mechanism: "PLAIN", first: []byte("\x00" + user + "\x00" + password)})
	case slices.Contains(strings.Fields(strings.ToUpper(offered)), "LOGIN"):
		return s.client.Auth(&login{mechanism: "LOGIN", answers: []string{user, password}})
	default:
		return errors.New("it offers neither AUTH PLAIN nor AUTH LOGIN")
	}
}

// login is an smtp.Auth that gives fixed answers.
type login struct {
	mechanism string
	first     []byte
	answers   []string
}

func (l *login) Start(*smtp.ServerInfo) (string, []byte, error) { return l.mechanism, l.first, nil }

func (l *login) Next(_ []byte, isAsked bool) ([]byte, error) {
	if !isAsked {
		return nil, nil
	}
	if len(l.answers) == 0 {
		return nil, errors.New("it asks for more than a user and a password")
	}
	answer := l.answers[0]
	l.answers = l.answers[1:]
	return []byte(answer), nil
}

func needsUTF8(m *message) bool { return !isASCII(m.from.Address + m.to.Address) }

func (s *smtpSession) canCarry(m *message) bool {
	isOffered, _ := s.client.Extension("SMTPUTF8")
	return isOffered || !needsUTF8(m)
}

func (s *smtpSession) begin(m *message) error {
	if s.isBegun || !s.canCarry(m) { // send refuses it
		return nil
	}
	_ = s.conn.SetDeadline(time.Now().Add(mailTimeout)) // This fails only if the connection has failed.
	parameter := ""
	if needsUTF8(m) {
		parameter = " BODY=8BITMIME SMTPUTF8"
	}
	// Client.Mail would ask for SMTPUTF8 with every mail, which then cannot reach servers without it.
	err := s.client.Text.PrintfLine("MAIL FROM:<%s>%s", m.from.Address, parameter)
	if err == nil {
		_, _, err = s.client.Text.ReadResponse(2)
	}
	if err != nil {
		return fmt.Errorf("give the relay the sender in mail.from: %w", err)
	}
	s.isBegun = true
	return nil
}

func (s *smtpSession) send(m *message) error {
	if !s.canCarry(m) {
		return &refusal{
			code: registry.MailNeedsUTF8, isOfAddress: true,
			text: "the address needs SMTPUTF8, which the relay does not offer",
		}
	}
	if err := s.begin(m); err != nil {
		return err
	}
	s.isBegun = false
	err := s.client.Rcpt(m.to.Address)
	isAtRecipient := err != nil
	if err == nil {
		err = s.transfer(m)
	}
	reply, isReply := errors.AsType[*textproto.Error](err)
	switch {
	case isReply && reply.Code == codeNeedsLogin:
		return errors.New("the relay wants a login, or another one (530); check mail.user")
	case isReply:
		_ = s.client.Reset() // if the session is lost, the next mail finds out
		return &refusal{
			code: uint32(reply.Code), isOfAddress: isAtRecipient && refusesAddress(reply),
			text: fmt.Sprintf("the relay answers %d %s", reply.Code, oneLine(reply.Msg, maxHeaderChars)),
		}
	case errors.As(err, new(textproto.ProtocolError)): // its text may quote the address
		return errors.New("the relay's answer is not SMTP")
	default:
		return err
	}
}

func (s *smtpSession) transfer(m *message) error {
	content, err := m.encode(false)
	if err != nil {
		return err
	}
	w, err := s.client.Data()
	if err != nil {
		return err
	}
	if _, err := w.Write(content); err != nil {
		return err
	}
	return w.Close()
}

func (s *smtpSession) close() {
	_ = s.conn.SetDeadline(time.Now().Add(stopGrace))
	_ = s.client.Quit() // each mail has had its answer
	s.drop()
}

func (s *smtpSession) drop() {
	s.release()
	_ = s.conn.Close() // it may be closed already
}
