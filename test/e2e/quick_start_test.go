package e2e

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"cadastre/test/devtest"
)

// TestStoryQuickStart types the page's commands, on free ports. Where a reader takes some seconds, it repeats them.
func TestStoryQuickStart(t *testing.T) {
	t.Parallel()
	requireTool(t, "dig", "bind9-dnsutils")
	requireTool(t, "whois", "whois")
	requireTool(t, "curl", "curl")
	page := readManual(t)["getting-started/quick-start.md"]
	file := regexp.MustCompile("(?s)```toml registry\n(.*?)```").FindStringSubmatch(page)[1]
	base := devtest.FreeBasePort(t)
	script := "cat > registry.toml <<'END'\n" + file + "END\n" +
		"soon() { local end=$((SECONDS + 90)); until eval \"$1\"; do ((SECONDS < end)) || return 1; sleep 0.2; done; }\n"
	awaited := map[string]string{
		"dig ":                      "ns2.host.invalid",
		"whois ":                    "-i 'Name Server: ns1.host.invalid'",
		"curl ":                     "ldhName",
		"cadastre registrar ledger": "-i 'renew.*second.example'",
		"cadastre billing --dev dev-data requests": "bakery.co.example",
	}
	for _, block := range regexp.MustCompile("(?s)```bash\n(.*?)```").FindAllStringSubmatch(page, -1) {
		for line := range strings.SplitSeq(strings.TrimSpace(block[1]), "\n") {
			line = regexp.MustCompile(`\b71\d\d\b`).ReplaceAllString(line, fmt.Sprintf("$$((%d + $0 - 7000))", base))
			for start, text := range awaited {
				if strings.HasPrefix(line, start) {
					line = fmt.Sprintf("soon %q", line+" | grep "+text)
				}
			}
			if strings.Contains(line, "-f registry.toml") {
				line += fmt.Sprintf(" --base-port %d &\nsoon 'test -s dev-data/dev.json'", base)
			}
			script += line + "\n"
		}
	}
	script += `soon 'grep -rli "^Subject:.*invoice" dev-data/mail'
cadastre tld --dev dev-data add org.example direct.renew_price=12.10 --yes
cadastre house --dev dev-data create domain club.org.example --registrant bakery
cadastre billing --dev dev-data request club.org.example | grep 12.10
`
	if out, err := runOnOwnPorts(t, script); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}
