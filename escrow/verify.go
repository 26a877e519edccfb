package escrow

import (
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"cadastre/escrow/rdecsv"
	"cadastre/internal/linesort"
	"cadastre/internal/xmlbound"
	"cadastre/registry"
)

// maxFindings limits the number of findings that are listed. One mistake of a program often shows
// in every object.
const maxFindings = 100

// verifySortBytes limits the memory for sorting the names that objects define and use.
const verifySortBytes = 4 << 20

// Finding is something wrong with a deposit. Code names it as ICANN's tests of registries (RST) do.
type Finding struct {
	Code string `json:"code"`
	Text string `json:"text"`
}

// Report is the result of verifying a deposit.
type Report struct {
	ID        string    `json:"id"`
	Type      string    `json:"type"` // FULL, DIFF or INCR
	Watermark time.Time `json:"watermark"`
	TLD       string    `json:"tld"`
	// Objects counts the objects in the deposit, by namespace.
	Objects  map[string]uint64 `json:"objects"`
	Findings []Finding         `json:"findings"`
	// More is the number of findings that are not listed.
	More int `json:"more,omitempty"`
	// Broken is the first finding, listed or not, for which no recipient would accept the deposit,
	// such as a violation of XML, of the schema or of the counts.
	Broken *Finding `json:"-"`
}

// IsWhole reports whether a deposit that Cadastre wrote is a full deposit of the whole TLD. It
// tells by the id, which has another form for a thin deposit and for that of one registrar.
func (r *Report) IsWhole() bool { return r.Type == "FULL" && r.ID == depositID(r.Watermark) }

// Domains returns how many domains the deposit has, in either model.
func (r *Report) Domains() uint64 {
	return r.Objects[kindDomain.uri()] + r.Objects[kindDomain.csvURI()]
}

// Verify checks a deposit: its form, its counts, and that it contains every object that it refers
// to. name is the name of the deposit's file, which is compared with the content unless its TLD is
// empty. dir is the directory for temporary files. An error means that reading failed; what is
// wrong with the deposit is in the report.
func Verify(r io.Reader, name FileName, dir string) (*Report, error) {
	return Check{Name: name, Dir: dir}.Verify(r)
}

// Check holds the expectations that a deposit is verified against.
type Check struct {
	Name FileName
	Dir  string
	// FilesDir has the files of the CSV model, unless the deposit is an archive.
	FilesDir string
	// TLD, if not nil, has the policy that the deposit must agree with. ICANN's tests likewise
	// compare a deposit with what the registry says of itself.
	TLD *registry.TLD
}

// Verify is like the function Verify, but uses all expectations in c.
func (c Check) Verify(r io.Reader) (*Report, error) {
	return c.VerifyArchive(func(member func(string, io.Reader) error) error { return member("deposit.xml", r) })
}

// VerifyArchive checks a deposit that consists of several files. unpack must call member for each
// file, in any order.
func (c Check) VerifyArchive(unpack func(member func(name string, content io.Reader) error) error) (*Report, error) {
	v := &verifier{
		Check: c, report: Report{Objects: map[string]uint64{}, Findings: []Finding{}}, grammar: grammar(), files: rdecsv.Files{Dir: c.FilesDir},
		names: linesort.Sorter{Dir: c.Dir, Run: verifySortBytes}, recent: map[string]bool{},
		having: map[string]uint64{}, counted: map[string]uint64{}, tables: map[string]bool{},
	}
	defer v.names.Remove()
	defer v.files.Close()
	err := unpack(func(name string, content io.Reader) error {
		if v.d != nil || !rdecsv.IsDocument(name) {
			return v.files.Keep(c.Dir, name, content)
		}
		v.d = newDepositReader(content)
		return v.read()
	})
	if limit, isLimit := errors.AsType[*xmlbound.LimitError](err); isLimit {
		v.find("XML_PARSE_ERROR", "line %d has no registry object: %v", v.d.Line(), limit)
		return &v.report, nil
	}
	if syntax, isSyntax := errors.AsType[*xml.SyntaxError](err); isSyntax {
		v.find("XML_PARSE_ERROR", "%v", syntax)
		return &v.report, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the deposit: %w", err)
	}
	if v.d == nil {
		v.find("MISSING_FILES", "the archive has no XML document")
		return &v.report, nil
	}
	if err := v.checkTables(); err != nil {
		return nil, fmt.Errorf("read the tables of the deposit: %w", err)
	}
	v.checkTotals()
	if err := cmp.Or(v.err, v.checkNames()); err != nil {
		return nil, err
	}
	return &v.report, nil
}

