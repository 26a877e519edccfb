package fsm_test

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// checkWording wants no words of this program in the replicated rows: three in a row that no
// command brought are a sentence, and words with underscores the name of a command. Another program
// may put it differently, and its state would differ.
func (w *world) checkWording() {
	w.t.Helper()
	var brought bytes.Buffer
	for _, e := range w.log {
		brought.Write(e.Data)
	}
	phrase := regexp.MustCompile(`[A-Za-z][A-Za-z'-]*[,;:]?( [A-Za-z0-9][A-Za-z0-9.'-]*[,;:]?){2,}|[a-z]+(_[a-z]+)+`)
	w.view(func(tx *store.ReadTx) {
		tx.EachRow(func(key string, value []byte) {
			for _, found := range phrase.FindAll(value, -1) {
				if !bytes.Contains(brought.Bytes(), found) {
					w.t.Errorf("the row %q holds words of the program: %q", key, found)
				}
			}
		})
	})
}

// TestRepeatedRefusal repeats a refused command: in its own entry, in a later one, and after its
// result went through the disk.
func TestRepeatedRefusal(t *testing.T) {
	for _, level := range []uint32{4, 5} {
		t.Run(fmt.Sprint("level ", level), func(t *testing.T) {
			w := newWorldAt(t, level)
			c := w.command("operator", "registrar_create", `{"id": "reg-a", "roid": "RA", "currency": "EUR", "tlds": ["none"]}`)
			first := w.apply(c)
			want := fsm.ResultError(first)
			if (!errors.Is(want, registry.CodeObjectDoesNotExist) && !errors.Is(want, registry.CodeParameterPolicy)) || !strings.Contains(want.Error(), "none") {
				t.Fatalf("a registrar for a TLD that is not there: %v", want)
			}
			again := w.command("operator", "registrar_create", `{"id": "reg-b", "roid": "RB", "currency": "EUR", "tlds": ["none"]}`)
			wantAgain := strings.ReplaceAll(want.Error(), "reg-a", "reg-b")
			for where, got := range map[string]*fsmpb.Result{"a later entry": w.apply(c), "the same entry": w.apply(again, again)} {
				if err := fsm.ResultError(got); err == nil || (err.Error() != want.Error() && err.Error() != wantAgain) {
					t.Errorf("repeated in %s: %v, at first %v", where, err, want)
				}
			}
		})
	}
}

// TestRaisedLevelKeepsWords: what the registry did by itself, and who did what, reads the same from
// rows of the first release, before and after the level is raised, and from those of the present
// level.
func TestRaisedLevelKeepsWords(t *testing.T) {
	w := newWorldAt(t, 4)
	w.must("operator tld_put @tld_expire.json")
	for _, id := range []string{"reg-a", "reg-b"} {
		w.must(fmt.Sprintf(`operator registrar_create {"id": %q, "roid": %q, "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 100000}`, id, strings.ToUpper(id)))
	}
	w.must("reg-a contact_create @contact.json")
	w.must(`reg-b contact_create {"id": "c-two", "postal": [{"type": "int", "name": "A", "city": "B", "country_code": "CH"}], "email": "a@b"}`)
	w.must(`reg-b host_create {"name": "ns1.net.test"}`)
	w.must(`reg-b host_create {"name": "ns2.net.test"}`)
	told := func(purged, user, gone string) (messages, history string) {
		w.must(fmt.Sprintf(`reg-a domain_create {"name": %q, "registrant": "c-one"}`, purged))
		w.must(fmt.Sprintf(`reg-a host_create {"name": "ns1.%s", "addresses": ["wAACCg=="]}`, purged))
		w.must(fmt.Sprintf(`reg-b domain_create {"name": %q, "registrant": "c-two", "period_years": 9, "name_servers": ["ns1.%s", "ns1.net.test", "ns2.net.test"]}`, user, purged))
		w.run("at " + gone) // it expired after a year
		w.tickAll()
		var roid registry.ROID
		w.view(func(tx *store.ReadTx) { d, _ := tx.Domain(registry.DomainName(user)); roid = d.ROID })
		return w.run("show poll reg-b"), w.run("show history " + string(roid))
	}
	messages, history := told("one.example", "user-one.example", "2001-03-01T00:00:00Z")
	if !strings.Contains(messages, `by registry case={  } reason="one.example is purged; its name servers left (RFC 9874)"`) || !strings.Contains(history, " domain_create by reg-b ") {
		t.Fatalf("at level 4:\n%s\n%s", messages, history)
	}
	w.must(`operator feature_level_raise {"level": 5}`)
	if got := w.run("show poll reg-b"); got != messages {
		t.Errorf("messages after the raise:\n%s\nbefore:\n%s", got, messages)
	}
	messages, history = told("two.example", "user-two.example", "2002-06-01T00:00:00Z")
	for _, name := range []string{"one", "two"} {
		if !strings.Contains(messages, fmt.Sprintf(`by registry case={  } reason="%s.example is purged; its name servers left (RFC 9874)"`, name)) {
			t.Errorf("at level 5 nothing is said of %s.example:\n%s", name, messages)
		}
	}
	if !strings.Contains(history, " domain_create by reg-b ") || !strings.Contains(history, " tick by ") {
		t.Errorf("history at level 5:\n%s", history)
	}
}
