package console

import (
	"slices"
	"strings"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/registry"
	"cadastre/store"
)

func moveLeadership(req *request) (*change, error) {
	c, err := req.readCluster()
	if err != nil {
		return nil, err
	}
	choice := field{Name: "to", Label: "The next leader", Kind: fieldSelect, Value: c.successor()}
	for _, m := range c.Members.GetMembers() {
		if mayLead(m) {
			choice.Options = append(choice.Options, option{Value: m.GetId()})
		}
	}
	h := head{Title: "Move leadership", Crumbs: clusterCrumbs(), Subtitle: "Do this before you stop the leader's machine, or when its disk is slow."}
	if len(choice.Options) == 0 {
		return &change{Head: h, Back: "/cluster", Plan: func() (*plan, error) { return &plan{Notes: []string{"Nothing: no other voter can take over."}}, nil }}, nil
	}
	return &change{Head: h, Back: "/cluster", Fields: []field{choice}, Plan: func() (*plan, error) {
		to := req.value("to")
		if !slices.Contains(choice.Options, option{Value: to}) {
			return nil, invalid("to", "Only a voter that follows the leader and has room on its disk can take over")
		}
		return &plan{
			Button: "Let " + to + " lead", Rows: []difference{{Subject: "Leader", Before: c.Members.GetLeaderId(), After: to}}, Reason: "Planned handover",
			Notes: []string{"Commands wait for a moment; none is lost. The DNS goes on answering."}, Lines: []string{req.reasoned("cluster", "transfer-leader", to)},
			Do: func() (*outcome, error) {
				_, err := req.admin.TransferLeader(req.ctx, &clusterpb.TransferLeaderRequest{ToNodeId: to, Reason: req.reason()})
				return &outcome{Message: to + " leads now."}, err
			},
		}, nil
	}}, nil
}

func admitNode(req *request) (*change, error) {
	var nodes []registry.Node
	if err := req.view(func(tx *store.ReadTx) error { nodes = tx.Nodes(); return nil }); err != nil {
		return nil, err
	}
	counts := map[string]int{}
	peer := ""
	for _, n := range nodes {
		counts[n.Role.String()]++
		if n.ID == req.server.cfg.NodeID {
			peer = n.GRPCAddress
		}
	}
	choice := field{Name: "role", Label: "The node becomes", Kind: fieldSelect, Value: "replica",
		Options: []option{{"voter", "A voter: it counts towards the majority that commits changes"}, {"replica", "A replica: it answers queries, but has no vote"}}}
	if counts["voter"] < 3 || counts["voter"]%2 == 0 {
		choice.Value = "voter"
	}
	h := head{Title: "Add a node", Crumbs: clusterCrumbs(), Subtitle: "A new node needs a certificate from your CA, and a join token from here."}
	return &change{Head: h, Back: "/cluster", Fields: []field{choice}, Plan: func() (*plan, error) {
		name := req.value("role")
		role, known := map[string]registry.NodeRole{"voter": registry.RoleVoter, "replica": registry.RoleReplica}[name]
		if !known {
			return nil, invalid("role", "A node is a voter or a replica")
		}
		p := &plan{
			Button: "Admit one " + name, Reason: "One more " + name, Dangerous: true, Lines: []string{req.reasoned("cluster", "token", "--role", name)},
			Rows:  []difference{{Subject: upperFirst(name) + "s, once it has joined", Before: formatCount(counts[name]), After: formatCount(counts[name] + 1)}},
			Notes: []string{"The join token admits one node within an hour. That node gets all of the registry's data."},
			Do: func() (*outcome, error) {
				created, err := req.admin.CreateToken(req.ctx, &clusterpb.CreateTokenRequest{Role: uint32(role), Reason: req.reason()})
				return &outcome{Message: "This join token admits one " + name + " within an hour", Secret: created.GetToken(),
					Template: "join steps", Data: commandLine("setup", "--join", peer, "--from", "NAME")}, err
			},
		}
		if role == registry.RoleVoter && counts[name]%2 == 1 {
			p.Notes = append(p.Notes, "Add another voter after this one: two tolerate no more failures than one, and four no more than three.")
		}
		return p, nil
	}}, nil
}

func sendRenewalRequest(req *request) error {
	requested, err := req.admin.RenewCertificate(req.ctx, &clusterpb.RenewCertificateRequest{NodeId: req.path("node")})
	if err != nil {
		return err
	}
	_, err = req.download(req.path("node")+".csr", "application/x-pem-file").Write(requested.GetRequest())
	return err
}

func renewNodeCertificate(req *request) (*change, error) {
	c, place, err := req.readNode()
	if err != nil {
		return nil, err
	}
	id := req.path("node")
	ends := ""
	for _, certificate := range c.hours[place].GetHeard().GetCertificates() {
		if certificate.GetService() == "node" {
			ends = req.zone.minute(time.UnixMilli(certificate.GetExpiresAtMs()))
		}
	}
	h := head{Title: "Renew the certificate of " + id, Crumbs: append(clusterCrumbs(), link{Text: id, URL: pathTo("cluster", "nodes", id)}),
		Subtitle: "Take the request to your CA and bring the signed certificate back. No key leaves its place."}
	signed := field{
		Name: "certificate", Label: "The signed certificate", Hint: "Paste all of signed/" + id + ".crt and press Enter.", Mono: true, Required: true, Late: true,
	}
	return &change{Head: h, Back: "/cluster", Fields: []field{signed}, Plan: func() (*plan, error) {
		return &plan{
			Button:   "Install it on " + id,
			Rows:     []difference{{Subject: "Valid until", Before: ends, After: "The end of the signed certificate, which must not be earlier"}},
			Notes:    []string{"The node uses it from its next connection on, without a restart. Copying it over the file tls.cert on the node does the same."},
			Reason:   "Regular renewal",
			Template: "renewal steps",
			Data: link{
				Text: commandLine("ca", "node", id, "--dir", "CA", "--out", "signed", "--request", id+".csr"), URL: pathTo("cluster", "nodes", id, "request"),
			},
			Do: func() (*outcome, error) {
				// A single-line input field has dropped the line ends that PEM needs, so put them
				// back.
				text := strings.NewReplacer(
					"CERTIFICATE-----", "CERTIFICATE-----\n", "-----BEGIN", "\n-----BEGIN", "-----END", "\n-----END",
				).Replace(req.value("certificate"))
				_, err := req.admin.RenewCertificate(req.ctx, &clusterpb.RenewCertificateRequest{NodeId: id, Certificate: []byte(text), Reason: req.reason()})
				return &outcome{Message: id + " has its new certificate."}, err
			},
		}, nil
	}}, nil
}
