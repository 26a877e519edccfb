package e2e

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/internal/devcluster"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/await"
)

const (
	// questionsFile has what the program of a release is asked about its kept data.
	questionsFile = "testdata/kept-questions.txt"
	answersFile   = "answers.jsonl"
)

// round is when questions are asked.
type round string

const (
	beforeStart round = "before the start"
	beforeRaise round = "before the raise"
	afterRaise  round = "after the raise"
)

// has reports whether a question belongs to the round.
func (r round) has(question string) bool {
	if strings.HasPrefix(question, "ROWS ") {
		return r == beforeStart
	}
	return r == beforeRaise || (r == afterRaise && !strings.HasSuffix(question, " once"))
}

// keptAnswer is what the program of a release has answered.
type keptAnswer struct {
	Question string `json:"question"`
	// Answers has that from the first form of the data, and those from the others where they differ.
	Answers map[string]json.RawMessage `json:"answers"`
}

// keptAnswers are the answers of a release from one form of its data.
type keptAnswers struct {
	all  []keptAnswer
	form string
}

func readQuestions(t *testing.T, m *upgradeManifest) []string {
	t.Helper()
	file := questionsFile
	if m.IsInterrupted {
		file = interruptedQuestions
	} else if m.IsCountry {
		file = countryQuestions
	}
	questions, err := os.ReadFile(file)
	noError(t, err)
	return scriptLines(string(questions))
}

// keepAnswers has the program of the release open each form of its data and answer the questions.
func keepAnswers(t *testing.T, binary, release string, m *upgradeManifest) {
	t.Helper()
	var all []keptAnswer
	for _, question := range readQuestions(t, m) {
		all = append(all, keptAnswer{question, map[string]json.RawMessage{}})
	}
	for _, form := range m.forms() {
		n := openKept(t, binary, release, form, m)
		keep := func(r round) {
			for _, kept := range all {
				if !r.has(kept.Question) {
					continue
				}
				answer, err := json.Marshal(withoutMarked(t, kept.Question, n.ask(kept.Question, m)))
				noError(t, err)
				if string(answer) != string(kept.Answers[m.forms()[0]]) {
					kept.Answers[form] = answer
				}
			}
		}
		keep(beforeStart)
		stop := n.start()
		n.awaitWork()
		keep(beforeRaise)
		stop()
	}
	var lines bytes.Buffer
	for _, kept := range all {
		noError(t, json.NewEncoder(&lines).Encode(kept))
	}
	noError(t, os.WriteFile(filepath.Join(release, answersFile), lines.Bytes(), 0o644))
	keptFile(t, release, answersFile)
}

// readAnswers gives each question the marks that it has in questionsFile now. One that is no longer
// there keeps those of the release.
func readAnswers(t *testing.T, release, form string, m *upgradeManifest) keptAnswers {
	t.Helper()
	answers := keptAnswers{form: form}
	if !m.HasFeatures && !m.isFurther() {
		return answers
	}
	lines, err := os.ReadFile(filepath.Join(release, answersFile))
	noError(t, err)
	present := map[string]string{}
	for _, question := range readQuestions(t, m) {
		command, _, _ := strings.Cut(question, " => ")
		present[command] = question
	}
	for line := range bytes.Lines(lines) {
		var kept keptAnswer
		noError(t, json.Unmarshal(line, &kept))
		if command, _, _ := strings.Cut(kept.Question, " => "); present[command] != "" {
			kept.Question = present[command]
		}
		answers.all = append(answers.all, kept)
	}
	return answers
}

// compare asks the node the same questions.
func (k keptAnswers) compare(t *testing.T, n *keptNode, m *upgradeManifest, r round) {
	t.Helper()
	if r != beforeStart && len(k.all) > 0 {
		n.awaitWork()
	}
	for _, kept := range k.all {
		if !r.has(kept.Question) {
			continue
		}
		text, differs := kept.Answers[k.form]
		if !differs {
			text = kept.Answers[m.forms()[0]]
		}
		want, err := decodeDocuments(string(text))
		noError(t, err)
		got := n.ask(kept.Question, m)
		if strings.HasPrefix(kept.Question, "TOKEN ") && strings.Contains(fmt.Sprint(got), "the token expired at") {
			continue // a token lasts five years at most, and this says that it is still known
		}
		got = k.acceptExpiry(t, kept.Question, want[0].([]any), got.([]any))
		if n.backup != "" && strings.HasPrefix(kept.Question, "zone export ") {
			acceptLaterSerial(want[0].([]any), got.([]any))
		}
		if n.backup != "" && kept.Question == "ROWS logins" {
			want[0] = withoutSessionsOfStaff(want[0].([]any))
		}
		if n.backup != "" {
			acceptLaterUpdates(kept.Question, want[0].([]any), got.([]any))
		}
		if (n.backup != "" || r == afterRaise) && strings.HasPrefix(kept.Question, "billing requests ") {
			endSellersRequest(want[0].([]any)[0].([]any))
		}
		if (n.backup != "" || r == afterRaise) && m.IsCountry {
			correctCountry(kept.Question, want[0].([]any))
		}
		if lost := firstLoss("", withoutMarked(t, kept.Question, want[0]), withoutMarked(t, kept.Question, got)); lost != "" {
			t.Errorf("%s, %s: %s", kept.Question, r, lost)
		}
	}
}

