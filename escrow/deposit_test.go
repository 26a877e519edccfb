package escrow_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"cadastre/escrow"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/test/size"
)

// vectors are schemas and example deposits beside the repository.
const vectors = "../../shared/reference/vectors"

// checkSchema has xmllint hold deposits against the schemas of RFC 8909 and RFC 9022.
func checkSchema(t *testing.T, deposits ...string) {
	t.Helper()
	schema := filepath.Join(vectors, "xsd/all-rde.xsd")
	if _, err := os.Stat(schema); err != nil {
		t.Log("SKIPPED: this checkout lacks the schemas and examples of deposits (../shared/reference/vectors)")
		return
	}
	if _, err := exec.LookPath("xmllint"); err != nil {
		t.Log("SKIPPED: xmllint is not installed (Debian: libxml2-utils)")
		return
	}
	args := []string{"--noout", "--schema", schema}
	for i, text := range deposits {
		file := filepath.Join(t.TempDir(), fmt.Sprint(i, ".xml"))
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		args = append(args, file)
	}
	if out, err := exec.CommandContext(t.Context(), "xmllint", args...).CombinedOutput(); err != nil {
		t.Errorf("xmllint: %v\n%.4000s", err, out)
	}
}

// lines returns the objects of a deposit, which have a line each, by what they are of; the first
// and last ones are not among them.
func lines(t *testing.T, deposit string) map[string]string {
	t.Helper()
	_, contents, found := strings.Cut(deposit, "<rde:contents>\n")
	if !found {
		t.Fatalf("a deposit without contents: %.2000s", deposit)
	}
	key := regexp.MustCompile(`^<(\w+):(?:\w+ id="([^"]*)"|\w+><\w+:(?:name|id|aName)>([^<]*)<|)`)
	objects := map[string]string{}
	for line := range strings.Lines(contents) {
		if match := key.FindStringSubmatch(line); match != nil && match[1] != "rdeHeader" {
			objects[match[1]+" "+match[2]+match[3]] = line
		}
	}
	return objects
}

// TestHistoryGivesWhatWas writes each evening what is there, and all of it once more from the
// history in the end, as a node does that was down meanwhile.
func TestHistoryGivesWhatWas(t *testing.T) {
	for seed, tlds := range size.Sample(2, [][]string{{"example"}, {"example", "test"}}) {
		t.Run(strings.Join(tlds, " and "), func(t *testing.T) {
			w := newWorld(t, uint64(seed), tlds...)
			type evening struct {
				midnight time.Time
				request  escrow.Request
				deposit  string
			}
			var evenings []evening
			var states []string
			for i := range 30 {
				w.day(30)
				request := escrow.Request{TLD: "example", Type: escrow.Full, AllRegistrars: i%2 == 0 || i < 4} // at first only "local" may have names
				if i%5 == 4 {
					request.Type = escrow.Thin
				}
				deposit, _ := w.write(request)
				states = append(states, deposit)
				evenings = append(evenings, evening{w.Now.Add(time.Millisecond), request, deposit})
				w.pass(w.Now.Add(time.Millisecond))
			}
			checkSchema(t, states...)
			all := strings.Join(states, "")
			for _, state := range []string{
				`status s="ok"`, `s="inactive"`, `s="clientHold"`, `s="serverHold"`, `s="pendingTransfer"`, `s="pendingDelete"`, `s="linked"`, `"addPeriod"`,
				`"redemptionPeriod"`, `"pendingRestore"`, `rgpStatus s="pendingDelete"`, "<secDNS:digest>", "<rdeDomain:trnData>", "<rdeDomain:uName>", ">readonly<",
			} {
				if !strings.Contains(all, state) {
					t.Errorf("no deposit has %s: %v", state, w.done)
				}
			}
			for _, secret := range []string{"argon2", "authInfo", "secret"} {
				if strings.Contains(all, secret) {
					t.Errorf("a deposit has %q", secret)
				}
			}
			for _, e := range evenings {
				e.request.At = e.midnight
				again, summary := w.write(e.request)
				if !summary.Watermark.Equal(e.midnight) {
					t.Errorf("the watermark is %v, not %v", summary.Watermark, e.midnight)
				}
				report := verify(t, again, escrow.NewFileName(&e.request, e.midnight))
				for _, finding := range report.Findings {
					if finding.Code != "REGISTRAR_HAS_MISSING_GURID" { // of "local", who may have the host of another's name
						t.Fatalf("%v: %v", e.midnight, finding)
					}
				}
				if difference := cmp.Diff(lines(t, e.deposit), lines(t, again)); difference != "" {
					t.Fatalf("%v differs:\n%s", e.midnight, difference)
				}
			}
		})
	}
}

