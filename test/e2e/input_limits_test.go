package e2e

import (
	"context"
	"encoding/base64"
	"fmt"
	"net/http"
	"net/url"
	"os/exec"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

const (
	kib, mib = 1 << 10, 1 << 20
	// maxRefusalBytes bounds the memory of a command that refuses its input. A million premium names take 370 MiB.
	maxRefusalBytes = 1024 * mib
	// limitCommandTimeout ends a command that hangs, and leaves room for a busy machine.
	limitCommandTimeout = 10 * time.Minute
)

// inputLimit is a limit as docs/reference/limits.md states it, and not as the code has it.
type inputLimit struct {
	name  string
	limit int
	// send sends an input of that size, and returns the status and the text of the answer.
	send func(size int) string
	// accepted is part of the answer at the limit, and refused of the answer one past it.
	accepted, refused string
}

// limitStory sends inputs to one node.
type limitStory struct {
	t *testing.T
	c *devtest.Cluster
}

// TestStoryInputLimits: a stated limit is the true one. Each input works at its limit, and one past
// it gets a refusal that names the limit.
func TestStoryInputLimits(t *testing.T) {
	t.Parallel()
	s := limitStory{t, devtest.Start(t, program(t), "--nodes", "1")}
	openSite(t, s.c)
	for _, row := range slices.Concat(s.eppLimits(), s.billingLimits(), s.webLimits(), s.tableLimits(), s.policyLimits(), s.listLimits()) {
		began := time.Now()
		past, at := row.send(row.limit+1), row.send(row.limit) // the refusal leaves the state as it is
		if !strings.Contains(at, row.accepted) || strings.Contains(at, row.refused) {
			t.Errorf("%s: %d should be accepted with %q: %s", row.name, row.limit, row.accepted, bothEnds(at))
		}
		if !strings.Contains(past, row.refused) || strings.Contains(past, row.accepted) {
			t.Errorf("%s: %d should be refused with %q: %s", row.name, row.limit+1, row.refused, bothEnds(past))
		}
		if strings.Contains(past+at, "rpc error") {
			t.Errorf("%s: an answer shows an error of gRPC:\n%s\n%s", row.name, bothEnds(past), bothEnds(at))
		}
		t.Logf("%s: %s", row.name, time.Since(began).Round(time.Millisecond))
	}
}

// bothEnds leaves out the middle of a long answer.
func bothEnds(answer string) string {
	const kept = 500
	if len(answer) <= 2*kept {
		return answer
	}
	return answer[:kept] + " … " + answer[len(answer)-kept:]
}

// numbered repeats a text that has the verb %[1]d, with the numbers from 1 to count.
func numbered(count int, format string) string {
	var b strings.Builder
	for i := range count {
		fmt.Fprintf(&b, format, i+1)
	}
	return b.String()
}

// paddedTo fills a text up to a size, with short lines of spaces.
func paddedTo(size int, text string) string {
	rest := size - len(text)
	return text + strings.Repeat(strings.Repeat(" ", 79)+"\n", rest/80) + strings.Repeat(" ", rest%80)
}

// command runs a command line in which FILE is a file with the content. If that fails, it must have done so in bounded memory.
func (s limitStory) command(line, content string) string {
	args := strings.Fields(line)
	args[slices.Index(args, "FILE")] = clitest.TempFile(s.t, "input", content)
	ctx, cancel := context.WithTimeout(s.t.Context(), limitCommandTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, program(s.t), append(args, "--dev", s.c.Dir)...)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil || ctx.Err() != nil {
		s.t.Fatalf("%s: %v\n%s", line, err, out)
	}
	// On Linux a child's peak is at least that of its parent, so only a higher one is its own.
	var own syscall.Rusage
	noError(s.t, syscall.Getrusage(syscall.RUSAGE_SELF, &own))
	if peak := peakBytes(cmd.ProcessState.SysUsage().(*syscall.Rusage)); err != nil && peak > max(maxRefusalBytes, peakBytes(&own)) {
		s.t.Errorf("%s took %d MiB to refuse a file of %d bytes", line, peak/mib, len(content))
	}
	return fmt.Sprintf("exit %d: %s", cmd.ProcessState.ExitCode(), out)
}

func peakBytes(usage *syscall.Rusage) int {
	if runtime.GOOS == "darwin" {
		return int(usage.Maxrss)
	}
	return int(usage.Maxrss) * kib
}

func (s limitStory) eppLimits() []inputLimit {
	send := func(size int, command string) string {
		client := faultSession(s.t, s.c.Info(), s.c.Node("n1").EPP)
		defer client.Close()
		frame := `<epp xmlns="urn:ietf:params:xml:ns:epp-1.0"><command>` + command + `</command></epp>`
		answer, err := client.Exchange(s.t.Context(), []byte(paddedTo(max(size, len(frame)), frame)))
		noError(s.t, err)
		return string(answer)
	}
	check := func(names int) string {
		return `<check><check xmlns="urn:ietf:params:xml:ns:domain-1.0">` + numbered(names, "<name>free-%d.example</name>") + `</check></check>`
	}
	const done = `code="1000"`
	return []inputLimit{
		{"bytes of an EPP request", 64 * kib, func(n int) string { return send(n, check(1)) }, done, "and 65540 bytes"}, // with the header
		{"objects in a check", 100, func(n int) string { return send(0, check(n)) }, done, "at most 100 objects"},
		{"fee commands in a check", 20, func(n int) string {
			fees := numbered(n, `<command name="create"><period unit="y">%d</period></command>`)
			return send(0, check(1)+`<extension><check xmlns="urn:ietf:params:xml:ns:epp:fee-1.0">`+fees+`</check></extension>`)
		}, done, "at most 20 commands"},
		{"addresses of a host", 13, func(n int) string {
			s.c.CLI("epp", "-r", "registrar-a", "create", "domain", "glue.example") // it is there the second time
			return send(0, `<create><create xmlns="urn:ietf:params:xml:ns:host-1.0"><name>ns.glue.example</name>`+numbered(n, "<addr>192.0.2.%d</addr>")+`</create></create>`)
		}, done, "at most 13"},
	}
}

// fullStatement is a camt.053 file whose payments have references, payers and texts of the lengths that SEPA allows.
func fullStatement(day string, payments int) string {
	const balance = `<Bal><Tp><CdOrPrtry><Cd>%s</Cd></CdOrPrtry></Tp><Amt Ccy="EUR">%d.00</Amt><CdtDbtInd>CRDT</CdtDbtInd><Dt><Dt>%s</Dt></Dt></Bal>`
	entry := `<Ntry><Amt Ccy="EUR">1.00</Amt><CdtDbtInd>CRDT</CdtDbtInd><Sts>BOOK</Sts><BookgDt><Dt>` + day + `</Dt></BookgDt>` +
		`<AcctSvcrRef>` + day + `%025[1]d</AcctSvcrRef><BkTxCd/><NtryDtls><TxDtls>` +
		`<Refs><AcctSvcrRef>T` + day + `%024[1]d</AcctSvcrRef><EndToEndId>E%034[1]d</EndToEndId></Refs>` +
		`<RltdPties><Dbtr><Nm>` + strings.Repeat("Long Name.", 7) + `</Nm></Dbtr></RltdPties>` +
		`<RmtInf><Ustrd>` + strings.Repeat("Our renewals. ", 10) + `</Ustrd></RmtInf></TxDtls></NtryDtls></Ntry>`
	return `<Document xmlns="urn:iso:std:iso:20022:tech:xsd:camt.053.001.02"><BkToCstmrStmt><Stmt><Id>` + day + `</Id>` +
		`<Acct><Id><IBAN>NL91ABNA0417164300</IBAN></Id><Ccy>EUR</Ccy></Acct>` +
		fmt.Sprintf(balance, "OPBD", 0, day) + fmt.Sprintf(balance, "CLBD", payments, day) + numbered(payments, entry) + `</Stmt></BkToCstmrStmt></Document>`
}

func (s limitStory) billingLimits() []inputLimit {
	const settings = `terms_days = 14
		number_prefix = 'INV-'
		language = 'en'
		seller = {name = 'Registry', street = ['Quay 1'], postal_code = '6811 AA', city = 'Arnhem', country = 'NL', registration_number = '1', tax_number = 'NL000099998B57'}
		tax = {category = 'S', rate = '21'}
		bank_account = [{currency = 'EUR', iban = 'NL91ABNA0417164300'}]
		tax_currency = 'EUR'
		%s = [%s]`
	set := func(key, items string) string {
		return s.command("billing settings -f FILE", fmt.Sprintf(settings, key, items))
	}
	return []inputLimit{
		{"bytes of a text of invoices", 1000, func(n int) string {
			return set("texts", "{key='invoice.period', text='"+strings.Repeat("x", n)+"'}")
		}, "exit 0", "at most 1000 bytes"},
		{"changes of tax", 16, func(n int) string {
			return set("tax_change", numbered(n, "{from='21%02d-01-01', category='S', rate='23'},"))
		}, "exit 0", "at most 16 are allowed"},
		{"exchange rates", 192, func(n int) string {
			return set("exchange_rate", numbered(n, "{month='2%03d-01', currency='USD', rate='0.9'},"))
		}, "exit 0", "at most 192 are allowed"},
		{"payments in a bank statement", 4000, func(n int) string {
			return s.command("billing import FILE", fullStatement("2025-03-03", n))
		}, "exit 0", "more than 4000 payments"},
		{"bytes of a bank statement", 16_384_000, func(n int) string {
			return s.command("billing import FILE", paddedTo(n, fullStatement("2025-03-04", 1)))
		}, "exit 0", "more than 16384000 bytes"},
	}
}

// consoleOf logs a user of the dev cluster in.
func (s limitStory) consoleOf(person string) *webVisitor {
	var login struct{ URL string }
	decodeJSON(s.t, s.c.MustCLI("console", "login", "--person", person, "--json"), &login)
	link, err := url.Parse(login.URL)
	noError(s.t, err)
	v := newWebVisitor(s.t, s.c.Node("n1").Console, s.c.Info().CA, "127.0.0.1")
	requireLines(s.t, "the login", v.send(http.MethodPost, link.Path, link.RawQuery), "303 See Other")
	return v
}

// mainOf leaves the status and the text of a page's main part.
func mainOf(page string) string {
	text := regexp.MustCompile(`(?is)<!doctype.*<main[^>]*>|<[^>]*>`).ReplaceAllString(page, " ")
	return strings.Join(strings.Fields(text), " ")
}

func (s limitStory) webLimits() []inputLimit {
	node, ca := s.c.Node("n1"), s.c.Info().CA
	site, api := newWebVisitor(s.t, node.Portal, ca, "127.0.0.1"), newWebVisitor(s.t, node.API, ca, "127.0.0.1")
	token := strings.TrimSpace(s.c.MustCLI("api", "token", "create", "--person", "operator"))
	api.header = http.Header{"Authorization": {"Bearer " + token}, "Content-Type": {"application/json"}}
	statement := func(day string, size int) string {
		return `{"file": "` + base64.StdEncoding.EncodeToString([]byte(paddedTo(size, fullStatement(day, 1)))) + `"}`
	}
	staff, manager, uploader := s.consoleOf("operator"), s.consoleOf("manager-a"), s.consoleOf("operator")
	uploader.header.Set("Content-Type", "multipart/form-data; boundary=cut")
	return []inputLimit{
		{"bytes of a body in the API", 256 * kib, func(n int) string {
			return api.send(http.MethodPost, "/v1/bank-statements", paddedTo(n, statement("2025-03-05", 2000)))
		}, "200 OK", "at most 262144 bytes"},
		{"bytes of a bank statement in the API", 187_500, func(n int) string {
			return api.send(http.MethodPost, "/v1/bank-statements", statement("2025-03-06", n))
		}, "200 OK", "at most 250000 characters"},
		{"reports that the API dismisses", 500, func(n int) string { // none of them exists, so all are left out
			return api.send(http.MethodPost, "/v1/abuse-reports/dismissal", `{"reason": "flood", "ids": [`+strings.TrimSuffix(numbered(n, `"R%07d",`), ",")+`]}`)
		}, "200 OK", "at most 500 items"},
		{"bytes of a form of the site", 64 * kib, func(n int) string {
			const form = "email=ann%40mail.test&more="
			return mainOf(site.send(http.MethodPost, "/login", form+strings.Repeat("x", n-len(form))))
		}, "200 OK", "at most 64 KiB"},
		// The console's forms are taken as far as their previews.
		{"bytes of an upload in the console", 4 * mib, func(n int) string {
			const part = "--cut\r\nContent-Disposition: form-data; name=file; filename=list.txt\r\n\r\n%s\r\n--cut--\r\n"
			return mainOf(uploader.send(http.MethodPost, "/tlds/example/reserved/load", fmt.Sprintf(part, paddedTo(n, "uploaded\n"))))
		}, "1 new, 0 changed", "at most 4 MiB"},
		{"names in an order in the console", 1000, func(n int) string {
			return mainOf(manager.post("/do/domain/delete", "name", numbered(n, "order-%d.example\n")))
		}, "200 OK", "more than 1000 names"},
		{"names that the console adds to a case", 500, func(n int) string {
			return mainOf(staff.post("/cases/-/open", "id", "D-1", "type", "udrp", "names", numbered(n, "case-%d.example\n")))
		}, "200 OK", "more than 500 names"},
	}
}

// sequencesOf lists so many sequences of ideographs, each of which has four bytes.
func sequencesOf(count, length int) string {
	var b strings.Builder
	for i := range count {
		fmt.Fprintf(&b, `<char cp="%X %X%s"/>`, 0x20000+i/1000, 0x20000+i%1000, strings.Repeat(" 20000", length-2))
	}
	return b.String()
}

func (s limitStory) tableLimits() []inputLimit {
	load := func(flags, meta, data, rules string) string {
		const table = `<lgr xmlns="urn:ietf:params:xml:ns:lgr-1.0"><meta>%s</meta><data>%s</data><rules>%s</rules></lgr>`
		return s.command("tld tables load FILE "+flags, fmt.Sprintf(table, meta, data, rules))
	}
	const letter, loaded = `<char cp="0061"/>`, "Loaded the table"
	return []inputLimit{
		{"bytes of an IDN table", 16 * mib, func(n int) string {
			return s.command("tld tables load FILE --tag file", paddedTo(n, "U+0061\n"))
		}, loaded, "at most 16 MiB"},
		{"bytes of a compiled IDN table", 2 * mib, func(n int) string {
			const head, sequence = 21, 35 // compiled bytes; the table's name makes up the rest
			count := (n - head - 1) / sequence
			return load("--tag compiled --name "+strings.Repeat("x", n-head-count*sequence), "", sequencesOf(count, 8), "")
		}, loaded, "at most 2097152 bytes, and this one has 2097153"},
		{"entries of an IDN table", 100_000, func(n int) string { return load("--tag entries", "", sequencesOf(n, 2), "") }, loaded, "at most 100000 code points"},
		{"code points of a sequence", 8, func(n int) string { return load("--tag sequence", "", sequencesOf(1, n), "") }, loaded, "at most 8 code points"},
		{"XML elements of an IDN table", 300_000, func(n int) string { // six are lgr, meta, references, data, char and rules
			return load("--tag elements", "<references>"+strings.Repeat("<reference/>", n-6)+"</references>", letter, "")
		}, loaded, "at most 300000 elements"},
		{"elements of rules", 4096, func(n int) string {
			return load("--tag rules", "", letter, `<rule name="r">`+strings.Repeat("<any/>", n-1)+"</rule>")
		}, loaded, "at most 4096 elements of rules"},
		{"depth of rules", 16, func(n int) string {
			return load("--tag depth", "", letter, `<rule name="r">`+strings.Repeat("<rule>", n-2)+"<any/>"+strings.Repeat("</rule>", n-1))
		}, loaded, "more than 16 deep"},
		{"steps of a rule", 20_000, func(n int) string { // the rule is one step, and each element as many as its count
			return load("--tag steps", "", letter, `<rule name="r">`+strings.Repeat(`<any count="50"/>`, (n-1)/50)+strings.Repeat("<any/>", (n-1)%50)+"</rule>")
		}, loaded, "more than 20000 steps"},
	}
}

func (s limitStory) policyLimits() []inputLimit {
	const line, done = "tld apply -f FILE --yes", "exit 0"
	policy := s.c.MustCLI("tld", "show", "example")
	with := func(key, items string) string {
		return strings.Replace(policy, "\n"+key+" = []", "\n"+key+" = ["+items+"]", 1)
	}
	set := func(key, items string) string { return s.command(line, with(key, items)) }
	list := func(key, item string) func(int) string {
		return func(n int) string { return set(key, numbered(n, item+",\n")) }
	}
	const promotion = "from=2100-01-01T00:00:00Z, until=2101-01-01T00:00:00Z, operations=['create'], discount_percent=5"
	text := func(size int) string { return "{name='@', type='TXT', data='" + strings.Repeat("x", size) + "'}" }
	table := func(tag string, size int) string {
		return "'''" + paddedTo(size, "tag: "+tag+"\nscripts: Latin\n0061-007A\n00E1\n") + "''',"
	}
	return []inputLimit{
		{"bytes of a policy", mib, func(n int) string { return s.command(line, paddedTo(n, policy)) }, done, "more than 1048576 bytes"},
		{"premium names in a policy", 10_000, list("premium_names", "{label='p%d', class='a', create_price='9', renew_price='9', restore_price='9'}"), done, "at most 10000 premium names"},
		{"price changes", 200, list("price_changes", "{from=3%03d-01-01T00:00:00Z, create_price='9', renew_price='9', transfer_price='9', restore_price='9'}"), done, "at most 200 changes"},
		{"promotions", 100, list("promotions", "{name='p%d', "+promotion+"}"), done, "at most 100 promotions"},
		{"registrars of a promotion", 200, func(n int) string { // only a new TLD may name some that do not exist
			promoted := with("promotions", "{name='p', "+promotion+", registrars=["+numbered(n, "'registrar-%d',")+"]}")
			return s.command(line, strings.NewReplacer("example", "promo", "EXAMPLE", "PROMO").Replace(promoted))
		}, done, "more than 200 registrars"},
		{"launch phases", 50, list("launch_phases", "{type='custom', name='p%[1]d', starts_at=21%02[1]d-01-01T00:00:00Z, ends_at=21%02[1]d-02-01T00:00:00Z}"), done, "at most 50 phases"},
		{"the zone's own records", 100, list("records", "{name='_r%d', type='TXT', data='x'}"), done, "at most 100 records"},
		{"characters of a TXT record", 2000, func(n int) string { return set("records", text(n)) }, done, "1 to 2000 printable"},
		{"bytes of the zone's own records", 16 * kib, func(n int) string {
			return set("records", numbered(n/1000, strings.Replace(text(1000), "@", "_r%d", 1)+",")+text(n%1000))
		}, done, "at most 16384 bytes"},
		{"bytes of a policy's own IDN table", 48 * kib, func(n int) string { return set("idn_custom_tables", table("one", n)) }, done, "at most 49152 octets"},
		{"bytes of a policy's own IDN tables together", 96 * kib, func(n int) string {
			return set("idn_custom_tables", table("one", n/3)+table("two", n/3)+table("three", n/3+n%3))
		}, done, "at most 98304 octets"},
		{"parking addresses", 8, list("addresses", "'192.0.2.%d'"), done, "at most 8 parking addresses"},
	}
}

func (s limitStory) listLimits() []inputLimit {
	const reserve, done = "reserved load --tld example -f FILE", "exit 0"
	domains := clitest.TempFile(s.t, "domains.csv", "name,sponsor,created_at,expires_at\nshop.example,registrar-a,2020-12-01,"+time.Now().AddDate(1, 0, 0).Format(time.DateOnly)+"\n")
	return []inputLimit{
		{"bytes of an import's map", mib, func(n int) string {
			return s.command("import csv --dry-run --map FILE --domains "+domains, paddedTo(n, "[values.city_int]\n"+numbered(1000, "'Town %d' = 'Town'\n")))
		}, done, "at most 1048576 bytes"},
		{"bytes of a row", mib, func(n int) string {
			return s.command(reserve, "first\nwide"+strings.Repeat(" ", n-len("wide\n"))+"\nlast\n")
		}, "3 labels reserved", "more than 1048576 bytes"},
		{"reserved patterns", 2000, func(n int) string { return s.command(reserve, numbered(n, "bank%d*\n")) }, "2000 labels reserved", "at most 2000"},
		// There is no dry run, and a million labels take long to store. So this file is read for a TLD that does not
		// exist, and nothing is sent. The premium file is stored in full.
		{"labels in a reserved file", 1_000_000, func(n int) string {
			return s.command("reserved load --tld missing -f FILE", numbered(n, "r%d\n"))
		}, "no such TLD", "more than 1000000 labels"},
		{"labels in a premium file", 1_000_000, func(n int) string {
			return s.command("premium load --tld example -f FILE", numbered(n, "p%d,a,9,9,9\n"))
		}, "1000000 labels loaded", "more than 1000000 names"},
	}
}
