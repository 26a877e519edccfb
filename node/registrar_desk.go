package node

import (
	"cadastre/cluster/clusterpb"
	"cadastre/registry"
)

// registrarActivity is what the node's EPP server remembers of a registrar, as nodes tell each other.
func (n *node) registrarActivity(id registry.RegistrarID) *clusterpb.RegistrarActivityResponse {
	if n.epp == nil {
		return &clusterpb.RegistrarActivityResponse{}
	}
	a := n.epp.Activity(id)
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
		out.Certificates = append(out.Certificates, &clusterpb.UsedCertificate{Sha256: c.SHA256, ExpiresAtMs: c.ExpiresAt.UnixMilli(), UsedAtMs: c.UsedAt.UnixMilli()})
	}
	return out
}
