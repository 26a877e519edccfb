package e2e

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/test/devtest"
)

// A scrub falls due on all voters with the same entry.
func TestStoryVotersScrubInTurn(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "3", "--clock", "2027-01-04T10:00:00Z")
	c.MustCLI("epp", "create", "contact", "holder", "--name", "Holder", "--city", "Oslo", "--cc", "NO", "--email", "holder@host.test")
	c.MustCLI("contact", "erase", "holder", "--reason", "request 1", "--yes")
	c.MustCLI("clock", "set", "2027-01-09T00:00:01Z")
	scrubLine := regexp.MustCompile(`time=(\S+) .*erased data has left the files of the database.* took=(\S+)`)
	var scrubs [][]string
	var logs string
	c.Eventually(3*time.Minute, "all voters have scrubbed", func() error {
		logs = ""
		for _, n := range c.Info().Nodes {
			content, err := os.ReadFile(n.Log)
			if err != nil {
				return err
			}
			logs += string(content)
		}
		if scrubs = scrubLine.FindAllStringSubmatch(logs, -1); len(scrubs) != 3 {
			return fmt.Errorf("%d scrubs", len(scrubs))
		}
		return nil
	})
	slices.SortFunc(scrubs, slices.Compare)
	var previousEnd time.Time
	for _, scrub := range scrubs {
		end, endErr := time.Parse(time.RFC3339, scrub[1])
		took, tookErr := time.ParseDuration(scrub[2])
		if endErr != nil || tookErr != nil {
			t.Fatal(endErr, tookErr)
		}
		// The rest between two turns is three seconds, and the log rounds its times.
		if gap := end.Add(-took).Sub(previousEnd); gap < 2900*time.Millisecond {
			t.Errorf("a scrub began %s after the end of the one before: %s", gap, scrub[0])
		}
		previousEnd = end
	}
	if !strings.Contains(logs, "busy_node=n") {
		t.Errorf("no log says for whom a node waited:\n%s", logs)
	}
}
