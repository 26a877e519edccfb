package portal

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

func TestRefusedServersChangeNothing(t *testing.T) {
	w := newWorld(t)
	c := w.as("tech")
	c.post(shop+"/servers", "servers", "ns1.shop.example 93.184.216.1\nns2.shop.example 93.184.216.2").leadsTo(saved)
	before := w.writes.Load()
	c.post(shop+"/servers", "servers", "ns.hoster.test\nns1.shop.example 93.184.216.3\nns2.shop.example 127.0.0.1").
		is(http.StatusUnprocessableEntity, "“127.0.0.1” cannot be used", "93.184.216.3").lacks("saved")
	if w.writes.Load() != before {
		t.Error("a refused form has sent a command")
	}
}

func TestLaterFailureSaysWhatWasSaved(t *testing.T) {
	w := newWorld(t)
	c := w.as("tech")
	w.onCommand.Store(new(func(command *fsmpb.Command, result *fsmpb.Result) {
		if result != nil && command.GetHostCreate().GetName() == "ns1.shop.example" {
			w.Must(`nic domain_update {"name": "shop.example", "add_statuses": ["clientUpdateProhibited"]}`)
		}
	}))
	c.post(shop+"/servers", "servers", "ns.hoster.test\nns1.shop.example 93.184.216.1").is(http.StatusConflict,
		"Only a part of your change was saved: The name server ns1.shop.example now has the addresses 93.184.216.1. Your hosting")
}

func TestMistakesCountOnlyAgainstTheLooseLimit(t *testing.T) {
	w := newWorld(t)
	w.stopClock()
	c := w.client()
	report := func(name string) *answer {
		return c.post("/report", "name", name, "category", "spam", "details", "What I saw")
	}
	for range 54 {
		report("free.example").is(http.StatusUnprocessableEntity)
	}
	for range 5 {
		report("shop.example").is(http.StatusOK)
	}
	report("shop.example").is(http.StatusTooManyRequests, "What have you seen?", "What I saw")
	kept := report("bert.example").is(http.StatusTooManyRequests, "This page keeps what you have entered").form("Send it again")
	c.address = w.client().address
	c.follow(c.send(kept)).is(http.StatusOK, "your report about bert.example")
}

func TestEndedSessionKeepsTheEntries(t *testing.T) {
	w := newWorld(t)
	c := w.as("tech")
	f := c.get(shop+"/servers").form("Save", "servers", "ns1.hoster.test\r\nns2.hoster.test")
	w.pass(registry.PortalSessionLife)
	kept := c.send(f).is(http.StatusForbidden, "Your session has ended").form("Send it again")
	c.follow(c.get("/names")).is(http.StatusOK, "Please log in again")
	c.post(w.loginLink("tech@mail.test")).leadsTo("/names")
	c.follow(c.send(kept)).is(http.StatusOK, "Your change is saved", "ns1.hoster.test", "ns2.hoster.test")
}

// cutOff is a node that loses its leader with the first command, which reaches the log only later.
type cutOff struct {
	lost *fsmpb.Command
}

func (c *cutOff) CatchUp(context.Context) error {
	if c.lost != nil {
		return registry.CodeUnavailable
	}
	return nil
}

func (c *cutOff) Propose(_ context.Context, command *fsmpb.Command) (*fsmpb.Result, error) {
	c.lost = command
	return nil, registry.CodeOutcomeUnknown
}

func TestFormIsSafeToSendAgainWhenItsOutcomeIsUnknown(t *testing.T) {
	w := newWorld(t)
	cfg, cluster := w.server.cfg, &cutOff{}
	cfg.Cluster = cluster
	node, err := New(cfg)
	must(t, err)
	c, entries := w.client(), []string{"name", "shop.example", "category", "spam", "details", "Seen."}
	f := c.get("/report").form("Send the report", entries...)
	c.node = node
	f = c.send(f).is(http.StatusServiceUnavailable, "We cannot tell").form("Send the report", entries...)
	f = c.send(f).is(http.StatusServiceUnavailable, "This page keeps").form("Send it again")
	w.MustApply(cluster.lost)
	c.node = nil
	c.follow(c.send(f)).is(http.StatusOK, "your report about shop.example")
	if got := strings.Count(w.summary(), "report shop.example"); got != 1 {
		t.Errorf("there are %d reports", got)
	}
}