// TestCounts compares the header with the objects that are there.
func TestCounts(t *testing.T) {
	w := newWorld(t, 5, "example", "test")
	for range 5 {
		w.day(60)
	}
	deposit, summary := w.write(escrow.Request{TLD: "test", Type: escrow.Full})
	objects := map[string]uint64{}
	for key := range lines(t, deposit) {
		prefix, _, _ := strings.Cut(key, " ")
		objects["urn:ietf:params:xml:ns:"+prefix+"-1.0"]++
	}
	total := 0
	for _, count := range summary.Counts {
		if objects[count.URI] != count.Objects || !strings.Contains(deposit, fmt.Sprintf(`<rdeHeader:count uri="%s">%d</rdeHeader:count>`, count.URI, objects[count.URI])) ||
			!strings.Contains(deposit, "<rde:objURI>"+count.URI+"</rde:objURI>") {
			t.Errorf("of %s there are %d, and the deposit says %d", count.URI, objects[count.URI], count.Objects)
		}
		total += int(count.Objects)
	}
	if total < 15 || len(objects) != len(summary.Counts) || summary.Omitted == 0 {
		t.Errorf("%d objects of %v, %d names left out", total, objects, summary.Omitted)
	}
	if strings.Contains(deposit, "<rdeDomain:clID>local<") || strings.Contains(deposit, "name>d2.example<") {
		t.Errorf("the deposit has what is not its own:\n%s", deposit)
	}
}

func TestRefusedRequests(t *testing.T) {
	w := newWorld(t, 1, "example")
	w.day(1)
	for what, request := range map[string]escrow.Request{
		"there is no such TLD":       {TLD: "other", Type: escrow.Full},
		"there is no such registrar": {TLD: "example", Type: escrow.Full, Registrar: "nobody"},
		"has not begun":              {TLD: "example", Type: escrow.Full, At: w.Now.Truncate(24*time.Hour).AddDate(0, 0, 1)},
		"or was none then":           {TLD: "example", Type: escrow.Full, At: begin.Truncate(24 * time.Hour)},
		"of a midnight":              {TLD: "example", Type: escrow.Full, At: begin},
	} {
		err := w.tryWrite(request)
		if err == nil || !strings.Contains(err.Error(), what) {
			t.Errorf("%+v: %v", request, err)
		}
	}
	if _, err := escrow.ParseType("half"); !isCode(err, registry.CodeParameterSyntax) {
		t.Errorf("a type that is none: %v", err)
	}
}

// TestDifferentialsLeadToTheWhole applies each day's changes to the first full deposit, which gives
// the last full one.
func TestDifferentialsLeadToTheWhole(t *testing.T) {
	w := newWorld(t, 11, "example", "test")
	w.day(80)
	w.pass(w.Now.Add(time.Millisecond))
	first, last := w.Now, w.Now.AddDate(0, 0, 20)
	for w.Now.Before(last) {
		if w.Now.Equal(last.AddDate(0, 0, -3)) { // contacts are no longer kept, and go
			policy := policyOf("example")
			policy.DataModel, policy.RegistrantRequired = registry.DataModelThin, false
			w.must("", &fsmpb.Command{Body: &fsmpb.Command_TldPut{TldPut: &fsmpb.TLDPut{Name: "example", Roid: "again", Policy: core.PolicyToProto(policy)}}})
		}
		w.day(30)
		w.pass(w.Now.Add(time.Millisecond))
	}
	usual := escrow.Request{TLD: "example", Type: escrow.Full, At: first, AllRegistrars: true}
	whole, _ := w.write(usual)
	have := lines(t, whole)
	deletion := regexp.MustCompile(`<(\w+):delete><\w+:\w+>([^<]*)<`)
	var deposits []string
	deleted := 0
	id := first.Format("20060102") + "00000"
	for day := first.AddDate(0, 0, 1); !day.After(last); day = day.AddDate(0, 0, 1) {
		usual.Type, usual.At = escrow.Diff, day
		changes, summary := w.write(usual)
		if !strings.Contains(changes, `type="DIFF" id="`+summary.ID+`" prevId="`+id+`"`) {
			t.Errorf("%.200s does not follow %s", changes, id)
		}
		id = summary.ID
		for _, match := range deletion.FindAllStringSubmatch(changes, -1) {
			if _, there := have[match[1]+" "+match[2]]; !there {
				t.Errorf("%v: %s is deleted and was not there", day, match[0])
			}
			delete(have, match[1]+" "+match[2])
			deleted++
		}
		delete(have, "rdePolicy ") // each deposit says which policies hold
		for key, object := range lines(t, changes) {
			if have[key] == object && !strings.HasSuffix(key, " ") {
				t.Errorf("%v: %s is the same as before", day, key)
			}
			have[key] = object
		}
		if found := codes(verify(t, changes, escrow.NewFileName(&usual, day))); len(found) > 0 && found[0] != "REGISTRAR_HAS_MISSING_GURID" {
			t.Errorf("%v: %v", day, found)
		}
		deposits = append(deposits, changes)
	}
	usual.Type = escrow.Full
	whole, _ = w.write(usual)
	if difference := cmp.Diff(lines(t, whole), have); difference != "" || deleted == 0 {
		t.Errorf("after %d deletions:\n%s", deleted, difference)
	}
	checkSchema(t, deposits...)
}

