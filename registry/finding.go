package registry

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"
)

// Fault is a kind of finding about a delegation. The numbers are stored and append-only.
type Fault uint8

// The faults.
const (
	FaultNoAddress         Fault = 1
	FaultForbiddenAddress  Fault = 2
	FaultNoAnswer          Fault = 3
	FaultNoTCP             Fault = 4
	FaultNotAuthoritative  Fault = 5
	FaultServerNotListed   Fault = 6
	FaultWrongGlue         Fault = 7
	FaultNoKeys            Fault = 8
	FaultDSMismatch        Fault = 9
	FaultBadSignature      Fault = 10
	FaultExpiredSignature  Fault = 11
	FaultMissingSignature  Fault = 12
	FaultKeysDiffer        Fault = 13
	FaultSerialsDiffer     Fault = 14
	FaultExtraServer       Fault = 15
	FaultMissingGlue       Fault = 16
	FaultOneNetwork        Fault = 17
	FaultSlow              Fault = 18
	FaultUnusedAlgorithm   Fault = 19
	FaultUnknownAlgorithm  Fault = 20
	FaultAddressNotReached Fault = 21
	FaultNotTested         Fault = 22
	FaultNotFollowed       Fault = 106
)

// Severity says how much a fault matters.
type Severity uint8

// The severities, the most serious first.
const (
	// SeverityFailure means that some or all queries for the domain fail or go astray.
	SeverityFailure Severity = 1
	// SeverityWarning means that the domain works, but less reliably than it could.
	SeverityWarning Severity = 2
	// SeverityNote is about the limits of the test, not about the domain.
	SeverityNote Severity = 3
)

// String returns the severity as one word.
func (s Severity) String() string {
	switch s {
	case SeverityFailure:
		return "failure"
	case SeverityWarning:
		return "warning"
	default:
		return "note"
	}
}

type faultRow struct {
	code     string
	severity Severity
	// sentence has SERVER in the place of the name server and its address.
	sentence string
	// got and want are the labels of a finding's two pieces of evidence.
	got, want string
}

var faultRows = map[Fault]faultRow{
	FaultNoAddress:         {"no_address", SeverityFailure, "The name server SERVER has no IP address.", "result of the lookup", ""},
	FaultForbiddenAddress:  {"forbidden_address", SeverityFailure, "The name server SERVER has a private or reserved address.", "", ""},
	FaultNoAnswer:          {"no_answer", SeverityFailure, "The name server SERVER does not answer over UDP.", "result", "query"},
	FaultNoTCP:             {"no_tcp", SeverityFailure, "The name server SERVER does not answer over TCP.", "result", "query"},
	FaultNotAuthoritative:  {"not_authoritative", SeverityFailure, "The name server SERVER does not serve the domain.", "answer", "query"},
	FaultServerNotListed:   {"ns_not_listed", SeverityFailure, "The NS records at SERVER lack a name server of the delegation.", "in the zone", "missing"},
	FaultWrongGlue:         {"wrong_glue", SeverityFailure, "The registry has an address for SERVER that the domain's zone does not have.", "in the zone", "at the registry"},
	FaultNoKeys:            {"no_keys", SeverityFailure, "The domain has DS records, but SERVER serves it without DNSSEC keys.", "", "DS key tags"},
	FaultDSMismatch:        {"ds_mismatch", SeverityFailure, "No DS record matches a key that signs the zone at SERVER.", "key tags in the zone", "DS key tags"},
	FaultBadSignature:      {"bad_signature", SeverityFailure, "A DNSSEC signature at SERVER is not valid.", "key tag", "records"},
	FaultExpiredSignature:  {"expired_signature", SeverityFailure, "A DNSSEC signature at SERVER has expired or is not valid yet.", "valid", "records"},
	FaultMissingSignature:  {"missing_signature", SeverityFailure, "The domain has DS records, but SERVER sends records without a signature.", "", "records"},
	FaultKeysDiffer:        {"keys_differ", SeverityFailure, "The name server SERVER signs with a key that another server does not publish.", "key tags", "missing at"},
	FaultSerialsDiffer:     {"serials_differ", SeverityWarning, "The name server SERVER has an older version of the zone than another.", "serial", "newest serial"},
	FaultExtraServer:       {"ns_extra", SeverityWarning, "The NS records at SERVER list a name server that the delegation lacks.", "only in the zone", ""},
	FaultMissingGlue:       {"missing_glue", SeverityWarning, "The domain's zone has an address for SERVER that the registry does not have.", "in the zone", "at the registry"},
	FaultOneNetwork:        {"one_network", SeverityWarning, "All name servers are in one network, so one outage can stop them all.", "network", ""},
	FaultSlow:              {"slow", SeverityWarning, "The name server SERVER takes more than a second to answer.", "time", ""},
	FaultUnusedAlgorithm:   {"ds_algorithm_unused", SeverityWarning, "A DS record has an algorithm with which SERVER does not sign the zone's keys.", "", "algorithm"},
	FaultNotFollowed:       {"not_followed", SeverityWarning, "The domain's zone asks for a change of the delegation that the registry does not make.", "reason", "records"},
	FaultUnknownAlgorithm:  {"signature_not_verified", SeverityNote, "The signatures at SERVER use an algorithm that the registry cannot verify.", "algorithm", ""},
	FaultAddressNotReached: {"address_skipped", SeverityNote, "The name server SERVER was not asked at this address.", "reason", ""},
	FaultNotTested:         {"not_tested", SeverityNote, "The test of SERVER could not be completed.", "reason", ""},
}

