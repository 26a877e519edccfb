package e2e

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/internal/devcluster"
	"cadastre/test/devtest"
	"cadastre/test/released"
)

// releasedSession is a script as session reads it, of which the verbs' output for machines is kept.
const releasedSession = `
epp hello
epp create host ns1.host.invalid
epp create contact jd1 --name Jane --city Berlin --cc DE --email jd@host.invalid
epp create domain one.example --ns ns1.host.invalid --registrant jd1
epp create domain two.example --auth short => fails
epp info domain one.example
epp -r registrar-b transfer request domain one.example --auth wrong => fails
epp poll
domain status one.example --add serverHold --reason test
domain status one.example
epp poll
premium load -f $dir/premium --tld example
premium list --tld example
premium remove silver --tld example
reserved load -f $dir/reserved --tld example
reserved list --tld example
reserved remove closed --tld example
tld tables
tld list
tld show example
epp create host ns2.host.invalid
epp create domain three.example --ns ns2.host.invalid
tld apply -f $dir/launch.toml --yes
tld apply -f $dir/launch.toml --dry-run
epp create domain wish.example --phase landrush --apply
launch applications => application 0.id
launch allocate $application
registrar set registrar-a --deposit 1.00 --street Road --source 127.0.0.0/8
registrar list
registrar ledger registrar-a
history one.example
show one.example --at 2999-01-01
history registrar-a
token create --tld example --discount 50 --unlimited => token id
token list
token revoke $token
maintenance create --name Disks --start 2999-03-01T02:00:00Z --end 2999-03-01T04:00:00Z --system EPP@epp.registry.example=full => maintenance id
maintenance list
maintenance show $maintenance
maintenance update $maintenance --end 2999-03-01T05:00:00Z
maintenance cancel $maintenance
disclosure grant court --openid-issuer https://idp.example --openid-email clerk@court.example --purpose case => grant id
disclosure list
disclosure log
disclosure revoke $grant
host users ns1.host.invalid
zone export example -o $dir/zone
zone status
zone secondaries
key list example => key keys.0.tag
key ds example
key roll example --dry-run
key ds-seen example $key
key generate example => standby tag
key ds-removed example $standby
key retire example $standby
import zone $dir/import.zone --registrar registrar-b
domain list
domain count
host list
contact list
epp create org resale --role reseller --name Resale
org list
contact verify jd1 --until 2999-01-01 --evidence $dir/reserved
note add three.example called
domain set three.example --ns ns1.host.invalid --reason test
domain lock three.example --reason test
domain unlock three.example --reason test
domain transfer three.example --to registrar-b --reason test
case open C-1 --type court --name three.example --review 2999-01-01 --reason test
case act C-1 redirect --ns ns1.sinkhole.invalid --yes --reason test
case list
case show C-1
case close C-1 --reason test
freeze on --tld example --reason test
freeze off --tld example --reason test
registrar move registrar-b --to registrar-a --dry-run
person set ann --role support --tld example
person list
person remove ann
approval rules -f $dir/rules.toml
approval rules
domain delete three.example --reason test => waits
approval list => proposal 0.number
approval show $proposal
approval refuse $proposal --reason test
audit
events
status => fails
escrow status
escrow write example --plain --all-registrars --out $dir => deposit file
escrow verify $deposit => fails
report show transactions --tld example --month $month
console login
cluster token
cluster members
cluster features
cluster raise-level
clock get
gossip rotate
operator revoke bob
operator revoked
ca renew
backup --out $dir/backup
backup verify $dir/backup
backup inspect $dir/backup
ca init --dir $dir/ca
ca node n1 --dir $dir/ca --out $dir/n1 --host 127.0.0.1
ca operator alice --dir $dir/ca --out $dir/alice
ca registrar acme --dir $dir/ca --out $dir/acme
registrar create acme --password-file $dir/password --epp-cert $dir/acme/acme.crt --tld example
key new-seal $dir/seal
cluster init --config $dir/node.toml
node verify --config $dir/node.toml
cluster recover --config $dir/node.toml
`

// verbsScript has the verbs that neither releasedSession nor featuresScript needs.
const verbsScript = "verbs.txtar"

// releasedProgram returns the program whose output is compared with the lists, or added to them.
func releasedProgram(t *testing.T) string {
	if binary := os.Getenv(released.KeepVariable); binary != "" {
		return binary
	}
	return program(t)
}

// TestStoryReleasedFeatures: the verbs of featuresScript print every key of a release, and its events
// have every member.
func TestStoryReleasedFeatures(t *testing.T) {
	t.Parallel()
	released.Require(t, releasedDir+"json-output-features.txt", useEveryFeature(t, releasedProgram(t)).keys)
}

// TestStoryReleasedCountry is the same for countryScript.
func TestStoryReleasedCountry(t *testing.T) {
	t.Parallel()
	released.Require(t, releasedDir+"json-output-country.txt", runCountry(t, releasedProgram(t)).keys)
}

