package cli

import (
	"crypto/x509"
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestCheckDates(t *testing.T) {
	for start, want := range map[time.Duration]string{-3 * time.Hour: "expired on", -time.Hour: "<nil>", time.Hour: "is not valid before"} {
		from := time.Now().Add(start)
		if got := fmt.Sprint(CheckDates(&x509.Certificate{NotBefore: from, NotAfter: from.Add(2 * time.Hour)})); !strings.Contains(got, want) {
			t.Errorf("valid for two hours, %s from now: %s, want %q", start, got, want)
		}
	}
}