// String returns the fault's code for programs, which never changes.
func (f Fault) String() string { return cmp.Or(faultRows[f].code, "unknown") }

// Severity returns how much the fault matters.
func (f Fault) Severity() Severity { return cmp.Or(faultRows[f].severity, SeverityNote) }

// IsDNSSEC reports whether the fault is a failure that the domain would not have without its DS
// records.
func (f Fault) IsDNSSEC() bool { return f >= FaultNoKeys && f <= FaultKeysDiffer }

// Bounds that keep the findings of a poll message within a row of 4 KiB.
const (
	// MaxStoredFindings is how many findings about one domain are committed.
	MaxStoredFindings = 6
	// MaxEvidenceBytes bounds Got and Want.
	MaxEvidenceBytes = 120
)

// Finding is something that a test of a delegation has noticed.
type Finding struct {
	Fault Fault
	// Server and Address say where, if the finding is about one server or address.
	Server  DomainName
	Address netip.Addr
	// Got and Want are the evidence: names, numbers and keywords in printable ASCII.
	Got, Want string
}

// SameAs reports whether both findings are the same fault at the same server and address, whatever
// their evidence.
func (f Finding) SameAs(other Finding) bool {
	return f.Fault == other.Fault && f.Server == other.Server && f.Address == other.Address
}

// Sentence says in plain words what is wrong.
func (f Finding) Sentence() string {
	server := cmp.Or(string(f.Server), "this server")
	if f.Address.IsValid() {
		server += " (" + f.Address.String() + ")"
	}
	return strings.Replace(cmp.Or(faultRows[f.Fault].sentence, "A newer program found a fault at SERVER."), "SERVER", server, 1)
}

// Evidence returns what was observed, or "" if the sentence says all.
func (f Finding) Evidence() string {
	var parts []string
	if f.Got != "" {
		parts = append(parts, cmp.Or(faultRows[f.Fault].got, "found")+": "+f.Got)
	}
	if f.Want != "" {
		parts = append(parts, cmp.Or(faultRows[f.Fault].want, "expected")+": "+f.Want)
	}
	return strings.Join(parts, "; ")
}

// String returns the code, the sentence and the evidence on one line.
func (f Finding) String() string {
	if evidence := f.Evidence(); evidence != "" {
		return fmt.Sprintf("[%s] %s (%s)", f.Fault, f.Sentence(), evidence)
	}
	return fmt.Sprintf("[%s] %s", f.Fault, f.Sentence())
}

// FindingsText returns the findings on one line.
func FindingsText(findings []Finding) string {
	texts := make([]string, len(findings))
	for i, f := range findings {
		texts[i] = f.String()
	}
	return strings.Join(texts, " ")
}

// FaultCodes returns the codes of the findings, each once, separated by spaces.
func FaultCodes(findings []Finding) string {
	var codes []string
	for _, f := range findings {
		if code := f.Fault.String(); !slices.Contains(codes, code) {
			codes = append(codes, code)
		}
	}
	return strings.Join(codes, " ")
}
