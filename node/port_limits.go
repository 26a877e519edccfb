package node

import (
	"cadastre/dnsedge"
	"cadastre/epp"
	"cadastre/epp/sandbox"
	"cadastre/internal/webserver"
	"cadastre/rdap"
	"cadastre/whois"
)

// PortsDivisor is the divisor of memory_mb that gives the memory of all public ports when they are
// full.
const PortsDivisor = 3

// These are the places for each 1024 of memory_mb. The sizes are what one takes when its client has
// sent a large request and stopped. TestFullPortsKeepToTheirShare adds them up.
const (
	eppPerGiB, eppKiB           = 1000, 64
	testsPerGiB                 = 64 // of the size of EPP's
	dnsPerGiB, dnsKiB           = 400, 64
	whoisPerGiB, whoisKiB       = 256, 16
	unroutedPerGiB, unroutedKiB = 128, 80
	// RDAP, the site and the console each have webPerGiB.
	webPerGiB, webKiB = 128, 320
	// The API has more of that size, because programs keep a connection while they wait for events.
	apiPerGiB = 288
	// The site and the console each have formsPerGiB.
	formsPerGiB, formKiB = 64, 192
)

// PortLimits has the number of connections of each public service. The site and the console each
// have Pages connections and Forms forms.
type PortLimits struct {
	EPP, Tests, DNS, WHOIS, Unrouted, RDAP, Pages, API, Forms int
}

// DerivePortLimits returns the limits that memory_mb allows. Each has a ceiling, because open files
// and processor time do not grow with the memory.
func (c *Config) DerivePortLimits() PortLimits {
	memory := c.memoryBytes()
	derive := func(perGiB int64, ceiling int) int { return min(ceiling, int(perGiB*memory>>30)) }
	return PortLimits{
		EPP:      derive(eppPerGiB, epp.MaxConnections),
		Tests:    derive(testsPerGiB, sandbox.MaxHandshakes),
		DNS:      derive(dnsPerGiB, dnsedge.DefaultTCPConns),
		WHOIS:    derive(whoisPerGiB, whois.MaxConnections),
		Unrouted: derive(unroutedPerGiB, webserver.MaxConnections),
		RDAP:     derive(webPerGiB, rdap.MaxConnections),
		Pages:    derive(webPerGiB, webserver.MaxConnections),
		API:      derive(apiPerGiB, webserver.MaxConnections),
		Forms:    derive(formsPerGiB, webserver.MaxForms),
	}
}

// newPageAdmission returns the limits of the site or the console.
func (n *node) newPageAdmission(service string) *webserver.Admission {
	limits := n.cfg.DerivePortLimits()
	return webserver.NewAdmission(limits.Pages, limits.Forms, n.logger.With("service", service))
}
