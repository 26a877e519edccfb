package migration

import (
	"cmp"
	"compress/gzip"
	"crypto/sha256"
	"encoding/csv"
	"encoding/hex"
	"encoding/xml"
	"errors"
	"fmt"
	"hash"
	"hash/crc32"
	"io"
	"math"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf8"

	"cadastre/internal/textfile"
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
	Files []csvFile `xml:"files>file"`
}

type csvField struct {
	XMLName xml.Name
	IsLoc   bool `xml:"isLoc,attr"`
	// element is what the XML model calls it, with "other" before it if it names an object of another kind.
	element string
}

type csvFile struct {
	Name        string `xml:",chardata"`
	Checksum    string `xml:"cksum,attr"`
	Algorithm   string `xml:"cksumAlg,attr"`
	Compression string `xml:"compression,attr"`
	Encoding    string `xml:"encoding,attr"`
}

func (m *run) readCSVTables(d *deposit) error {
	parts := strings.Fields("domainContacts domainStatuses domainNameServers domainNameServersAddresses dnssec domainTransfer " +
		"hostStatuses hostAddresses contactStatuses contactPostal contactTransfer contactDisclose")
	for _, t := range d.tables {
		switch {
		case slices.Contains([]string{"domain", "host", "contact", "registrar", "NNDN"}, t.Name):
		case slices.Contains(parts, t.Name) && t.role == roleWhole:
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

func (m *run) nameFields(d *deposit, t *csvTable) {
	for i := range t.Fields.All {
		f := &t.Fields.All[i]
		schema, name := schemaOf(f.XMLName.Space), strings.TrimPrefix(f.XMLName.Local, "f")
		switch kind := kindOf(schema); {
		case schema == "" || name == "" || name == "Custom":
			m.lose(nil, "%s: column %d of the table %q, <%s>, is not taken over", d.file, i+1, t.Name, f.XMLName.Local)
		case kind != 0 && kind != t.kind && t.kind != registry.KindRegistrar, name == "Roid" && t.Name == "domainNameServers":
			f.element = "other" + name
		default:
			f.element = strings.ToLower(name[:1]) + name[1:]
		}
	}
}

// open returns a file of the deposit: nothing outside its archive or folder.
func (d *deposit) open(name string) (io.ReadCloser, error) {
	if d.packed == nil {
		return os.OpenInRoot(filepath.Dir(d.file), name)
	}
	f := d.packed[path.Base(name)]
	if f == nil {
		return nil, errors.New("it is not in the archive")
	}
	return io.NopCloser(io.NewSectionReader(f, 0, math.MaxInt64)), nil
}

func (m *run) readCSVFile(d *deposit, t *csvTable, file *csvFile) error {
	f, err := d.open(file.Name)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }() // only read
	// Of a compressed file, writers give the checksum of either form.
	sums := []hash.Hash{crc32.NewIEEE(), crc32.NewIEEE()}
	if algorithm := plain(file.Algorithm); algorithm == "sha256" {
		sums = []hash.Hash{sha256.New(), sha256.New()}
	} else if algorithm != "" && algorithm != "crc32" {
		return fmt.Errorf("the checksum is of %q, not of CRC32 or SHA256", file.Algorithm)
	}
	in := io.TeeReader(f, sums[0])
	if file.Compression != "" {
		if in, err = gzip.NewReader(in); err != nil {
			return fmt.Errorf("its compression is %q, and only gzip can be read: %w", file.Compression, err)
		}
	}
	if in, err = decoded(file.Encoding, io.TeeReader(in, sums[1])); err != nil {
		return err
	}
	at := m.place(file.Name, d.number)
	separator, _ := utf8.DecodeRuneInString(cmp.Or(t.Separator, ","))
	err = m.eachRow(textfile.Reader(in), separator, func(values []string, line int) error {
		if at.line = line; len(values) != len(t.Fields.All) {
			return fmt.Errorf("line %d has %d values, and the deposit defines %d", line, len(values), len(t.Fields.All))
		}
		m.csvRow(csvRow{t, values}, at.beside(t.kind, "", t.role))
		return nil
	})
	matches := func(sum hash.Hash) bool {
		return strings.EqualFold(strings.TrimLeft(hex.EncodeToString(sum.Sum(nil)), "0"), strings.TrimLeft(file.Checksum, "0"))
	}
	if err == nil && file.Checksum != "" && !slices.ContainsFunc(sums, matches) {
		return fmt.Errorf("its checksum is %X, and the deposit says %s", sums[0].Sum(nil), file.Checksum)
	}
	return err
}

// eachRow calls fn for the rows of a text; the values are good until the next.
func (m *run) eachRow(text io.Reader, separator rune, fn func(values []string, line int) error) error {
	in := &bounded{from: text}
	rows := csv.NewReader(in)
	rows.Comma, rows.FieldsPerRecord, rows.ReuseRecord, rows.TrimLeadingSpace = separator, -1, true, separator > ' '
	for ; m.failed() == nil; in.taken = 0 {
		values, err := rows.Read()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		line, _ := rows.FieldPos(0)
		if err := fn(values, line); err != nil {
			return err
		}
	}
	return m.failed()
}