type verifier struct {
	Check
	report  Report
	d       *xmlbound.Reader
	grammar map[string]*shape
	// names has the names of objects and the references to them; recent has the latest references.
	names  linesort.Sorter
	recent map[string]bool
	menu   []string
	// counted has the counts that the header states. having has, for each element name, the number
	// of domains with that element. policies lists the elements that the deposit's policy objects
	// require of all domains.
	counted  map[string]uint64
	hasCount bool
	having   map[string]uint64
	policies []string
	// tables has the IDN tables of the TLD's policy that were found in the deposit.
	tables map[string]bool
	// csvTables are the tables of the CSV model. Together they name namedFiles files, which are
	// looked up in files.
	csvTables  []*csvTable
	namedFiles int
	isInCSV    [kinds]bool
	files      rdecsv.Files
	err        error
}

func (v *verifier) find(code, format string, args ...any) {
	breaking := []string{
		"XML_PARSE_ERROR", "SCHEMA_VALIDATION_ERROR", "OBJECT_COUNT_MISMATCH", "UNEXPECTED_OBJECT", "MENU_AND_HEADER_URIS_DIFFER", "INVALID_FILENAME",
	}
	if v.report.Broken == nil && slices.Contains(breaking, code) {
		v.report.Broken = &Finding{Code: code, Text: fmt.Sprintf(format, args...)}
	}
	if len(v.report.Findings) == maxFindings {
		v.report.More++
		return
	}
	v.report.Findings = append(v.report.Findings, Finding{Code: code, Text: fmt.Sprintf(format, args...)})
}

// read goes through the document, an object at a time.
func (v *verifier) read() error {
	root, err := v.nextStart()
	if err != nil {
		return err
	}
	if root.Name.Local != "deposit" || root.Name.Space != namespaceStart+"rde-1.0" {
		v.find("SCHEMA_VALIDATION_ERROR", "the document is a <%s>, not a deposit (RFC 8909)", root.Name.Local)
		return nil
	}
	v.report.Type, v.report.ID = attribute(root, "type"), attribute(root, "id")
	outline := &element{space: root.Name.Space, name: root.Name.Local, attributes: root.Attr}
	section := "" // deletes or contents
	for {
		token, err := v.d.Token()
		if errors.Is(err, io.EOF) {
			v.checkOutline(outline)
			return nil
		}
		if err != nil {
			return err
		}
		start, isStart := token.(xml.StartElement)
		if _, isEnd := token.(xml.EndElement); isEnd {
			section = ""
		}
		if !isStart {
			continue
		}
		if section == "" && len(outline.children) < maxFindings {
			outline.children = append(outline.children, &element{space: start.Name.Space, name: start.Name.Local})
		}
		if section == "" && (start.Name.Local == "deletes" || start.Name.Local == "contents") {
			section = start.Name.Local
			continue
		}
		object, err := v.element(start)
		if err != nil {
			return err
		}
		switch section {
		case "":
			v.preface(object)
		case "contents":
			v.object(object)
		default:
			v.deletion(object)
		}
		if v.err != nil {
			return v.err
		}
	}
}

// checkOutline checks the deposit's own attributes and the order of its sections.
func (v *verifier) checkOutline(e *element) {
	v.checkShape(e, "the deposit")
	if v.report.Type == "DIFF" && e.attribute("prevId") == "" {
		v.find("SCHEMA_VALIDATION_ERROR", "a differential deposit names the one before it in prevId (RFC 8909 section 5.1)")
	}
	if resend, _ := strconv.ParseUint(e.attribute("resend"), 10, 16); v.Name.TLD != "" && resend != v.Name.Resend {
		v.find("INVALID_FILENAME", "the name says R%d, and the deposit says resend %d", v.Name.Resend, resend)
	}
}

// checkShape validates an element against the schema, and reports whether the schema knows the
// element at all.
func (v *verifier) checkShape(e *element, what string) bool {
	shape, known := v.grammar[e.space+" "+e.name]
	if !known {
		v.find("SCHEMA_VALIDATION_ERROR", "<%s> of %s has no place in a deposit (RFC 9022)", e.name, e.space)
	} else if problem := shape.breaks(e); problem != "" {
		v.find("SCHEMA_VALIDATION_ERROR", "%s: %s", what, problem)
	}
	return known
}

// deletion checks one of the deletes.
func (v *verifier) deletion(e *element) {
	if isCSV(e.space) {
		v.csv(e, true)
	} else if v.checkShape(e, v.describe(e)) && e.name != "delete" {
		v.find("SCHEMA_VALIDATION_ERROR", "<%s> has no place among the deletions", e.name)
	}
}

func (v *verifier) nextStart() (xml.StartElement, error) {
	for {
		token, err := v.d.Token()
		if errors.Is(err, io.EOF) {
			return xml.StartElement{}, &xml.SyntaxError{Msg: "there is no XML", Line: 1}
		}
		if err != nil {
			return xml.StartElement{}, err
		}
		if start, ok := token.(xml.StartElement); ok {
			return start, nil
		}
	}
}

