package epp

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"cadastre/epp/eppxml"
)

// judge tells for each document whether xmllint accepts it.
func judge(t *testing.T, docs [][]byte) []bool {
	t.Helper()
	schema, err := filepath.Abs(filepath.Join(schemaFolder(t), "all.xsd"))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := exec.LookPath("xmllint"); err != nil {
		t.Skip("SKIPPED: xmllint is not installed (Debian: libxml2-utils)")
	}
	verdicts, dir := make([]bool, len(docs)), t.TempDir()
	const batch = 4000 // keeps the command line below the limit of the system
	for start := 0; start < len(docs); start += batch {
		args := []string{"--nonet", "--noout", "--schema", schema}
		for i := start; i < min(start+batch, len(docs)); i++ {
			name := fmt.Sprintf("%d.xml", i)
			if err := os.WriteFile(filepath.Join(dir, name), docs[i], 0o600); err != nil {
				t.Fatal(err)
			}
			args = append(args, name)
		}
		var stderr bytes.Buffer
		command := exec.Command("xmllint", args...)
		command.Dir, command.Stderr = dir, &stderr
		_ = command.Run() // fails whenever one document does; the lines tell which
		judged := 0
		for line := range strings.Lines(stderr.String()) {
			var i int
			if n, _ := fmt.Sscanf(line, "%d.xml", &i); n == 1 && strings.HasSuffix(line, ".xml validates\n") {
				verdicts[i] = true
				judged++
			} else if strings.HasSuffix(line, ".xml fails to validate\n") {
				judged++
			}
		}
		if judged != len(args)-4 {
			t.Fatalf("xmllint judged %d of %d documents: %.2000s", judged, len(args)-4, stderr.String())
		}
	}
	return verdicts
}

// subject is a declaration that commands use, and how the server reads an element of it.
type subject struct {
	name schemaName
	// frame puts the element where it belongs.
	frame func(e eppxml.Element) []byte
}

// serverCode returns the result code with which the server refuses a frame before it looks at
// what the frame asks for, 0 if it reads it.
func serverCode(frame []byte, extended bool) int {
	request, err := new(eppxml.Decoder).Decode(frame)
	if err != nil {
		refused, _ := (&session{}).undecodable(&call{}, err)
		return refused.code
	}
	if !extended {
		return 0
	}
	all := services{objects: objectURIs, extensions: extensionURIs()}
	if _, err := all.readExtensions(request.Command); err != nil {
		if refused, is := errors.AsType[*refusal](err); is {
			return refused.code
		}
		return codeCommandFailed
	}
	return 0
}

// commandFrameOf puts an object into the command of its name.
func commandFrameOf(e eppxml.Element) []byte {
	command := eppxml.Element{NS: eppxml.NSEPP, Name: e.Name, Children: []eppxml.Element{e}}
	if e.Name == "transfer" {
		command.Attrs = []eppxml.Attr{{Name: "op", Value: "request"}}
	}
	return eppFrame(command)
}

func eppFrame(parts ...eppxml.Element) []byte {
	return eppxml.AppendElement(nil, &eppxml.Element{NS: eppxml.NSEPP, Name: "epp", Children: []eppxml.Element{
		{NS: eppxml.NSEPP, Name: "command", Children: parts}}}, "")
}

