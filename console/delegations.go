package console

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/admin/diagnose"
	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/core"
	"cadastre/query/typed"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/store"
)

const (
	failingPath        = "/delegations"
	delegationTestPath = "/delegations/test"
)

func delegationRoutes() []route {
	return []route{
		{Path: failingPath, Access: calls.AccessTo(clusterpb.Admin_ZoneHealth_FullMethodName), List: failingDelegations},
		{Path: delegationTestPath, Access: calls.AccessTo(clusterpb.Admin_TestDelegation_FullMethodName), Page: showDelegationTest, Post: runDelegationTest},
	}
}

// failingDelegations lists what `cadastre zone health` does, for all TLDs and registrars that the
// viewer may see.
func failingDelegations(req *request) (*list, error) {
	l := &list{
		Head: head{
			Title: "Failing name servers", Actions: []link{{Text: "Test a name", URL: delegationTestPath, Main: true}},
			Subtitle: "These names have failed the registry's tests for at least three days. They stay in the DNS, are tested every day, and leave this list when they pass.",
		},
		Columns: []column{
			{Name: "name", Label: "Name"}, {Name: "registrar"}, {Name: "failing_since", Label: "Failing since"},
			{Name: "faults"}, {Name: "findings", Label: "What is wrong"}, {Label: "Test"},
		},
		Filters: []field{nameFilter()}, Empty: "No " + req.such() + "name keeps failing.",
	}
	var tested []registry.DomainName
	tlds := field{Name: "tld", Label: "TLD", Kind: fieldSelect, Options: []option{{"", "All"}}}
	err := req.view(func(tx *store.ReadTx) error {
		for _, tld := range tx.TLDs() {
			if tld.Policy.Automation.Checks && req.seesTLD(tld.Name) {
				tested, tlds.Options = append(tested, tld.Name), append(tlds.Options, option{string(tld.Name), "." + idn.Display(string(tld.Name))})
			}
		}
		return nil
	})
	l.Filters = append(l.Filters, tlds)
	if len(tested) == 0 {
		l.Head.Subtitle = "The registry does not test names every week, because no TLD's policy asks for that. You can still test a name yourself."
	}
	sponsor := req.Registrar
	if req.isStaff() {
		choice, errChoice := req.withRegistrarChoice([]field{{Name: "registrar", Label: "Registrar"}}, "registrar", "Any")
		l.Columns[1].Label, l.Filters, err = "Registrar", append(l.Filters, choice...), cmp.Or(err, errChoice)
		sponsor = registry.RegistrarID(req.value("registrar"))
	}
	l.IsByName = true
	l.Each = func(after string, yield func(row) bool) error {
		afterName, afterSponsor, _ := strings.Cut(after, " ")
		return req.view(func(tx *store.ReadTx) error {
			tx.EachFailing(sponsor, registry.RegistrarID(afterSponsor), registry.DomainName(afterName), func(f *registry.FailingDelegation) bool {
				tld := f.Name.Parent()
				wanted := req.value("tld")
				return !slices.Contains(tested, tld) || (wanted != "" && wanted != string(tld)) || !req.matchesPrefix(string(f.Name)) || yield(req.failingRow(f))
			})
			return nil
		})
	}
	return l, err
}

func (req *request) failingRow(f *registry.FailingDelegation) row {
	name := string(f.Name)
	sponsor := string(f.Sponsor)
	problem := f.Findings[0].Sentence()
	if more := len(f.Findings) - 1; more > 0 {
		problem += fmt.Sprintf(" (and %d more)", more)
	}
	return row{Cursor: name + " " + sponsor, Cells: []cell{
		{Text: idn.Display(name), Value: name, URL: objectAddress(registry.KindDomain, name), Class: "m"},
		{Text: sponsor, URL: req.allowedLink(sponsor, pathTo("registrars", sponsor)).URL},
		{Text: req.zone.day(f.Since), Value: f.Since.Format("2006-01-02T15:04:05Z"), Class: "nw"},
		{Text: registry.FaultCodes(f.Findings)},
		{Text: problem, Value: registry.FindingsText(f.Findings), IsMessage: true},
		{Text: "Test now", URL: withQuery(delegationTestPath, "name", name), Class: "nw"},
	}}
}

// delegationTestPage is the data for delegation_test.html.
type delegationTestPage struct {
	Problem           string
	Findings, Answers table
	Fields            []field
	status            int
}