// TestStoryReleasedVerbs is the same for verbsScript.
func TestStoryReleasedVerbs(t *testing.T) {
	t.Parallel()
	binary := releasedProgram(t)
	s := newSession(t, binary, devtest.Start(t, binary, "--nodes", "1", "--clock", "2027-03-01T12:00:00Z"))
	s.values["config"] = s.c.Node("n1").Config
	s.play(readScript(t, verbsScript))
	released.Require(t, releasedDir+"json-output-verbs.txt", s.keys)
}

// TestStoryReleasedOutput: what verbs print with --json, dev.json and what a running node exports have every key of a release.
func TestStoryReleasedOutput(t *testing.T) {
	t.Parallel()
	binary := releasedProgram(t)
	c := devtest.Start(t, binary, "--nodes", "1")
	s := newSession(t, binary, c)
	writeSessionFiles(t, c, s.values["dir"])
	s.values["month"] = time.Now().UTC().Format("2006-01")
	for _, line := range scriptLines(releasedSession) {
		s.run(line)
	}
	released.Require(t, releasedDir+"json-output.txt", s.keys)

	text, err := os.ReadFile(filepath.Join(c.Dir, devcluster.InfoFile))
	if err != nil {
		t.Fatal(err)
	}
	var info any
	decodeJSON(t, string(text), &info)
	released.Require(t, releasedDir+"dev-json.txt", jsonPaths(info, ""))
	_, exported := get(t, c.Node("n1").Metrics)
	released.Require(t, releasedDir+"metrics-exported.txt", exportedMetrics(exported))
}

// writeSessionFiles writes what the commands of the session read.
func writeSessionFiles(t *testing.T, c *devtest.Cluster, dir string) {
	t.Helper()
	node := fmt.Sprintf("node_id = \"n1\"\ndata_dir = \"data\"\ntls = {ca = \"n1/ca.crt\", cert = \"n1/n1.crt\", key = \"n1/n1.key\"}\n"+
		"raft = {listen = \"127.0.0.1:%d\"}\ngrpc = {listen = \"127.0.0.1:%d\"}\ngossip = {listen = \"\"}\n", c.BasePort+800, c.BasePort+801)
	policy := c.MustCLI("tld", "show", "example")
	launch := strings.Replace(policy, "launch_phases = []", `launch_phases = [{type = "landrush", applications = true}]`, 1)
	if launch == policy {
		t.Fatalf("the policy has no launch phases to fill: %s", policy)
	}
	for name, content := range map[string]string{
		"premium":     "gold,tier-1,500.00,500.00,80.00\nsilver,tier-2,50.00,50.00,80.00\n",
		"rules.toml":  "second_person = ['names']\n",
		"reserved":    "closed\n",
		"password":    "s3cret-pw\n",
		"import.zone": "example.\t3600\tIN\tSOA\ta.example. b.example. 1 2 3 4 5\nmoved.example.\t3600\tIN\tNS\tns1.host.invalid.\n",
		"launch.toml": launch,
		"node.toml":   node,
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// element matches the path to an element of an EPP answer, whose elements and attributes are those
// of the protocol.
var element = regexp.MustCompile(`((?:data|extension)\[\])(?:\.children\[\])+|(attributes)\.\w+`)

// jsonPaths lists the keys of a document with their types. The items of a list count as one, and so
// do all elements of EPP.
func jsonPaths(value any, path string) (lines []string) {
	switch v := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			lines = append(lines, jsonPaths(v[key], strings.TrimPrefix(path+"."+key, "."))...)
		}
	case []any:
		lines = append(lines, path+"[]")
		for _, item := range v {
			lines = append(lines, jsonPaths(item, path+"[]")...)
		}
	case nil: // says no type
	case json.Number:
		lines = append(lines, path+" float")
	default:
		lines = append(lines, path+" "+strings.TrimSuffix(fmt.Sprintf("%T", v), "64"))
	}
	for i, line := range lines {
		lines[i] = element.ReplaceAllString(line, "$1$2")
	}
	slices.Sort(lines)
	return slices.Compact(lines)
}

var (
	metricType   = regexp.MustCompile(`(?m)^# TYPE (\S+) (\S+)$`)
	metricSeries = regexp.MustCompile(`(?m)^([a-z_]+)(?:\{(.*)\})? \S+$`)
	metricLabel  = regexp.MustCompile(`([a-z_]+)="(?:[^"\\]|\\.)*"`)
)

// exportedMetrics lists the series of /metrics by name and labels, and the types of the metrics.
func exportedMetrics(text string) (lines []string) {
	for _, found := range metricType.FindAllStringSubmatch(text, -1) {
		lines = append(lines, found[1]+" "+found[2])
	}
	for _, found := range metricSeries.FindAllStringSubmatch(text, -1) {
		var labels []string
		for _, label := range metricLabel.FindAllStringSubmatch(found[2], -1) {
			labels = append(labels, label[1])
		}
		slices.Sort(labels)
		lines = append(lines, fmt.Sprintf("%s{%s}", found[1], strings.Join(labels, ",")))
	}
	slices.Sort(lines)
	return slices.Compact(lines)
}
