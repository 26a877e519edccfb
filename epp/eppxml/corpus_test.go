package eppxml

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// validator returns a function that tells for each document whether a schema validator accepts it.
func validator(t *testing.T) func(docs [][]byte) []bool {
	t.Helper()
	dir := os.Getenv("CADASTRE_XSD")
	if dir == "" {
		dir = filepath.Join("..", "..", "..", "shared", "xsd")
	}
	schema, err := filepath.Abs(filepath.Join(dir, "all.xsd"))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(schema); err != nil {
		t.Skip("SKIPPED: this checkout lacks the EPP schemas (../shared/xsd, or CADASTRE_XSD)")
	}
	xmllint, err := exec.LookPath("xmllint")
	if err != nil {
		t.Skip("SKIPPED: xmllint is not installed (Debian: libxml2-utils)")
	}
	return func(docs [][]byte) []bool {
		t.Helper()
		work := t.TempDir()
		verdicts := make([]bool, len(docs))
		const batch = 4000 // keeps the command line below the limit of the system
		for start := 0; start < len(docs); start += batch {
			part := docs[start:min(start+batch, len(docs))]
			args := []string{"--nonet", "--noout", "--schema", schema}
			for i, doc := range part {
				name := fmt.Sprintf("%d.xml", start+i)
				if err := os.WriteFile(filepath.Join(work, name), doc, 0o600); err != nil {
					t.Fatal(err)
				}
				args = append(args, name)
			}
			cmd := exec.Command(xmllint, args...)
			cmd.Dir = work
			var stderr bytes.Buffer
			cmd.Stderr = &stderr
			_ = cmd.Run() // fails whenever one document does; the lines below tell which
			seen := 0
			for line := range strings.Lines(stderr.String()) {
				var i int
				if rest, ok := strings.CutSuffix(strings.TrimSpace(line), ".xml validates"); ok {
					if _, err := fmt.Sscanf(rest, "%d", &i); err == nil {
						verdicts[i] = true
						seen++
					}
				} else if strings.Contains(line, ".xml fails to validate") {
					seen++
				}
			}
			if seen == 0 {
				t.Fatalf("xmllint judged no document: %s", stderr.String())
			}
		}
		return verdicts
	}
}

// texts replace the text of an element or the value of an attribute, one at a time.
var texts = []string{
	"", " ", "x", "ab", "abc", " abc ", "a  b", "a\tb\nc", "\u00e9\u00e9", strings.Repeat("x", 16), strings.Repeat("x", 17),
	strings.Repeat("\u00e9", 16), strings.Repeat("y", 32), strings.Repeat("x", 45), strings.Repeat("x", 46), strings.Repeat("x", 64),
	strings.Repeat("x", 65), strings.Repeat("\u20ac", 255), strings.Repeat("x", 256), "0", "1", "99", "100", "+1", "-1", "01", "1.0", " 1 ",
	"true", "false", "TRUE", "y", "v4", "v6", "v5", "all", "int", "loc", "en", "en-US", "e1", "englishlong", "de-", "+1.5", "+1.", "+1234.5", "+1.123456789012345",
	"US", "USA", "2020-02-29", "2021-02-29", "2020-13-01", "2020-1-01", "0000-01-01", "2020-01-01Z", "2020-01-01+14:00", "2020-01-01+14:01",
	"-2020-01-01", "12020-01-01", "2020-01-01T00:00:00Z", "P1Y", "-PT1.5S", "P1M1Y", "PT", "A-B", "A_1-B", "A-_", "A.B-C", "AB", "A-B-C", "\u00e9-B", "A+-$", "-B", "A-123456789",
	"ok", "clientHold", "linked", "inactive", "request", "req", "ack", "admin", "urn:x", "http://[::1]/", "http://a b", "%zz", "%41", "::", "a:b", "1:b", "http://x:y/", "\u00fc", "a#b#c", "a<b", "a&b]",
}

// nodesOf lists an element and all elements below it that a schema of the core judges: not what wildcards hold.
func nodesOf(e *Element) []*Element {
	out := []*Element{e}
	switch e.Name {
	case "extension", "ext":
		return out
	}
	for i := range e.Children {
		out = append(out, nodesOf(&e.Children[i])...)
	}
	return out
}

func cloneElement(e Element) Element {
	e.Attrs = append([]Attr(nil), e.Attrs...)
	kids := make([]Element, 0, len(e.Children))
	for _, c := range e.Children {
		kids = append(kids, cloneElement(c))
	}
	e.Children = kids
	return e
}

