package diagnose

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// ParseServers reads name servers that are given as HOST or HOST/ADDRESS. A host may come several
// times, with different addresses.
func ParseServers(texts []string) (servers []*fsmpb.HostAttribute, err error) {
	for _, text := range texts {
		host, address, hasAddress := strings.Cut(text, "/")
		name, err := registry.ParseTypedName(host)
		if err = cmp.Or(err, registry.CheckHostName("ns", name)); err != nil {
			return nil, err
		}
		at := slices.IndexFunc(servers, func(s *fsmpb.HostAttribute) bool { return s.GetName() == string(name) })
		if at < 0 {
			at = len(servers)
			servers = append(servers, &fsmpb.HostAttribute{Name: string(name)})
		}
		if !hasAddress {
			continue
		}
		addr, err := netip.ParseAddr(address)
		if err != nil || addr.Zone() != "" {
			return nil, &registry.Error{
				Code: registry.CodeParameterSyntax, Field: "ns", Value: text, Reason: "after the slash comes one IP address, as in ns1.shop.example/192.0.2.53",
			}
		}
		servers[at].Addresses = append(servers[at].Addresses, addr.Unmap().AsSlice())
	}
	return servers, nil
}

// TestResult is the output of "cadastre domain test --json".
type TestResult struct {
	Name string `json:"name"`
	// Passed is true if the test is complete and has no finding of the severity "failure".
	Passed   bool   `json:"passed"`
	Sentence string `json:"sentence"`
	Node     string `json:"node"`
	// Servers and DS are what was tested.
	Servers  []string       `json:"name_servers"`
	DS       []string       `json:"ds"`
	Findings []Finding      `json:"findings"`
	Answers  []ServerAnswer `json:"answers"`
}

// Finding is a registry.Finding in the form that is shown to people and programs.
type Finding struct {
	Code     string `json:"code"`
	Severity string `json:"severity"`
	Server   string `json:"server,omitempty"`
	Address  string `json:"address,omitempty"`
	Sentence string `json:"sentence"`
	Evidence string `json:"evidence,omitempty"`
}

// ServerAnswer describes the answer from one name server address that serves the domain.
type ServerAnswer struct {
	Server  string `json:"server"`
	Address string `json:"address"`
	Serial  uint32 `json:"serial"`
	TookMs  int64  `json:"took_ms"`
}

// Findings puts findings into words.
func Findings(findings []*fsmpb.DelegationFinding) []Finding {
	out := []Finding{}
	for _, f := range core.FindingsFromProto(findings) {
		shown := Finding{Code: f.Fault.String(), Severity: f.Fault.Severity().String(), Server: string(f.Server), Sentence: f.Sentence(), Evidence: f.Evidence()}
		if f.Address.IsValid() {
			shown.Address = f.Address.String()
		}
		out = append(out, shown)
	}
	return out
}

// NewTestResult puts the result of a test into words.
func NewTestResult(response *clusterpb.TestDelegationResponse) *TestResult {
	d := response.GetDelegation()
	test := response.GetTest()
	r := &TestResult{Name: d.GetName(), Node: test.GetNode(), DS: []string{}, Findings: Findings(test.GetFindings()), Answers: []ServerAnswer{}}
	for _, s := range d.GetServers() {
		r.Servers = append(r.Servers, s.GetName())
	}
	for _, ds := range d.GetDs() {
		r.DS = append(r.DS, fmt.Sprintf("%d %d %d %X", ds.GetKeyTag(), ds.GetAlgorithm(), ds.GetDigestType(), ds.GetDigest()))
	}
	for _, a := range test.GetAnswers() {
		r.Answers = append(r.Answers, ServerAnswer{Server: a.GetServer(), Address: a.GetAddress(), Serial: a.GetSerial(), TookMs: a.GetTookMs()})
	}
	switch found := (registry.DelegationTest{Findings: core.FindingsFromProto(test.GetFindings())}); {
	case len(found.Failures()) > 0:
		r.Sentence = r.Name + " fails the test."
	case !found.IsComplete():
		r.Sentence = "The test of " + r.Name + " could not be completed."
	case len(found.Findings) > 0 && found.Findings[0].Fault.Severity() == registry.SeverityWarning:
		r.Passed = true
		r.Sentence = r.Name + " passes the test, with warnings."
	default:
		r.Passed = true
		r.Sentence = r.Name + " passes the test."
	}
	return r
}

// Scope says in a sentence what was tested, and from where.
func (r *TestResult) Scope() string {
	records := "without DS records"
	if len(r.DS) > 0 {
		tags := make([]string, len(r.DS))
		for i, ds := range r.DS {
			tags[i], _, _ = strings.Cut(ds, " ")
		}
		records = "with DS records for the key tags " + strings.Join(tags, ", ")
	}
	return fmt.Sprintf("Node %s tested %s, %s.", r.Node, strings.Join(r.Servers, ", "), records)
}

// Text is the result for a terminal.
func (r *TestResult) Text() string {
	lines := []string{r.Sentence}
	for _, f := range r.Findings {
		lines = append(lines, fmt.Sprintf("%s [%s] %s", f.Severity, f.Code, f.Sentence))
		if f.Evidence != "" {
			lines = append(lines, "  "+f.Evidence)
		}
	}
	for _, a := range r.Answers {
		lines = append(lines, fmt.Sprintf("%s (%s) answered in %d ms with serial %d.", a.Server, a.Address, a.TookMs, a.Serial))
	}
	return strings.Join(append(lines, r.Scope()), "\n  ")
}
