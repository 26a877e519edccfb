package fsm

import (
	"testing"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// TestTableOfCommands proves that each command of the log has its row, with the level whose
// language knew it first.
func TestTableOfCommands(t *testing.T) {
	levels, err := NewLevels()
	if err != nil {
		t.Fatal(err)
	}
	bodies := (&fsmpb.Command{}).ProtoReflect().Descriptor().Oneofs().ByName("body").Fields()
	if len(allCommands) != bodies.Len() {
		t.Errorf("the table has %d rows for %d commands", len(allCommands), bodies.Len())
	}
	for i := range bodies.Len() {
		body := bodies.Get(i)
		message := (&fsmpb.Command{}).ProtoReflect()
		message.Set(body, message.NewField(body))
		known := allCommands.rowOf(message.Interface().(*fsmpb.Command))
		if known.apply == nil || known.from == 0 {
			t.Errorf("%s has no row in the table of commands", body.Name())
			continue
		}
		known.check(&checker{}, known.body) // it panics if the row is that of another command
		want := registry.MaxFeatureLevel
		for older := len(levels.frozen) - 1; older >= 0 && levels.frozen[older].Fields().ByNumber(body.Number()) != nil; older-- {
			want = registry.MinFeatureLevel + uint32(older)
		}
		if known.since != want {
			t.Errorf("%s exists from level %d on, the table says %d", body.Name(), want, known.since)
		}
	}
}