// carriers are commands that extensions stand on.
func carriers(t *testing.T) []eppxml.Element {
	t.Helper()
	var out []eppxml.Element
	for _, command := range []string{
		`<check><check xmlns="` + eppxml.NSDomain + `"><name>a.example</name></check></check>`,
		`<info><info xmlns="` + eppxml.NSDomain + `"><name>a.example</name></info></info>`,
		`<create><create xmlns="` + eppxml.NSDomain + `"><name>a.example</name><authInfo><pw/></authInfo></create></create>`,
		`<update><update xmlns="` + eppxml.NSDomain + `"><name>a.example</name></update></update>`,
		`<delete><delete xmlns="` + eppxml.NSDomain + `"><name>a.example</name></delete></delete>`,
		`<renew><renew xmlns="` + eppxml.NSDomain + `"><name>a.example</name><curExpDate>2026-01-15</curExpDate></renew></renew>`,
		`<transfer op="request"><transfer xmlns="` + eppxml.NSDomain + `"><name>a.example</name></transfer></transfer>`,
		`<update><update xmlns="` + eppxml.NSContact + `"><id>abc</id></update></update>`,
		`<create><create xmlns="` + eppxml.NSContact + `"><id>abc</id><postalInfo type="int"><name>A</name><addr><city>B</city><cc>CH</cc></addr></postalInfo>` +
			`<email>a@b.example</email><authInfo><pw/></authInfo></create></create>`,
		`<login><clID>abc</clID><pw>secret</pw><options><version>1.0</version><lang>en</lang></options><svcs><objURI>` + eppxml.NSDomain + `</objURI></svcs></login>`,
	} {
		root, err := eppxml.ParseElement([]byte(`<command xmlns="` + eppxml.NSEPP + `">` + command + `</command>`))
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, root.Children[0])
	}
	return out
}

// subjects are all elements that schemas declare for the commands of what the server offers. The
// table of extensions must have exactly those.
func subjects(t *testing.T, schemas *schemaSet) []subject {
	t.Helper()
	var out []subject
	for name := range schemas.elements {
		if slices.Contains(objectURIs, name.ns) && !strings.HasSuffix(name.local, "Data") {
			out = append(out, subject{name, commandFrameOf})
		}
	}
	for _, offered := range supportedExtensions {
		for name := range schemas.elements {
			if name.ns != offered.uri || strings.HasSuffix(name.local, "Data") {
				continue
			}
			at := slices.IndexFunc(offered.elements, func(e extensionElement) bool { return e.name == name.local })
			if at < 0 {
				t.Errorf("the server does not know %s of %s", name.local, name.ns)
				continue
			}
			out = append(out, subject{name, func(e eppxml.Element) []byte {
				return eppFrame(carrierOf(t, offered.elements[at]), eppxml.Element{NS: eppxml.NSEPP, Name: "extension", Children: []eppxml.Element{e}})
			}})
		}
	}
	for _, uri := range slices.Concat(objectURIs, extensionURIs()) {
		commands := slices.ContainsFunc(out, func(s subject) bool { return s.name.ns == uri })
		// One extension only adds to messages; two name practices and have no schema.
		without := []string{eppxml.NSChangePoll, eppxml.NSUnhandledNamespaces, eppxml.NSSecureAuthInfo}
		if !commands && !slices.Contains(without, uri) {
			t.Errorf("the schemas have no command of %s, which is on offer", uri)
		}
	}
	slices.SortFunc(out, func(a, b subject) int { return strings.Compare(a.name.ns+a.name.local, b.name.ns+b.name.local) })
	return append(out, subject{schemaName{eppxml.NSEPP, "epp"}, func(e eppxml.Element) []byte { return eppxml.AppendElement(nil, &e, "") }})
}

func carrierOf(t *testing.T, element extensionElement) eppxml.Element {
	t.Helper()
	for _, carrier := range carriers(t) {
		request, err := new(eppxml.Decoder).Decode(eppFrame(carrier))
		if err != nil {
			t.Fatal(err)
		}
		if element.on(request.Command.Body) {
			return carrier
		}
	}
	t.Fatalf("nothing carries <%s>", element.name)
	return eppxml.Element{}
}

