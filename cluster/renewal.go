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

// RenewCertificate returns the request of any member, or gives it the certificate that the
// authority made of that.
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

// RenewCertificate is safe to offer to any member: the request holds no secret, and only the
// authority can make what is accepted.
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

// putOnRecord has the audit log keep what an operator did beside the log. The action is done and may
// be what brings a leader back, so a failure here is only logged.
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
