package epp

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"cadastre/epp/eppxml"
)

// exchanges are the commands and answers that the registrars' documents show.
type exchanges struct {
	commands []shownCommand
	answers  strings.Builder // all but greetings
	count    int
}

type shownCommand struct {
	body       eppxml.Body
	extensions []eppxml.Element
	succeeded  bool
}

func (x *exchanges) add(t *testing.T, frame, answer string) {
	t.Helper()
	x.count++
	request, err := new(eppxml.Decoder).Decode([]byte(frame))
	if err != nil {
		t.Fatalf("%v: %s", err, frame)
	}
	if request.Hello {
		return
	}
	x.answers.WriteString(answer)
	x.commands = append(x.commands, shownCommand{
		body: request.Command.Body, extensions: request.Command.Extensions, succeeded: strings.Contains(answer, `<result code="1`),
	})
}

// wantAll demands a successful exchange for every command that the codec knows, an exchange for
// every element that an extension gives to commands, and a use of every extension on offer.
func (x *exchanges) wantAll(t *testing.T) {
	succeeded := map[string]bool{}
	for _, c := range x.commands {
		succeeded[commandKey(c.body)] = succeeded[commandKey(c.body)] || c.succeeded
	}
	wanted := commandKeys(t)
	for _, key := range wanted {
		if !succeeded[key] {
			t.Errorf("no document shows a successful %s", key)
		}
	}
	for _, offered := range supportedExtensions {
		for _, element := range offered.elements {
			if !x.carried(offered.uri, element) {
				t.Errorf("no document shows a command with <%s> of %s", element.name, offered.uri)
			}
		}
		if !x.used(offered.uri) {
			t.Errorf("no document shows a use of %s", offered.uri)
		}
	}
	t.Logf("%d exchanges show %d commands and %d extensions", x.count, len(wanted), len(supportedExtensions))
}

func (x *exchanges) carried(uri string, element extensionElement) bool {
	for _, c := range x.commands {
		for _, e := range c.extensions {
			if e.NS == uri && e.Name == element.name && element.on(c.body) {
				return true
			}
		}
	}
	return false
}

// used says whether an extension took part in a successful exchange: with an element of its own
// in the command or the answer, or, for those that have no elements, by what they change.
func (x *exchanges) used(uri string) bool {
	switch uri {
	case eppxml.NSUnhandledNamespaces:
		return strings.Contains(x.answers.String(), "not in login services")
	case eppxml.NSSecureAuthInfo:
		return x.authInfoWasSetForATransfer()
	}
	for _, c := range x.commands {
		for _, e := range c.extensions {
			if e.NS == uri && c.succeeded {
				return true
			}
		}
	}
	return strings.Contains(x.answers.String(), `="`+uri+`"`)
}

// authInfoWasSetForATransfer finds the practice of RFC 9154: a domain made without authorisation
// information, an update that sets some, and a transfer.
func (x *exchanges) authInfoWasSetForATransfer() bool {
	next := map[string]int{}
	for _, c := range x.commands {
		if !c.succeeded {
			continue
		}
		switch b := c.body.(type) {
		case *eppxml.DomainCreate:
			if b.AuthInfo != nil && b.AuthInfo.Password == "" {
				next[b.Name] = 1
			}
		case *eppxml.DomainUpdate:
			if next[b.Name] == 1 && b.Chg != nil && b.Chg.AuthInfo != nil && b.Chg.AuthInfo.Password != "" {
				next[b.Name] = 2
			}
		case *eppxml.DomainTransfer:
			if next[b.Name] == 2 && b.Op == eppxml.TransferRequest {
				return true
			}
		}
	}
	return false
}

// commandKey names a command: its verb, its object and, of transfers and polls, the operation.
func commandKey(body eppxml.Body) string {
	op := ""
	switch b := body.(type) {
	case *eppxml.DomainTransfer:
		op = string(b.Op)
	case *eppxml.ContactTransfer:
		op = string(b.Op)
	case *eppxml.Poll:
		op = string(b.Op)
	}
	return keyOf(body.Verb(), op, objectOf(body).NS)
}

func keyOf(verb eppxml.Verb, op, uri string) string {
	return strings.Join(strings.Fields(string(verb)+" "+op+" "+uri), " ")
}

// commandKeys asks the codec which commands there are: a verb that an object does not have is refused as such.
func commandKeys(t *testing.T) []string {
	t.Helper()
	keys := []string{
		commandKey(&eppxml.Login{}), commandKey(&eppxml.Logout{}), commandKey(&eppxml.Poll{Op: eppxml.PollRequest}), commandKey(&eppxml.Poll{Op: eppxml.PollAck}),
	}
	for _, uri := range objectURIs {
		for _, verb := range []eppxml.Verb{eppxml.VerbCheck, eppxml.VerbInfo, eppxml.VerbCreate, eppxml.VerbUpdate, eppxml.VerbDelete, eppxml.VerbRenew, eppxml.VerbTransfer} {
			ops := []string{""}
			if verb == eppxml.VerbTransfer {
				ops = []string{"approve", "cancel", "query", "reject", "request"}
			}
			for _, op := range ops {
				attribute := ""
				if op != "" {
					attribute = ` op="` + op + `"`
				}
				frame := fmt.Sprintf(`<epp xmlns="%s"><command><%s%s><%[2]s xmlns="%[4]s"/></%[2]s></command></epp>`, eppxml.NSEPP, verb, attribute, uri)
				_, err := new(eppxml.Decoder).Decode([]byte(frame))
				refused, is := errors.AsType[*eppxml.Error](err)
				if !is {
					t.Fatalf("an empty command was accepted: %s", frame)
				}
				if refused.Kind != eppxml.KindUnimplementedCommand {
					keys = append(keys, keyOf(verb, op, uri))
				}
			}
		}
	}
	return keys
}
