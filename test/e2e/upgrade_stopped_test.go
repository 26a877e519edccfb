package e2e

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/miekg/dns"
	"google.golang.org/protobuf/proto"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/raftnode"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/devtest"
	"cadastre/test/dnslab"
)

const (
	// keptLoaded is a directory of each release. It has three nodes that were killed together under load.
	keptLoaded   = "loaded"
	keptPromises = "promises.json"
)

// promisesOfKilled is what the killed nodes had told their clients.
type promisesOfKilled struct {
	Program string `json:"program"`
	// Held is what the release finds in the folder of each node.
	Held map[string]heldAnswer `json:"held"`
	// Keys are the zone's DNSKEY records and their signatures.
	Keys         []string `json:"keys"`
	Acknowledged []string `json:"acknowledged"`
	// Commands and Results are those of repeatedAnswers, in the encoding of the log.
	Commands [][]byte `json:"commands"`
	Results  [][]byte `json:"results"`
}

// TestMakeUpgradeLoaded kills three nodes together under load, so that their logs reach beyond their
// states, and keeps them; `make upgrade-data` runs it.
func TestMakeUpgradeLoaded(t *testing.T) {
	out := filepath.Join(newReleaseDir(t), keptLoaded)
	binary := program(t)
	o := startEarlierCluster(t, binary, "--clock", keptClock)
	kept := promisesOfKilled{Program: strings.TrimSpace(devtest.Run(t, binary, "--version").Stdout), Held: map[string]heldAnswer{}}
	for _, key := range o.apexRecords("n1", dns.TypeDNSKEY) {
		kept.Keys = append(kept.Keys, key.String())
	}
	answers := newRepeatedAnswers(t, o)
	answers.round("before")
	load := startLoadWithRefusals(t, o.info, "n1", "n2", "n3")
	o.awaitMore(load, 200)
	answers.round("last")
	o.killTogether()
	kept.Acknowledged = load.settle(t)
	kept.Commands = encodeMessages(t, answers.asked)
	kept.Results = encodeMessages(t, answers.first)

	keepCluster(t, o.info, out)
	for _, n := range o.info.Nodes {
		held := verifyNode(t, binary, n.Config)
		if held.LogLast <= held.AppliedIndex {
			t.Errorf("the log of %s does not reach beyond its state: %+v", n.ID, held)
		}
		kept.Held[n.ID] = held
	}
	writeKeptJSON(t, filepath.Join(out, keptPromises), kept)
}

// killTogether ends all nodes as a crash would, before any can notice the end of another.
func (o *offlineCluster) killTogether() {
	o.t.Helper()
	for _, server := range o.servers {
		noError(o.t, server.Process.Kill())
	}
	for _, server := range o.servers {
		_ = server.Wait() // it reports the signal
	}
	clear(o.servers)
}

func encodeMessages[M proto.Message](t *testing.T, messages []M) (encoded [][]byte) {
	t.Helper()
	for _, message := range messages {
		data, err := proto.Marshal(message)
		noError(t, err)
		encoded = append(encoded, data)
	}
	return encoded
}

// TestStoryStoppedUpgrade starts the present program on the killed nodes of each release. It must take
// them to one state that has all that was acknowledged, and go on after the level is raised.
func TestStoryStoppedUpgrade(t *testing.T) {
	t.Parallel()
	requireTool(t, "xz", "xz-utils")
	for _, commit := range releasedCommits(t) {
		t.Run(commit, func(t *testing.T) {
			t.Parallel()
			if dnslab.Enter(t) != nil {
				upgradeKilled(t, filepath.Join(upgradeDir, commit, keptLoaded))
			}
		})
	}
}

