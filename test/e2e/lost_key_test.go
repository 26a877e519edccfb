package e2e

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/cmd/cadastre/zonecmd"
	"cadastre/test/devtest"
)

// TestStoryLostKeyIsReplaced deletes the only copy of a zone's key while its node is down. The zone
// stands still, and the operator is told the safe way, but replaces the key at once. All goes on then too.
func TestStoryLostKeyIsReplaced(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1", "--clock", "2030-01-01T00:00:00Z")
	c.MustCLI("clock", "advance", "2h")
	lost := keyList(t, c).Keys[0]
	keys := filepath.Join(c.Node("n1").Data, "keys")
	c.Stop()
	if err := os.RemoveAll(keys); err != nil {
		t.Fatal(err)
	}
	c.Run()

	command := "cadastre key generate example --role csk"
	if status := c.MustCLI("zone", "status"); !strings.Contains(status, command) {
		t.Errorf("the status does not name the way out:\n%s", status)
	}
	// Signatures are due, and nothing can renew them.
	if result := c.CLI("clock", "advance", "10d"); result.Code == 0 || !strings.Contains(result.Stderr, command) {
		t.Errorf("the clock went on as if all were well: %+v", result)
	}
	if told := c.MustCLI("key", "roll", "example", "--emergency", "--reason", "the disk is gone"); !strings.Contains(told, "resolvers that validate fail") {
		t.Errorf("the command does not say what it costs:\n%s", told)
	}
	c.MustCLI("clock", "advance", "1h") // which waits until all is published and signed
	answer := keyList(t, c)
	c.Eventually(10*time.Second, "the new key alone signs", func() error {
		answer = keyList(t, c)
		if slices.Contains(strings.Fields(answer.SignedAs), fmt.Sprint("13/", lost.Tag)) || !strings.Contains(answer.SignedAs, fmt.Sprint("/", answer.Keys[len(answer.Keys)-1].Tag)) {
			return errors.New("signed as " + answer.SignedAs)
		}
		return nil
	})
	var zones []zonecmd.ZoneStatusDocument
	if err := json.Unmarshal([]byte(c.MustCLI("zone", "status", "--json")), &zones); err != nil {
		t.Fatal(err)
	}
	if len(zones) != 1 || len(zones[0].KeyProblems) != 1 || !strings.Contains(zones[0].KeyProblems[0], "cadastre key ds example") {
		t.Errorf("the parent is behind, but the troubles are %+v", zones)
	}
	c.MustCLI("key", "ds-seen", "example", fmt.Sprint(answer.Keys[len(answer.Keys)-1].Tag))
	c.MustCLI("clock", "advance", "5d")
	for _, k := range keyList(t, c).Keys {
		if want := map[bool]string{true: "removed", false: "active"}[k.ID == lost.ID]; k.State != want {
			t.Errorf("key %d is %s, want %s", k.Tag, k.State, want)
		}
	}
}
