package console

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"cadastre/registry"
	"cadastre/registry/policy/document"
)

// This file puts the program's messages into a clerk's words. Refusals, findings and remarks are
// written once, for the command line and for EPP. The template "message" shows them without what
// only those readers need. What users have written is never rewritten: a subtitle, hint, cell, note
// or warning is shown as it is unless it is marked as a message, and a message keeps what it quotes.

var (
	citation  = regexp.MustCompile(` \((RFC|ISO) \d[^()]*\)`)
	standard  = regexp.MustCompile(`\bRFC \d+( section \d+(\.\d+)*)?`)
	manual    = regexp.MustCompile(`\bdocs/(?:[\w-]+/)*([\w-]+)\.md\b`)
	timestamp = regexp.MustCompile(`(such as )?"?\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z"?`)
	// commandStart has the parenthesis or the word before a command, a colon, the opening quote, and
	// the program's name.
	commandStart = regexp.MustCompile("(?:^|(\\()|(\\(see|\\b(?:[Rr]uns?|[Ss]ee|use|with|to))?(:)? ([\"`]?))(cadastre) [a-z]")
	commandWord  = regexp.MustCompile("^ ?('[^']*'|[^\\s;()\"`]+)")
	// settingKey also has what marks a key as a place in a document: a line number, a quote or a value.
	settingKey = regexp.MustCompile(`(\d: |")?\b([a-z]+\.)*[a-z]+(_[a-z]+)+\b( =)?`)
	// quotation also has the word before it, if that is one with which a message brings in a command.
	quotation = regexp.MustCompile(`(\b(?:[Rr]uns?|[Ss]ee|with) )?("(?:[^"\\]|\\.)*"|“[^”]*”)`)
	// flagText has a flag's name, and the number or placeholder behind it.
	flagText = regexp.MustCompile(`\B--([a-z][a-z-]*)(?:[ =](\d+|[A-Z]{2,})\b)?`)
)

// jargon replaces the terms of protocols. A longer phrase stands before a shorter one within it.
var jargon = strings.NewReplacer(
	"the authorisation information is not that of the object", "the transfer code is wrong",
	"The authorisation information is not that of the object", "The transfer code is wrong",
	"authorisation information", "transfer code", " (authInfo)", "",
	"is not one of ISO 3166-1, in upper case", "is not known: it is two capital letters, such as NL or GB",
	" a ROID", " a registry ID", " ROID", " registry ID",
	"ledger row", "entry",
	"Want ", "Give ", ": want ", ": give ",
)

// wordsAfterCommands are the words with which a sentence goes on behind a command.
var wordsAfterCommands = []string{
	"again", "also", "and", "first", "for", "has", "if", "in", "is", "lists", "on",
	"or", "replaces", "says", "shows", "takes", "then", "there", "to", "which", "with", "writes",
}

// commandPages names the page that does what a command does. The first command that fits counts.
var commandPages = [][2]string{
	{"abuse", "Abuse reports"}, {"api token", "API tokens"}, {"approval list", "Approvals"}, {"approval refuse", "Approvals"}, {"audit", "Audit log"},
	{"billing assign", "Bank payments"}, {"billing divide", "Bank payments"}, {"billing payments", "Bank payments"}, {"billing unassign", "Bank payments"},
	{"billing request", "Payment requests"}, {"billing requests", "Payment requests"}, {"billing invoices", "Invoices"},
	{"billing details", "Registrars"}, {"billing reverse", "Ledger"}, {"billing resume", "Billing"}, {"billing status", "Billing"},
	{"case", "Cases"}, {"cluster members", "Cluster"}, {"contact erase", "Erasure"}, {"contact", "Contacts"}, {"disclosure", "Data requests"},
	{"domain", "Domains"}, {"history", "Audit log"}, {"launch", "Launch"}, {"mail list", "Mail"}, {"maintenance", "Maintenance"},
	{"outbox resume", "Webhooks"}, {"periods", "After a restore"}, {"lost", "After a restore"}, {"person", "People"}, {"plan", "Plans, undo"}, {"portal list", "Applications"},
	{"premium", "TLDs"}, {"registrar", "Registrars"}, {"secret", "Secrets"}, {"status", "Cluster"}, {"tld list", "TLDs"}, {"tld show", "TLDs"},
	{"surge list", "Surges of changes"}, {"token", "Allocation tokens"}, {"webhook", "Webhooks"},
}

