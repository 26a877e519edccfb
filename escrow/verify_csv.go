package escrow

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"cadastre/escrow/rdecsv"
	"cadastre/internal/linesort"
)

// maxColumns limits the number of columns in a table. The widest table in RFC 9022 has about
// twenty.
const maxColumns = 200

// csvTable is the definition of a table in the CSV model (RFC 9022 section 4.6.2).
type csvTable struct {
	kind            kind
	name, separator string
	isDeletion      bool
	columns         []csvColumn
	files           []rdecsv.File
}

type csvColumn struct {
	// name is the field's name, with "other" in place of its "f" if it belongs to another kind of
	// object; "" for an extension's.
	name, field string
	isRequired  bool
	allows      func(string) bool
}

// csvTables returns the names of a kind's tables, and the name of the field that joins them. The
// first table is the one with a row for each object.
func (k kind) csvTables() (names []string, key string) {
	return strings.Fields([kinds]string{
		"domain domainContacts domainStatuses domainNameServers domainNameServersAddresses dnssec domainTransfer", "host hostStatuses hostAddresses",
		"contact contactStatuses contactPostal contactTransfer contactDisclose", "registrar", "idnLanguage", "NNDN",
	}[k]), [kinds]string{"fName", "fRoid", "fId", "fId", "fIdnTableId", "fAName"}[k]
}

// csvFields restates the types of the CSV model's fields in the notation of schemaTypes. A field
// that is not listed is optional text. Statuses are checked later, with their object.
const csvFields = " fName:1..255 fAName:1..255 fUName:1..255? fOriginalName:1..255? fRoid:roid fId:3..16 fRegistrant:3..16? fGurid:positive?" +
	" fClID:3..16 fCrRr:3..16? fCrID:3..16? fUpRr:3..16? fUpID:3..16? fReRr:3..16 fReID:3..16? fAcRr:3..16 fAcID:3..16?" +
	" fCrDate:time? fUpDate:time? fExDate:time? fTrDate:time? fReDate:time fAcDate:time fLang:language? fStatus:text" +
	" fTrStatus:" + transferStatuses + " fRgpStatus:" + rgpStatuses + "? fContactType:admin|billing|tech fNameState:nameState" +
	" fMaxSigLife:positive? fKeyTag:uint16 fDsAlg:uint8 fDigestType:uint8 fDigest:hex fFlags:uint16 fProtocol:uint8 fKeyAlg:uint8 fPubKey:base64" +
	" fAddr:ip? fAddrVersion:v4|v6? fVoice:e164? fFax:e164? fEmail:1.. fPostalType:int|loc fOrg:0..255? fStreet:0..255? fCity:1..255" +
	" fSp:0..255? fPc:0..16? fCc:2..2 fDiscloseFlag:0|1|true|false? fMirroringNS:0|1|true|false?"

func newCSVColumn(k kind, field *element) csvColumn {
	c := csvColumn{field: field.name}
	of := "text?"
	switch {
	case field.space == k.csvURI() || field.space == prefixNamespace("rdeCsv"):
		c.name = field.name
	case isCSV(field.space):
		c.name = "other" + strings.TrimPrefix(field.name, "f")
	}
	if _, rest, found := strings.Cut(csvFields, " "+field.name+":"); found && c.name != "" {
		of, _, _ = strings.Cut(rest, " ")
	}
	if k == kindRegistrar && c.name == "fStatus" {
		of = "ok|readonly|terminated?"
	}
	p := newPart(schemaTypes(), c.name, of)
	c.isRequired = p.min > 0
	c.allows = p.shape.text
	if said := field.attribute("isRequired"); said != "" {
		c.isRequired = said == "true" || said == "1"
	}
	return c
}

// csv records the definitions of tables in the XML document. The tables themselves are read after
// the document, because their files may come after it in an archive.
func (v *verifier) csv(e *element, isDeletion bool) {
	k := kindDomain
	for k <= kindNNDN && k.csvURI() != e.space {
		k++
	}
	if k > kindNNDN {
		v.checkShape(e, "the deposit")
		return
	}
	v.isInCSV[k] = true
	for _, table := range e.all("csv") {
		t := &csvTable{kind: k, name: table.attribute("name"), separator: table.attribute("sep"), isDeletion: isDeletion}
		if v.TLD != nil && t.name == "domain" && !isDeletion {
			v.registrantColumn(table)
		}
		fields := table.within("fields")
		files := table.within("files")
		if v.namedFiles += len(files); len(fields) == 0 || len(fields) > maxColumns || len(files) == 0 || v.namedFiles > rdecsv.MaxFiles {
			v.find("SCHEMA_VALIDATION_ERROR", "the table %q needs 1 to %d fields, and one of at most %d files", t.name, maxColumns, rdecsv.MaxFiles)
			continue
		}
		for _, field := range fields {
			t.columns = append(t.columns, newCSVColumn(k, field))
		}
		for _, f := range files {
			t.files = append(t.files, rdecsv.File{
				Name: f.text, Checksum: f.attribute("cksum"), Algorithm: f.attribute("cksumAlg"),
				Compression: f.attribute("compression"), Encoding: f.attribute("encoding"),
			})
		}
		v.csvTables = append(v.csvTables, t)
	}
}

// checkTables checks each row by itself, and then the objects that the rows make up.
func (v *verifier) checkTables() error {
	rows := linesort.Sorter{Dir: v.Dir, Run: verifySortBytes}
	defer rows.Remove()
	for _, t := range v.csvTables {
		for _, file := range t.files {
			content, err := v.files.Open(file.Name)
			if err != nil {
				v.find("MISSING_FILES", "%s: %v", file.Name, err)
				continue
			}
			err = file.Rows(content, t.separator, len(t.columns), func(values []string, line int) error {
				v.err = v.row(t, values, fmt.Sprintf("%s: line %d", file.Name, line), &rows)
				return v.err
			})
			_ = content.Close() // only read
			if v.err != nil {
				return v.err
			}
			if err != nil {
				v.find("INVALID_CSV", "%s: %v", file.Name, err)
			}
		}
	}
	return v.joinRows(&rows)
}

// row checks one row of a table, and adds it to rows under the key of its object. The row of the
// object itself sorts after the object's other rows.
func (v *verifier) row(t *csvTable, values []string, place string, rows *linesort.Sorter) error {
	names, key := t.kind.csvTables()
	row := csvRow{Kind: t.kind, Table: t.name, Place: place, IsObject: t.name == names[0], Values: map[string]string{}}
	for i, c := range t.columns {
		value := strings.TrimSpace(values[i])
		if (value == "" && c.isRequired) || (value != "" && !c.allows(value)) {
			v.find("INVALID_CSV", "%s: column %d, <%s>, cannot be %.80q", place, i+1, c.field, value)
		}
		if value != "" {
			row.Values[c.name] = value
		}
	}
	if t.isDeletion || !slices.Contains(names, t.name) {
		return nil
	}
	order := 0
	if row.IsObject {
		order = 1
	}
	line, err := json.Marshal(row)
	if err != nil {
		return err
	}
	return rows.Add(fmt.Appendf(nil, "%d%.255s\x00%d", t.kind, row.Values[key], order), string(line))
}
