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

	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/rootcmd"
	"cadastre/internal/devcluster"
	"cadastre/test/devtest"
	"cadastre/test/released"
)

// releasedSession has a command a line, of which the verbs' output for machines is kept. $NAME
// stands for a value that an earlier line keeps with "=> NAME KEY"; $dir is a temporary directory.
// "=> waits" marks a command that prints nothing because it waits for a second person.
const releasedSession = `
epp hello
epp create host ns1.host.invalid
epp create contact jd1 --name Jane --city Berlin --cc DE --email jd@host.invalid
epp create domain one.example --ns ns1.host.invalid --registrant jd1
epp create domain two.example --auth short
epp info domain one.example
epp -r registrar-b transfer request domain one.example --auth wrong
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
status
escrow status
escrow write example --plain --all-registrars --out $dir => deposit file
escrow verify $deposit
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

// TestReleasedOutput: what verbs print with --json, dev.json and what a running node exports have every key of a release.
func TestReleasedOutput(t *testing.T) {
	t.Parallel()
	binary := os.Getenv(released.KeepVariable)
	if binary == "" {
		binary = program(t)
	}
	c := devtest.Start(t, binary, "--nodes", "1")
	dir := t.TempDir()
	writeSessionFiles(t, c, dir)
	values := map[string]string{"dir": dir, "month": time.Now().UTC().Format("2006-01")}
	var lines, texts []string
	for line := range strings.Lines(strings.TrimSpace(releasedSession)) {
		command, keep, _ := strings.Cut(strings.TrimSpace(line), " => ")
		args := strings.Fields(os.Expand(command, func(name string) string { return values[name] }))
		if keep == "waits" {
			if r := c.CLI(args...); r.Code != cli.ExitPending {
				t.Errorf("%q does not wait: %d %s", args, r.Code, r.Stderr)
			}
			continue
		}
		document := machineOutput(t, binary, c.Dir, args)
		verb := strings.Join(verbOf(args), " ")
		for _, path := range jsonPaths(document, "") {
			lines = append(lines, verb+" "+path)
		}
		if slices.Contains(readingVerbs(), verb) && !slices.Contains(args, "--reason") {
			texts = append(texts, textOutput(t, binary, c.Dir, verb, args)...)
		}
		if name, path, found := strings.Cut(keep, " "); found {
			values[name] = valueAt(t, document, path)
		}
	}
	released.Require(t, releasedDir+"json-output.txt", lines)
	released.Require(t, "testdata/text-output.txt", texts)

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

// machineOutput runs a command with --json and returns the document that it prints.
func machineOutput(t *testing.T, binary, cluster string, args []string) (document any) {
	t.Helper()
	command := append(withCluster(args, cluster), "--json")
	r := devtest.Run(t, binary, command...)
	if err := json.Unmarshal([]byte(r.Stdout), &document); err != nil {
		t.Errorf("%q prints no document: %v\n%s%s", command, err, r.Stdout, r.Stderr)
	}
	return document
}

// withCluster says to verbs that talk to a cluster to which.
func withCluster(args []string, cluster string) []string {
	if verb, _, err := rootcmd.New(&cli.App{}).Find(args); err == nil && verb.InheritedFlags().Lookup("dev") != nil || verb.Flags().Lookup("dev") != nil {
		return append(slices.Clone(args), "--dev", cluster)
	}
	return slices.Clone(args)
}

// verbOf returns the words of a command line before its arguments.
func verbOf(args []string) []string {
	found, _, err := rootcmd.New(&cli.App{}).Find(args)
	if err != nil {
		return args
	}
	return strings.Fields(found.CommandPath())[1:]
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
	default:
		lines = append(lines, path+" "+strings.TrimSuffix(fmt.Sprintf("%T", v), "64"))
	}
	for i, line := range lines {
		lines[i] = element.ReplaceAllString(line, "$1$2")
	}
	slices.Sort(lines)
	return slices.Compact(lines)
}

// valueAt returns the text at a path such as "keys.0.tag".
func valueAt(t *testing.T, document any, path string) string {
	t.Helper()
	for _, key := range strings.Split(path, ".") {
		switch v := document.(type) {
		case map[string]any:
			document = v[key]
		case []any:
			if key != "0" || len(v) == 0 {
				t.Fatalf("nothing at %s", path)
			}
			document = v[0]
		}
	}
	return fmt.Sprint(document)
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