// settingLabels returns the labels of a TLD's settings by their keys.
func settingLabels() map[string]string {
	labels := map[string]string{}
	for _, e := range document.Entries(document.Default("example", []registry.ApexServer{{}})) {
		labels[e.Key] = e.Label
	}
	return labels
}

// plainMessage is the data for the template "message". Lines are the commands, flags and keys that
// the message had, which are folded away below Text.
type plainMessage struct {
	Text  string
	Lines []string
}

// inPlainWords rewrites a message of the program. Times are given in the time zone.
func (z timeZone) inPlainWords(text string) plainMessage {
	text, quoted := hideQuoted(text)
	text = standard.ReplaceAllString(citation.ReplaceAllString(text, ""), "the standard")
	text = z.withReadableTimes(manual.ReplaceAllString(text, "the manual’s page “$1”"))
	var m plainMessage
	for {
		at := commandStart.FindStringSubmatchIndex(text)
		if at == nil {
			break
		}
		part := func(n int) string { return text[max(0, at[2*n]):max(0, at[2*n+1])] }
		lead, hasColon, quote := part(1)+part(2), part(3) != "", part(4)
		line := commandAt(text[at[10]:])
		before, after := text[:at[0]], strings.TrimPrefix(text[at[10]+len(line):], quote)
		m.addText(before)
		m.Lines = append(m.Lines, line)
		if rest, isAside := strings.CutPrefix(after, ")"); isAside && strings.HasPrefix(lead, "(") {
			m.Text, text = strings.TrimSuffix(m.Text, " "), rest
			continue
		}
		place := leadToPlace(lead, hasColon, m.Text == "") + m.placeOf(line)
		m.Text, text = m.Text+strings.Replace(place, "with the page", "on the page", 1), after
	}
	m.addText(text)
	m.Text = quoted.Replace(m.Text)
	for i, line := range m.Lines {
		m.Lines[i] = quoted.Replace(line)
	}
	return m
}

// hideQuoted replaces the values that a message quotes by marks, and returns what puts them back.
// It leaves a command to which the message refers, and a value that is only a time.
func hideQuoted(text string) (string, *strings.Replacer) {
	var pairs []string
	text = quotation.ReplaceAllStringFunc(text, func(found string) string {
		parts := quotation.FindStringSubmatch(found)
		lead, value := parts[1], parts[2]
		if (lead != "" && strings.HasPrefix(value, `"cadastre `)) || timestamp.FindString(value) == value {
			return found
		}
		mark := "\"\x00" + strconv.Itoa(len(pairs)) + "\x00\""
		pairs = append(pairs, mark, value)
		return lead + mark
	})
	return text, strings.NewReplacer(pairs...)
}

// withReadableTimes rewrites the times in a text that was made for the command line.
func (z timeZone) withReadableTimes(text string) string {
	return timestamp.ReplaceAllStringFunc(text, func(found string) string {
		at, _ := time.Parse(time.RFC3339, strings.Trim(found, `"`)) // an example of what to write stays, since the zero time gives no text
		return cmp.Or(z.minute(at), found)
	})
}

// commandAt returns the command with which a text begins.
func commandAt(text string) (line string) {
	for {
		found := commandWord.FindStringSubmatch(text[len(line):])
		if found == nil || slices.Contains(wordsAfterCommands, strings.TrimRight(found[1], ".,:")) {
			return line
		}
		word := strings.TrimRight(found[0], ".,:")
		line += word
		if word != found[0] {
			return line
		}
	}
}

// leadToPlace returns the words that stand before a place, given those that stood before a command.
func leadToPlace(lead string, hasColon, isFirst bool) string {
	switch {
	case lead == "(":
		return "(see "
	case lead != "":
		return strings.NewReplacer("run", "use", "Run", "Use").Replace(lead) + " "
	case hasColon:
		return ": use "
	case isFirst:
		return "Use "
	default:
		return " "
	}
}

