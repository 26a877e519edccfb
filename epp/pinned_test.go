package epp

import (
	"testing"

	"cadastre/registry"
)

// TestTakenCertificatesAdmitNobody: without certificates of its own any of the authority admits a
// registrar, unless it had some.
func TestTakenCertificatesAdmitNobody(t *testing.T) {
	s := &session{fingerprint: []byte{1}}
	for _, test := range []struct {
		registrar registry.Registrar
		want      bool
		why       string
	}{
		{registry.Registrar{}, true, "none was ever pinned"},
		{registry.Registrar{CertificateSHA256: [][]byte{{2}}}, false, "another one is pinned"},
		{registry.Registrar{CertificateSHA256: [][]byte{{2}, {1}}, PinsCertificates: true}, true, "it is pinned"},
		{registry.Registrar{PinsCertificates: true}, false, "the last one was taken away"},
	} {
		if got := s.isPinned(&test.registrar); got != test.want {
			t.Errorf("admitted %t though %s", got, test.why)
		}
	}
}
