package fsm_test

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// TestSkippedEntry has one node end at an entry that the program of another applies. Both come to
// one state by skipping it, which is not that of a node that applied it.
func TestSkippedEntry(t *testing.T) {
	node := func() *world {
		w := newWorld(t)
		w.must("operator tld_put @tld_expire.json")
		return w
	}
	faulty, sound, late := node(), node(), node()
	faulty.machine.Before = func(c *fsmpb.Command) {
		if c.GetRegistrarCreate().GetId() == "reg-x" {
			panic("planted")
		}
	}
	create := func(id string) *fsmpb.Command {
		return faulty.command("operator", "registrar_create", `{"id": "`+id+`", "roid": "R-`+id+`", "currency": "EUR", "tlds": ["example"]}`)
	}
	commands := []*fsmpb.Command{create("reg-a"), create("reg-x"), create("reg-b")}
	halt := haltOfCommands(t, faulty, commands)
	digest := fsm.EntryDigest(faulty.log[len(faulty.log)-1].Data)
	if halt.Index != faulty.index || halt.Digest != digest || !strings.Contains(halt.Error(), "--digest "+digest) || strings.Contains(halt.Error(), "\n") {
		t.Errorf("the node ends with %v", halt)
	}

	late.apply(commands...)
	data := faulty.log[len(faulty.log)-1].Data
	skipped := fsm.SkippedEntry(data)
	if fsm.EntryDigest(skipped) != digest || !bytes.Equal(fsm.SkippedEntry(skipped), skipped) {
		t.Error("a skipped entry is not known by its digest")
	}
	again := newWorld(t) // the node that ended starts again
	again.machine.Before = faulty.machine.Before
	again.machine.Apply(faulty.log[1 : len(faulty.log)-1])
	entry := fsm.Entry{Index: halt.Index, Term: 1, Data: skipped}
	for _, w := range []*world{again, sound} { // who asks again must not bring the command back
		results, _ := w.machine.Apply([]fsm.Entry{entry})
		if len(results[0]) != len(commands) {
			t.Fatalf("%d results", len(results[0]))
		}
		w.index = halt.Index
		for i, c := range commands {
			if err := fsm.ResultError(results[0][i]); !errors.Is(err, registry.CodeEntrySkipped) {
				t.Errorf("command %d of a skipped entry: %v", i, err)
			}
			if got := w.apply(c); !proto.Equal(got, results[0][i]) {
				t.Errorf("command %d asked for again: %v", i, got)
			}
		}
		w.view(func(tx *store.ReadTx) {
			if len(tx.Registrars()) != 0 || tx.Skipped(halt.Index) != digest {
				t.Errorf("after the skipped entry: %v, noted as %q", tx.Registrars(), tx.Skipped(halt.Index))
			}
		})
	}
	if again.stateHash() != sound.stateHash() {
		t.Error("two nodes that skipped an entry have two states")
	}
	for _, c := range commands {
		late.apply(c)
	}
	if late.stateHash() == sound.stateHash() {
		t.Error("a node that applied the entry looks like those that skipped it")
	}
}

func haltOfCommands(t *testing.T, w *world, commands []*fsmpb.Command) (halt *core.Halt) {
	t.Helper()
	defer func() {
		var ok bool
		if halt, ok = recover().(*core.Halt); !ok {
			t.Fatal("the node did not end")
		}
	}()
	w.apply(commands...)
	return nil
}
