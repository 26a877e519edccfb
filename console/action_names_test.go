package console

import (
	"slices"
	"testing"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

func TestEveryCommandHasWords(t *testing.T) {
	words, commands := newActionNames(), (&fsmpb.Command{}).ProtoReflect().Descriptor().Oneofs().ByName("body").Fields()
	for i := range commands.Len() {
		verb := string(commands.Get(i).Name())
		isWorded := func(kind registry.ObjectKind) bool {
			return words[verb] != "" || words.of(verb, kind) != keyText(verb)
		}
		if !slices.ContainsFunc(auditedKinds, isWorded) {
			t.Errorf("the audit log would show %s as it is: give it words in newDeedWords", verb)
		}
	}
}
