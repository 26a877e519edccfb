package tmch

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/test/tmchtest"
)

// TestExamplesOfTheRFC writes the files of RFC 9361 from their facts, and reads its log.
func TestExamplesOfTheRFC(t *testing.T) {
	dir, fileAt := tmchtest.Vectors(t), time.Date(2012, 8, 16, 0, 0, 0, 99e6, time.UTC)
	read := func(name string) string {
		content, err := os.ReadFile(filepath.Join(dir, "rfc9361-lordn-"+name+".csv"))
		if err != nil {
			t.Fatal(err)
		}
		return string(content)
	}
	for _, kind := range []registry.LordnKind{registry.LordnSunrise, registry.LordnClaims} {
		want := read(string(kind))
		var lines []*registry.LordnLine
		for _, text := range strings.Fields(want)[2:] {
			f := append(strings.Split(text, ","), "", "")
			at := func(i int) time.Time { parsed, _ := time.Parse(time.RFC3339, f[i]); return parsed }
			line := &registry.LordnLine{ROID: registry.ROID(f[0]), Name: registry.DomainName(f[1]), Proof: registry.TrademarkProof{ID: f[2]}, IANAID: 9999, RegisteredAt: at(4), AppliedAt: at(5)}
			if kind.IsClaims() {
				line.Proof.AcceptedAt, line.AppliedAt = at(5), at(6)
			}
			lines = append(lines, line)
		}
		if got := string(lordnFile(&registry.LordnSeries{Kind: kind, FileAt: fileAt}, lines)); got != want {
			t.Errorf("got\n%swant\n%s", got, want)
		}
	}
	if step, err := parseLog([]byte(read("log")), fileAt); err != nil || step.GetStep() != fsmpb.LordnStep_ACCEPTED || len(step.GetResults()) > 0 {
		t.Errorf("the log gives %v, %v", step, err)
	}
}

const goodLog = "1,2027-01-01T01:00:00.0Z,2027-01-01T00:00:00.0Z,bG9n,rejected,no-warnings,2\nroid,result-code\nA-EX,2001\nB-EX,4606\n"

func TestBrokenLogsAreNotBelieved(t *testing.T) {
	fileAt := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	if step, err := parseLog([]byte(goodLog), fileAt); err != nil || step.GetStep() != fsmpb.LordnStep_REJECTED || len(step.GetResults()) != 1 {
		t.Errorf("got %v, %v", step, err)
	}
	for from, to := range map[string]string{"B-EX,4606\n": "", "4606\n": "46", "T00:": "T03:", "rejected": "maybe", "roid,": "id,", "1,2": "2,2"} {
		if step, err := parseLog([]byte(strings.Replace(goodLog, from, to, 1)), fileAt); err == nil {
			t.Errorf("with %q for %q: %v", to, from, step)
		}
	}
}

func FuzzParse(f *testing.F) {
	now := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	f.Add([]byte(goodLog))
	f.Add([]byte(tmchtest.ClaimsList(now, now, "b", "a", "B")))
	f.Fuzz(func(t *testing.T, file []byte) {
		_, _ = parseLog(file, now)
		list, err := ParseList(registry.ClaimsList, file)
		for i := 1; err == nil && i < len(list.Entries); i++ {
			if list.Entries[i-1].GetKey() >= list.Entries[i].GetKey() {
				t.Errorf("out of order: %v", list.Entries)
			}
		}
	})
}