// correctCountry corrects a kept answer of the country's registry for level 12.
func correctCountry(question string, kept []any) {
	switch {
	case strings.HasPrefix(question, "billing status "):
		// Before the first closing, the month is proposed in which the ledger begins.
		status := kept[0].(map[string]any)
		if closed, _ := status["months"].([]any); len(closed) == 0 {
			status["next_month"] = "2027-01"
		}
	case question == "GET /v1/domains/lapsed.xx":
		// The name waits for its suspended registrar, so nobody can say when it is free.
		domain := kept[0].(map[string]any)
		delete(domain, "free_at")
		domain["facts"] = slices.DeleteFunc(domain["facts"].([]any), func(fact any) bool { return fact.(map[string]any)["name"] == "free_at" })
	}
}

// endSellersRequest corrects a kept list of requests for level 8. The contact direct-buyer has become
// another person's, so the former holder keeps her part payment and is not asked for the rest.
func endSellersRequest(kept []any) {
	for _, item := range kept {
		if request := item.(map[string]any); request["contact"] == "direct-buyer" {
			request["state"], request["due"], request["pay_by"] = "void", "0.00", nil
			request["items"].([]any)[0].(map[string]any)["state"] = "void"
		}
	}
}

// withoutSessionsOfStaff corrects kept logins for level 12, at which a restore ends these sessions.
func withoutSessionsOfStaff(kept []any) (rest []any) {
	for _, item := range kept {
		if row := item.(map[string]any); row["Registrar"] == "" && row["Sessions"] != nil {
			row["Sessions"] = nil
			if row["APITokens"] == nil && row["Passkeys"] == nil && row["Invitation"] == nil && row["IsRevoked"] != true {
				continue
			}
		}
		rest = append(rest, item)
	}
	return rest
}

// acceptLaterSerial gives both SOA records of a restored zone the kept serial if theirs is a later one.
// A restore makes serials jump by the age of the backup, which grows.
func acceptLaterSerial(kept, got []any) {
	serial := func(zone []any) uint32 {
		record, _ := dns.NewRR(fmt.Sprint(zone[0]))
		if soa, isSOA := record.(*dns.SOA); isSOA {
			return soa.Serial
		}
		return 0
	}
	if len(got) > 0 && int32(serial(got)-serial(kept)) > 0 {
		later := fmt.Sprint(serial(got))
		for _, i := range []int{0, len(got) - 1} {
			got[i] = strings.Replace(fmt.Sprint(got[i]), later, fmt.Sprint(serial(kept)), 1)
		}
	}
}

// isCustomers reports whether a name or a contact's id is that of a direct customer in featuresScript. From
// feature level 7 on, one of the ticks after a restore ends their transfer codes.
func isCustomers(name any) bool {
	text, _ := name.(string)
	return text == "direct.site" || strings.HasSuffix(text, ".direct") || strings.HasPrefix(text, "direct-")
}

// acceptLaterUpdates gives the customers' objects in a restored list the kept time of their last change if
// theirs is a later one, since a restore by a release below level 7 ended no codes.
func acceptLaterUpdates(question string, kept, got []any) {
	if command, _, _ := strings.Cut(question, " => "); command != "domain list --json" && command != "contact list --json" {
		return
	}
	before, after := kept[0].([]any), got[0].([]any)
	for i := range min(len(before), len(after)) {
		was, is := before[i].(map[string]any), after[i].(map[string]any)
		if earlier, _ := was["updated_at"].(string); isCustomers(was["name"]) && earlier != "" && fmt.Sprint(is["updated_at"]) > earlier {
			is["updated_at"] = earlier
		}
	}
}

