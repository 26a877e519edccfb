package console

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/registry"
)

const (
	// certificateWarningDays is how long before a certificate expires the console warns of it. It
	// leaves enough time to have another certificate issued.
	certificateWarningDays = 30
	// connectionMaxAge is the greatest age of a cached answer that a registrar's first page still
	// uses when the nodes are slow.
	connectionMaxAge = 5 * time.Minute
	// connectionCodes is the number of result codes that a registrar's first page lists for refused
	// commands.
	connectionCodes = 6
)

// nodeActivities holds each node's record of a registrar's activity.
type nodeActivities = []*clusterpb.RegistrarActivityResponse

// activityOf asks all nodes about a registrar's activity. It drops the lists of recently refused
// commands from their answers.
func (req *request) activityOf(id registry.RegistrarID) (nodeActivities, error) {
	nodes, err := req.server.cfg.EPPService.Activity(req.ctx, id)
	for _, n := range nodes {
		n.Refused = nil
	}
	return nodes, err
}

func (req *request) askConnections(id registry.RegistrarID, needsFresh bool) (nodeActivities, error) {
	memory, _ := req.server.connections.LoadOrStore(id, &lastAnswer[nodeActivities]{})
	maxAge := connectionMaxAge
	if needsFresh {
		maxAge = 0
	}
	return memory.(*lastAnswer[nodeActivities]).get(req.ctx, 0, maxAge, detached(req, func(req *request) (nodeActivities, error) { return req.activityOf(id) }))
}

// registrarConnection summarises a registrar's EPP connections over all nodes.
type registrarConnection struct {
	Nodes                    nodeActivities
	Message, Silent, Warning string
	Networks                 string
	Certificates             []registrarCertificate
	Refused                  []refusedSum
}

// registrarCertificate is a certificate with which the registrar may log in. For certificates that
// the registry issued, the state may have only the fingerprint, so their times become known when
// they are used.
type registrarCertificate struct {
	SHA256            string
	IsPinned          bool
	ExpiresAt, UsedAt time.Time
}

type refusedSum struct {
	Text  string
	Code  uint32
	Count uint64
}

func (req *request) connectionOf(r *registry.Registrar, needsFresh bool) (*registrarConnection, error) {
	nodes, err := req.askConnections(r.ID, needsFresh)
	if err != nil {
		return nil, err
	}
	c := &registrarConnection{
		Nodes: nodes, Message: "No EPP session is open", Silent: silentNodesText(nodes),
		Networks: strings.Join(networkTexts(r), " "), Certificates: admittingCertificates(r, nodes),
	}
	sessions := uint32(0)
	busy := 0
	byCode := map[uint32]uint64{}
	for _, n := range nodes {
		if n.GetSessions() > 0 {
			sessions = sessions + n.GetSessions()
			busy = busy + 1
			c.Message = counted(sessions, "session", "sessions") + " on " + counted(busy, "node", "nodes")
		}
		for _, refused := range n.GetRefusedToday() {
			byCode[refused.GetCode()] += refused.GetCount()
		}
	}
	for code, count := range byCode {
		c.Refused = append(c.Refused, refusedSum{resultDescription(code), code, count})
	}
	slices.SortFunc(c.Refused, func(a, b refusedSum) int { return cmp.Or(cmp.Compare(b.Count, a.Count), cmp.Compare(a.Code, b.Code)) })
	c.Refused, c.Warning = c.Refused[:min(len(c.Refused), connectionCodes)], certificateWarning(req.zone, r, c.Certificates, time.Now())
	return c, nil
}

func silentNodesText(nodes nodeActivities) string {
	var silent []string
	for _, n := range nodes {
		if n.GetSilent() {
			silent = append(silent, n.GetNodeId())
		}
	}
	if len(silent) == 0 {
		return ""
	}
	return "No answer from " + strings.Join(silent, ", ") + ": what happened there is missing."
}

func admittingCertificates(r *registry.Registrar, nodes nodeActivities) []registrarCertificate {
	known := map[string]registrarCertificate{}
	for _, sum := range r.CertificateSHA256 {
		known[string(sum)] = registrarCertificate{SHA256: hex.EncodeToString(sum), IsPinned: true}
	}
	for _, c := range r.DatedCertificates() {
		known[string(c.SHA256)] = registrarCertificate{SHA256: hex.EncodeToString(c.SHA256), IsPinned: true, ExpiresAt: c.ExpiresAt}
	}
	for _, n := range nodes {
		for _, used := range n.GetCertificates() {
			sum := used.GetSha256()
			at := time.UnixMilli(used.GetUsedAtMs())
			if before := known[string(sum)]; len(sum) == sha256.Size && r.HasCertificate(sum) && at.After(before.UsedAt) {
				known[string(sum)] = registrarCertificate{hex.EncodeToString(sum), before.IsPinned, time.UnixMilli(used.GetExpiresAtMs()), at}
			}
		}
	}
	return slices.SortedFunc(maps.Values(known), func(a, b registrarCertificate) int { return cmp.Compare(a.SHA256, b.SHA256) })
}

