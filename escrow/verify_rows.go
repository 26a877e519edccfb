package escrow

import (
	"cmp"
	"encoding/json"
	"encoding/xml"
	"strings"

	"cadastre/internal/linesort"
)

// csvRow is a row of the CSV model while it is sorted.
type csvRow struct {
	Kind         kind
	Table, Place string
	IsObject     bool
	Values       map[string]string
}

// joinRows assembles each object from its rows, in the form of the XML model, so that the same
// checks apply to both models.
func (v *verifier) joinRows(rows *linesort.Sorter) error {
	var parts []csvRow
	last := ""
	size := 0
	end := func() {
		if len(parts) > 0 {
			v.find("INVALID_CSV", "%s belongs to no %s of the deposit", parts[0].Place, parts[0].Kind.element())
		}
		parts = nil
		size = 0
	}
	err := rows.Each(func(key []byte, line string) error {
		var row csvRow
		if err := json.Unmarshal([]byte(line), &row); err != nil {
			return err
		}
		if object := string(key[:len(key)-1]); object != last {
			end()
			last = object
		}
		switch size += len(line); {
		case row.IsObject:
			v.objectOfRows(row, parts)
			parts = nil
		case size > maxObjectBytes:
			v.find("INVALID_CSV", "%s: its object is too large to be a registry object", row.Place)
		default:
			parts = append(parts, row)
		}
		return v.err
	})
	end()
	return err
}

func (v *verifier) objectOfRows(row csvRow, parts []csvRow) {
	v.report.Objects[row.Kind.csvURI()]++
	e := row.element(row.Kind.element(), "name aName id roid registrant clID crRr upRr crDate exDate email gurid url idnTableId")
	if row.Kind == kindIDN {
		e = row.element(e.name, "url").with("id", row.Values["fIdnTableId"])
	}
	e.space = row.Kind.uri()
	// Tables may name a sponsor by its IANA number.
	if number := row.Values["otherGurid"]; number != "" && e.one("clID") == "" {
		e.children = append(e.children, &element{name: "clID", text: "IANA " + number})
	}
	if number := row.Values["fGurid"]; number != "" {
		v.record("registrar", "IANA "+number, alias)
	}
	if row.Kind == kindHost {
		v.record("host", e.one("roid"), alias)
	}
	for _, part := range parts {
		e.children = append(e.children, part.child())
	}
	v.meaning(e, v.describe(e))
}

// element builds an element from the row. children is a list of names separated by spaces; each
// becomes a child if the row has a value in the corresponding field.
func (r csvRow) element(name, children string) *element {
	e := &element{name: name}
	for child := range strings.FieldsSeq(children) {
		if text := r.Values["f"+strings.ToUpper(child[:1])+child[1:]]; text != "" {
			e.children = append(e.children, &element{name: child, text: text})
		}
	}
	return e
}

// child returns the element that a row adds to its object. The element has only the values that are
// checked.
func (r csvRow) child() *element {
	switch r.Table {
	case "domainStatuses", "hostStatuses", "contactStatuses":
		return (&element{name: "status"}).with("s", r.Values["fStatus"])
	case "domainContacts":
		return &element{name: "contact", text: r.Values["otherId"]}
	case "domainNameServers":
		return &element{name: "ns", children: []*element{{name: "hostObj", text: cmp.Or(r.Values["otherName"], r.Values["fRoid"])}}}
	case "domainNameServersAddresses":
		return &element{name: "ns", children: []*element{{name: "hostAttr"}}}
	case "domainTransfer", "contactTransfer":
		return r.element("trnData", "reRr acRr")
	case "hostAddresses":
		return (&element{name: "addr", text: r.Values["fAddr"]}).with("ip", r.Values["fAddrVersion"])
	case "contactPostal":
		return (&element{name: "postalInfo", children: []*element{r.element("addr", "cc")}}).with("type", r.Values["fPostalType"])
	default:
		return &element{name: r.Table}
	}
}

func (e *element) with(attribute, value string) *element {
	e.attributes = append(e.attributes, xml.Attr{Name: xml.Name{Local: attribute}, Value: value})
	return e
}
