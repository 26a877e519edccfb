package dnsedge

import (
	"log/slog"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestRefusalsAreLoggedWithinABound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		p := &primary{log: slog.New(slog.NewTextHandler(&log, nil))}
		for minute := 1; minute <= 2; minute++ {
			for i := range byte(100) {
				client := netip.AddrPortFrom(netip.AddrFrom4([4]byte{192, 0, 2, i / 2}), 53)
				p.log.Log(t.Context(), p.refusalLevel(client), "refused", "client", client)
			}
			lines := strings.Count(log.String(), "\n")
			ofFirst := strings.Count(log.String(), "client=192.0.2.0:53")
			if lines != 10*minute || ofFirst != minute {
				t.Errorf("in minute %d the log has %d lines, %d of them for the first client", minute, lines, ofFirst)
			}
			<-time.After(time.Minute)
		}
	})
}
