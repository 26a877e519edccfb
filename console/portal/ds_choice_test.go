package portal

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"cadastre/registry"
)

func TestNewNameServersOfASignedNameNeedAChoice(t *testing.T) {
	w := newWorld(t)
	c, digest := w.as("tech"), " 13 2 "+strings.Repeat("a1", 32)
	wantName := func(server registry.DomainName, keyTags ...uint16) {
		t.Helper()
		d := w.domain("shop.example")
		var have []uint16
		for _, ds := range d.DS {
			have = append(have, ds.KeyTag)
		}
		if !slices.Contains(d.NameServers, server) || !slices.Equal(have, keyTags) {
			t.Errorf("the name has %v with %v, want %s with %v", d.NameServers, have, server, keyTags)
		}
	}
	send := func(provider string, more ...string) *answer {
		return c.post(shop+"/servers", append([]string{"servers", "ns1." + provider + "\nns2." + provider}, more...)...)
	}
	send("a.test").leadsTo(saved)
	c.post(shop+"/dnssec", "records", "1"+digest).leadsTo(saved)
	c.get(shop + "/servers").is(http.StatusOK).lacks("Please choose")
	c.post(shop+"/servers", "servers", "ns1.a.test ns3.a.test").is(http.StatusUnprocessableEntity, "Nothing is saved yet")
	c.post(shop+"/servers", "servers", "ns1.a.test ns3.a.test", dsChoice, keepDS).leadsTo(saved)
	wantName("ns3.a.test", 1)

	send("b.test").is(http.StatusUnprocessableEntity, "Nothing is saved yet", "Please choose", "ns2.b.test")
	send("b.test", dsChoice, "whatever").is(http.StatusUnprocessableEntity, "Nothing is saved yet")
	send("b.test", dsChoice, replaceDS).is(http.StatusUnprocessableEntity, "Enter the new records")
	send("b.test", dsChoice, replaceDS, "records", "2 13").is(http.StatusUnprocessableEntity, "is not such a record", "Please choose")
	send("b.test", dsChoice, keepDS, "records", "2"+digest).is(http.StatusUnprocessableEntity, "You have entered new records")
	wantName("ns3.a.test", 1)

	send("b.test", dsChoice, keepDS).leadsTo(saved)
	wantName("ns1.b.test", 1)
	send("c.test", dsChoice, replaceDS, "records", "2"+digest).leadsTo(saved)
	wantName("ns1.c.test", 2)
	send("d.test", dsChoice, removeDS).leadsTo(saved)
	wantName("ns1.d.test")
}
