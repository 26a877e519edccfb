package rootcmd

import (
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"cadastre/cmd/cadastre/cli"
)

func TestASecondFileOfDataIsRefused(t *testing.T) {
	for _, line := range []string{
		"import csv --domains a --domains b",
		"import zone z --compare-zone a --compare-zone b",
		"premium load -f a --file b",
		"domain delete --names a --names b",
		"restore --erasures a --erasures b",
	} {
		var out strings.Builder
		status := Run(withoutCluster(t), strings.Fields(line), strings.NewReader(""), io.Discard, &out)
		if status != cli.ExitUsage || !strings.Contains(out.String(), `it takes one file, and already has "a"`) {
			t.Errorf("%s: exit status %d: %s", line, status, &out)
		}
	}
}

func TestASecondLoginOrSettingsFileReplacesTheFirst(t *testing.T) {
	for path, flag := range map[string]string{
		"status": "cert", "server": "config", "import csv": "map", "setup": "file", "tld apply": "file", "restore": "from",
	} {
		var said strings.Builder
		cmd, _, err := New(&cli.App{Stderr: &said}).Find(strings.Fields(path))
		if err == nil {
			err = cmd.ParseFlags([]string{"--" + flag, "a", "--" + flag, "b"})
		}
		if err != nil {
			t.Fatalf("%s: %v", path, err)
		}
		want := "Warning: --" + flag + ` is given twice, so "b" replaces "a".` + "\n"
		if got := cmd.Flag(flag).Value.String(); got != "b" || said.String() != want {
			t.Errorf("%s takes %q, and says %q", path, got, &said)
		}
	}
}

func TestRepeatedFlagsThatDropNoFileAreTaken(t *testing.T) {
	for path, flags := range map[string]string{
		"import csv":       "--map a --map a --reason one --reason two --zone a --zone b",
		"registrar ledger": "--from 2027-01-01 --from 2027-02-01",
	} {
		err := commandsByPath()[path].ParseFlags(strings.Fields(flags))
		if err != nil {
			t.Errorf("%s %s: %v", path, flags, err)
		}
	}
}

func TestEveryFlagForAFileIsKnown(t *testing.T) {
	mentionsFile := regexp.MustCompile(`\b(file|PEM)\b`)
	// These write a file, take several, or only speak of one.
	others := strings.Fields("account closing html names opening out output report results start storage stuck tag temp-dir tld trust-ca reference zone")
	for path, cmd := range commandsByPath() {
		check := func(flag *pflag.Flag) {
			_, isGuarded := flag.Value.(*oneFile)
			if !isGuarded && flag.Value.Type() == "string" && mentionsFile.MatchString(flag.Usage) && !slices.Contains(others, flag.Name) {
				t.Errorf("%s --%s: add it to dataFlags or choiceFlags if it names a file to read, and otherwise to this test", path, flag.Name)
			}
		}
		cmd.LocalFlags().VisitAll(check)
		cmd.InheritedFlags().VisitAll(check)
	}
}