// preface checks what stands before the contents.
func (v *verifier) preface(e *element) {
	v.checkShape(e, "the deposit")
	switch e.name {
	case "watermark":
		at, _ := time.Parse(time.RFC3339, e.text) // checkShape has reported an invalid time
		v.report.Watermark = at.UTC()
	case "rdeMenu":
		v.menu = nil
		for _, uri := range e.all("objURI") {
			v.menu = append(v.menu, uri.text)
		}
	}
}

// checkTotals compares what was counted while reading.
func (v *verifier) checkTotals() {
	if v.Name.TLD != "" {
		v.checkName()
	}
	if v.TLD != nil {
		v.checkKindsByPolicy()
	}
	for k := range kinds {
		if v.isInCSV[k] && v.report.Objects[k.uri()] > 0 {
			v.find("OBJECT_HAS_MIXED_TYPES", "there are objects of both %s and %s", k.uri(), k.csvURI())
		}
	}
	if !v.hasCount {
		v.find("OBJECT_COUNT_MISMATCH", "there is no header with counts")
	}
	for _, uri := range slices.Sorted(keysOf(v.counted)) {
		if !slices.Contains(v.menu, uri) {
			v.find("MENU_AND_HEADER_URIS_DIFFER", "the header counts %s, which the menu lacks", uri)
		}
		if there := v.report.Objects[uri]; v.report.Type == "FULL" && there != v.counted[uri] {
			v.find("OBJECT_COUNT_MISMATCH", "the header says %d of %s, and there are %d", v.counted[uri], uri, there)
		}
	}
	for _, uri := range v.menu {
		if _, found := v.counted[uri]; !found && uri != kindHeader.uri() {
			v.find("MENU_AND_HEADER_URIS_DIFFER", "the menu has %s, which the header does not count", uri)
		}
	}
	for _, uri := range slices.Sorted(keysOf(v.report.Objects)) {
		if _, found := v.counted[uri]; !found && uri != kindPolicy.uri() {
			v.find("UNEXPECTED_OBJECT", "there are objects of %s, which the header does not count", uri)
		}
	}
	if n := v.report.Objects[kindEPPParams.uri()]; v.report.Type == "FULL" && v.Name.Type != Thin && n != 1 {
		v.find(map[bool]string{true: "MISSING_EPP_PARAMS_OBJECT", false: "MULTIPLE_EPP_PARAMS_OBJECTS"}[n == 0],
			"there are %d objects with EPP parameters, not one", n)
	}
	for _, name := range v.policies {
		if having, domains := v.having[name], v.report.Objects[kindDomain.uri()]; having < domains {
			v.find("POLICY_OBJECT_INVALID", "the policy asks for <%s>, which %d of %d domains lack", name, domains-having, domains)
		}
	}
}

// checkName compares the name of the file with the deposit.
func (v *verifier) checkName() {
	isFull := v.Name.Type != Diff
	if string(v.Name.TLD) != v.report.TLD || v.Name.Date != v.report.Watermark.Format(time.DateOnly) || isFull != (v.report.Type == "FULL") {
		v.find("INVALID_FILENAME", "the name says %s of .%s at %s, and the deposit is %s of .%s at %s",
			v.Name.Type, v.Name.TLD, v.Name.Date, v.report.Type, v.report.TLD, v.report.Watermark.Format(time.RFC3339))
	}
}

// header records the TLD and the counts from the deposit's header.
func (v *verifier) header(e *element) {
	v.hasCount, v.report.TLD = true, e.one("tld")
	if len(e.children) == 0 || e.children[0].name == "count" {
		v.find("SCHEMA_VALIDATION_ERROR", "the header does not say whose deposit it is")
	}
	for _, count := range e.all("count") {
		uri := count.attribute("uri")
		n, err := strconv.ParseUint(count.text, 10, 63)
		if _, twice := v.counted[uri]; twice || err != nil {
			v.find("OBJECT_COUNT_MISMATCH", "the header counts %s twice, or says no number: %q", uri, count.text)
		}
		v.counted[uri] = n
	}
}

// checkDate parses a time. If the text is not a valid time, it adds a finding with the code and
// returns the zero time.
func (v *verifier) checkDate(code, what, text string) time.Time {
	at, err := time.Parse(time.RFC3339, text)
	if err != nil {
		v.find(code, "%s has the time %q", what, text)
	}
	return at
}

// isCSV reports whether a namespace belongs to the CSV model, whose objects are in files beside the
// XML document.
func isCSV(uri string) bool { return strings.HasPrefix(uri, namespaceStart+"csv") }

func isDomainName(name string) bool {
	parsed, err := registry.ParseDomainName(name)
	return err == nil && string(parsed) == name
}
