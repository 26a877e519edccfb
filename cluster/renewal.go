package cluster

import (
	"context"

	"google.golang.org/grpc"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// maxRenewalBytes bounds a certificate or a request in PEM; one with the most hosts fits, with its
// series for browsers.
const maxRenewalBytes = 96 << 10

// RenewCertificate renews the certificate of any member, in two calls. Without a certificate in
// req, it returns the member's certificate request. With one, it gives the member the certificate
// that the CA has made from that request.
func (s *AdminService) RenewCertificate(ctx context.Context, req *clusterpb.RenewCertificateRequest) (*clusterpb.RenewCertificateResponse, error) {
	if err := CheckReason(req.GetReason()); err != nil {
		return nil, err
	}
	resp, err := s.renewAt(ctx, req)
	if err != nil || len(req.GetCertificate()) == 0 {
		return resp, err
	}
	s.putOnRecord(ctx, &fsmpb.Command{Reason: req.GetReason(), Body: &fsmpb.Command_NodeCertificate{NodeCertificate: &fsmpb.NodeDeed{Id: req.GetNodeId()}}})
	return resp, nil
}

func (s *Server) renewAt(ctx context.Context, req *clusterpb.RenewCertificateRequest) (*clusterpb.RenewCertificateResponse, error) {
	if req.GetNodeId() == s.nodeID {
		return (&peerService{Server: s}).RenewCertificate(ctx, req)
	}
	if known, err := s.knowsNode(req.GetNodeId()); err != nil {
		return nil, err
	} else if !known {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "node", req.GetNodeId(), "there is no such node")
	}
	ctx, cancel := context.WithTimeout(ctx, memberChangeTimeout)
	defer cancel()
	client, err := s.peers.Client(ctx, req.GetNodeId())
	if err != nil {
		return nil, &registry.Error{Code: registry.CodeStatusProhibits, Field: "node", Value: req.GetNodeId(), Reason: err.Error(), Err: err}
	}
	resp, err := client.RenewCertificate(ctx, req, grpc.MaxCallRecvMsgSize(maxRenewalBytes))
	return resp, clusterpb.ErrorFromStatus(err)
}

// RenewCertificate returns this node's certificate request, or installs the renewed certificate. It
// is safe to offer to any member: the request holds no secret, and only the CA can make a
// certificate that is accepted.
func (s *peerService) RenewCertificate(ctx context.Context, req *clusterpb.RenewCertificateRequest) (*clusterpb.RenewCertificateResponse, error) {
	switch size := len(req.GetCertificate()); {
	case size == 0:
		request, err := s.creds.RenewalRequest()
		return &clusterpb.RenewCertificateResponse{Request: request}, err
	case size > maxRenewalBytes:
		return nil, Refuse(registry.CodeParameterRange, "certificate", "", "a certificate has at most 96 KiB")
	}
	if err := s.creds.Renew(req.GetCertificate()); err != nil {
		return nil, &registry.Error{Code: registry.CodeParameterPolicy, Field: "certificate", Reason: err.Error(), Err: err}
	}
	s.log.Warn("certificate renewed", "by", Caller(ctx).Name, "not_after", s.creds.Certificate().NotAfter)
	return &clusterpb.RenewCertificateResponse{}, nil
}

// putOnRecord adds to the audit log an action that an operator took outside the Raft log. The
// action is already done, and may be what brings a leader back, so a failure here is only logged.
func (s *Server) putOnRecord(ctx context.Context, command *fsmpb.Command) {
	s.onAdminAction()
	command.Actor = CallerActor(ctx)
	result, err := s.forwarder.Propose(ctx, command)
	if err == nil {
		err = fsm.ResultError(result)
	}
	if err != nil {
		s.log.Warn("what an operator did is not in the audit log", "verb", core.Verb(command),
			"operator", command.GetActor().GetId(), "reason", command.GetReason(), "error", err)
	}
}
