package escrowcmd

import (
	"fmt"
	"strings"
	"testing"

	"cadastre/escrow/migration"
)

func TestEachSheetGoesToItsTable(t *testing.T) {
	one := migration.Tables{Domains: "book.xlsx"}
	two := migration.Tables{Domains: "book.xlsx", Contacts: "book.xlsx"}
	for _, c := range []struct {
		tables migration.Tables
		sheets []string
		want   string
	}{
		{one, []string{"Names"}, "map[domains:[Names]] <nil>"},
		{one, []string{"year=2027"}, "map[domains:[year=2027]] <nil>"},
		{two, []string{"domains=Names", "contacts=People"}, "map[contacts:[People] domains:[Names]] <nil>"},
		{two, []string{"Names"}, "say whose sheet it is"},
		{one, []string{"hosts=Servers"}, "needs --hosts FILE"},
		{one, []string{"Companies", "Others", "Companies"}, "map[domains:[Companies Others]] <nil>"},
	} {
		o := &tableImport{source: c.tables, sheets: c.sheets}
		err := o.chooseSheets()
		got := fmt.Sprintln(o.source.Sheets, err)
		if !strings.Contains(got, c.want) {
			t.Errorf("%q: %s, want %s", c.sheets, got, c.want)
		}
	}
}
