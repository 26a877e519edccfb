package jsondoc

import "cadastre/cluster/clusterpb"

// DomainCount is the number of a registrar's domains in a TLD that have a status.
type DomainCount struct {
	TLD     string `json:"tld"`
	Sponsor string `json:"sponsor"`
	Status  string `json:"status"`
	Domains uint64 `json:"domains"`
}

// DomainCountOf converts a count.
func DomainCountOf(c *clusterpb.DomainCount) DomainCount {
	return DomainCount{TLD: c.GetTld(), Sponsor: c.GetSponsor(), Status: c.GetStatus(), Domains: c.GetDomains()}
}