// withoutEndedCodes takes the end of the customers' codes out of the audit log and the events after a
// restore, because the place of that tick in the log is not the same each time.
func withoutEndedCodes(question string, documents []any) []any {
	switch command, _, _ := strings.Cut(question, " => "); command {
	case "audit --limit 10000 --json":
		audit, isRestored := documents[0].(map[string]any), false
		audit["changes"] = slices.DeleteFunc(audit["changes"].([]any), func(item any) bool {
			change := item.(map[string]any)
			isRestored = isRestored || change["actor_kind"] == "offline"
			return isRestored && change["verb"] == "tick" && isCustomers(change["name"])
		})
	case "events --json":
		return slices.DeleteFunc(documents, func(item any) bool {
			event := item.(map[string]any)
			data := event["data"].(map[string]any)
			return strings.HasPrefix(event["id"].(string), "restored-") && data["by"] == "registry" &&
				((event["type"] == "domain.updated" && isCustomers(data["name"])) || (event["type"] == "contact.updated" && isCustomers(data["id"])))
		})
	}
	return documents
}

// firstLoss describes the first place at which an answer lacks what the kept one has. New members are
// no loss.
func firstLoss(path string, kept, got any) string {
	switch want := kept.(type) {
	case map[string]any:
		if members, isObject := got.(map[string]any); isObject {
			for _, key := range slices.Sorted(maps.Keys(want)) {
				if lost := firstLoss(path+"."+key, want[key], members[key]); lost != "" {
					return lost
				}
			}
			return ""
		}
	case []any:
		items, isList := got.([]any)
		if want, items = withoutPeriodHold(withoutNodeUpdates(want)), withoutPeriodHold(withoutNodeUpdates(items)); isList && len(items) == len(want) {
			for i := range want {
				if lost := firstLoss(fmt.Sprintf("%s[%d]", path, i), want[i], items[i]); lost != "" {
					return lost
				}
			}
			return ""
		}
	}
	if reflect.DeepEqual(kept, got) {
		return ""
	}
	return fmt.Sprintf("at %q the release answered %v, and this program %v", path, kept, got)
}

// withoutPeriodHold leaves out what a restore by this program adds to one by a release below level 7:
// the event of the hold, and its end as the subject in the audit log.
func withoutPeriodHold(items []any) (rest []any) {
	for _, item := range items {
		members, _ := item.(map[string]any)
		if members["verb"] == "numbers_raise" {
			delete(members, "name")
		}
		if members["type"] != "periods.held" {
			rest = append(rest, item)
		}
	}
	return rest
}

// withoutNodeUpdates leaves out the entry of the audit log that a node on new ports writes at some time
// after its start.
func withoutNodeUpdates(items []any) []any {
	return slices.DeleteFunc(slices.Clone(items), func(item any) bool {
		change, _ := item.(map[string]any)
		return change["verb"] == "node_update"
	})
}

// ask returns the documents of an answer, or its lines if it is no JSON. questionsFile explains the
// questions. No answer may have anything of an erased contact.
func (n *keptNode) ask(question string, m *upgradeManifest) any {
	n.t.Helper()
	args, _ := splitLine(n.t, question)
	var text string
	switch args[0] {
	case "DNS":
		text = n.dig(args[1], args[2])
	case "GET":
		text = n.get(args[1], "")
	case "TOKEN":
		text = n.get(args[1], m.APIToken)
	case "ROWS":
		text = n.rows(args[1])
	default:
		r := n.as("op")(args...)
		if text = r.Stdout; r.Code != 0 {
			n.t.Errorf("%s: exit status %d: %s", question, r.Code, r.Stderr)
		}
	}
	if erased := regexp.MustCompile(`(?i)erasable|erasetown|latecomer|latetown|former@|quentin`).FindString(text); erased != "" {
		n.t.Errorf("%s: %q was erased:\n%s", question, erased, text)
	}
	if n.backup != "" { // each restore begins a series of cursors and of long numbers of its own
		if series := regexp.MustCompile(`"cursor": ?"([0-9a-f]{12})-`).FindStringSubmatch(text); series != nil {
			text = strings.ReplaceAll(text, series[1], "restored")
		}
		text = regexp.MustCompile(`("number": ?)\d{13,}`).ReplaceAllString(text, "${1}0")
	}
	documents, err := decodeDocuments(text)
	if err != nil {
		documents = nil
		for line := range strings.Lines(text) {
			documents = append(documents, strings.TrimSuffix(line, "\n"))
		}
	}
	if len(documents) == 0 {
		n.t.Errorf("%s: no answer", question)
	}
	if n.backup != "" {
		return withoutEndedCodes(question, documents)
	}
	return documents
}

