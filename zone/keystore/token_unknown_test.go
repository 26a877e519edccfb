//go:build cgo

package keystore

import (
	"fmt"
	"testing"

	"cadastre/registry"
)

func TestLabels(t *testing.T) {
	token := &Token{cfg: TokenConfig{ClusterID: "0123abcd-0000"}}
	for label, want := range map[string]string{
		"cadastre example 0a KSK 20300304T1200Z c0123abcd": "example 0a true 2030",
		"cadastre example 0a":                              "example 0a false 1", // of release 0.2.0
		"cadastre example 0a KSK 20300304T1200Z c99999999": "",
		"cadastre example ../x":                            "",
		"web server key":                                   "",
		"":                                                 "",
	} {
		got := ""
		if k, isOurs := token.parseLabel(label); isOurs {
			got = fmt.Sprintf("%s %s %t %d", k.TLD, k.ID, k.Role == registry.KeyKSK, k.CreatedAt.Year())
		}
		if got != want {
			t.Errorf("%q: %q, want %q", label, got, want)
		}
	}
}
