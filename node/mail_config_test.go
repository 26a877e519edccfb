package node

import (
	"strings"
	"testing"
)

func TestMailSettingsAreChecked(t *testing.T) {
	for want, change := range map[string]func(*MailConfig){
		"":                   func(*MailConfig) {},
		"mail.relay":         func(c *MailConfig) { c.Relay = "" },
		"mail.dir":           func(c *MailConfig) { c.Dir = "mail" },
		"mail.password_file": func(c *MailConfig) { c.PasswordFile = "" },
		"mail.tls":           func(c *MailConfig) { c.TLS = "none" },
		"mail.from":          func(c *MailConfig) { c.From = "Registry" },
		"mail.operators":     func(c *MailConfig) { c.Operators = []string{"a@nic.example, b@nic.example"} },
		"mail.language":      func(c *MailConfig) { c.Language = "../en" },
		"mail.interval":      func(c *MailConfig) { c.Interval = 1 },
	} {
		c := MailConfig{Relay: "relay.test:587", User: "u", PasswordFile: "p", From: "Régistre <notices@nic.example>"}
		change(&c)
		if err := c.validate(); (err == nil) != (want == "") || (err != nil && !strings.Contains(err.Error(), want)) {
			t.Errorf("got %v, want an error that names %q", err, want)
		}
	}
}

func TestLocalRelayNeedsNeitherLoginNorTLS(t *testing.T) {
	for relay, isLocal := range map[string]bool{"127.0.0.1:25": true, "[::1]:25": true, "192.0.2.1:25": false, "relay.test:25": false} {
		c := MailConfig{Relay: relay, From: "notices@nic.example"}
		if err := c.validate(); err != nil {
			t.Errorf("%s without a login: %v", relay, err)
		}
		c.TLS = "none"
		if err := c.validate(); (err == nil) != isLocal {
			t.Errorf("%s without TLS: %v", relay, err)
		}
	}
}
