package epp

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"cadastre/epp/eppxml"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
)

// TestInfoListsAllHosts: all hosts of a hosting company's domain are in its info. Where they do not
// fit, the answer says so.
func TestInfoListsAllHosts(t *testing.T) {
	h := newHarness(t, Limits{}, io.Discard)
	a := h.login(t, registrarA, passwordA)
	a.want(codeOK, contactFrame("con-1", ""))
	a.want(codeOK, eppxml.AppendCommand(nil, &eppxml.Command{Body: &eppxml.DomainCreate{Name: "hoster.example", Registrant: "con-1", AuthInfo: &eppxml.AuthInfo{}}}))
	info := func(want int, isAll bool) {
		t.Helper()
		a.send(eppxml.AppendCommand(nil, &eppxml.Command{Body: &eppxml.DomainInfo{Name: "hoster.example", Hosts: eppxml.HostsAll}}))
		text := string(a.read())
		if got := strings.Count(text, "<domain:host>"); (isAll && got != want) || (!isAll && got >= want) {
			t.Errorf("%d of %d hosts are in the answer", got, want)
		}
		if said := strings.Contains(text, "more subordinate hosts than an answer has room for"); said == isAll {
			t.Errorf("the answer says that there are more: %v", said)
		}
	}
	h.registry.addHosts(t, 3010, "ns%d.hoster.example")
	info(3010, true)
	h.registry.addHosts(t, 3200, "%d."+strings.Repeat(strings.Repeat("x", 60)+".", 3)+strings.Repeat("x", 40)+".hoster.example")
	info(6210, false)
}

// addHosts makes hosts of registrar-a, many with each entry of the log.
func (r *localRegistry) addHosts(t *testing.T, count int, pattern string) {
	t.Helper()
	r.mu.Lock()
	defer r.mu.Unlock()
	envelope := &fsmpb.Envelope{FormatVersion: fsm.FormatVersion, LeaderTimeMs: r.now.UnixMilli()}
	for i := range count {
		envelope.Commands = append(envelope.Commands, &fsmpb.Command{
			Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_REGISTRAR, Id: registrarA},
			Body:  &fsmpb.Command_HostCreate{HostCreate: &fsmpb.HostCreate{Name: fmt.Sprintf(pattern, i), Roid: fmt.Sprintf("H%d-%d", len(pattern), i), Addresses: [][]byte{{192, 0, 2, 1}}}},
		})
	}
	data, err := proto.Marshal(envelope)
	if err != nil {
		t.Fatal(err)
	}
	r.index++
	results, _ := r.machine.Apply([]fsm.Entry{{Index: r.index, Term: 1, Data: data}})
	for _, result := range results[0] {
		if err := fsm.ResultError(result); err != nil {
			t.Fatal(err)
		}
	}
}
