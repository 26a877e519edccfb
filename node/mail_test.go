package node

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/outbox/mail"
)

func TestEachCertificateOfANodeIsAFindingOfItsOwn(t *testing.T) {
	subject := func(stage, text string) string {
		return subjectOf(&health.Finding{About: "n1", Alert: "CadastreCertificate" + stage, Text: "the certificate of its service " + text})
	}
	first := subject("Expires", `"epp" expires within 9 days`)
	if first == subject("Expires", `"rdap" expires within 9 days`) || first != subject("Expired", `"epp" has expired`) {
		t.Errorf("%q must name the service, and not the stage", first)
	}
}

func TestRestartEndsNoFinding(t *testing.T) {
	gauge := prometheus.NewGauge(prometheus.GaugeOpts{Name: "cadastre_mail_broken"})
	metrics, watch := prometheus.NewRegistry(), &health.Watch{}
	metrics.MustRegister(gauge)
	broken := &mail.Finding{About: "n1", Subject: subjectOf(&health.Finding{About: "n1", Alert: "CadastreMailBroken", Text: "cannot send mail"})}
	client := &mail.Finding{About: "acme", Subject: subjectOf(&health.Finding{About: "acme", Alert: "CadastreClientCertificateExpired"})}
	for _, step := range []struct {
		value    float64
		clients  []*clusterpb.ClientCertificate
		isUnsure bool
	}{{1, nil, true}, {0, []*clusterpb.ClientCertificate{{Name: "acme"}}, false}} {
		gauge.Set(step.value)
		families, err := metrics.Gather()
		if err != nil {
			t.Fatal(err)
		}
		watch.Sample(time.Now(), time.Now(), families)
		unsure := unsureFindings([]*clusterpb.Member{{Id: "n1", Health: &clusterpb.NodeHealth{ComingFindings: watch.Coming(), Clients: step.clients}}})
		if unsure(broken) != step.isUnsure || unsure(client) != step.isUnsure {
			t.Errorf("%+v: the rule is unsure: %v, the certificate: %v", step, unsure(broken), unsure(client))
		}
	}
}
