package console

import (
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"
)

func TestMessagesAreInAClerksWords(t *testing.T) {
	zone := timeZone{time.FixedZone("east", 3600)}
	for _, c := range [][]string{ // the message, what is shown, and the folded lines
		{"Nothing is special here.", "Nothing is special here."},
		{"A label is empty (RFC 1035 section 2.3.1).", "A label is empty."},
		{`Not done: the authorisation information is not that of the object.`, "Not done: the transfer code is wrong."},
		{"Want the day on which the bank booked it.", "Give the day on which the bank booked it."},
		{`It is 2027-01-05T23:22:01Z ("2027-01-01T00:00:00.5Z").`, "It is 6 Jan 2027, 00:22 (1 Jan 2027, 01:00)."},
		{"Write a time such as 2027-01-31T00:00:00Z.", "Write a time such as 2027-01-31T00:00:00Z."},
		{"No contact ever had this id or ROID.", "No contact ever had this id or registry ID."},
		{`There is one; change it with: cadastre webhook set ("shop").`, `There is one; change it on the page “Webhooks” ("shop").`, "cadastre webhook set"},
		{"No such request; see: cadastre billing requests.", "No such request; see the page “Payment requests”.", "cadastre billing requests"},
		{"To undo that, run: cadastre billing unassign 5.", "To undo that, use the page “Bank payments”.", "cadastre billing unassign 5"},
		{"Add it first: cadastre premium load", "Add it first: use the page “TLDs”", "cadastre premium load"},
		{`Add it with "cadastre case open", or choose another id.`, "Add it on the page “Cases”, or choose another id.", "cadastre case open"},
		{"Run cadastre check on another node.", "Use the command below on another node.", "cadastre check"},
		{"cadastre key roll example --emergency", "Use the command below", "cadastre key roll example --emergency"},
		{"They need an address (see: cadastre billing details).", "They need an address.", "cadastre billing details"},
		{
			"give the parent the DS record (cadastre key ds example); when it has it: cadastre key ds-seen example 7",
			"give the parent the DS record; when it has it: use the command in line 2 below", "cadastre key ds example", "cadastre key ds-seen example 7",
		},
		{"Allocate it with --reserved, or reject it.", "Allocate it with the option below, or reject it.", "--reserved"},
		{"It differs from RFC 3915; see docs/operators/dns.md.", "It differs from the standard; see the manual’s page “dns”."},
		{"Raise max_name_servers first.", "Raise “Maximum name servers” first.", "max_name_servers"},
		{`policy:12: max_name_servers is wrong; write max_name_servers = 2.`, `policy:12: max_name_servers is wrong; write max_name_servers = 2.`},
		{"xn--bcher-kva.example and a--b.example are taken.", "xn--bcher-kva.example and a--b.example are taken."},
		{`It is taken ("cadastre shop").`, `It is taken ("cadastre shop").`},
		{`The date "Want --now, RFC 12" is wrong (RFC 3339).`, `The date "Want --now, RFC 12" is wrong.`},
		{`No such name ("a \" cadastre domain b (RFC 1)").`, `No such name ("a \" cadastre domain b (RFC 1)").`},
		{"The case “docs/a.md --b” is closed; use --c.", "The case “docs/a.md --b” is closed; use the option below.", "--c"},
		{"The name my-cadastre is taken.", "The name my-cadastre is taken."},
	} {
		if got := zone.inPlainWords(c[0]); got.Text != c[1] || !slices.Equal(got.Lines, c[2:]) {
			t.Errorf("%s\n got %q %q\nwant %q %q", c[0], got.Text, got.Lines, c[1], c[2:])
		}
	}
}

func TestFlagsBecomeTheLabelsOfTheForm(t *testing.T) {
	fields := []field{{Name: "differs-from", Label: "Other entry"}, {Name: "scope", Label: "What", Options: []option{{"former", "Only former values"}}}}
	for text, want := range map[string]string{
		"book it with --differs-from 12.":      "book it with 12 under “Other entry”.",
		"to keep the contact, use --former":    "to keep the contact, use “Only former values”",
		`not known ("--former")`:               `not known ("--former")`,
		"use --now":                            "use --now",
		"run: cadastre contact erase --former": "run: cadastre contact erase --former",
	} {
		if got := withLabels(text, fields); got != want {
			t.Errorf("%q became %q, want %q", text, got, want)
		}
	}
}

func TestLongTextIsFoldedBehindASentence(t *testing.T) {
	const first = "The books may lack the payment for this name."
	rest := strings.Repeat("More words follow here, ", 10)
	if got := foldLong(first + " " + rest); got != (longText{first, rest}) {
		t.Errorf("got %q", got)
	}
	if got := foldLong(first); got != (longText{Start: first}) {
		t.Errorf("got %q", got)
	}
}

func FuzzPlainWords(f *testing.F) {
	f.Add(`see: "cadastre a (cadastre b) --c 1, run cadastre d 'e f' at 2027-01-05T23:22:01Z (RFC 1)`)
	f.Add(strings.Repeat("é", 300))
	f.Fuzz(func(t *testing.T, text string) {
		for _, line := range (timeZone{}).inPlainWords(text).Lines {
			if !strings.HasPrefix(line, "cadastre") && !strings.HasPrefix(line, "--") && settingLabels()[line] == "" {
				t.Errorf("%q is folded away", line)
			}
		}
		if !utf8.ValidString(text) {
			return
		}
		if folded := foldLong(text); folded.Start+folded.Rest != text && folded.Start+" "+folded.Rest != text {
			t.Errorf("%q has lost something of %q", folded, text)
		}
	})
}