// withoutMarked removes from an answer the members that its question leaves out, and returns it.
func withoutMarked(t *testing.T, question string, answer any) any {
	t.Helper()
	_, marks := splitLine(t, question)
	for mark := range strings.FieldsSeq(marks) {
		if key, isLeftOut := strings.CutPrefix(mark, "-"); isLeftOut {
			removeMember(answer, key)
		}
	}
	return answer
}

func removeMember(value any, key string) {
	switch v := value.(type) {
	case map[string]any:
		delete(v, key)
		for _, member := range v {
			removeMember(member, key)
		}
	case []any:
		for _, item := range v {
			removeMember(item, key)
		}
	}
}

// rows returns the rows of a kind as JSON, while the node does not run.
func (n *keptNode) rows(kind string) string {
	n.t.Helper()
	st, err := store.Open(filepath.Join(n.dir, "data", "store"))
	noError(n.t, err)
	var text strings.Builder
	add := func(row any) bool { return json.NewEncoder(&text).Encode(row) == nil }
	err = st.View(func(tx *store.ReadTx) error {
		switch kind {
		case "proposals":
			tx.EachProposal(func(p *registry.Proposal) bool { return add(p) })
		case "notices":
			for _, queue := range store.NoticeQueues() {
				tx.EachNotice(queue, func(notice *registry.Notice) bool { return add(notice) })
			}
		case "requests":
			for _, state := range []registry.RequestState{registry.RequestWaiting, registry.RequestApproved, registry.RequestRefused} {
				tx.EachPortalRequest(state, func(r *registry.PortalRequest) bool { return add(r) })
			}
		case "logins":
			tx.EachLogins(func(l *registry.Logins) { add(l) })
			tx.EachRefusedLogin(0, func(l *registry.RefusedLogin) bool { return add(l) })
		case "customers":
			tx.EachCustomerLink(func(link store.CustomerLink) bool { return add([]any{link.Contact, link.Customer}) })
		case "nodes":
			for _, node := range tx.Nodes() {
				add([]any{node.ID, node.Role})
			}
		default:
			addRowsOfLevel7(tx, kind, add)
		}
		return nil
	})
	noError(n.t, errors.Join(err, st.Close()))
	return text.String()
}

// addRowsOfLevel7 has the kinds of rows that are asked for since the release of that level.
func addRowsOfLevel7(tx *store.ReadTx, kind string, add func(row any) bool) {
	switch kind {
	case "payment-requests":
		for _, list := range []store.RequestList{store.OpenRequests, store.RequestsWithMoney} {
			tx.EachPaymentRequest(list, func(p *registry.PaymentRequest) bool { return add(p) })
		}
	case "followed":
		for _, of := range []registry.ObjectKind{registry.KindHost, registry.KindContact} {
			tx.EachMirrored("follows", of, "", func(name string, f store.Mirrored) bool { return add([]any{name, f}) })
		}
	case "plans":
		tx.PlansBack(0, func(p *store.Plan) bool { return add(p) })
	case "holds":
		hold, _ := tx.PeriodHold()
		var freezes []map[string]any
		for _, f := range tx.Freezes() { // under the names with which the answers were kept
			freezes = append(freezes, map[string]any{"TLD": f.TLD, "From": f.From, "Until": f.Until, "IsRestore": f.IsAutomatic})
		}
		add([]any{hold, freezes, tx.Books().IsStopped, tx.Outbox().IsHeld()})
	case "pauses":
		guard := tx.ZoneGuard("paused")
		add([]any{guard.HeldAt, guard.Delegations, guard.Removed, guard.Recent})
	}
}