func (req *request) renderDelegationTest(title, subtitle string, page *delegationTestPage) error {
	page.Fields = req.filled([]field{
		{Name: "name", Label: "Domain", Required: true, Mono: true, Hint: "It need not be registered yet."},
		{Name: "ns", Label: "Name servers", Kind: fieldLines, Mono: true, Hint: "Leave this empty to test those that the domain has. Give one on each line, with an address if it needs one: ns1.shop.example/192.0.2.53"},
		{Name: "ds", Label: "DS records", Kind: fieldLines, Mono: true, Hint: `Leave this empty to test those that the domain has, or write "none". Give one on each line: key tag, algorithm, digest type and digest.`},
	})
	return req.render("delegation_test.html",
		head{Title: title, Tab: "Test a name", Subtitle: subtitle, IsMessage: true, Status: page.status,
			Crumbs: []link{{Text: "Failing name servers", URL: failingPath}}}, page)
}

const delegationTestIntro = "The registry asks the name servers whether they serve the domain, agree with each other, and sign it as its DS records say. This changes nothing."

func showDelegationTest(req *request) error {
	return req.renderDelegationTest("Test a name", delegationTestIntro, &delegationTestPage{})
}

// runDelegationTest does what `cadastre domain test` does.
func runDelegationTest(req *request) error {
	var response *clusterpb.TestDelegationResponse
	asked, err := req.delegationToTest()
	if err == nil {
		response, err = req.admin.TestDelegation(req.ctx, asked)
	}
	if err != nil {
		return req.renderDelegationTest("Test a name", delegationTestIntro, &delegationTestPage{Problem: req.explain(err), status: httpStatus(err)})
	}
	result := diagnose.NewTestResult(response)
	page := &delegationTestPage{
		Findings: table{Label: "Findings", Columns: []column{{Label: "Kind"}, {Label: "Finding"}, {Label: "Evidence"}, {Label: "Code"}}},
		Answers: table{
			Label: "Answers", Columns: []column{{Label: "Name server that answered"}, {Label: "Address"}, {Label: "Serial", Right: true}, {Label: "Time", Right: true}},
		},
	}
	kinds := map[string]cell{"failure": {Text: "Failure", Class: "st stop"}, "warning": {Text: "Warning", Class: "st warn"}, "note": {Text: "Note", Class: "soft"}}
	for _, f := range result.Findings {
		page.Findings.Rows = append(page.Findings.Rows, row{Cells: append([]cell{kinds[f.Severity]}, findingCells(f.Sentence, f.Evidence, f.Code)...)})
	}
	for _, a := range result.Answers {
		page.Answers.Rows = append(page.Answers.Rows, row{Cells: []cell{
			{Text: a.Server, Class: "m"}, {Text: a.Address, Class: "m"}, {Text: fmt.Sprint(a.Serial)}, {Text: fmt.Sprint(a.TookMs, " ms"), Class: "nw"},
		}})
	}
	return req.renderDelegationTest(strings.TrimSuffix(result.Sentence, "."), result.Scope(), page)
}

func findingCells(sentence, evidence, code string) []cell {
	return []cell{{Text: sentence, IsMessage: true}, {Text: evidence, IsMessage: true}, {Text: code, Class: "m"}}
}

func (req *request) delegationToTest() (*clusterpb.TestDelegationRequest, error) {
	name, err := typed.Name(req.value("name"))
	if err != nil {
		return nil, invalid("name", err.Error())
	}
	asked := &clusterpb.TestDelegationRequest{Name: string(name), Unsigned: strings.EqualFold(req.value("ds"), "none")}
	servers := strings.Fields(strings.NewReplacer(",", " ", ";", " ").Replace(typed.Text(req.value("ns")))) // a slash begins an IP address here
	if asked.Servers, err = diagnose.ParseServers(servers); err != nil || asked.GetUnsigned() {
		return asked, err
	}
	if req.value("ds") == "" {
		return asked, nil
	}
	signers, err := typed.DS(name, req.value("ds"))
	asked.Ds = core.SignersToProto(signers)
	return asked, err
}

// addDelegationTest adds a link to the test of the name servers to a domain's page, and shows the
// failures that the weekly tests have recorded.
func (p *recordPage) addDelegationTest(inDNS *recordSection, failing *clusterpb.FailingDelegation) {
	if d := p.r.Domain; !d.HasNameServers() || !p.v.seesRegistrar(d.Sponsor) {
		return
	}
	inDNS.Links = append(inDNS.Links, p.v.allowed([]link{{Text: "Test the name servers", URL: withQuery(delegationTestPath, "name", p.r.Key)}})...)
	if failing == nil {
		return
	}
	findings := table{Label: "Failures", Columns: []column{{Label: "What the registry's tests found"}, {Label: "Evidence"}, {Label: "Code"}}}
	for _, f := range diagnose.Findings(failing.GetFindings()) {
		findings.Rows = append(findings.Rows, row{Cells: findingCells(f.Sentence, f.Evidence, f.Code)})
	}
	inDNS.Tables = append(inDNS.Tables, findings)
	p.Subtitle = append(p.Subtitle,
		link{Text: " Its name servers have failed the registry's tests since " + p.v.zone.day(time.UnixMilli(failing.GetSinceMs()).UTC()) + "."})
}