func upgradeKilled(t *testing.T, dir string) {
	var kept promisesOfKilled
	readKeptJSON(t, filepath.Join(dir, keptPromises), &kept)
	commands, results := kept.decodeAnswers(t)
	requireSameAnswers(t, unpack(t, dir, keptNodes), kept.Held, commands, results)
	o, _ := openKeptCluster(t, dir)
	for _, n := range o.info.Nodes {
		if held := verifyNode(t, program(t), n.Config); held != kept.Held[n.ID] {
			t.Errorf("%s holds %+v, and the release found %+v", n.ID, held, kept.Held[n.ID])
		}
	}
	for _, n := range o.info.Nodes {
		o.start(n.ID)
	}
	answers := newRepeatedAnswers(t, o)
	answers.asked = commands
	answers.first = results
	answers.forgotten = len(commands)
	o.waitVoters("n1", 3)
	registrar := o.info.Registrars[0]
	o.operate("n1", "registrar", "set", registrar.ID, "--add-epp-cert", registrar.Cert)
	requireWhole := func(stage string) {
		answers.again(stage)
		answers.round(stage)
		o.waitVoters("n1", 3)
		for _, n := range o.info.Nodes {
			o.requireDomains(n.ID, slices.Concat(kept.Acknowledged, answers.names()))
		}
	}
	requireWhole("started")
	o.operate("n1", "cluster", "raise-level")
	requireWhole("raised")
	if found := o.features("n2"); found.Level != registry.MaxFeatureLevel {
		t.Errorf("at the end: %+v", found)
	}
	o.requireSigning(program(t), "n2", kept.parseKeys(t))
	o.operate("n3", "check")
	o.requireValidZone("n1", "example")
}

// requireSameAnswers sends the commands again to each node whose log has them all. Running nodes would
// forget the request ids at their first tick, since those last only minutes of the machine's clock.
func requireSameAnswers(t *testing.T, dir string, held map[string]heldAnswer, commands []*fsmpb.Command, results []*fsmpb.Result) {
	t.Helper()
	asked := 0
	for id, folder := range held {
		if folder.LogLast < results[len(results)-1].GetIndex() {
			continue
		}
		asked++
		for i, result := range repeatAfterLog(t, filepath.Join(dir, id, "data"), commands) {
			if !proto.Equal(result, results[i]) {
				t.Errorf("%s: %v was answered %v, now %v", id, commands[i], results[i], result)
			}
		}
	}
	if 2*asked <= len(held) {
		t.Errorf("only %d logs have all commands that were answered", asked)
	}
}

// repeatAfterLog applies the rest of the log in a data folder, and then the commands at the time of its last entry.
func repeatAfterLog(t *testing.T, data string, commands []*fsmpb.Command) []*fsmpb.Result {
	t.Helper()
	log, err := raftnode.OpenLogReader(filepath.Join(data, "raft"))
	noError(t, err)
	defer func() { noError(t, log.Close()) }()
	var entries []fsm.Entry
	for index := log.First; index <= log.Last; index++ {
		entry, isApplied, err := log.Entry(index)
		noError(t, err)
		if isApplied {
			entries = append(entries, entry)
		}
	}
	st, err := store.Open(filepath.Join(data, "store"))
	noError(t, err)
	defer func() { noError(t, st.Close()) }()
	machine := fsm.New(st)
	_, effects := machine.Apply(entries)
	envelope, err := proto.Marshal(&fsmpb.Envelope{FormatVersion: fsm.FormatVersion, LeaderTimeMs: effects.LeaderNow.UnixMilli(), Commands: commands})
	noError(t, err)
	results, _ := machine.Apply([]fsm.Entry{{Index: log.Last + 1, Term: entries[len(entries)-1].Term, Data: envelope}})
	return results[0]
}

func (p *promisesOfKilled) decodeAnswers(t *testing.T) (commands []*fsmpb.Command, results []*fsmpb.Result) {
	t.Helper()
	for i := range p.Commands {
		command, result := &fsmpb.Command{}, &fsmpb.Result{}
		noError(t, proto.Unmarshal(p.Commands[i], command))
		noError(t, proto.Unmarshal(p.Results[i], result))
		commands = append(commands, command)
		results = append(results, result)
	}
	return commands, results
}

func (p *promisesOfKilled) parseKeys(t *testing.T) (keys []dns.RR) {
	t.Helper()
	for _, line := range p.Keys {
		key, err := dns.NewRR(line)
		noError(t, err)
		keys = append(keys, key)
	}
	return keys
}