// TestStoryEveryDeclarationOfTheSchemas makes elements from the declarations of all that commands may
// hold, valid ones and ones with a single thing changed, and compares the server with xmllint.
func TestStoryEveryDeclarationOfTheSchemas(t *testing.T) {
	schemas := readSchemas(t)
	signature, err := eppxml.ParseElement([]byte(`<Signature xmlns="http://www.w3.org/2000/09/xmldsig#"><SignedInfo><CanonicalizationMethod Algorithm="a"/>` +
		`<SignatureMethod Algorithm="b"/><Reference><DigestMethod Algorithm="c"/><DigestValue>AQ==</DigestValue></Reference></SignedInfo><SignatureValue>AQ==</SignatureValue></Signature>`))
	if err != nil {
		t.Fatal(err)
	}
	m := &maker{t: t, schemas: schemas, rng: rand.New(rand.NewPCG(5, 6)), never: []schemaName{
		{eppxml.NSEPP, "greeting"}, {eppxml.NSEPP, "response"},
	}, wildcard: func(parent schemaName) eppxml.Element {
		for _, carrier := range carriers(t) {
			if carrier.Name == parent.local && parent.ns == eppxml.NSEPP {
				return carrier.Children[0]
			}
		}
		return eppxml.Element{NS: eppxml.NSHost, Name: "delete", Children: []eppxml.Element{{NS: eppxml.NSHost, Name: "name", Text: "ab"}}}
	}, sealed: map[schemaName]eppxml.Element{{signature.NS, signature.Name}: signature}} // signatures are for those to judge who verify them
	classes := map[string]int{}
	for _, s := range subjects(t, schemas) {
		t.Run(s.name.local+" of "+s.name.ns, func(t *testing.T) { compareDeclaration(t, m, s, classes) })
	}
	for _, class := range []string{
		"missing", "doubled", "too many", "out of order", "unknown element", "text between elements", "wrong type", "too long or large", "too short or small", "wrong enumeration",
		"extra attribute", "attribute missing", "attribute: wrong type", "attribute: too short or small", "attribute: wrong enumeration",
	} {
		if classes[class] == 0 {
			t.Errorf("no frame was refused for this: %s", class)
		}
	}
	t.Logf("refused by the schemas: %v", classes)
}

func compareDeclaration(t *testing.T, m *maker, s subject, classes map[string]int) {
	var made []*instance
	var docs [][]byte
	for range 150 {
		e := m.make(s.name, m.schemas.elements[s.name])
		made, docs = append(made, e), append(docs, s.frame(e.element()))
	}
	seen := map[string]bool{}
	changes := &mutator{t: t, done: map[string]bool{}}
	for i, accepted := range judge(t, docs) {
		compareFrame(t, s, docs[i], accepted, "as declared")
		if !accepted {
			continue
		}
		for _, path := range made[i].paths() {
			seen[path] = true
		}
		changes.mutate(made[i])
	}
	for _, path := range m.declaredPaths(s.name, m.schemas.elements[s.name], "") {
		if !seen[path] {
			t.Errorf("no valid frame of the corpus has %s", path)
		}
	}
	docs = nil
	for _, change := range changes.out {
		docs = append(docs, s.frame(change.element))
	}
	for i, accepted := range judge(t, docs) {
		change := changes.out[i]
		compareFrame(t, s, docs[i], accepted, change.path+": "+change.class)
		if accepted != change.valid {
			t.Errorf("%s: %s: the validator accepts: %v\n%s", change.path, change.class, accepted, docs[i])
		}
		if !accepted {
			classes[change.class]++
		}
	}
}

func compareFrame(t *testing.T, s subject, frame []byte, accepted bool, what string) {
	t.Helper()
	code := serverCode(frame, s.name.ns != eppxml.NSEPP)
	if code == codeUnimplementedExtension && bytes.HasPrefix(frame, []byte(`<epp xmlns="`+eppxml.NSEPP+`"><extension>`)) {
		return // the schema has room for extensions of the protocol itself, and the server offers none
	}
	if s.name.ns == eppxml.NSContact && code == 0 && (what == "/update/add: missing" || what == "/update/rem: missing") {
		return // common clients always send both elements
	}
	if accepted != (code == 0) {
		t.Errorf("%s: the validator accepts: %v, the server answers %d\n%s", what, accepted, code, frame)
	} else if code != 0 && code != codeSyntaxError {
		t.Errorf("%s: refused with %d\n%s", what, code, frame)
	}
}
