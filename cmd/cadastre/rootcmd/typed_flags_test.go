package rootcmd

import (
	"testing"

	"github.com/spf13/cobra"
)

// A command quotes the value that it refuses, so that value has to stay as it was typed.
func TestFlagIsRewrittenOnlyIfItsCommandTakesTheResult(t *testing.T) {
	for text, want := range map[string]string{
		"1 Jun 2027": "2027-06-01T00:00:00Z", "1 Jun 2027 14:30 UTC": "2027-06-01T14:30:00Z", "1 Jun 2027 14:30": "1 Jun 2027 14:30",
	} {
		cmd := &cobra.Command{}
		value := cmd.Flags().String("expires-before", "", "")
		if err := cmd.Flags().Set("expires-before", text); err != nil {
			t.Fatal(err)
		}
		if err := readTypedFlags(cmd); err != nil || *value != want {
			t.Errorf("%q becomes %q (%v), want %q", text, *value, err, want)
		}
	}
}
