package rowfile_test

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"pgregory.net/rapid"

	"cadastre/internal/rowfile"
)

type rows interface {
	Next() ([]string, int, error)
}

// readAll returns the rows as "a|b", and a row that does not fit as its error, with " / " between.
func readAll(r rows, err error) string {
	var all []string
	for err == nil {
		var cells []string
		cells, _, err = r.Next()
		if bad, is := errors.AsType[*rowfile.RowError](err); is {
			all, err = append(all, bad.Error()), nil
		} else if err == nil {
			all = append(all, strings.Join(cells, "|"))
		}
	}
	if !errors.Is(err, io.EOF) {
		all = append(all, err.Error())
	}
	return strings.Join(all, " / ")
}

func newTable(text string) (*rowfile.Table, error) {
	return rowfile.NewTable(strings.NewReader(text), func(headings []string) int {
		return slices.IndexFunc(headings, func(heading string) bool { return strings.EqualFold(heading, "id") })
	})
}

func TestOrdinaryTablesReadLikeCleanOnes(t *testing.T) {
	for name, text := range map[string]string{
		"clean":                   "id,org,city\na,,Brno\nb,Alfa,\n",
		"no last line end":        "id,org,city\na,,Brno\nb,Alfa,",
		"semicolons":              "id;org;city\na;;Brno\nb;Alfa;\n",
		"tabs":                    "id\torg\tcity\na\t\tBrno\nb\tAlfa\t\n",
		"bars":                    "id | org | city\na |  | Brno\nb | Alfa |\n",
		"quoted":                  `"id", "org", "city"` + "\n" + `"a", "" , "Brno"` + "\n" + `"b","Alfa",""`,
		"quoted with tabs":        "\"id\"\t\"org\"\t\"city\"\n\"a\"\t\"\"\t\"Brno\"\n\"b\"\t\"Alfa\"\t\n",
		"title":                   "Contacts, by id; March\nExported:,2027-03-01,\n,,\nID,Org,City\na,,Brno\nb,Alfa,\n",
		"named separator":         "sep=;\nid;org;city\na;;Brno\nb;Alfa;\n",
		"empty rows":              "\n\nid,org,city\n\na,,Brno\n,,\n,\n  \nb,Alfa,\n,,,,\n",
		"comments":                strings.Repeat("# a long \"preface\n", 50) + "id,org,city\n# one, \"two\na,,Brno\n# padded,,\nb,Alfa,\n",
		"empty columns":           "id,org,city,,\na,,Brno,,\nb,Alfa,\n",
		"a separator after a row": "id,org,city\na,,Brno,\nb,Alfa,,\n",
		"two files joined":        "id,org,city\na,,Brno\n\ufeffID,org,city\nb,Alfa,\n",
		"invisible space":         "id,org,city\na\u00a0,,\u200bBrno\nb,Alfa,\n",
	} {
		if got := readAll(newTable(text)); got != "a||Brno / b|Alfa|" {
			t.Errorf("%s: %s", name, got)
		}
	}
}

func TestTablesLoseNoRow(t *testing.T) {
	for name, tt := range map[string]struct{ text, want string }{
		"cut off":              {"id,org,city\na,Al", "line 2: the row has 2 values under 3 headings"},
		"unquoted separator":   {"id,org,city\na,Alfa, Inc.,Brno\nb,,\n", "line 2: the row has 4 values under 3 headings"},
		"and an empty end":     {"id,org,city\na,,\nb,Alfa, Inc.,\n", "a|| / line 3: the row has 4 values"},
		"value without a head": {"id,org,\na,Alfa,x\n", "line 2: the row has 3 values under 2 headings"},
		"hash in a value":      {"street,id\n# 12-01 Road,a\n", "# 12-01 Road|a"},
		"hash and cut off":     {"street,id,city\n# 12-01 Road,a", "line 2: the row has 2 values"},
		"hash in a heading":    {"#,id\n1,a\n", "1|a"},
		"row above headings":   {"a,Alfa,Brno\nid,org,city\n", "line 1 looks like a row"},
		"open quote":           {"id,org\na,\"Alfa\nb,Beta\n", `a mark within it is written "" / b|Beta`},
		"backslash and quote":  {`id,org` + "\n" + `a,"F \"Alfa\""`, "line 2: cell 2 begins with a quotation mark"},
		"quotes within":        {"id\torg\na\tFirma \"Alfa\" s.r.o.\n", `a|Firma "Alfa" s.r.o.`},
		"quotes first":         {"id\torg\na\t\"Alfa\" s.r.o.\n", `a|"Alfa" s.r.o.`},
		"quotes in two rows":   {"id\torg\tcity\na\t\"Alfa\tBrno\nb\tPipe 2\"\tWien\n", `a|"Alfa|Brno / b|Pipe 2"|Wien`},
		"two lines in a cell":  {"id\tstreet\na\t\"Weg 1\n# 2\"\nb\n", "a|Weg 1\n# 2 / line 4: the row has 1 values"},
		"endless line":         {"id\n" + strings.Repeat("x", rowfile.MaxRowBytes+1), "line 2 has more than"},
		"no headings":          {"a,b\n", rowfile.ErrNoHeadings.Error()},
	} {
		if got := readAll(newTable(tt.text)); !strings.Contains(got, tt.want) {
			t.Errorf("%s:\n got %s\nwant %s", name, got, tt.want)
		}
	}
}

