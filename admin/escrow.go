package admin

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"google.golang.org/grpc"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/escrow"
	"cadastre/escrow/courier"
	"cadastre/escrow/sealed"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

const (
	// maxDeposits bounds the deposits that are written at a time. Each keeps a processor busy and
	// keeps old versions of rows on disk.
	maxDeposits = 2
	// maxDepositTime bounds the time for one deposit. Writing ten million names takes about ten
	// minutes, and sending them to the reader takes more.
	maxDepositTime = 2 * time.Hour
)

// EscrowConfig configures how a node makes deposits.
type EscrowConfig struct {
	// Services describes the services of the node's EPP server.
	Services escrow.Services
	// Dir holds the data that do not fit into memory while a deposit is written.
	Dir string
	// Packer is nil on a node without the key that signs deposits.
	Packer *courier.Packer
}

// EscrowWrite sends a deposit of a TLD.
func (s *Service) EscrowWrite(req *clusterpb.EscrowWriteRequest, stream grpc.ServerStreamingServer[clusterpb.EscrowWriteChunk]) error {
	tld, err := registry.ParseDomainName(req.GetTld())
	if err != nil {
		return err
	}
	request := &escrow.Request{
		TLD: tld, Registrar: registry.RegistrarID(req.GetRegistrar()), AllRegistrars: req.GetAllRegistrars(), EPP: s.escrow.Services, Dir: s.escrow.Dir,
		Resend: min(req.GetResend(), policy.MaxResend),
	}
	if request.Type, err = escrow.ParseType(req.GetType()); err != nil {
		return err
	}
	if request.Type == escrow.Diff {
		request.Cache = &s.depositCache
	}
	if req.GetAtMs() != 0 {
		request.At = time.UnixMilli(req.GetAtMs()).UTC()
	}
	select {
	case s.deposits <- struct{}{}:
		defer func() { <-s.deposits }()
	default:
		return cluster.Refuse(registry.CodeUnavailable, "tld", string(tld),
			fmt.Sprintf("this node is writing %d deposits already; ask another node, or try again later", maxDeposits))
	}
	ctx, cancel := context.WithTimeout(stream.Context(), maxDepositTime)
	defer cancel()
	if err := s.forwarder.Linearizable(ctx); err != nil {
		return err
	}
	if err := s.recordBulk(ctx, registry.KindTLD, string(tld), registry.ViaDeposit); err != nil {
		return err
	}
	if len(req.GetPgpKey()) > 0 {
		return s.sendPacked(ctx, request, req, depositStream{stream})
	}
	return s.store.LongView(ctx, func(ctx context.Context, tx *store.ReadTx) error {
		summary, err := escrow.Write(ctx, tx, request, depositStream{stream})
		if err != nil {
			return err
		}
		return depositStream{stream}.end(summary)
	})
}

// sendPacked streams a deposit as the signed and encrypted files that a recipient would get.
func (s *Service) sendPacked(ctx context.Context, request *escrow.Request, req *clusterpb.EscrowWriteRequest, out depositStream) error {
	if s.escrow.Packer == nil {
		return cluster.Refuse(registry.CodeParameterMissing, "node", s.nodeID,
			"this node has no escrow.pgp_key_file to sign with: ask one that has, or give --sign-key or --plain")
	}
	to, err := sealed.ParseRecipient(req.GetPgpKey(), "pgp_key")
	if err != nil {
		return cluster.Refuse(registry.CodeParameterSyntax, "pgp_key", "", err.Error())
	}
	archive, err := s.escrow.Packer.Pack(ctx, request, to, req.GetPartMb())
	if refused, is := errors.AsType[*registry.Error](err); is {
		return refused
	}
	if err != nil {
		return cluster.Refuse(registry.CodeStatusProhibits, "node", s.nodeID, err.Error())
	}
	defer archive.Close()
	for _, file := range archive.Files {
		if err := out.stream.Send(&clusterpb.EscrowWriteChunk{NextFile: true}); err != nil {
			return err
		}
		if _, err := io.Copy(out, file); err != nil {
			return err
		}
	}
	return out.end(archive.Summary)
}

// checkRecipients refuses a policy whose escrow recipients have keys that could not be used when
// the deposit is made at midnight.
func (s *Service) checkRecipients(put *fsmpb.TLDPut) error {
	if len(put.GetPolicy().GetEscrow()) == 0 {
		return nil
	}
	var old []registry.EscrowRecipient
	err := s.store.View(func(tx *store.ReadTx) error {
		if tld, found := tx.TLD(registry.DomainName(put.GetName())); found {
			old = tld.Policy.Escrow
		}
		return nil
	})
	return cmp.Or(err, courier.CheckRecipients(old, core.PolicyFromProto(put.GetPolicy()).Escrow))
}

// depositStream is an io.Writer that sends each write as a chunk of the gRPC stream.
type depositStream struct {
	stream grpc.ServerStreamingServer[clusterpb.EscrowWriteChunk]
}

func (s depositStream) end(summary *escrow.Summary) error {
	out := &clusterpb.EscrowSummary{Id: summary.ID, WatermarkMs: summary.Watermark.UnixMilli(), Omitted: summary.Omitted}
	for _, count := range summary.Counts {
		out.Counts = append(out.Counts, &clusterpb.EscrowCount{Uri: count.URI, Objects: count.Objects})
	}
	for _, n := range summary.NotHeld {
		out.NotHeld = append(out.NotHeld, &clusterpb.EscrowCount{Uri: n.What, Objects: n.Number})
	}
	return s.stream.Send(&clusterpb.EscrowWriteChunk{Summary: out})
}

// Write implements io.Writer.
func (s depositStream) Write(p []byte) (int, error) {
	// p is cloned because the message may still be in use after Send returns.
	if err := s.stream.Send(&clusterpb.EscrowWriteChunk{Data: bytes.Clone(p)}); err != nil {
		return 0, err
	}
	return len(p), nil
}
