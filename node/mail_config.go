package node

import (
	"cmp"
	"errors"
	"fmt"
	netmail "net/mail"
	"net/netip"
	"reflect"
	"time"

	"cadastre/outbox/mail"
	"cadastre/registry"
)

// MailConfig configures the mail that a node sends.
type MailConfig struct {
	Relay        string   `toml:"relay,omitempty" reload:"yes" is:"address" doc:"The node hands all mail to the SMTP server at this address. If this and dir are empty, the node sends no mail."`
	TLS          string   `toml:"tls,omitempty" reload:"yes" range:"starttls, implicit, none" omitted:"starttls" doc:"This says how TLS begins: starttls is usual on port 587, and implicit on port 465. Only a relay on a loopback address can have none."`
	CAFile       string   `toml:"ca_file,omitempty" reload:"yes" is:"file" omitted:"the system's authorities" doc:"This PEM file has the authorities that may have issued the relay's certificate."`
	User         string   `toml:"user,omitempty" reload:"yes" doc:"The node logs in at the relay with this name. Leave it out for a relay that needs no login."`
	PasswordFile string   `toml:"password_file,omitempty" reload:"yes" is:"file" doc:"This file has the password of that user. It is required with user, and read for each connection."`
	Dir          string   `toml:"dir,omitempty" reload:"yes" is:"file" doc:"In the place of a relay, the node writes each mail as a file into this directory. This is for trials."`
	From         string   `toml:"from,omitempty" doc:"This is the sender of all mail, with the registry's name, such as \"Example Registry <notices@nic.example>\". Answers and bounces go there."`
	Operators    []string `toml:"operators,omitempty" reload:"yes" doc:"These addresses get each new finding of \"cadastre status\", a weekly reminder, and its end."`
	Language     string   `toml:"language,omitempty" omitted:"en" doc:"Mail is in this language unless its recipient or TLD has another. The program has templates for en and de."`
	TemplateDir  string   `toml:"template_dir,omitempty" is:"file" doc:"Files LANGUAGE/KIND.txt in this directory replace the built-in templates or add languages. Changes need no restart."`
	Interval     Duration `toml:"interval,omitempty" zero:"1m" range:"100ms to 1h" doc:"The node looks for mail to send at this interval. A notice or finding waits this long for others that can share its mail."`
}

// The bounds of mail.interval.
const minMailInterval, usualMailInterval, maxMailInterval = 100 * time.Millisecond, time.Minute, time.Hour

func (c *MailConfig) isOn() bool { return c.Relay != "" || c.Dir != "" }

// isRelayLocal reports whether the relay is a loopback IP address. A host name does not count,
// because it could resolve to another address later.
func (c *MailConfig) isRelayLocal() bool {
	relay, err := netip.ParseAddrPort(c.Relay)
	return err == nil && relay.Addr().IsLoopback()
}

func (c *MailConfig) validate() error {
	switch interval := time.Duration(c.Interval); {
	case !c.isOn() && !reflect.ValueOf(*c).IsZero():
		return errors.New(`key "mail.relay" is required with the other keys of [mail]`)
	case !c.isOn():
		return nil
	case c.Relay != "" && c.Dir != "":
		return errors.New(`keys "mail.relay" and "mail.dir": set only one of them`)
	case (c.User == "") != (c.PasswordFile == ""):
		return errors.New(`keys "mail.user" and "mail.password_file": set both, or neither for a relay that needs no login`)
	case c.TLS == "none" && !c.isRelayLocal():
		return errors.New(`key "mail.tls": none is only for a relay on a loopback address, such as 127.0.0.1:25`)
	case c.TLS != "" && c.TLS != "starttls" && c.TLS != "implicit" && c.TLS != "none":
		return fmt.Errorf(`key "mail.tls": %q is none of starttls, implicit and none`, c.TLS)
	case c.Language != "" && !registry.IsLanguage(c.Language):
		return fmt.Errorf(`key "mail.language": %q is no language tag in lower case, such as en or pt-br`, c.Language)
	case interval != 0 && (interval < minMailInterval || interval > maxMailInterval):
		return fmt.Errorf(`key "mail.interval": want %s to %s`, minMailInterval, maxMailInterval)
	}
	_, _, err := c.addresses()
	return err
}

func (c *MailConfig) addresses() (from mail.Mailbox, operators []string, err error) {
	parsed, err := netmail.ParseAddress(c.From)
	if err == nil {
		from.Name = parsed.Name
		from.Address, err = registry.ParseMailAddress(parsed.Address)
	}
	if err != nil {
		return from, nil, fmt.Errorf(`key "mail.from": %q is no sender such as "Example Registry <notices@nic.example>"`, c.From)
	}
	for _, text := range c.Operators {
		address, err := registry.ParseMailAddress(text)
		if err != nil {
			return from, nil, fmt.Errorf(`key "mail.operators": %q is no e-mail address such as ops@nic.example`, text)
		}
		operators = append(operators, address)
	}
	return from, operators, nil
}

func (c *MailConfig) transport() mail.Transport {
	if c.Dir != "" {
		return mail.Directory(c.Dir)
	}
	return &mail.Relay{
		Address: c.Relay, HasImplicitTLS: c.TLS == "implicit", HasNoTLS: c.TLS == "none", CAFile: c.CAFile, User: c.User, PasswordFile: c.PasswordFile,
	}
}

func (c *MailConfig) interval() time.Duration {
	return cmp.Or(time.Duration(c.Interval), usualMailInterval)
}
