package migration

import (
	"bufio"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"cadastre/escrow"
	"cadastre/escrow/rdecsv"
	"cadastre/internal/timetext"
	"cadastre/registry"
)

const (
	// readBytes is the size of the read buffer.
	readBytes = 64 << 10
	// maxUnknownKinds limits how many different unknown elements are reported.
	maxUnknownKinds = 100
)

// document is the XML of a deposit while it is read.
type document struct {
	*importer
	deposit *deposit
	tokens  *xmlTokens
	at      *record
	unknown map[string]bool
	text    []byte
}

func (m *importer) readXML(d *deposit, in io.Reader) error {
	x := &document{importer: m, deposit: d, at: m.place(d.file, d.number), unknown: map[string]bool{}}
	x.tokens = readTokens(transform.NewReader(bufio.NewReaderSize(in, readBytes), unicode.BOMOverride(encoding.Nop.NewDecoder())))
	defer x.tokens.close()
	if err := x.children(x.root); !errors.Is(err, io.EOF) {
		return fmt.Errorf("line %d: %w", x.tokens.line, err)
	}
	return nil
}

// children calls fn for each child of the element that is open, up to that element's end. fn must
// read the child to its end.
func (x *document) children(fn func(*xml.StartElement) error) error {
	for x.failed() == nil {
		x.tokens.beginObject()
		token, err := x.tokens.next()
		if err != nil {
			return err
		}
		switch token := token.(type) {
		case xml.StartElement:
			x.at.line = x.tokens.line
			if err := fn(&token); err != nil {
				return err
			}
		case xml.ProcInst:
			x.deposit.takeExtra(token)
		case xml.EndElement:
			return nil
		}
	}
	return x.failed()
}

func attribute(e *xml.StartElement, name string) string {
	for _, a := range e.Attr {
		if a.Name.Local == name && a.Name.Space == "" {
			return strings.TrimSpace(a.Value)
		}
	}
	return ""
}

// schemaName returns the short name of one of the IETF's namespaces, such as rdeDomain; "" for
// others.
func schemaName(uri string) string {
	if rest, found := strings.CutPrefix(uri, "urn:ietf:params:xml:ns:"); found {
		name, _, _ := strings.Cut(rest, "-")
		return name
	}
	return ""
}

// schemaKind returns the kind of the objects in a schema of the XML or the CSV model, or 0 if the
// schema has no objects to import.
func schemaKind(schema string) registry.ObjectKind {
	switch schema {
	case "rdeDomain", "csvDomain":
		return registry.KindDomain
	case "rdeHost", "csvHost":
		return registry.KindHost
	case "rdeContact", "csvContact":
		return registry.KindContact
	case "rdeRegistrar", "csvRegistrar":
		return registry.KindRegistrar
	case "rdeNNDN", "csvNNDN":
		return kindReserved
	default:
		return 0
	}
}

func (x *document) root(e *xml.StartElement) error {
	d := x.deposit
	if schemaName(e.Name.Space) != "rde" || e.Name.Local != "deposit" || d.kind != "" {
		return fmt.Errorf("found <%s> where a document has its one <rde:deposit> (RFC 8909 section 5.1)", e.Name.Local)
	}
	d.kind, d.id, d.prevID = attribute(e, "type"), attribute(e, "id"), attribute(e, "prevId")
	d.resend = (&record{}).number("resend", attribute(e, "resend")) // 0 if there is none
	if d.kind != "FULL" && d.kind != "DIFF" && d.kind != "INCR" {
		return fmt.Errorf("the type %q is none of FULL, DIFF and INCR", d.kind)
	}
	return x.children(func(e *xml.StartElement) error {
		switch e.Name.Local {
		case "watermark":
			var text string
			err := x.tokens.decode(&text, e)
			// after an error the watermark is zero, which readOne reports
			d.watermark, _ = timetext.ParseLayout(strings.TrimSpace(text), time.DateOnly, time.UTC)
			return err
		case "deletes":
			return x.children(func(e *xml.StartElement) error { return x.item(e, roleDeletion) })
		case "contents":
			return x.children(func(e *xml.StartElement) error { return x.item(e, roleObject) })
		default:
			return x.tokens.skip(e)
		}
	})
}

// item reads a child of the deletions or of the contents.
func (x *document) item(e *xml.StartElement, as role) error {
	schema := schemaName(e.Name.Space)
	switch kind := schemaKind(schema); {
	case schema == "rdeHeader":
		return x.header(e)
	case schema == "rdeIDN" || schema == "csvIDN" || schema == "rdePolicy":
		// in this registry, the TLD's policy defines these
		return x.tokens.skip(e)
	case schema == "rdeEppParams":
		return x.patterns()
	case kind == 0:
		return x.passOver(e)
	case strings.HasPrefix(schema, "csv"):
		return x.children(func(e *xml.StartElement) error {
			table := &csvTable{kind: kind, role: as}
			if x.deposit.tables = append(x.deposit.tables, table); len(x.deposit.tables) > rdecsv.MaxFiles {
				return fmt.Errorf("it defines more than %d tables", rdecsv.MaxFiles)
			}
			return x.tokens.decode(table, e)
		})
	case as == roleDeletion:
		return x.children(func(e *xml.StartElement) error { return x.object(e, x.at.sibling(kind, "", as)) })
	default:
		return x.object(e, x.at.sibling(kind, "", as))
	}
}

// passOver skips an element that has no equivalent in this registry. It reports the loss once for
// each name of an element.
func (x *document) passOver(e *xml.StartElement) error {
	if name := "<" + e.Name.Local + "> of " + e.Name.Space; !x.unknown[name] && len(x.unknown) < maxUnknownKinds {
		x.unknown[name] = true
		x.loseNamed(lossElements, nil, "%s, from line %d on: the elements %s are not taken over", x.deposit.file, x.at.line, name)
	}
	return x.tokens.skip(e)
}

func (x *document) header(e *xml.StartElement) error {
	var header struct {
		TLD    string `xml:"tld"`
		Counts []struct {
			URI       string `xml:"uri,attr"`
			RCDN      string `xml:"rcdn,attr"`
			Registrar string `xml:"registrarId,attr"`
			Objects   int    `xml:",chardata"`
		} `xml:"count"`
	}
	if err := x.tokens.decode(&header, e); err != nil {
		return err
	}
	x.deposit.tld = canonicalName(strings.TrimPrefix(printable(header.TLD), "."))
	isTotal := map[registry.ObjectKind]bool{}
	registrars := map[string]bool{}
	for _, count := range header.Counts {
		if schemaKind(schemaName(strings.TrimSpace(count.URI))) == registry.KindDomain {
			registrars[printable(count.Registrar)] = true
		}
		switch kind := schemaKind(schemaName(strings.TrimSpace(count.URI))); {
		case count.RCDN == "" && count.Registrar == "":
			x.deposit.counted[kind] = count.Objects
			isTotal[kind] = true
		case !isTotal[kind]:
			x.deposit.counted[kind] += count.Objects
		}
	}
	for id := range registrars {
		// the header counts all domains for one registrar (RFC 9022 section 5.9)
		if len(registrars) == 1 && id != "" && !x.deposit.isOurs {
			x.deposit.scope = escrow.ScopeRegistrar + byIANAID + id
		}
	}
	return nil
}
