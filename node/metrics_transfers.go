package node

import (
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"cadastre/cluster/clusterpb"
	"cadastre/dnsedge"
)

// transferDescs are the numbers of zone transfers and secondaries.
type transferDescs struct {
	transfers, refused, octets, active, badSignatures, shed *prometheus.Desc
	held, acknowledged, behind, attempts, lagging, heldBack *prometheus.Desc
	isValidator                                             *prometheus.Desc
}

func newTransferDescs(desc func(name, help string, labels ...string) *prometheus.Desc) *transferDescs {
	return &transferDescs{
		transfers:     desc("dns_transfers_total", "Zone transfers, by outcome.", "kind"),
		refused:       desc("dns_transfers_refused_total", "Zone transfers that were refused, by reason.", "reason"),
		octets:        desc("dns_transfer_octets_total", "Bytes sent in zone transfers."),
		active:        desc("dns_transfers_active", "Zone transfers in progress."),
		badSignatures: desc("dns_tsig_failures_total", "DNS messages with an invalid TSIG signature."),
		shed:          desc("dns_slow_shed_total", "DNS messages dropped because too many waited for the slow path."),
		held:          desc("dns_secondary_serial", "SOA serial that a secondary serves, as far as is known.", "secondary", "zone"),
		acknowledged:  desc("dns_secondary_acknowledged_serial", "Last serial of which a secondary acknowledged the NOTIFY.", "secondary", "zone"),
		behind:        desc("dns_secondary_behind", "1 while a secondary is not known to serve the current serial, else 0.", "secondary", "zone"),
		heldBack:      desc("dns_secondary_held_back_seconds", "Time for which a validator has been behind without taking an update. It is 0 for other secondaries.", "secondary", "zone"),
		isValidator:   desc("dns_secondary_is_validator", "1 for a secondary with the role validator, else 0.", "secondary", "zone"),
		lagging:       desc("dns_secondaries_behind", "Zones on secondaries that are not known to serve the current serial."),
		attempts:      desc("dns_secondary_notify_attempts", "NOTIFY messages in a row that a secondary did not acknowledge.", "secondary", "zone"),
	}
}

func (d *transferDescs) collect(out chan<- prometheus.Metric, st *dnsedge.TransferStats, secondaries []dnsedge.SecondaryStatus) {
	counter := func(desc *prometheus.Desc, v uint64, labels ...string) {
		out <- prometheus.MustNewConstMetric(desc, prometheus.CounterValue, float64(v), labels...)
	}
	gauge := func(desc *prometheus.Desc, v float64, labels ...string) {
		out <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, v, labels...)
	}
	for kind, n := range map[string]uint64{"axfr": st.AXFR, "ixfr": st.IXFR, "unchanged": st.Unchanged, "ixfr_as_axfr": st.Fallbacks, "failed": st.Failed} {
		counter(d.transfers, n, kind)
	}
	counter(d.refused, st.Refused, "not_admitted")
	counter(d.refused, st.Busy, "too_many")
	counter(d.octets, st.Octets)
	counter(d.badSignatures, st.BadSignatures)
	counter(d.shed, st.SlowShed)
	gauge(d.active, float64(st.Active))
	lagging, names := 0, secondaryLabels(secondaries)
	for i := range secondaries {
		s, name := &secondaries[i], names[i]
		if !s.HeldAt.IsZero() {
			gauge(d.held, float64(s.Held), name, s.Zone)
		}
		if !s.AcknowledgedAt.IsZero() {
			gauge(d.acknowledged, float64(s.Acknowledged), name, s.Zone)
		}
		if !s.IsCurrent() {
			lagging++
		}
		gauge(d.behind, boolValue(!s.IsCurrent()), name, s.Zone)
		gauge(d.heldBack, s.HeldBack().Seconds(), name, s.Zone)
		gauge(d.isValidator, boolValue(s.Role == dnsedge.RoleValidator), name, s.Zone)
		gauge(d.attempts, float64(s.Attempts), name, s.Zone)
	}
	gauge(d.lagging, float64(lagging))
}

// secondaryLabels names the secondaries so that no two of a zone are one series: by the name in the configuration, and by
// the address too where several have that name.
func secondaryLabels(secondaries []dnsedge.SecondaryStatus) []string {
	type series struct{ name, zone string }
	sharers, taken := map[series]int{}, map[series]bool{}
	for i := range secondaries {
		sharers[series{secondaries[i].Name, secondaries[i].Zone}]++
	}
	labels := make([]string, len(secondaries))
	for i := range secondaries {
		s := &secondaries[i]
		label := s.Name
		if sharers[series{s.Name, s.Zone}] > 1 {
			label += " " + s.Address.String()
		}
		labels[i] = label
		for again := 2; taken[series{labels[i], s.Zone}]; again++ {
			labels[i] = fmt.Sprintf("%s %d", label, again)
		}
		taken[series{labels[i], s.Zone}] = true
	}
	return labels
}

// secondaries lists what the name server knows of its secondaries, for operators.
func (n *node) secondaries() []*clusterpb.ZoneSecondary {
	if n.dns == nil {
		return nil
	}
	return secondaryMessages(n.dns.Secondaries())
}

// validators lists those of them that validate.
func (n *node) validators() []*clusterpb.ZoneSecondary {
	if n.dns == nil {
		return nil
	}
	return secondaryMessages(n.dns.Validators())
}

func secondaryMessages(all []dnsedge.SecondaryStatus) (out []*clusterpb.ZoneSecondary) {
	for _, s := range all {
		out = append(out, &clusterpb.ZoneSecondary{
			Name: s.Name, Address: s.Address.String(), Zone: s.Zone, Serial: s.Serial, Acknowledged: s.Acknowledged, AcknowledgedAtMs: unixMilli(s.AcknowledgedAt),
			Held: s.Held, HeldAtMs: unixMilli(s.HeldAt), Attempts: uint32(s.Attempts), Error: s.Error, HeldBackSeconds: uint32(s.HeldBack().Seconds()),
			StuckSeconds: uint32(s.Stuck().Seconds()), IsValidator: s.Role == dnsedge.RoleValidator,
		})
	}
	return out
}

// unixMilli keeps "never" as 0.
func unixMilli(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.UnixMilli()
}
