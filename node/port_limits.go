package node

import (
	"cadastre/dnsedge"
	"cadastre/epp"
	"cadastre/epp/sandbox"
	"cadastre/internal/places"
	"cadastre/internal/webserver"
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
	// RDAP, the site, the console and the API share webPerGiB, of the size webserver.PlaceBytes.
	webPerGiB = 3000
	// The site and the console each have formsPerGiB.
	formsPerGiB, formKiB = 64, 192
)

// PortLimits has the number of places of each public service. RDAP, the site, the console and the
// API share Web. The site and the console each have Forms.
type PortLimits struct {
	EPP, Tests, DNS, WHOIS, Unrouted, Web, Forms int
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
		Unrouted: derive(unroutedPerGiB, webserver.MaxUnrouted),
		Web:      derive(webPerGiB, webserver.MaxPlaces),
		Forms:    derive(formsPerGiB, webserver.MaxForms),
	}
}

// shareWebRoom returns the places of all web services. A rush seldom comes to all of them at once,
// so each may use all places. Only the node's start calls it.
func (n *node) shareWebRoom() *places.Room {
	if n.webRoom == nil {
		n.webRoom = places.NewRoom(n.cfg.DerivePortLimits().Web)
	}
	return n.webRoom
}

// newPageAdmission returns the limits of the site or the console.
func (n *node) newPageAdmission(service string) *webserver.Admission {
	return webserver.NewAdmission(n.shareWebRoom(), n.cfg.DerivePortLimits().Forms, n.logger.With("service", service))
}
