package zone

import (
	"bufio"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"strings"

	"github.com/miekg/dns"

	"cadastre/internal/dnswire"
	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
	"cadastre/registry/policy"
)

// defaultTTL is that of records before which the file names none. Nothing rests on it: an imported zone gets the TTLs of its policy.
const defaultTTL = 3600

// maxReasonChars bounds a message of the parser, which quotes a whole word. The longest name fits.
const maxReasonChars = 400

// Record is a record of a zone file. Only those that a TLD can publish, and the serial, are read to the end.
type Record struct {
	Line  int // the last one of the record
	Owner registry.DomainName
	TTL   uint32
	Type  uint16
	// Of the type NS, A or AAAA, DS, and SOA; the others have none of it.
	Server  registry.DomainName
	Address netip.Addr
	DS      registry.DelegationSigner
	Serial  uint32
	// Data is that of an A, AAAA, MX, SRV or TXT record, as registry.OwnRecord has it.
	Data string
}

// IsSOA says whether the record begins a zone.
func (r *Record) IsSOA() bool { return r.Type == dns.TypeSOA }

// IsOfSigner reports whether the record is of those that whoever signs and serves the zone makes anew.
func (r *Record) IsOfSigner() bool {
	switch r.Type {
	case dns.TypeSOA, dns.TypeDNSKEY, dns.TypeCDS, dns.TypeCDNSKEY, dns.TypeRRSIG, dns.TypeNSEC, dns.TypeNSEC3, dns.TypeNSEC3PARAM, dns.TypeZONEMD, TypeDSYNC:
		return true
	default:
		return false
	}
}

// TypeName returns the mnemonic of the record's type.
func (r *Record) TypeName() string { return dns.Type(r.Type).String() }

// SyntaxError says where a zone file cannot be read.
type SyntaxError struct {
	Line   int
	Reason string
}

func (e *SyntaxError) Error() string { return fmt.Sprintf("line %d: %s", e.Line, e.Reason) }

// Scanner reads a master file (RFC 1035 section 5), but for $INCLUDE, and what dig and kdig print of a transfer.
type Scanner struct {
	lines  *lineReader
	parser *dns.ZoneParser
}

// finalNewlines are added to every file. At the very end of its input the parser drops an unfinished record, or returns
// it without data; before an empty line it reports the error.
const finalNewlines = 2

// lineReader says at which line the parser is, which asks it for one octet after the other.
type lineReader struct {
	from  *bufio.Reader
	ended int // lines
	isMid bool
	err   error
	added int // of finalNewlines
	entry entry
	transfer
}

// ReadByte returns the next octet.
func (l *lineReader) ReadByte() (byte, error) {
	if !l.isMid {
		l.beginLine()
	}
	c, err := l.next()
	switch {
	case errors.Is(err, io.EOF) && l.added < finalNewlines:
		l.added++
		return '\n', nil
	case err != nil:
		l.err = err
	case c == '\n':
		l.ended, l.isMid = l.ended+1, false
	default:
		l.isMid = true
	}
	return c, err
}

// Read is what the parser would use if there were no ReadByte.
func (l *lineReader) Read(p []byte) (int, error) { return l.from.Read(p) }

func (l *lineReader) line() int {
	if l.isMid {
		return l.ended + 1
	}
	return l.ended
}

// NewScanner returns a scanner over a zone file. Relative names are of the origin, until the file names another; with an empty
// one they are an error.
func NewScanner(r io.Reader, origin registry.DomainName) *Scanner {
	lines := &lineReader{from: bufio.NewReader(r)}
	parser := dns.NewZoneParser(lines, string(origin), "")
	parser.SetDefaultTTL(defaultTTL)
	return &Scanner{lines: lines, parser: parser}
}

// Next returns the next record, io.EOF after the last, or a *SyntaxError.
func (s *Scanner) Next() (*Record, error) {
	rr, ok := s.parser.Next()
	switch {
	case s.lines.entry.isTooLong():
		return nil, &SyntaxError{Line: s.lines.entry.linesBefore + 1, Reason: errLongEntry.Error()}
	case ok:
		s.lines.noteRecord(rr)
		r, err := RecordOf(rr)
		if err != nil {
			return nil, s.wrong("%v", err)
		}
		r.Line = s.lines.line()
		return r, nil
	case s.lines.err != nil && !errors.Is(s.lines.err, io.EOF):
		return nil, fmt.Errorf("read the zone file after line %d: %w", s.lines.ended, s.lines.err)
	case s.parser.Err() != nil:
		return nil, s.wrong("%s", reasonOf(s.parser.Err()))
	case s.lines.isCutOff():
		return nil, s.wrong("the file is the output of a zone transfer that did not finish: transfer the zone again, or, if you shortened the file yourself, remove the comments at its top")
	}
	return nil, io.EOF
}

