package policy

import (
	"fmt"
	"strings"
	"testing"

	"cadastre/registry"
)

func TestAddressesOfEscrow(t *testing.T) {
	for to, want := range map[string]EscrowAddress{
		"sftp://ry@agent.example/in/":        {"ry", "agent.example:22", "/in/"},
		"sftp://ry@tld@[2001:db8::1]:2222/~": {"ry@tld", "[2001:db8::1]:2222", "."},
		"sftp://ry@agent.example/~/in":       {"ry", "agent.example:22", "./in"},
		"sftp://ry@agent.example":            {"ry", "agent.example:22", "."},
		"file:///srv/for agents/":            {Dir: "/srv/for agents/"},
	} {
		if got, ok := ParseEscrowAddress(to); !ok || got != want {
			t.Errorf("%s: %+v, %t", to, got, ok)
		}
	}
	for _, to := range []string{"", "file://", "file://srv/in", "/srv/in", "sftp://agent.example/", "sftp://ry@agent.example:65536/", "sftp://ry@[x]/", "file:///a\x00b", "file:///a\n"} {
		if _, ok := ParseEscrowAddress(to); ok {
			t.Errorf("%q is taken", to)
		}
	}
}

func TestWrongRecipients(t *testing.T) {
	for key, spoil := range map[string]func(*registry.EscrowRecipient){
		"type":     func(r *registry.EscrowRecipient) { r.Type = "incr" },
		"to":       func(r *registry.EscrowRecipient) { r.To = "sftp://ry:sesame@agent.example/" },
		"host_key": func(r *registry.EscrowRecipient) { r.To = "sftp://ry@agent.example/" },
		"day":      func(r *registry.EscrowRecipient) { r.Day = "tue" },
		"pgp_key":  func(r *registry.EscrowRecipient) { r.PGPKey += "-----BEGIN PGP PRIVATE KEY BLOCK----- sesame" },
	} {
		r := registry.EscrowRecipient{Type: registry.DepositThin, To: "file:///in/", PGPKey: "-----BEGIN PGP PUBLIC KEY BLOCK-----"}
		spoil(&r)
		if text := fmt.Sprint(checkEscrow("example", []registry.EscrowRecipient{r})); !strings.Contains(text, "escrow."+key) || strings.Contains(text, "sesame") {
			t.Errorf("%s: %s", key, text)
		}
	}
}
