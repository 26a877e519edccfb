package rootcmd

import (
	"strings"
	"testing"
)

func TestEveryListTakesCSV(t *testing.T) {
	all := commandsByPath()
	for path, cmd := range all {
		isList := cmd.Name() == "list" || (strings.HasPrefix(cmd.Short, "List ") && !cmd.HasSubCommands())
		if isList && cmd.Flag("csv") == nil {
			t.Errorf("%q lacks --csv: print with PrintList, and add it to otherLists", path)
		}
	}
	for _, path := range otherLists {
		if all[path] == nil {
			t.Errorf("%q is listed, but is not a command", path)
		}
	}
}