// lastCertificateEnd returns the latest known expiry time among the certificates, and whether that
// time is near enough for a warning.
func lastCertificateEnd(certificates []registrarCertificate, now time.Time) (end time.Time, isNear bool) {
	for _, c := range certificates {
		if c.ExpiresAt.After(end) {
			end = c.ExpiresAt
		}
	}
	return end, !end.IsZero() && !end.After(now.AddDate(0, 0, certificateWarningDays))
}

func certificateWarning(tz timeZone, r *registry.Registrar, certificates []registrarCertificate, now time.Time) string {
	if len(certificates) == 0 {
		if r.PinsCertificates {
			return "No certificate is pinned: no program can log in."
		}
		return ""
	}
	switch end, isNear := lastCertificateEnd(certificates, now); {
	case !isNear:
		return ""
	case slices.ContainsFunc(certificates, func(c registrarCertificate) bool { return c.UsedAt.IsZero() }):
		return "The certificate in use is valid until " + tz.day(end) + ". Another one is pinned and not in use yet."
	default:
		return "The certificate in use is valid until " + tz.day(end) + ". The next one is not pinned yet."
	}
}

// resultDescription explains a result code of RFC 5730 section 3 to a registrar.
func resultDescription(code uint32) string {
	return cmp.Or(map[uint32]string{
		2001: "Malformed command", 2002: "Out of order", 2003: "Value is missing", 2004: "Value is out of range", 2005: "Malformed value",
		2104: "Not enough money", 2105: "Cannot be renewed", 2106: "Cannot be transferred", 2200: "Login failed", 2201: "Not allowed",
		2202: "Wrong transfer code", 2300: "Transfer is under way", 2301: "No transfer waits", 2302: "Name is taken", 2303: "Does not exist",
		2304: "Name is locked", 2305: "Still in use", 2306: "Against the rules", 2308: "Against the data policy", 2400: "Try again later",
		2500: "Connection closed", 2501: "Not admitted", 2502: "Too many sessions",
	}[code], "Not offered")
}

func registrarRefusals(req *request, r *registry.Registrar) (*list, error) {
	nodes, err := req.server.cfg.EPPService.Activity(req.ctx, r.ID)
	l := &list{
		Head: accountHead(r, "Refused commands",
			"Each node remembers the latest ones since it started. Those of a test registry are on the registrar's page “Test registry”. "+silentNodesText(nodes)),
		Filters: []field{{Name: "q", Label: "Name, code or transaction"}},
		Columns: []column{
			{Name: "at", Label: "Time"}, {Name: "command", Label: "Command"}, {Name: "object", Label: "Name"}, {Name: "code", Label: "Code"},
			{Name: "reason", Label: "Why"}, {Name: "sender", Label: "From"}, {Name: "node", Label: "Node"}, {Name: "cltrid", Label: "clTRID"}, {Name: "svtrid"},
		},
		NewestFirst: true, Empty: "No " + req.such() + "command was refused.",
	}
	for _, n := range nodes {
		for _, c := range slices.Backward(n.GetRefused()) {
			at := time.UnixMilli(c.GetAtMs())
			l.Rows = append(l.Rows, row{Cells: []cell{
				{Text: req.zone.format(at, "2 Jan, 15:04:05"), Value: formatISO(at), Class: "soft nw"}, {Text: c.GetVerb()}, {Text: c.GetObject(), Class: "m"},
				{Text: fmt.Sprint(c.GetCode()), Class: "m soft"}, {Text: resultDescription(c.GetCode()) + ": " + c.GetReason(), IsMessage: true},
				{Text: c.GetSender()}, {Text: n.GetNodeId()}, {Text: c.GetCltrid(), Class: "m soft"}, {Text: c.GetSvtrid()},
			}})
		}
	}
	slices.SortStableFunc(l.Rows, func(a, b row) int { return cmp.Compare(b.Cells[0].Value, a.Cells[0].Value) })
	return l, err
}
