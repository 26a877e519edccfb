package migration

import (
	"encoding/xml"
	"slices"
	"strings"

	"cadastre/escrow/rdecsv"
	"cadastre/registry"
)

// csvTable is the definition of a table in the CSV model (RFC 9022 section 4.6.2).
type csvTable struct {
	kind      registry.ObjectKind
	role      role
	Name      string `xml:"name,attr"`
	Separator string `xml:"sep,attr"`
	Fields    struct {
		All []csvField `xml:",any"`
	} `xml:"fields"`
	Files []rdecsv.File `xml:"files>file"`
}

type csvField struct {
	XMLName xml.Name
	IsLoc   bool `xml:"isLoc,attr"`
	// element is its name in the XML model, prefixed with "other" if it names an object of another
	// kind.
	element string
}

func (m *importer) readCSVTables(d *deposit) error {
	parts := strings.Fields("domainContacts domainStatuses domainNameServers domainNameServersAddresses dnssec domainTransfer " +
		"hostStatuses hostAddresses contactStatuses contactPostal contactTransfer contactDisclose")
	for _, t := range d.tables {
		switch {
		case slices.Contains([]string{"domain", "host", "contact", "registrar", "NNDN"}, t.Name):
		case slices.Contains(parts, t.Name) && t.role == roleObject:
			t.role = rolePart
		default:
			m.lose(nil, "%s: the table %q is not taken over", d.file, t.Name)
			continue
		}
		m.nameFields(d, t)
		for _, file := range t.Files {
			file.Name = strings.TrimSpace(file.Name)
			if err := m.readCSVFile(d, t, &file); err != nil && m.failed() == nil {
				m.obstruct("%s: its file %s: %v", d.file, file.Name, err)
			}
		}
	}
	return m.failed()
}

func (m *importer) nameFields(d *deposit, t *csvTable) {
	for i := range t.Fields.All {
		f := &t.Fields.All[i]
		schema := schemaName(f.XMLName.Space)
		name := strings.TrimPrefix(f.XMLName.Local, "f")
		switch kind := schemaKind(schema); {
		case schema == "" || name == "" || name == "Custom":
			m.lose(nil, "%s: column %d of the table %q, <%s>, is not taken over", d.file, i+1, t.Name, f.XMLName.Local)
		case kind != 0 && kind != t.kind && t.kind != registry.KindRegistrar, name == "Roid" && t.Name == "domainNameServers":
			f.element = "other" + name
		default:
			f.element = strings.ToLower(name[:1]) + name[1:]
		}
	}
}

func (m *importer) readCSVFile(d *deposit, t *csvTable, file *rdecsv.File) error {
	f, err := d.files.Open(file.Name)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }() // only read
	at := m.place(file.Name, d.number)
	return file.Rows(f, t.Separator, len(t.Fields.All), func(values []string, line int) error {
		at.line = line
		m.csvRow(csvRow{t, values}, at.sibling(t.kind, "", t.role))
		return m.failed()
	})
}
