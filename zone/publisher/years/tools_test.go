package years_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/zone/caches"
	"github.com/miekg/dns"
)

// toolTimeout bounds how long one tool looks at a zone.
const toolTimeout = 30 * time.Second

// file writes the published zone as a master file.
func (z *zone) file() string {
	var text strings.Builder
	var rest []string
	for _, owners := range []map[string][]caches.Record{z.Owners, z.Hashed} {
		for _, records := range owners {
			for _, r := range records {
				if r.Header().Rrtype == dns.TypeSOA {
					fmt.Fprintln(&text, r.RR)
				} else {
					rest = append(rest, r.RR.String())
				}
			}
		}
	}
	slices.Sort(rest)
	text.WriteString(strings.Join(rest, "\n") + "\n")
	path := filepath.Join(z.w.t.TempDir(), "zone")
	if err := os.WriteFile(path, []byte(text.String()), 0o600); err != nil {
		z.w.fail("%v", err)
	}
	return path
}

// has reports whether a tool is installed, and if not that nothing is checked with it.
func (w *world) has(tool, debian string) bool {
	_, err := exec.LookPath(tool)
	if err != nil {
		w.t.Logf("SKIPPED: %s is not installed (apt-get install %s)", tool, debian)
	}
	return err == nil
}

// verify has validators of other projects look at the whole zone. Only one of them can be told the
// time.
func (z *zone) verify() {
	if !z.isSigned() {
		return
	}
	var commands [][]string
	// ldns compares times as signed numbers, and takes a signature that lives over 2^31 seconds for one that ended before it began.
	if z.w.at.Sub(time.Unix(1<<31, 0)).Abs() > 365*day {
		commands = append(commands, []string{"ldns-verify-zone", "-V1", "-t", z.w.at.Format("20060102150405"), z.file()})
	}
	if away := time.Since(z.w.at).Abs(); away < 30*time.Minute {
		bind := []string{"dnssec-verify", "-q", "-o", z.apex(), z.file()}
		if len(z.policy.Signing.Layout.Roles()) == 1 {
			bind = slices.Insert(bind, 1, "-z")
		}
		commands = append(commands, bind)
	}
	for _, command := range commands {
		if !z.w.has(command[0], "ldnsutils bind9-utils") {
			continue
		}
		if out, err := exec.Command(command[0], command[1:]...).CombinedOutput(); err != nil {
			zone, _ := os.ReadFile(command[len(command)-1])
			z.w.fail("%v: %v\n%s\n%s", command, err, out, zone)
		}
	}
}

// tools has real validators look at all zones.
func (w *world) tools() {
	for _, z := range w.zones {
		z.verify()
	}
	w.resolve()
}

// TestToolsAgree ends worlds at the present, so that tools look which know no other time.
func TestToolsAgree(t *testing.T) {
	for seed := range uint64(2) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			now := time.Now().UTC().Truncate(time.Second)
			w := newWorldAt(t, seed, now.AddDate(0, -3, 0))
			w.run(now)
			w.at = now
			w.catchUp()
			w.tools()
		})
	}
}
