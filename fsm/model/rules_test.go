package model_test

import (
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// put makes the policy that of the TLD.
func (p *pair) put() {
	p.t.Helper()
	p.operator(&fsmpb.Command{Body: &fsmpb.Command_TldPut{TldPut: &fsmpb.TLDPut{Name: "example", Roid: "T", Policy: core.PolicyToProto(p.policy)}}})
	p.model.Policy = modelPolicy(p.policy)
}

// amend changes one of the rules of the TLD.
func (p *pair) amend() {
	q, n := p.policy, uint32(p.random.IntN(3))
	switch p.random.IntN(9) {
	case 0:
		q.AutoRenew, q.ExpiryGraceDays = !q.AutoRenew, 0
		if !q.AutoRenew {
			q.ExpiryGraceDays = n * 10
		}
	case 1:
		q.CreatePriceMinor, q.RenewPriceMinor, q.TransferPriceMinor, q.RestorePriceMinor = 900+int64(n)*100, 600+int64(n)*100, int64(n)*500, 4000-int64(n)*1000
	case 2:
		q.MinNameServers, q.MaxNameServers = n, 2+n
	case 3:
		q.MaxContacts, q.MaxDelegationSigners = 1+n, 1+n
	case 4:
		q.DataModel = registry.DataModel(n)
		q.RegistrantRequired = q.DataModel != registry.DataModelThin && p.random.IntN(2) == 0
	case 5:
		q.PremiumNames = nil
		for i := range n {
			q.PremiumNames = append(q.PremiumNames, registry.PremiumName{Label: []string{"d5", "d4"}[i], Class: "tier 2", CreatePriceMinor: 2500, RenewPriceMinor: 1500, RestorePriceMinor: 5000})
		}
	case 6:
		q.PurgeTimeSeconds, q.RedemptionDays, q.PendingDeleteDays = n*25200, n*15, n*2
	case 7:
		q.AddGraceDays, q.RenewGraceDays, q.AutoRenewGraceDays, q.TransferGraceDays, q.TransferPendingDays, q.RestoreReportDays = n*3, n*2, n*20, n*2, 1+n, 2+n
	default:
		q.ReservedLabels = [][]string{{"nic"}, {"nic", "strasse"}, {"nic", "xn--n1aahb", "d6"}}[n]
	}
	p.put()
}

// listCommand changes a list beside the policy.
func (p *pair) listCommand(c *fsmpb.Command) {
	label := p.pick("d4", "d6", "coco", "xn--n1aahb", "nic")
	switch p.random.IntN(5) {
	case 0, 1:
		c.Body = &fsmpb.Command_PremiumLoad{PremiumLoad: &fsmpb.PremiumLoad{Tld: "example", Names: []*fsmpb.PremiumName{{Label: label, Class: "listed", CreatePriceMinor: int64(p.random.IntN(4) * 900), RenewPriceMinor: 800, RestorePriceMinor: 900}}}}
	case 2:
		c.Body = &fsmpb.Command_PremiumRemove{PremiumRemove: &fsmpb.PremiumRemove{Tld: "example", Labels: []string{label}}}
	case 3:
		c.Body = &fsmpb.Command_ReservedLoad{ReservedLoad: &fsmpb.ReservedLoad{Tld: "example", Labels: []string{label}}}
	default:
		for reserved := range p.model.ReservedList {
			if len(p.model.ReservedList) == 1 {
				label = reserved
			}
		}
		c.Body = &fsmpb.Command_ReservedRemove{ReservedRemove: &fsmpb.ReservedRemove{Tld: "example", Labels: []string{label}}}
	}
}