// get calls the API with a token, or else with the certificate of op.
func (n *keptNode) get(path, token string) string {
	n.t.Helper()
	files := n.files("op")
	client := newFeedClient(n.t, &devcluster.Info{CA: files.CA}, devcluster.Files{Cert: files.Certificate, Key: files.Key})
	defer client.CloseIdleConnections()
	request, err := http.NewRequest(http.MethodGet, "https://"+n.address(devcluster.PortAPI)+path, nil)
	noError(n.t, err)
	if token != "" {
		client.Transport.(*http.Transport).TLSClientConfig.Certificates = nil
		request.Header.Set("Authorization", "Bearer "+token)
	}
	response, err := client.Do(request)
	noError(n.t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	noError(n.t, err)
	if token == "" && response.StatusCode != http.StatusOK {
		n.t.Errorf("GET %s: %d %s", path, response.StatusCode, body)
	}
	return string(body)
}

// dig returns the code and the records of the name server's answer, with signatures, once it has the zone.
func (n *keptNode) dig(name, kind string) string {
	n.t.Helper()
	var answer *dns.Msg
	await.NoError(n.t, time.Minute, name, func() (err error) {
		client := &dns.Client{Net: "tcp", Timeout: clientTimeout}
		answer, _, err = client.Exchange(new(dns.Msg).SetQuestion(name+".", dns.StringToType[kind]).SetEdns0(dns.DefaultMsgSize, true), n.address(devcluster.PortDNS))
		if err == nil && answer.Rcode != dns.RcodeSuccess && answer.Rcode != dns.RcodeNameError {
			err = fmt.Errorf("the answer is %v", answer)
		}
		return err
	})
	var lines []string
	for section, records := range map[string][]dns.RR{"answer": answer.Answer, "authority": answer.Ns, "additional": answer.Extra} {
		for _, record := range records {
			if record.Header().Rrtype != dns.TypeOPT {
				lines = append(lines, section+" "+strings.Join(strings.Fields(record.String()), " "))
			}
		}
	}
	slices.Sort(lines)
	return dns.RcodeToString[answer.Rcode] + "\n" + strings.Join(lines, "\n")
}

// storeTables returns the first octet of each table's keys by the table's name in the sources.
func storeTables(t *testing.T) map[string]byte {
	t.Helper()
	tables, constant := map[string]byte{}, regexp.MustCompile(`\btable(\w+)\s+table = 0x(\w\w)`)
	files, _ := filepath.Glob("../../store/*.go") // the pattern is valid
	for _, file := range files {
		text, err := os.ReadFile(file)
		noError(t, err)
		for _, found := range constant.FindAllStringSubmatch(string(text), -1) {
			var number byte
			_, err := fmt.Sscanf(found[2], "%x", &number)
			noError(t, err)
			tables[found[1]] = number
		}
	}
	return tables
}

// whyEmpty has the tables that may have no row in the kept folders.
func whyEmpty() map[string]string {
	const (
		prober  = "only a prober writes it, which needs name servers on port 53"
		backlog = "it has rows only while very many names wait for publication"
	)
	return map[string]string{
		"Backlog": backlog, "BacklogCount": backlog, "DSChange": prober, "Failing": prober, "FailingNotice": prober,
		"ChallengeKey":  "it comes with the first passkey, which needs a browser",
		"Dirty":         "it is in memory only",
		"DirtyEntry":    "its rows go when their names are published",
		"EscrowLease":   "its row goes when the deposits have been sent",
		"InvoiceBySale": "it has only the invoices of direct sales that a restore has lost",
		"MovedHosts":    "only feature level 4 writes it",
		"PassedOn":      "its rows go when the erasure has ended",
		"RegistrarMove": "its row goes when the move has ended",
		"Uptime":        "nodes record no uptime under a manual clock",
	}
}

// emptyTables returns those that have a row in no kept folder of a release, and wants a reason for
// each.
func emptyTables(t *testing.T, release string) map[string]string {
	t.Helper()
	hasRows := map[byte]bool{}
	for _, form := range []string{keptStopped, keptKilled, filepath.Join(keptInterrupted, keptKilled), filepath.Join(keptCountry, keptKilled)} {
		st, err := store.Open(filepath.Join(unpack(t, release, form), "data", "store"))
		noError(t, err)
		err = st.View(func(tx *store.ReadTx) error {
			tx.EachStoredRow(func(key, _ []byte) bool {
				hasRows[key[0]] = true
				return true
			})
			return nil
		})
		noError(t, errors.Join(err, st.Close()))
	}
	empty := map[string]string{}
	for name, number := range storeTables(t) {
		if !hasRows[number] {
			if empty[name] = whyEmpty()[name]; empty[name] == "" {
				t.Errorf("the table %s has no row: use its feature in testdata/%s, or give the reason in whyEmpty", name, featuresScript)
			}
		}
	}
	return empty
}

// requireCompressed wants the versions of a name to lie in blocks alone, so that its history in the
// answers comes from there.
func requireCompressed(t *testing.T, tx *store.ReadTx) {
	t.Helper()
	d, found := tx.Domain("closed.shop")
	if !found {
		t.Fatal("closed.shop is missing")
	}
	tables, blocks := storeTables(t), 0
	plain := string([]byte{tables["History"]}) + string(d.ROID)
	tx.EachStoredRow(func(key, _ []byte) bool {
		if key[0] == tables["Archive"] && key[1] == tables["History"] {
			blocks++
		} else if strings.HasPrefix(string(key), plain) {
			t.Errorf("a version of %s is not compressed", d.Name)
		}
		return true
	})
	if blocks == 0 {
		t.Error("no block has history")
	}
}
