package tldcmd

import (
	"io"
	"strings"
	"testing"

	"cadastre/cmd/cadastre/cli"
)

func TestPremiumFiles(t *testing.T) {
	// Each holds gold at 500.00 and 80.00 for a restore, and silver at 1500.00 and 80.00.
	for name, text := range map[string]string{
		"clean":                "# a comment\ngold,tier-1,500.00,500.00,80.00\nsilver,tier-2,1500.00,1500.00,80.00\n",
		"spaces":               "gold, tier-1, 500, 500 ,80\n silver,tier-2,1500,1500,80 \n\n\n",
		"byte-order mark":      "\xef\xbb\xbfgold,tier-1,500.00,500.00,80.00\r\nsilver,tier-2,1500.00,1500.00,80.00\r\n",
		"quoted":               "\"gold\",\"tier-1\",\"500.00\",\"500.00\",\"80.00\"\n\"silver\",\"tier-2\",\"1,500.00\",\"1,500.00\",\"80.00\"\n",
		"a German spreadsheet": "Label;Class;Create;Renew;Restore\ngold;tier-1;500,00;500,00;80,00\nsilver;tier-2;1.500,00;1.500,00;80,00\n;;;;\n",
		"tabs":                 "gold\ttier-1\t500.00\t500.00\t80.00\nsilver\ttier-2\t1 500.00\t1\u00a0500,00\t80.00\n",
		"an empty cell":        "label\tclass\tlast_year\tcreate\trenew\trestore\ttransfer\ngold\ttier-1\t9\t500\t500\t80\t1\nsilver\ttier-2\t\t1500\t1500\t80\t1\n",
		"sep=":                 "sep=;\ngold;tier-1;500;500;80\nsilver;tier-2;1500;1500;80\n",
		"other order":          "restore price,name,class,renewal,registration\n80,gold,tier-1,500,500\n80,silver,tier-2,1500,1500\n",
		"whole names":          "Gold.Example.,tier-1,500,500,80,,\nSILVER.EXAMPLE,tier-2,1500,1500,80,,\n",
	} {
		a := &cli.App{Stderr: io.Discard, Stdin: strings.NewReader(text)}
		names, err := readPremiumFile(a, "-", "example", "EUR")
		if err != nil || len(names) != 2 {
			t.Errorf("%s: %v, %v", name, names, err)
			continue
		}
		for i, want := range []struct {
			label, class string
			price        int64
		}{{"gold", "tier-1", 500_00}, {"silver", "tier-2", 1500_00}} {
			if n := names[i]; n.GetLabel() != want.label || n.GetClass() != want.class || n.GetCreatePriceMinor() != want.price || n.GetRenewPriceMinor() != want.price || n.GetRestorePriceMinor() != 80_00 {
				t.Errorf("%s: %v, want %v", name, n, want)
			}
		}
	}
	for name, test := range map[string]struct{ text, want string }{
		"few values":       {"gold,tier-1,1,1\n", "a line is: label,class,create,renew,restore"},
		"many values":      {"gold,tier-1,1,1,1,1\n", "line 1: the row has 6 values"},
		"price":            {"ok,x,1,1,1\ngold,tier-1,1;0,1,1\n", "line 2"},
		"1.234 of what":    {"gold;x;1.234;1;1\n", `"1.234" is no amount of money`},
		"dot":              {"a.b,tier-1,1,1,1\n", "not a label in lower case"},
		"class":            {"gold,,1,1,1\n", "needs a price class"},
		"nothing":          {"# only this\n", "names no label"},
		"twice":            {"# prices\nsilver,a,1,1,1\ngold,a,1,1,1\nGOLD.example,a,2,2,2\n", `"gold" in line 3 and in line 4`},
		"unknown headings": {"name,class,price,price,price\ngold,a,1,1,1\n", `line 1: the headings name no column "create"`},
		"Latin 1":          {"b\xfccher,a,1,1,1\n", "line 1 is not text in UTF-8"},
	} {
		a := &cli.App{Stderr: io.Discard, Stdin: strings.NewReader(test.text)}
		if names, err := readPremiumFile(a, "-", "example", "EUR"); err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s: %v, %v; want %q", name, names, err, test.want)
		}
	}
}

func TestLabelFiles(t *testing.T) {
	for name, text := range map[string]string{
		"clean":       "# a comment\n\ncity\nmayor\nxn--bcher-kva\n",
		"by hand":     " City \r\nMAYOR.example\r\nBücher\r\n",
		"decomposed":  "city\nmayor\nbu\u0308cher\n",
		"twice":       "city\nmayor\nBÜCHER\nMayor\nxn--bcher-kva\n",
		"spreadsheet": "\xef\xbb\xbfLabel;Why\ncity;town\nmayor;\nbücher;books\n;;\n",
	} {
		a := &cli.App{Stderr: io.Discard, Stdin: strings.NewReader(text)}
		if labels, err := readLabelFile(a, "-", "example"); err != nil || strings.Join(labels, " ") != "city mayor xn--bcher-kva" {
			t.Errorf("%s: %q, %v", name, labels, err)
		}
	}
	a := &cli.App{Stderr: io.Discard, Stdin: strings.NewReader("name\nlabel\n")}
	if labels, err := readLabelFile(a, "-", "example"); err != nil || strings.Join(labels, " ") != "name label" {
		t.Errorf("words that could be headings: %q, %v", labels, err)
	}
	for text, want := range map[string]string{"": "names no label", "city\na b\n": "line 2", "city, mayor\n": "line 1: the row has 2 values", "city\nmayor.other\n": "line 2"} {
		a := &cli.App{Stderr: io.Discard, Stdin: strings.NewReader(text)}
		if labels, err := readLabelFile(a, "-", "example"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %q, %v; want %q", text, labels, err, want)
		}
	}
}