// mutants changes one thing at a time in every element of a frame.
func mutants(t *testing.T, frame []byte) [][]byte {
	t.Helper()
	tree, perr := parseTree(frame, limits{frameBytes: MaxFrame, tokens: MaxTokens})
	if perr != nil {
		t.Fatal(perr)
	}
	base := tree.element(0)
	var out [][]byte
	mutate := func(i int, change func(e *Element)) {
		root := cloneElement(base)
		change(nodesOf(&root)[i])
		out = append(out, AppendElement(nil, &root, ""))
	}
	for i, n := range nodesOf(&base) {
		mutate(i, func(e *Element) { e.Name += "x" })
		mutate(i, func(e *Element) { e.NS = "urn:example:none" })
		mutate(i, func(e *Element) { e.NS = "" })
		mutate(i, func(e *Element) { e.Attrs = append(e.Attrs, Attr{Name: "bogus", Value: "1"}) })
		mutate(i, func(e *Element) { e.Attrs = append(e.Attrs, Attr{NS: nsXML, Name: "lang", Value: "en"}) })
		mutate(i, func(e *Element) { e.Attrs = append(e.Attrs, Attr{NS: nsXSI, Name: "schemaLocation", Value: "urn:a b"}) })
		mutate(i, func(e *Element) { e.Attrs = append(e.Attrs, Attr{Name: "lang", Value: "en"}) })
		mutate(i, func(e *Element) { e.Children = append(e.Children, Element{NS: e.NS, Name: "bogus"}) })
		for a := range n.Attrs {
			mutate(i, func(e *Element) { e.Attrs = append(e.Attrs[:a], e.Attrs[a+1:]...) })
			for _, s := range texts {
				mutate(i, func(e *Element) { e.Attrs[a].Value = s })
			}
		}
		for k := range n.Children {
			mutate(i, func(e *Element) { e.Children = append(e.Children[:k], e.Children[k+1:]...) })
			mutate(i, func(e *Element) { e.Children = append(e.Children, e.Children[k]) })
			mutate(i, func(e *Element) {
				e.Children = append(e.Children[:k+1], append([]Element{e.Children[k]}, e.Children[k+1:]...)...)
			})
			if k > 0 {
				mutate(i, func(e *Element) { e.Children[k], e.Children[k-1] = e.Children[k-1], e.Children[k] })
			}
		}
		if len(n.Children) > 0 {
			mutate(i, func(e *Element) { e.Children = nil })
			mutate(i, func(e *Element) { e.Text = "stray" })
			mutate(i, func(e *Element) { e.Text = " \n" })
			mutate(i, func(e *Element) { e.Children = repeat(e.Children, 12) })
			continue
		}
		for _, s := range texts {
			mutate(i, func(e *Element) { e.Text = s })
		}
	}
	return out
}

func repeat(in []Element, times int) []Element {
	var out []Element
	for _, e := range in {
		for range times {
			out = append(out, e)
		}
	}
	return out
}

// damage changes single bytes, so that well-formedness is compared too.
func damage(rng *rand.Rand, frame []byte, times int) [][]byte {
	var out [][]byte
	root := bytes.Index(frame, []byte("<epp"))
	for range times {
		b := append([]byte(nil), frame...)
		at := root + rng.IntN(len(b)-root)
		switch rng.IntN(3) {
		case 0:
			b = append(b[:at], b[at+1:]...)
		case 1:
			const chars = "<>&;'\"/ =:!-]a\x01\xff"
			b[at] = chars[rng.IntN(len(chars))]
		case 2:
			pieces := []string{"<", ">", "&amp;", "&#65;", "&#x0;", "&bad;", "<!-- c -->", "<!-- -- -->", "<![CDATA[x]]>", "]]>", "</a>", "<a/>", " ", "<?p i?>", "<?p"}
			p := pieces[rng.IntN(len(pieces))]
			b = append(b[:at], append([]byte(p), b[at:]...)...)
		}
		out = append(out, b)
	}
	return out
}

func TestStorySchemaComparison(t *testing.T) {
	validate := validator(t)
	rng := rand.New(rand.NewPCG(1, 2))
	emptyContactChange := regexp.MustCompile(`<((\w+:)?update) xmlns(:\w+)?="urn:ietf:params:xml:ns:contact-1.0".*<(\w+:)?(add|rem)\s*(/>|></)`)
	paddedPeriod := regexp.MustCompile(`<(\w+:)?(period|flags|protocol|alg)\b[^>]*>(\s+\d+\s*|\s*\d+\s+)</`)
	var docs [][]byte
	for _, r := range sampleRequests() {
		frame := AppendRequest(nil, r)
		docs = append(docs, frame)
		docs = append(docs, mutants(t, frame)...)
		if r.Command != nil && r.Command.Extensions != nil {
			// What a wildcard holds is not judged here, so it is not damaged either.
			frame = AppendCommand(nil, &Command{Body: r.Command.Body, ClTRID: r.Command.ClTRID})
		}
		docs = append(docs, damage(rng, frame, 60)...)
	}
	for _, s := range handWritten {
		docs = append(docs, []byte(s))
	}
	verdicts := validate(docs)
	accepted, wrong := 0, 0
	padded, base64 := 0, 0
	for i, doc := range docs {
		_, err := Decode(doc)
		if verdicts[i] {
			accepted++
		}
		if (err == nil) == verdicts[i] {
			continue
		}
		if err == nil && paddedPeriod.Match(doc) {
			padded++ // xmllint does not collapse white space around bounded integers, as XML Schema part 2 section 4.3.6 has it
			continue
		}
		if err == nil && emptyContactChange.Match(doc) {
			continue // common clients always send both elements
		}
		if refused, ok := errors.AsType[*Error](err); ok && refused.Element == "pubKey" && refused.Value != "" {
			base64++ // xmllint skips characters that base64 does not have, unlike XML Schema part 2 section 3.2.16
			continue
		}
		if wrong++; wrong <= 40 {
			t.Errorf("validator accepts: %v, Decode: %v\n%s", verdicts[i], err, doc)
		}
	}
	t.Logf("%d frames, of which the validator accepts %d; %d disagreements; padded numbers: %d; odd base64: %d",
		len(docs), accepted, wrong, padded, base64)
	if accepted < 200 || len(docs)-accepted < 1000 {
		t.Errorf("corpus is lopsided: %d of %d valid", accepted, len(docs))
	}
}

