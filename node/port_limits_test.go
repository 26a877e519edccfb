package node

import (
	"os"
	"strconv"
	"strings"
	"testing"

	"cadastre/internal/places"
	"cadastre/internal/webserver"
)

func TestFullPortsKeepToTheirShare(t *testing.T) {
	for _, memoryMB := range []uint32{minMemoryMB, 777, 1024, 4096, 1 << 20} {
		l := (&Config{MemoryMB: memoryMB}).DerivePortLimits()
		takenKiB := (l.EPP+l.Tests)*eppKiB + l.DNS*dnsKiB + l.WHOIS*whoisKiB + l.Unrouted*unroutedKiB +
			(l.Web+l.Web/places.SpareDivisor)*(webserver.PlaceBytes>>10) + 2*l.Forms*formKiB
		if takenKiB>>10 > int(memoryMB)/PortsDivisor {
			t.Errorf("with memory_mb = %d, full ports take %d MiB: %+v", memoryMB, takenKiB>>10, l)
		}
	}
}

func TestTheManualHasThePortLimits(t *testing.T) {
	page, err := os.ReadFile("../docs/reference/limits.md")
	if err != nil {
		t.Fatal(err)
	}
	perGiB := (&Config{MemoryMB: 1024}).DerivePortLimits()
	most := (&Config{MemoryMB: 1 << 20}).DerivePortLimits()
	for name, want := range map[string][2]int{
		"EPP": {perGiB.EPP, most.EPP}, "Test registries": {perGiB.Tests, most.Tests}, "DNS over TCP and TLS": {perGiB.DNS, most.DNS},
		"WHOIS": {perGiB.WHOIS, most.WHOIS}, "RDAP the site the console and the API": {perGiB.Web, most.Web},
		"Forms": {perGiB.Forms, most.Forms}, "Shared ports": {perGiB.Unrouted, most.Unrouted},
	} {
		row := strings.Join([]string{"\n| " + name, strconv.Itoa(want[0]), strconv.Itoa(want[1]), ""}, " | ")
		if !strings.Contains(strings.ReplaceAll(string(page), ",", ""), row) {
			t.Errorf("limits.md has no row %q", row)
		}
	}
}
