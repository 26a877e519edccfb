package console

import (
	"slices"
	"strings"
	"testing"

	"cadastre/query/listing"
)

func TestRowsSortByWhatPeopleRead(t *testing.T) {
	for _, want := range []string{"−1,200.00|−3.00|9.00|10.00|1,000.00|none", "9 Dec 2026|10 Jan 2027|2 Feb 2027", "alpha|Beta|inf|nan", "Ärger|bar|xn--bcher-kva.example|zoo"} {
		l, texts := &list{Columns: []column{{Name: "value"}}}, strings.Split(want, "|")
		for i := range texts {
			l.Rows = append(l.Rows, row{Cells: []cell{{Text: texts[len(texts)-1-i]}}})
		}
		sortRows(l, listOrder{column: "value"}, listing.NewAlphabet(""))
		for i, r := range l.Rows {
			if r.Cells[0].Text != texts[i] {
				t.Errorf("%s: place %d has %s", want, i, r.Cells[0].Text)
			}
		}
	}
}

func TestEveryItemOfTheMenusHasHelp(t *testing.T) {
	for _, group := range slices.Concat(staffMenu, registrarMenu("/")) {
		for _, item := range group.Items {
			if helpTopics[item.Text] == "" {
				t.Errorf("%s has no help", item.Text)
			}
		}
	}
}
