package migration

import (
	"encoding/xml"
	"fmt"
	"strings"
	"time"

	"cadastre/escrow"
	"cadastre/registry"
)

// maxObjectDepth limits how deeply the elements of an object may be nested. It is twice the depth
// that the schemas have.
const maxObjectDepth = 10

// xmlObject is an object of the XML model while it is read.
type xmlObject struct {
	*record
	// values are the texts collected so far for the current DS record, key or host attribute.
	values []string
	// form is the type, "int" or "loc", of the postal address that is being read. addresses counts
	// the postal addresses.
	form      string
	addresses int
}

func (x *document) object(e *xml.StartElement, r *record) error {
	if err := x.element(&xmlObject{record: r}, e, "", 0); err != nil {
		return err
	}
	x.found(r)
	return nil
}

// element reads the rest of the element e, whose start tag has been read, into the object.
func (x *document) element(o *xmlObject, e *xml.StartElement, parent string, depth int) error {
	if depth > maxObjectDepth {
		return fmt.Errorf("the elements of an object lie more than %d deep", maxObjectDepth)
	}
	if schemaName(e.Name.Space) == "" {
		return x.passOver(e)
	}
	o.begin(e, parent)
	for x.text = x.text[:0]; ; {
		token, err := x.tokens.next()
		if err != nil {
			return err
		}
		switch token := token.(type) {
		case xml.StartElement:
			if err := x.element(o, &token, e.Name.Local, depth+1); err != nil {
				return err
			}
			x.text = x.text[:0]
		case xml.CharData:
			x.text = append(x.text, token...)
		case xml.ProcInst:
			if field, value, found := extra(token); found {
				o.set(field, value)
			}
		case xml.EndElement:
			o.end(e, parent, string(x.text))
			return nil
		}
	}
}

func (o *xmlObject) begin(e *xml.StartElement, parent string) {
	switch name := e.Name.Local; {
	case name == "keyData" && parent == "dsData":
		o.values = append(o.values, keyMark)
	case name == "postalInfo":
		o.form = attribute(e, "type")
		o.addresses++
	case name == "disclose" && o.kind() == registry.KindContact:
		ensure(&o.Contact.Disclose).Flag = o.flag("disclose", attribute(e, "flag"))
	}
}

// end handles the end of an element. It stores the elements whose meaning depends on their parent,
// and passes the others to leaf.
func (o *xmlObject) end(e *xml.StartElement, parent, text string) {
	name := e.Name.Local
	switch parent {
	case "dsData", "keyData", "hostAttr":
		o.values = append(o.values, printable(text))
	case "postalInfo", "addr":
		if o.kind() == registry.KindContact {
			o.setPostal(elementField(name), o.form, printable(text))
		} else if o.addresses == 1 { // a registrar has only one address in this registry
			o.set(elementField(name), text)
		}
	case "disclose":
		if d := o.GetContact().GetDisclose(); d != nil {
			d.Fields = append(d.Fields, strings.TrimSuffix(name+"."+attribute(e, "type"), "."))
		}
	case "whoisInfo":
		if name == "name" {
			o.set("whois_server", text)
		}
	case "trnData":
		o.set(transferElementField(name), text)
	default:
		o.leaf(e, text)
	}
}

func (o *xmlObject) leaf(e *xml.StartElement, text string) {
	switch name := e.Name.Local; name {
	case "dsData", "keyData", "hostAttr":
		o.set(elementField(name), strings.Join(o.values, " "))
		o.values = o.values[:0]
	case "status":
		o.set("statuses", attribute(e, "s"))
		o.set("state", text) // of a registrar
	case "rgpStatus":
		period := attribute(e, "s")
		end := strings.TrimPrefix(strings.TrimSpace(text), escrow.EndDate)
		if _, err := time.Parse(time.RFC3339, end); err == nil { // the text may be any remark
			period += " until " + end
		}
		o.set("grace", period)
	case "contact":
		o.addContact(attribute(e, "type"), text)
	case "voice", "fax":
		o.set(name, text)
		o.set(name+"_extension", attribute(e, "x"))
	case "nameState":
		o.Statuses = []string{printable(text)}
	default:
		o.set(elementField(name), text)
	}
}

func (r *record) addContact(role, id string) {
	if r.kind() == registry.KindDomain && !r.set("contact_"+strings.ToLower(role), id) {
		r.fail("the type of a contact", role, "admin, tech or billing")
	}
}

// elementField translates the name of an XML element into the name of a field for record.set. Some
// elements have the field's name already.
func elementField(element string) string {
	switch element {
	case "aName":
		return "name"
	case "clID":
		return "sponsor"
	case "crRr":
		return "creator"
	case "upRr":
		return "updater"
	case "crDate":
		return "created_at"
	case "upDate":
		return "updated_at"
	case "exDate":
		return "expires_at"
	case "trDate":
		return "transferred_at"
	case "idnTableId":
		return "idn"
	case "hostObj":
		return "name_servers"
	case "hostAttr":
		return "host_attributes"
	case "dsData":
		return "ds"
	case "keyData":
		return "key"
	case "maxSigLife":
		return "max_sig_life_seconds"
	case "addr":
		return "addresses"
	case "org":
		return "organization"
	case "sp":
		return "state_province"
	case "pc":
		return "postal_code"
	case "cc":
		return "country_code"
	case "gurid":
		return "iana_id"
	default:
		return element
	}
}

func transferElementField(element string) string {
	switch element {
	case "trStatus":
		return "transfer_status"
	case "reRr":
		return "transfer_requester"
	case "reDate":
		return "transfer_requested_at"
	case "acRr":
		return "transfer_losing"
	case "acDate":
		return "transfer_act_at"
	case "exDate":
		return "transfer_expires_at"
	default:
		return elementField(element)
	}
}
