package e2e

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"cadastre/cmd/cadastre/cli"
	"cadastre/test/await"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

// keptZone is the data folder of another registry, whose zone is large enough to be saved in a file.
const keptZone = "saved-zone"

// largeDelegations of seven long names each make the 8 MB from which a zone is saved, and pack well.
const largeDelegations = 5000

// What a node logs about a saved zone.
const (
	zoneSaved    = "zone saved for the next start"
	zoneRead     = "zone read from its file"
	zoneSetAside = "it was written by another build of the program"
)

// keptZoneAnswers are those that the release gave from the file.
type keptZoneAnswers struct {
	ClusterID string              `json:"cluster_id"`
	Answers   map[string][]string `json:"answers"`
}

// keepSavedZone has the program save a zone, start from that file, and answer.
func keepSavedZone(t *testing.T, binary, release string) {
	t.Helper()
	c := devtest.Start(t, binary, "--nodes", "1", "--clock", "2027-01-11T09:00:00Z")
	policy := strings.NewReplacer("opt_out = false", "opt_out = true").Replace(c.MustCLI("tld", "show", "example"))
	c.MustCLI("tld", "apply", "--yes", "-f", clitest.TempFile(t, "example.toml", policy))
	var zone strings.Builder
	zone.WriteString("example. 3600 SOA a.test. b.test. 1 2 3 4 5\nsigned.example. 3600 NS ns.signed.example.\nsigned.example. 3600 NS ns.host.invalid.\n" +
		"ns.signed.example. 3600 A 192.0.2.53\nsigned.example. 3600 DS 12345 13 2 " + strings.Repeat("ab", 32) + "\n")
	long := strings.Repeat(strings.Repeat("n", 59)+".", 4)
	for i := range largeDelegations {
		for server := range 7 {
			fmt.Fprintf(&zone, "d%d.example. 3600 NS %s%c.invalid.\n", i, long, 'a'+server)
		}
	}
	c.MustCLI("import", "zone", clitest.TempFile(t, "zone", zone.String()), "--registrar", "registrar-a")
	c.MustCLI("zone", "status", "example", "--wait", "50s")
	data, kept := c.Node("n1").Data, keptZoneAnswers{ClusterID: c.Info().ClusterID, Answers: map[string][]string{}}
	await.True(t, time.Minute, "the zone is saved", func() bool {
		files, _ := filepath.Glob(filepath.Join(data, "saved-zones", "*.pages")) // the pattern is valid
		return len(files) == 1
	})
	c.MustCLI("epp", "create", "domain", "later.example", "--ns", "ns.signed.example,ns.host.invalid") // which only the journal has
	c.MustCLI("zone", "status", "example", "--wait", "50s")
	if code := c.Stop(); code != cli.ExitOK {
		t.Fatalf("stopping ended with %d", code)
	}
	pack(t, filepath.Join(release, keptZone+archiveSuffix), filepath.Dir(data), "data")

	n := newKeptNode(t, binary, unpack(t, release, keptZone), kept.ClusterID, "n1")
	defer n.start()()
	for _, question := range []string{"example SOA", "example DNSKEY", "signed.example DS", "www.signed.example A", "d0.example NS", "d4999.example DS", "later.example NS", "missing.example A"} {
		name, kind, _ := strings.Cut(question, " ")
		kept.Answers[question] = strings.Split(n.dig(name, kind), "\n")
	}
	requireLines(t, "the log of the release", n.log(), zoneRead)
	writeKeptJSON(t, filepath.Join(release, keptZone+".json"), kept)
}

// openSavedZone starts the present program beside the zone that a release has saved. Such a file serves
// only the build that wrote it. So the program must read it far enough to see that, answer the same from
// the database, and put a file in its place from which the next start answers the same again.
func openSavedZone(t *testing.T, release string) {
	var kept keptZoneAnswers
	readKeptJSON(t, filepath.Join(release, keptZone+".json"), &kept)
	n := newKeptNode(t, program(t), unpack(t, release, keptZone), kept.ClusterID, "n1")
	for _, lines := range [][]string{{zoneSetAside, zoneSaved}, {zoneRead}} {
		stop := n.start()
		for question, answer := range kept.Answers {
			name, kind, _ := strings.Cut(question, " ")
			if got, want := n.dig(name, kind), strings.Join(answer, "\n"); got != want {
				t.Errorf("%s: the release answered\n%s\nand this program\n%s", question, want, got)
			}
		}
		for _, line := range lines {
			await.True(t, time.Minute, line, func() bool { return strings.Contains(n.log(), line) })
		}
		if r := n.as("op")("check"); r.Code != cli.ExitOK {
			t.Errorf("check: %s%s", r.Stdout, r.Stderr)
		}
		if r := n.as("op")("cluster", "raise-level"); r.Code != cli.ExitOK {
			t.Errorf("raise-level: %s", r.Stderr)
		}
		stop()
	}
}
