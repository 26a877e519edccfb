package fsm

import (
	"testing"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

func TestEachCommandHasTheLevelThatKnewItFirst(t *testing.T) {
	levels, err := NewLevels()
	if err != nil {
		t.Fatal(err)
	}
	bodies := (&fsmpb.Command{}).ProtoReflect().Descriptor().Oneofs().ByName("body").Fields()
	for i := range bodies.Len() {
		field, command := bodies.Get(i), &fsmpb.Command{}
		command.ProtoReflect().Mutable(field)
		want := registry.MaxFeatureLevel
		for older := len(levels.frozen) - 1; older >= 0 && levels.frozen[older].Fields().ByNumber(field.Number()) != nil; older-- {
			want = registry.MinFeatureLevel + uint32(older)
		}
		if since := Lookup(command).Since(); since != want {
			t.Errorf("%s exists from level %d on, its row says %d", field.Name(), want, since)
		}
	}
}
