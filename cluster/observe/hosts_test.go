package observe_test

import (
	"crypto/x509"
	"testing"

	"cadastre/cluster/observe"
	"cadastre/registry"
	"cadastre/store"
)

func TestHostNamesAreChecked(t *testing.T) {
	w := newWorld(t)
	w.putTLD("example", `, "reserved_labels": ["nic"], "records": [{"name": "epp.nic.example", "type": "A", "data": "192.0.2.1"},
		{"name": "text.nic.example", "type": "TXT", "data": "no address"}]`)
	w.addRegistrar()
	w.register("office", false)
	certificate := &x509.Certificate{DNSNames: []string{"epp.nic.example", "text.nic.example", "*.office.example", "my.nic.example", "epp.registry.test"}}
	for host, want := range map[registry.DomainName]string{
		"epp.nic.example":     "",
		"rdap.office.example": "",
		"epp.registry.test":   "",
		"rdap.registry.test":  "soon HostNotInCertificate",
		"my.nic.example":      "soon HostNotInZone",
		"text.nic.example":    "soon HostNotInZone",
		"api.nic.example":     "soon HostNotInCertificate, soon HostNotInZone",
	} {
		w.View(func(tx *store.ReadTx) {
			findings := observe.CheckHosts(tx, []observe.Service{{Name: "epp", Host: host, Certificate: certificate}})
			if summary(findings) != want {
				t.Errorf("%s: got %v, want %q", host, findings, want)
			}
		})
	}
}
