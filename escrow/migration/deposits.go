package migration

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"cadastre/escrow"
	"cadastre/escrow/rdecsv"
	"cadastre/escrow/sealed"
	"cadastre/registry"
)

// Deposits are a full deposit and those that build on it, in any order.
type Deposits struct {
	// Files are XML documents with their CSV files beside them, tar archives, or encrypted ones
	// with all their parts.
	Files []string
	// Key decrypts the files. If Signer is set, it must have signed each file.
	Key, Signer sealed.Keys
	// RegistrarIDs is a file with rows old,new; "" for none.
	RegistrarIDs string
	// Encoding is the character encoding of the file RegistrarIDs, or "" for UTF-8 or UTF-16.
	Encoding string
}

// deposit holds the header data of a deposit.
type deposit struct {
	number                      int
	file, kind, id, prevID, tld string
	resend                      uint32
	watermark                   time.Time
	counted                     map[registry.ObjectKind]int
	tables                      []*csvTable
	files                       rdecsv.Files
	// scope says how much of the registry the deposit holds, such as escrow.ScopeWhole.
	scope string
	// isOurs is set if Cadastre wrote the deposit. Such a deposit also states the number of names
	// that it omits ("" for none), and what else it lacks (notHeld).
	isOurs  bool
	omitted string
	notHeld []string
	// patterns are all reserved patterns of the TLD, if hasPatterns is set. A differential deposit
	// has them only if they have changed.
	patterns    []*record
	hasPatterns bool
}

func (s *Deposits) read(m *importer) error {
	if err := m.readRegistrarIDs(s.RegistrarIDs, s.Encoding); err != nil {
		return err
	}
	groups, err := escrow.GroupFiles(s.Files)
	if err != nil {
		return err
	}
	var all []*deposit
	for i, parts := range groups {
		d := &deposit{number: i, file: parts[0], counted: map[registry.ObjectKind]int{}}
		if err := s.readOne(m, d, parts); err != nil {
			return fmt.Errorf("%s: %w", d.file, err)
		}
		d.scopeByName()
		all = append(all, d)
	}
	if len(all) == 0 {
		return errors.New("none of the files is a deposit: name its .xml, .tar or .ryde file")
	}
	for _, kind := range kinds {
		m.complete[kind] = true
	}
	m.ranks = make([]int, len(all))
	m.order(m.wholest(all))
	return nil
}

func (s *Deposits) readOne(m *importer, d *deposit, parts []string) error {
	var pieces []io.Reader
	var packing sealed.Packing
	for i, part := range parts {
		f, err := os.Open(part)
		if err != nil {
			return err
		}
		defer func() { _ = f.Close() }() // only read
		if err := s.checkSignature(f); err != nil {
			return err
		}
		pieces = append(pieces, f)
		if i == 0 {
			packing = sealed.PackingOf(f)
		}
	}
	defer d.files.Close()
	var err error
	member := func(name string, file io.Reader) error { return m.readMember(d, name, file) }
	in := io.MultiReader(pieces...)
	switch {
	case packing == sealed.Encrypted && len(s.Key) == 0:
		return errors.New("it is encrypted: --pgp-key FILE names the private key")
	case packing == sealed.Encrypted && len(s.Signer) > 0:
		err = sealed.UnpackSigned(in, s.Key, member)
	case packing == sealed.Encrypted:
		err = sealed.Unpack(in, s.Key, member)
	case packing == sealed.Archive:
		err = sealed.EachFile(in, member)
	default:
		d.files.Dir = filepath.Dir(d.file)
		err = m.readXML(d, in)
	}
	if err != nil {
		return err
	}
	if d.watermark.IsZero() {
		return errors.New("it holds no deposit with a watermark (RFC 8909 section 5.1)")
	}
	return m.readCSVTables(d)
}

func (s *Deposits) checkSignature(f *os.File) error {
	if len(s.Signer) == 0 {
		return nil
	}
	signature, err := os.Open(strings.TrimSuffix(f.Name(), filepath.Ext(f.Name())) + ".sig")
	if err != nil {
		return fmt.Errorf("check its signature: %w", err)
	}
	defer func() { _ = signature.Close() }() // only read
	if err := sealed.CheckSignature(f, signature, s.Signer); err != nil {
		return err
	}
	_, err = f.Seek(0, io.SeekStart)
	return err
}