// TestDepositOfARegistrar has the names of one, and what they use.
func TestDepositOfARegistrar(t *testing.T) {
	w := newWorld(t, 3, "example")
	for range 4 {
		w.day(100)
	}
	all, _ := w.write(escrow.Request{TLD: "example", Type: escrow.Full})
	_, owner, _ := strings.Cut(all, "<rdeDomain:clID>")
	owner, _, _ = strings.Cut(owner, "<")
	one, _ := w.write(escrow.Request{TLD: "example", Type: escrow.Full, Registrar: registry.RegistrarID(owner)})
	want := map[string]string{}
	for key, object := range lines(t, all) {
		if strings.HasPrefix(key, "rdeDomain") && strings.Contains(object, "<rdeDomain:clID>"+owner+"<") {
			want[key] = object
		}
	}
	got := lines(t, one)
	for key := range got {
		if !strings.HasPrefix(key, "rdeDomain") {
			delete(got, key)
		}
	}
	if difference := cmp.Diff(want, got); difference != "" || len(got) == 0 {
		t.Errorf("%d names:\n%s", len(got), difference)
	}
	if found := codes(verify(t, one, escrow.FileName{})); len(found) > 0 {
		t.Error(found)
	}
}

// TestLateWorkBelongsToItsDay: a name that expired just before midnight and was renewed by the
// first tick after it is deposited as renewed, or the deposit would have an expired name.
func TestLateWorkBelongsToItsDay(t *testing.T) {
	w := newWorld(t, 1, "example")
	w.pass(time.Date(2026, 3, 5, 23, 59, 59, 500e6, time.UTC))
	salt, hash := secret()
	auth := &fsmpb.AuthInfo{Salt: salt, Hash: hash}
	w.must("reg-a", &fsmpb.Command{Body: &fsmpb.Command_ContactCreate{ContactCreate: &fsmpb.ContactCreate{
		Id: "jd1", Roid: "C1", Email: "j@example.com", AuthInfo: auth, Postal: []*fsmpb.PostalInfo{{Type: "int", Name: "J", City: "D", CountryCode: "US"}}}}})
	w.must("reg-a", &fsmpb.Command{Body: &fsmpb.Command_DomainCreate{DomainCreate: &fsmpb.DomainCreate{Name: "d2.example", Roid: "D1", PeriodYears: 1, Registrant: "jd1", AuthInfo: auth}}})
	w.pass(time.Date(2027, 3, 5, 23, 59, 58, 0, time.UTC))
	w.Now = time.Date(2027, 3, 6, 0, 0, 0, 300e6, time.UTC)
	request := escrow.Request{TLD: "example", Type: escrow.Full, At: w.Now.Truncate(time.Second)}
	if err := w.tryWrite(request); !isCode(err, registry.CodeParameterRange) {
		t.Errorf("before the node knows that the day has begun: %v", err)
	}
	w.pass(w.Now)
	deposit, _ := w.write(request)
	if !strings.Contains(deposit, "<rdeDomain:exDate>2028-03-05T23:59:59.5Z<") {
		t.Error(deposit)
	}
}