func TestLists(t *testing.T) {
	names := []rowfile.Column{{Name: "name", Others: []string{"domain"}}, {Name: "auth", IsOptional: true}}
	labels := []rowfile.Column{{Name: "label", Others: []string{"name", "domain", "domainname"}, IsWord: true}}
	for _, tt := range []struct {
		columns           []rowfile.Column
		text, want, notes string
	}{
		{names, "ticket\tdomain\timitates\n17\ta.xx\tshop.xx\n\tb.xx\tbank.xx\n", "a.xx| / b.xx|", `f: these columns are not used: "ticket", "imitates".`},
		{names, "ticket,domain,empty\n#17,a.xx,\n", "a.xx|", `f: these columns are not used: "ticket".`},
		{names, "name,auth\n#a.xx,1\nb.xx,2\n", "b.xx|2", ""},
		{names, "Domain\na.xx\n", "a.xx|", ""},
		{names, "Names to renew\n\nDomain\na.xx\n", "a.xx|", ""},
		{names, "# a list, name\na.xx\nb.xx;p,w\n", "a.xx| / b.xx|p,w", ""},
		{names, "a.xx,p;w\n", "a.xx|p;w", ""},
		{names, "name,Name\na.xx,b.xx\n", `line 1: two columns have the heading "name": rename one`, ""},
		{labels, "Domain\ncity\n", "city", `f: "Domain" in line 1 is taken as the heading; if it is a label too, repeat it below.`},
		{labels, "domain\ncity.xx\n", "city.xx", `f: "domain" in line 1 is taken as the heading; if it is a label too, repeat it below.`},
		{labels, "domain\ncity\n", "domain / city", `f: "domain" in line 1 is taken as a label; if it is the heading, write "label" there.`},
		{labels, "city\nDomain\nlabel\n", "city / Domain / label", ""},
		{labels, "Domain name\nDomain\n", "Domain", ""},
	} {
		r, err := rowfile.NewReader(strings.NewReader(tt.text), tt.columns)
		if got := readAll(r, err); got != tt.want {
			t.Errorf("%q:\n got %s\nwant %s", tt.text, got, tt.want)
		}
		if err == nil && strings.Join(r.Notes("f"), " ") != tt.notes {
			t.Errorf("%q: the notes are %q, want %s", tt.text, r.Notes("f"), tt.notes)
		}
	}
}

// TestWhatWasWrittenIsRead has encoding/csv write tables of awkward values.
func TestWhatWasWrittenIsRead(t *testing.T) {
	cell := rapid.Map(rapid.StringOfN(rapid.SampledFrom([]rune("aü\"\n ,;|#\\")), 0, 6, -1), strings.TrimSpace)
	rapid.Check(t, func(t *rapid.T) {
		var text strings.Builder
		out, width := csv.NewWriter(&text), rapid.IntRange(1, 3).Draw(t, "width")
		out.Comma = rapid.SampledFrom([]rune(",;\t|")).Draw(t, "separator")
		table, want := [][]string{[]string{"id", "b", "c", "d"}[:width+1]}, []string{}
		for i, cells := range rapid.SliceOf(rapid.SliceOfN(cell, width, width)).Draw(t, "rows") {
			table = append(table, append([]string{fmt.Sprint(i)}, cells...))
			want = append(want, strings.Join(table[i+1], "|"))
		}
		if err := out.WriteAll(table); err != nil {
			t.Fatal(err)
		}
		if got := readAll(newTable(text.String())); got != strings.Join(want, " / ") {
			t.Fatalf("%q:\n got %q\nwant %q", text.String(), got, want)
		}
	})
}

// FuzzRows holds the strict reader against encoding/csv, and the others to their own promises.
func FuzzRows(f *testing.F) {
	f.Add("id,b\n1,\"x\"\"\ny\"\n\n2, z\n")
	f.Add("Title\n# c\nid\tb\n\"1\t2\n3\"\t4\n")
	f.Fuzz(func(t *testing.T, text string) {
		table, err := newTable(text)
		for last := 0; err == nil; {
			var cells []string
			var line int
			if cells, line, err = table.Next(); err == nil && (len(cells) != len(table.Headings) || line <= last) {
				t.Fatalf("line %d after %d has %q under %q", line, last, cells, table.Headings)
			}
			if _, is := errors.AsType[*rowfile.RowError](err); is {
				err = nil
			}
			last = line
		}
		readAll(rowfile.NewReader(strings.NewReader(text), []rowfile.Column{{Name: "id", IsWord: true}, {Name: "b", IsAmount: true, IsOptional: true}}))
		if !utf8.ValidString(text) || strings.ContainsFunc(text, func(c rune) bool { return (c != '\n' && c < ' ') || c > '~' }) {
			return // encoding/csv trims every kind of space
		}
		peer := csv.NewReader(strings.NewReader(text))
		peer.FieldsPerRecord, peer.TrimLeadingSpace = 2, true
		want, wantErr := peer.ReadAll()
		var got [][]string
		err = rowfile.EachRow(strings.NewReader(text), ',', 2, func(cells []string, _ int) error {
			got = append(got, cells)
			return nil
		})
		if (err == nil) != (wantErr == nil) || (err == nil && !slices.EqualFunc(got, want, slices.Equal)) {
			t.Fatalf("got %q, %v; encoding/csv gives %q, %v", got, err, want, wantErr)
		}
	})
}

func TestUnitsOfAmountsAreNotIgnored(t *testing.T) {
	for heading, want := range map[string]string{"Price": "[]", "Price (USD)": "are not converted", "Price (cents)": "another unit", "Price (EUR '000)": "another unit"} {
		r, err := rowfile.NewReader(strings.NewReader("name;"+heading+"\na;100\n"), []rowfile.Column{{Name: "name"}, {Name: "price", IsAmount: true}})
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(r.Notes("list"))
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %q", heading, got, want)
		}
	}
}