func (s *Scanner) wrong(reason string, args ...any) error {
	return &SyntaxError{Line: max(1, s.lines.line()), Reason: fmt.Sprintf(reason, args...)}
}

// reasonOf leaves out where the parser says that it is, which the line says too.
func reasonOf(err error) string {
	reason, _, _ := strings.Cut(strings.TrimPrefix(err.Error(), "dns: "), " at line: ")
	reason = fmt.Sprintf("%.*s", maxReasonChars, reason)
	if strings.HasPrefix(reason, "bad owner name") || strings.HasPrefix(reason, "bad origin") {
		reason += "; relative names need an origin: write $ORIGIN into the file, or say which TLD it is of"
	}
	return reason
}

// EachWithoutProofs calls fn for packed records, except RRSIG and NSEC3, which are most of a signed zone's bytes.
func EachWithoutProofs(rrs []byte, fn func(*Record)) error {
	for len(rrs) > 0 {
		packed, rest, err := dnswire.CutRecord(rrs)
		if err != nil {
			return fmt.Errorf("read a published record: %w", err)
		}
		rrs = rest
		if packed.Type == dns.TypeRRSIG || packed.Type == dns.TypeNSEC3 {
			continue
		}
		rr, _, err := dns.UnpackRR(packed.Octets, 0)
		if err != nil {
			return fmt.Errorf("unpack a published record: %w", err)
		}
		record, err := RecordOf(rr)
		if err != nil {
			return err
		}
		fn(record)
	}
	return nil
}

// RecordOf returns a record as a Scanner gives it, without a line.
func RecordOf(rr dns.RR) (*Record, error) {
	head := rr.Header()
	if head.Class != dns.ClassINET {
		return nil, fmt.Errorf("the class %s is not IN", dns.Class(head.Class))
	}
	if lacksData(rr) {
		return nil, fmt.Errorf("the %s record has no data; is the file cut off?", dns.Type(head.Rrtype))
	}
	r := &Record{Owner: nameOf(head.Name), TTL: head.Ttl, Type: head.Rrtype}
	switch rr := rr.(type) {
	case *dns.SOA:
		r.Serial = rr.Serial
	case *dns.NS:
		r.Server = nameOf(rr.Ns)
	case *dns.A:
		r.Address, _ = netip.AddrFromSlice(rr.A.To4())
		r.Data = r.Address.String()
	case *dns.AAAA:
		r.Address, _ = netip.AddrFromSlice(rr.AAAA.To16())
		if r.Address.Is4In6() {
			return nil, fmt.Errorf("%s is no address for a record of type AAAA", r.Address)
		}
		r.Data = r.Address.String()
	case *dns.MX:
		r.Data = policy.RecordData{Numbers: []uint16{rr.Preference}, Target: nameOf(rr.Mx)}.String()
	case *dns.SRV:
		r.Data = policy.RecordData{Numbers: []uint16{rr.Priority, rr.Weight, rr.Port}, Target: nameOf(rr.Target)}.String()
	case *dns.TXT:
		r.Data = textOf(rr)
	case *dns.DS:
		digest, err := hex.DecodeString(rr.Digest)
		if err != nil || len(digest) == 0 {
			return nil, errors.New("the digest of a DS record is missing or not hexadecimal")
		}
		r.DS = registry.DelegationSigner{KeyTag: rr.KeyTag, Algorithm: rr.Algorithm, DigestType: rr.DigestType, Digest: digest}
	}
	return r, nil
}

// lacksData reports whether a record is empty, which the parser allows for dynamic updates.
func lacksData(rr dns.RR) bool {
	switch rr := rr.(type) {
	case *dns.NS:
		return rr.Ns == ""
	case *dns.MX:
		return rr.Mx == ""
	case *dns.SRV:
		return rr.Target == ""
	case *dns.A, *dns.AAAA, *dns.TXT:
		return dns.Len(rr) == dns.Len(rr.Header())
	default:
		return false
	}
}

func nameOf(absolute string) registry.DomainName {
	return registry.DomainName(unicode15.Lower(strings.TrimSuffix(absolute, ".")))
}
