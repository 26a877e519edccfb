package report

import (
	"encoding/csv"
	"fmt"
	"io"
	"math"
	"strconv"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// ICANN's limits of a month's downtime (registry agreement, specification 10).
const (
	maxNameServerDowntime = 432 * time.Minute
	maxServiceDowntime    = 864 * time.Minute
)

// ServiceLevel is a line of the report of service levels. What was not measured is empty.
type ServiceLevel struct {
	Service, Parameter, Node string
	// Limit and Measured are in Unit.
	Limit, Measured, Unit string
	// Percent is the availability, or the share of the samples that kept to the limit.
	Percent, Samples string
	// Met is "yes", "no" or "unknown".
	Met, Note string
}

// ServiceLevelsOf returns what the nodes have measured of themselves in a month, beside ICANN's
// limits, and what only an outside monitor can measure.
func ServiceLevelsOf(tx *store.ReadTx, tld registry.DomainName, month Month) []ServiceLevel {
	var timings [registry.Timings][registry.TimingClasses]uint64
	tx.EachActivity(tld, month.Begin(), func(activity registry.Activity, _ registry.RegistrarID, count uint64) {
		if timing, class, is := registry.TimingOf(uint32(activity)); is {
			timings[timing][class] += count
		}
	})
	const inside = "From the request's arrival to its answer, without the network."
	timed := func(service, parameter string, timing registry.Timing, percentile uint64, limit time.Duration, note string) ServiceLevel {
		return timingLevel(ServiceLevel{Service: service, Parameter: parameter, Note: note}, timings[timing][:], percentile, limit)
	}
	outside := func(service, parameter, limit, unit, why string) ServiceLevel {
		return ServiceLevel{Service: service, Parameter: parameter, Limit: limit, Unit: unit, Met: "unknown", Note: "Needs an outside monitor: " + why}
	}
	available := func(name string, service registry.Service) ServiceLevel {
		u := readUptimes(tx, month, service)
		line := ServiceLevel{Service: name, Parameter: "downtime", Note: "It is the time in which no node offered the service."}
		return downtimeLevel(line, u.month, u.covered(u.month, u.nodes(tx), 1), maxServiceDowntime)
	}
	return append(nameServerLevels(tx, month),
		outside("DNS", "UDP round trip, 95th percentile", "500", "ms", "it is nearly all network."),
		outside("DNS", "TCP round trip, 95th percentile", "1500", "ms", "it is nearly all network."),
		timed("DNS", "update time, 95th percentile", registry.TimingZoneUpdate, 95, time.Hour,
			"From a change until a node has it in its zone. Secondaries are not included."),
		outside("DNS", "validation from the root", "", "", "it depends on the parent's DS records and on resolvers."),
		available("EPP", registry.ServiceEPP),
		timed("EPP", "session commands, 90th percentile", registry.TimingEPPSession, 90, 4*time.Second, inside),
		timed("EPP", "query commands, 90th percentile", registry.TimingEPPQuery, 90, 2*time.Second, inside),
		timed("EPP", "transform commands, 90th percentile", registry.TimingEPPTransform, 90, 4*time.Second, inside),
		available("WHOIS", registry.ServiceWHOIS),
		timed("WHOIS", "queries, 95th percentile", registry.TimingWHOIS, 95, 2*time.Second, inside),
		available("RDAP", registry.ServiceRDAP),
		timed("RDAP", "queries, 95th percentile", registry.TimingRDAP, 95, 4*time.Second, inside),
		timed("WHOIS and RDAP", "update time, 95th percentile", registry.TimingDataUpdate, 95, time.Hour, "From a change until a node shows it."),
		outside("all", "reachability", "", "", "a node cannot see that a route, a firewall or a load balancer keeps its clients away."),
	)
}

// nameServerLevels returns the downtime of the DNS as a whole, for which two servers have to answer,
// and that of each server.
func nameServerLevels(tx *store.ReadTx, month Month) []ServiceLevel {
	u := readUptimes(tx, month, registry.ServiceDNS)
	nodes := u.nodes(tx)
	whole := ServiceLevel{Service: "DNS", Parameter: "downtime", Note: "It is the time in which fewer than two nodes answered. Secondaries are not included."}
	needed := 2
	within := u.month
	if len(nodes) < needed {
		whole.Note = "It is the time in which the only node did not answer. ICANN asks for two servers; secondaries are not included."
		needed = 1
	}
	lines := []ServiceLevel{{}}
	var first, second time.Time // when the first two nodes began
	for _, node := range nodes {
		duty := u.dutyOf(tx, node)
		line := ServiceLevel{
			Service: "DNS", Parameter: "downtime of a name server", Node: node, Note: "It is the time in which the node did not run, or could not serve all zones.",
		}
		lines = append(lines, downtimeLevel(line, duty, u.covered(duty, []string{node}, 1), maxNameServerDowntime))
		switch {
		case first.IsZero() || duty.from.Before(first):
			first, second = duty.from, first
		case second.IsZero() || duty.from.Before(second):
			second = duty.from
		}
	}
	if len(u.earlier) == 0 { // a new cluster has its second server a little later
		within.from = later(within.from, second)
	}
	lines[0] = downtimeLevel(whole, within, u.covered(within, nodes, needed), 0)
	return lines
}

func downtimeLevel(line ServiceLevel, within period, up, limit time.Duration) ServiceLevel {
	line.Limit = strconv.Itoa(int(limit.Minutes()))
	line.Unit = "min"
	if within.length() == 0 {
		line.Met = "unknown"
		line.Note = "Nothing is on record for this month."
		return line
	}
	down := within.length() - up
	line.Measured = fmt.Sprintf("%.2f", math.Ceil(down.Minutes()*100)/100)
	line.Percent, line.Met = percentOf(float64(up), float64(within.length())), yesOrNo(down <= limit)
	line.Note += fmt.Sprintf(" Measured from %s to %s.", within.from.Format(time.RFC3339), within.to.UTC().Format(time.RFC3339))
	return line
}

// timingLevel fills in line from the counts of the timing classes. As the measured percentile, it
// gives the bound of the class into which the percentile falls.
func timingLevel(line ServiceLevel, classes []uint64, percentile uint64, limit time.Duration) ServiceLevel {
	line.Limit = strconv.FormatInt(limit.Milliseconds(), 10)
	line.Unit = "ms"
	var all, within, sum uint64
	for class, count := range classes {
		all += count
		if class <= registry.TimingClass(limit) {
			within += count
		}
	}
	line.Samples = strconv.FormatUint(all, 10)
	if all == 0 {
		line.Met = "unknown"
		line.Note = "Nothing is on record for this month."
		return line
	}
	for class, count := range classes {
		if sum += count; sum*100 < all*percentile {
			continue
		}
		if bound, has := registry.TimingBound(class); has {
			line.Measured = fmt.Sprint("at most ", bound.Milliseconds())
		} else {
			bound, _ = registry.TimingBound(class - 1)
			line.Measured = fmt.Sprint("more than ", bound.Milliseconds())
		}
		break
	}
	line.Percent, line.Met = percentOf(float64(within), float64(all)), yesOrNo(within*100 >= all*percentile)
	return line
}

// percentOf formats part as a percentage of whole. It rounds down, so that only the whole gives
// 100.
func percentOf(part, whole float64) string {
	return fmt.Sprintf("%.3f", math.Floor(part*100_000/whole)/1000)
}

func yesOrNo(is bool) string {
	if is {
		return "yes"
	}
	return "no"
}

func writeServiceLevels(tx *store.ReadTx, r *Request, w io.Writer) error {
	rows := [][]string{{"service", "parameter", "node", "limit", "measured", "unit", "percent", "samples", "met", "note"}}
	for _, l := range ServiceLevelsOf(tx, r.TLD, r.Month) {
		rows = append(rows, []string{l.Service, l.Parameter, l.Node, l.Limit, l.Measured, l.Unit, l.Percent, l.Samples, l.Met, l.Note})
	}
	return writeRows(w, rows)
}

func writeRows(w io.Writer, rows [][]string) error {
	out := csv.NewWriter(w)
	out.UseCRLF = true
	return out.WriteAll(rows)
}
