package migration

import (
	"strings"

	"cadastre/registry"
)

// csvRow is a row of a table in the CSV model.
type csvRow struct {
	table  *csvTable
	values []string
}

// join returns the values of some fields, with spaces between.
func (row csvRow) join(elements ...string) string {
	var words []string
	for _, element := range elements {
		for i, f := range row.table.Fields.All {
			if f.element == element {
				words = append(words, printable(row.values[i]))
			}
		}
	}
	return strings.TrimSpace(strings.Join(words, " "))
}

func (m *importer) csvRow(row csvRow, r *record) {
	for i := range row.values {
		if value := printable(row.values[i]); value != "" {
			row.take(r, &row.table.Fields.All[i], value)
		}
	}
	switch row.table.Name {
	case "dnssec":
		ds := row.join("keyTag", "dsAlg", "digestType", "digest")
		key := row.join("flags", "protocol", "keyAlg", "pubKey")
		if ds != "" && key != "" {
			ds = ds + " " + keyMark + " " + key
			key = ""
		}
		r.set("ds", ds)
		r.set("key", key)
	case "domainNameServers":
		r.Roid = row.join("otherRoid")
		if r.GetRoid() != "" && r.GetDomain() != nil && len(r.GetDomain().GetNameServers()) == 0 {
			r.role = roleMention
			m.keep(m.byROID.add(r.GetRoid(), r))
			return
		}
		r.Roid = ""
	}
	m.found(r)
}

func (row csvRow) take(r *record, f *csvField, value string) {
	switch f.element {
	case "status":
		r.set("statuses", value)
		r.set("state", value) // of a registrar
	case "rgpStatus":
		r.set("grace", value)
	case "nameState":
		r.Statuses = []string{value}
	case "voiceExt", "faxExt":
		r.set(strings.TrimSuffix(f.element, "Ext")+"_extension", value)
	case "otherId":
		r.addContact(row.join("contactType"), value)
	case "otherName":
		r.set("host_attributes", row.join("otherName", "otherAddr"))
	case "otherGurid":
		if r.GetSponsor() == "" {
			r.Sponsor = byIANAID + value
		}
	case "name", "org", "street", "city", "sp", "pc", "cc":
		field := elementField(f.element)
		if r.kind() == registry.KindContact && (f.IsLoc || row.join("postalType") == "loc") {
			field += "_loc"
		}
		r.set(field, value)
	default:
		if field, found := strings.CutPrefix(f.element, "disclose"); found && r.kind() == registry.KindContact {
			r.disclose(strings.ToLower(field), r.flag(f.element, value))
		} else if strings.HasSuffix(row.table.Name, "Transfer") {
			r.set(transferElementField(f.element), value)
		} else {
			r.set(elementField(f.element), value)
		}
	}
}

// disclose stores the value of one disclosure column, such as flag, email or nameloc.
func (r *record) disclose(field string, isSet bool) {
	d := ensure(&r.Contact.Disclose)
	for _, form := range []string{"int", "loc"} {
		if name, found := strings.CutSuffix(field, form); found {
			field = name + "." + form
		}
	}
	if field == "flag" {
		d.Flag = isSet
	} else if isSet {
		d.Fields = append(d.Fields, field)
	}
}