// placeOf says where the last of the lines is carried out: on a page, or else by the line itself.
func (m *plainMessage) placeOf(line string) string {
	for _, known := range commandPages {
		if strings.HasPrefix(line+" ", "cadastre "+known[0]+" ") {
			return "the page “" + known[1] + "”"
		}
	}
	return m.lastLine("command")
}

func (m *plainMessage) lastLine(kind string) string {
	if len(m.Lines) == 1 {
		return "the " + kind + " below"
	}
	return "the " + kind + " in line " + strconv.Itoa(len(m.Lines)) + " below"
}

// addText adds a text that has no command. Its flags and the keys of settings go to the lines.
func (m *plainMessage) addText(text string) {
	text = settingKey.ReplaceAllStringFunc(text, func(key string) string {
		label := settingLabels()[key]
		if label == "" {
			return key
		}
		m.Lines = append(m.Lines, key)
		return "“" + label + "”"
	})
	m.Text += flagText.ReplaceAllStringFunc(jargon.Replace(text), func(flag string) string {
		m.Lines = append(m.Lines, flag)
		return m.lastLine("option")
	})
}

// withLabels replaces each flag in a message by the label of the form's field, or of the choice,
// that has the flag's name. It leaves a message alone from its first command on.
func withLabels(text string, fields []field) string {
	text, quoted := hideQuoted(text)
	end := len(text)
	if at := commandStart.FindStringIndex(text); at != nil {
		end = at[0]
	}
	return quoted.Replace(flagText.ReplaceAllStringFunc(text[:end], func(flag string) string {
		parts := flagText.FindStringSubmatch(flag)
		label := labelOf(fields, parts[1])
		if label == "" {
			return flag
		}
		if _, err := strconv.Atoi(parts[2]); err == nil {
			return parts[2] + " under “" + label + "”"
		}
		return "“" + label + "”"
	}) + text[end:])
}

func labelOf(fields []field, name string) (label string) {
	for _, f := range fields {
		if f.Name == name && f.Label != "" {
			return f.Label
		}
		if at := slices.IndexFunc(f.Options, func(o option) bool { return o.Value == name }); at >= 0 {
			label = cmp.Or(label, f.Options[at].Label)
		}
	}
	return label
}

// useLabels makes the messages of a form speak of its fields instead of flags.
func (page *changePage) useLabels() {
	fields := slices.Concat(page.Early, page.Late)
	page.Problem = withLabels(page.Problem, fields)
	for _, shown := range [][]field{page.Early, page.Late, page.Wrong} {
		for i := range shown {
			shown[i].Problem = withLabels(shown[i].Problem, fields)
		}
	}
	if page.Plan == nil {
		return
	}
	for _, texts := range [][]string{page.Plan.Notes, page.Plan.Warnings} {
		for i, text := range texts {
			if page.Plan.IsMessage(text) {
				texts[i] = withLabels(text, fields)
				page.Plan.asMessages(texts[i])
			}
		}
	}
}

// asMessages marks texts for the plan's notes or warnings as messages of the program, and returns them.
func (p *plan) asMessages(texts ...string) []string {
	p.messages = append(p.messages, texts...)
	return texts
}

// IsMessage reports whether a note or a warning is a message of the program.
func (p *plan) IsMessage(text string) bool { return slices.Contains(p.messages, text) }

// longText is the data for the template "long text". Rest is folded away behind Start.
type longText struct{ Start, Rest string }

// foldLong divides a text that is too long for the cell of a table. It cuts behind the last
// sentence that fits, or else between two words.
func foldLong(text string) longText {
	const mostShown, leastShown, leastFolded = 140, 30, 60
	if utf8.RuneCountInString(text) < mostShown+leastFolded {
		return longText{Start: text}
	}
	start := string([]rune(text)[:mostShown])
	for _, gap := range []string{". ", "; ", " "} {
		if at := strings.LastIndex(start, gap); at >= leastShown {
			return longText{text[:at+len(gap)-1], text[at+len(gap):]}
		}
	}
	return longText{start, text[len(start):]}
}
