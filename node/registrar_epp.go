package node

import (
	"cmp"
	"context"
	"errors"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/console"
	"cadastre/epp"
	"cadastre/epp/orders"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// registrarActivity returns the EPP server's record of a registrar's activity, as nodes exchange
// it.
func (n *node) registrarActivity(id registry.RegistrarID) *clusterpb.RegistrarActivityResponse {
	server := cmp.Or(n.epp, n.desk)
	if server == nil {
		return &clusterpb.RegistrarActivityResponse{}
	}
	a := server.Activity(id)
	out := &clusterpb.RegistrarActivityResponse{
		Sessions: uint32(a.Sessions), MaxSessions: uint32(a.Limits.SessionsPerRegistrar),
		QueryRate: uint32(a.Limits.QueryRate), TransformRate: uint32(a.Limits.TransformRate),
	}
	for i := range a.Refused {
		r := &a.Refused[i]
		out.Refused = append(out.Refused, &clusterpb.RefusedCommand{
			AtMs: r.At.UnixMilli(), Verb: r.Verb, Object: r.Object, Code: uint32(r.Code), Reason: r.Reason, Cltrid: r.ClTRID, Svtrid: r.SvTRID, Sender: r.Sender,
		})
	}
	for code, count := range a.RefusedToday {
		out.RefusedToday = append(out.RefusedToday, &clusterpb.RefusedCount{Code: uint32(code), Count: count})
	}
	for _, c := range a.Certificates {
		out.Certificates = append(out.Certificates,
			&clusterpb.UsedCertificate{Sha256: c.SHA256, ExpiresAtMs: c.ExpiresAt.UnixMilli(), UsedAtMs: c.UsedAt.UnixMilli()})
	}
	return out
}

// openEPPService sets n.desk, the EPP server through which the console, the API and staff send
// commands. That is the node's EPP server, or one without a port if the EPP service is off.
func (n *node) openEPPService() (err error) {
	if n.desk = cmp.Or(n.desk, n.epp); n.desk == nil {
		n.desk, err = epp.NewWithoutPort(n.eppConfig())
	}
	return err
}

// consoleEPPService is the EPP server as the console sees it.
type consoleEPPService struct{ n *node }

func (d consoleEPPService) Exchange(ctx context.Context, from *console.EPPSender, frame []byte) []byte {
	return d.n.desk.Exchange(ctx, personOfSender(from), frame)
}

func (d consoleEPPService) Try(ctx context.Context, from *console.EPPSender, frames [][]byte, after ...*fsmpb.Command) ([]orders.Verdict, error) {
	return d.n.desk.Try(ctx, personOfSender(from), frames, after...)
}

func personOfSender(from *console.EPPSender) *epp.Person {
	return &epp.Person{
		Registrar: from.Registrar, Name: from.Name, Staff: from.Staff, Reason: from.Reason,
		Request: from.Request, Seen: from.Seen, IsCorrection: from.IsCorrection,
	}
}

func (d consoleEPPService) Message(tx *store.ReadTx, m *registry.PollMessage) (string, []byte, error) {
	return d.n.desk.Message(tx, m)
}

func (d consoleEPPService) Activity(ctx context.Context, id registry.RegistrarID) ([]*clusterpb.RegistrarActivityResponse, error) {
	return d.n.server.ActivityOf(ctx, id)
}

// houseOrder answers a frame that a member of staff sends for the house registrar.
func (n *node) houseOrder(ctx context.Context, house registry.RegistrarID, staff string, order *clusterpb.HouseOrderRequest) ([]byte, *fsmpb.Result) {
	person := &epp.Person{Registrar: house, Staff: staff, Reason: order.GetReason(), IsCorrection: order.GetIsCorrection()}
	person.CorrectsCustomer = order.GetIsCorrection()
	response := n.desk.Exchange(ctx, person, order.GetFrame())
	return response, person.Result
}

func (d consoleEPPService) Certificate(id registry.RegistrarID, content []byte) (pinned *registry.PinnedCertificate, isOwn bool, err error) {
	own, errOwn := identity.ReadOwnCertificate("the file", content)
	if !errors.Is(errOwn, identity.ErrIssuedByRegistry) {
		return own, true, errOwn
	}
	cert, err := identity.ReadClientCertificate("the file", content, func(named identity.Identity) error {
		if named.ClusterID != d.n.creds.ClusterID() {
			return errors.New("it is for another registry")
		}
		return identity.AdmitRegistrar(string(id))(named)
	})
	if err != nil {
		return nil, false, err
	}
	return &registry.PinnedCertificate{SHA256: identity.Fingerprint(cert), ExpiresAt: cert.NotAfter}, false, nil
}