// handWritten are frames in forms that the encoder does not produce.
var handWritten = []string{
	"\uFEFF<?xml version='1.0' encoding='utf-8'?>\r\n<!-- c --><e:epp xmlns:e='" + NSEPP + "'><e:hello/></e:epp><!-- d -->\n",
	`<?xml version="1.0"?><?a?><epp xmlns="` + NSEPP + `"><?b c?><hello/><?xml-stylesheet href="x"?></epp><?d ? > ?>`,
	`<epp xmlns="` + NSEPP + `"><command><poll op="req"><?x?></poll><clTRID>AB<?x y?>C</clTRID></command></epp>`,
	`<epp xmlns="` + NSEPP + `"><?xml version="1.0"?><hello/></epp>`,
	inUTF16(`<?xml version="1.0" encoding="UTF-16"?><epp xmlns="`+NSEPP+`"><command><logout/><clTRID>`+"\u00fc\u66f8\U0001F4DA"+`</clTRID></command></epp>`, binary.LittleEndian),
	inUTF16(`<epp xmlns="`+NSEPP+`"><hello/></epp>`, binary.BigEndian),
	`<epp xmlns="` + NSEPP + `"><hello a="b">text<b xmlns="urn:q"/></hello></epp>`,
	`<epp xmlns="` + NSEPP + `" xmlns:xsi="` + nsXSI + `" xsi:schemaLocation="` + NSEPP + ` epp-1.0.xsd"><command><logout> x </logout></command></epp>`,
	`<epp xmlns="` + NSEPP + `"><command><poll op="req"> </poll></command></epp>`,
	`<epp xmlns="` + NSEPP + `"><command><poll op="req"><!-- c --></poll></command></epp>`,
	`<epp xmlns="` + NSEPP + `"><command><poll op=" req "></poll><clTRID> A  B </clTRID></command></epp>`,
	`<epp xmlns="` + NSEPP + `"><command><poll op="r&#x65;q"/><clTRID>A<![CDATA[BC]]><!-- -->D</clTRID></command></epp>`,
	`<epp xmlns="` + NSEPP + `"><command><info><info xmlns="` + NSDomain + `"><name>a&amp;b</name></info></info></command></epp>`,
	`<epp xmlns="` + NSEPP + `"><command><info><d:info xmlns:d="` + NSDomain + `"><e:name xmlns:e="` + NSDomain + `">ab</e:name></d:info></info></command></epp>`,
	`<epp xmlns="` + NSEPP + `"><command><info><d:info xmlns:d="` + NSHost + `"><d:name xmlns:d="` + NSDomain + `">ab</d:name></d:info></info></command></epp>`,
	`<epp xmlns="` + NSEPP + `"><command><info><d:info xmlns:d="` + NSDomain + `"><d:name>ab</d:name>&#32;</d:info></info></command></epp>`,
	`<epp xmlns="` + NSEPP + `"><command><info><c:info xmlns:c="` + NSContact + `"><c:id>abc</c:id><c:authInfo><c:ext><d:delete xmlns:d="` + NSDomain + `"><d:name>x</d:name></d:delete></c:ext></c:authInfo></c:info></info></command></epp>`,
	`<epp xmlns="` + NSEPP + `"><command><info><c:info xmlns:c="` + NSContact + `"><c:id>abc</c:id><c:authInfo><c:ext/></c:authInfo></c:info></info></command></epp>`,
	`<epp xmlns="` + NSEPP + `"><command><info><c:info xmlns:c="` + NSContact + `"><c:id>abc</c:id><c:authInfo/></c:info></info></command></epp>`,
	`<epp xmlns="` + NSEPP + `"><command><update><d:update xmlns:d="` + NSDomain + `"><d:name>ab</d:name><d:chg><d:authInfo><d:null>x</d:null></d:authInfo></d:chg></d:update></update></command></epp>`,
	`<epp xmlns="` + NSEPP + `"><command/></epp>`,
	`<epp xmlns="` + NSEPP + `"/>`,
	`<epp xmlns="` + NSEPP + `"><hello/><hello/></epp>`,
	`<epp xmlns="` + NSEPP + `"><hello/></epp><epp/>`,
	`<epp xmlns="urn:ietf:params:xml:ns:epp-1.1"><hello/></epp>`,
	`<epp><hello/></epp>`,
}
