package simulation_test

import (
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

func probeGenerators() []generator {
	return []generator{{"delegation_report", "probes", 4, byCluster(), (*dice).delegationReport}}
}

// delegationReport is mostly about a delegated domain as it is, and now and then out of date.
func (g *dice) delegationReport() proto.Message {
	d := find(g, g.domains.rows, func(d *registry.Domain) bool { return d.IsTestable() || g.oneIn(8) })
	if d == nil {
		return nil
	}
	at := g.now.Add(-pick(g, 0, 0, 0, time.Hour))
	c := &fsmpb.DelegationReport{Name: string(d.Name), Digest: d.DelegationDigest(), SinceMs: at.Add(-3 * day).UnixMilli(), TestedAtMs: at.UnixMilli(), Nodes: []string{"n1"}}
	if !g.oneIn(4) {
		c.Findings = []*fsmpb.DelegationFinding{{Fault: uint32(pick(g, registry.FaultNoAnswer, registry.FaultDSMismatch)), Server: "ns.test", Address: []byte{192, 0, 2, 1}}}
	}
	if g.oneIn(8) {
		c.Digest = g.sum(2)
	}
	return c
}

func changeAutomation(g *dice, _ registry.DomainName, p *registry.TLDPolicy) {
	p.Automation = registry.Automation{}
	if g.features["probes"] && g.level >= registry.LevelDelegationChecks {
		a := &p.Automation
		a.Before, a.Checks, a.DS, a.CSYNC = pick(g, registry.BeforeOff, registry.BeforeWarn, registry.BeforeRefuse), !g.oneIn(5), !g.oneIn(3), g.oneIn(2)
		a.FirstDS, a.DSYNC = a.DS && g.oneIn(2), a.DS && g.oneIn(2)
		a.DSYNCTarget, a.DSYNCPort = "notify.test", pick[uint32](g, 0, 5359)
		a.OverrideLocks = g.level >= registry.LevelLockedAutomation && g.oneIn(3)
	}
}