// readMember handles one file of an archive. It parses the XML document, and stores the other files
// until the document has said what they are.
func (m *importer) readMember(d *deposit, name string, file io.Reader) error {
	if rdecsv.IsDocument(name) && d.kind == "" {
		return m.readXML(d, file)
	}
	if rdecsv.IsDocument(name) {
		m.lose(nil, "%s: its second document, %q, is not read; if that is a deposit too, unpack the archive and name both", d.file, name)
	}
	return d.files.Keep(m.Dir, name, file)
}

// order finds the deposits to use, and ranks them: the last full deposit, the last incremental
// deposit after it, and the differential deposits after those.
func (m *importer) order(all []*deposit) {
	slices.SortStableFunc(all, func(a, b *deposit) int {
		return cmp.Or(a.watermark.Compare(b.watermark), a.after(b)-b.after(a), cmp.Compare(a.resend, b.resend))
	})
	var chain []*deposit
	for _, d := range all {
		switch last := len(chain) - 1; {
		case d.tld != all[0].tld:
			m.obstruct("%s is of .%s and %s of .%s: import one TLD after the other", d.file, d.tld, all[0].file, all[0].tld)
		case d.kind == "FULL" || last < 0:
			chain = []*deposit{d}
		case d.kind == "INCR":
			chain = append(chain[:1], d)
		case d.id == chain[last].id && d.kind == chain[last].kind: // the same deposit was resent
			chain[last] = d
		default:
			chain = append(chain, d)
		}
	}
	chain = m.continueLast(chain)
	for i, d := range chain {
		switch {
		case i == 0 && m.isDifferential():
		case i == 0 && d.kind != "FULL":
			m.obstruct("%s has only changes: name the full deposit before it too, and all between them", d.file)
		case d.kind == "DIFF" && d.prevID != chain[i-1].id:
			m.obstruct("%s builds on the deposit %s, but the one before it here is %s: one is missing", d.file, d.prevID, chain[i-1].id)
		case d.kind == "INCR":
			switch base := d.base(all); {
			case base == "" || base == chain[0].id:
			case slices.ContainsFunc(all, func(other *deposit) bool { return other.id == base && other.kind == "FULL" }):
				m.lose(nil, "%s builds on the deposit %s, but the full deposit %s came later: leave out %s", d.file, base, chain[0].id, chain[0].file)
			default:
				m.lose(nil, "%s builds on the deposit %s, which is not the last full one among the files: if a full deposit came after %s, the changes up to that are missing; name %s too",
					d.file, base, chain[0].id, base)
			}
		}
		m.ranks[d.number], m.asOf, m.counted, m.depositID = i+1, d.watermark, d.counted, printable(d.id)
		m.resend = d.resend
		if d.hasPatterns {
			m.patterns = d.patterns
			m.hasPatterns = true
		}
		m.summary.Deposits = append(m.summary.Deposits, printable(fmt.Sprintf("%s of .%s, %s, %s", d.id, d.tld, d.kind, d.watermark.Format(time.RFC3339))))
	}
	m.reportScope(chain[len(chain)-1])
	for _, d := range all {
		if m.ranks[d.number] == 0 && d.tld == all[0].tld {
			m.note(nil, "%s is not used: a later deposit supersedes it", d.file)
		}
	}
	if tld := registry.DomainName(all[0].tld); m.TLDs[tld] != nil {
		m.tlds[tld] = true
	}
	if m.asOf.After(m.Now) {
		m.note(nil, "the watermark %s lies after registry time, %s", m.asOf.Format(time.RFC3339), m.Now.Format(time.RFC3339))
	}
}

// base follows prevId back through the deposits, which must be sorted. It returns the id at which
// the chain ends: that of a full or a missing deposit, or "". The chain has to be followed because
// an incremental deposit may name a deposit of any kind.
func (d *deposit) base(all []*deposit) string {
	id := d.prevID
	for _, earlier := range slices.Backward(all) {
		if earlier.id == id && earlier.kind != "FULL" {
			id = earlier.prevID
		}
	}
	return id
}

// after returns how strong the reason is for d to sort after another deposit with the same
// watermark. It is 2 if d builds on the other, 1 if d is a full deposit and so makes the other
// unnecessary, and otherwise 0.
func (d *deposit) after(other *deposit) int {
	switch {
	case d.kind != "FULL" && d.prevID == other.id:
		return 2
	case d.kind == "FULL":
		return 1
	default:
		return 0
	}
}
