package escrowcmd

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/escrow/migration"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/pause"
	"cadastre/registry"
	"cadastre/zone"
)

// This file implements migration.Registry with calls to the cluster.

const (
	// importTimeout limits how long calls may keep failing, or a zone may make no progress. It is
	// longer than an election or a restart takes.
	importTimeout = 2 * time.Minute
	importRetry   = 500 * time.Millisecond
	// keyTroubleTimeout replaces importTimeout for a zone whose keys need an operator, since the
	// keys are the likely cause when such a zone makes no progress.
	keyTroubleTimeout = 20 * time.Second
	// zonePollLimit is the longest pause between two polls of a zone's status.
	zonePollLimit = 2 * time.Second
	// fewWaiting is a number of waiting changes that one publication takes in full. In a live TLD,
	// registrars may keep about that many changes waiting all the time.
	fewWaiting = 200
)

// Import implements migration.Registry.
func (o *objectImport) Import(ctx context.Context, commands []*fsmpb.ObjectImport, mode migration.Mode) ([]*fsmpb.Result, error) {
	request := &clusterpb.ZoneImportRequest{Reason: o.reason, Check: mode != migration.Write, ReadBack: mode == migration.ReadBack}
	for _, c := range commands {
		request.Commands = append(request.Commands, &fsmpb.Command{Body: &fsmpb.Command_ObjectImport{ObjectImport: c}})
	}
	var response *clusterpb.ZoneImportResponse
	err := retry(ctx, func(ctx context.Context) (err error) {
		response, err = o.client.ZoneImport(ctx, request)
		return err
	})
	if err == nil && len(response.GetResults()) != len(commands) {
		return nil, errors.New("the node returned the wrong number of results")
	}
	return response.GetResults(), err
}

// Reserve implements migration.Registry.
func (o *objectImport) Reserve(ctx context.Context, tld registry.DomainName, labels []string, class registry.ReservedClass) error {
	_, err := o.client.Commit(ctx,
		&fsmpb.Command{
			Reason: o.reason, Body: &fsmpb.Command_ReservedLoad{ReservedLoad: &fsmpb.ReservedLoad{Tld: string(tld), Labels: labels, Class: uint32(class)}},
		})
	return err
}

// AwaitZone implements migration.Registry.
func (o *objectImport) AwaitZone(ctx context.Context, tld registry.DomainName) (whyNot string, _ error) {
	var last *clusterpb.ZoneStatus
	var enough uint64 // the count of publications at which all changes of the import are published
	for progressAt, wait := time.Now(), 10*time.Millisecond; ; wait = min(2*wait, zonePollLimit) {
		var z *clusterpb.ZoneStatus
		err := retry(ctx, func(ctx context.Context) error {
			response, err := o.client.ZoneStatus(ctx, &clusterpb.ZoneStatusRequest{Tld: string(tld)})
			if err == nil {
				z = response.GetZones()[0]
			}
			return err
		})
		if enough == 0 && z.GetWaiting() <= fewWaiting {
			enough = z.GetPublications() + 2 // the next publication may have begun already
		}
		if z.GetPublications() != last.GetPublications() {
			progressAt = time.Now()
		}
		last = z
		switch {
		case err != nil:
			return "", err
		case z.GetHeldAtMs() != 0:
			return "its publication is paused; see: cadastre zone status", nil
		case !z.GetHasWaiting(), enough > 0 && z.GetPublications() >= enough:
			return "", nil
		case time.Since(progressAt) > importTimeout, len(z.GetKeyTroubles()) > 0 && time.Since(progressAt) > keyTroubleTimeout:
			return strings.Join(append(z.GetKeyTroubles(), "nothing is being published; see: cadastre zone status"), "; "), nil
		}
		if err := pause.For(ctx, wait); err != nil {
			return "", err
		}
	}
}

// EachPublished implements migration.Registry.
func (o *objectImport) EachPublished(ctx context.Context, tld registry.DomainName, fn func(*zone.Record)) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := o.client.ZoneExport(ctx, &clusterpb.ZoneExportRequest{Tld: string(tld)})
	if err != nil {
		return cli.UserError(err)
	}
	for done := false; !done; {
		chunk, err := cli.NextChunk(stream)
		if errors.Is(err, registry.CodeObjectDoesNotExist) { // AwaitZone has said why
			return nil
		}
		if err != nil {
			return err
		}
		err = zone.EachWithoutProofs(chunk.GetRrs(), fn)
		if err != nil {
			return err
		}
		done = chunk.GetDone()
	}
	return nil
}

// retry repeats a call while the cluster cannot answer, for up to importTimeout.
func retry(ctx context.Context, call func(context.Context) error) error {
	began := time.Now()
	for {
		attempt, cancel := context.WithTimeout(ctx, 2*cli.AdminTimeout)
		err := call(attempt)
		cancel()
		if err == nil {
			return nil
		}
		code := status.Code(err)
		err = cli.UserError(err)
		refused, isRefusal := errors.AsType[*registry.Error](err)
		if code == codes.ResourceExhausted && !isRefusal { // gRPC's limit on a message; an overloaded node sends a refusal
			return fmt.Errorf("import: a call or its answer is too large: %w", err)
		}
		passing := !isRefusal || refused.Code == registry.CodeUnavailable || refused.Code == registry.CodeOutcomeUnknown || refused.Code == registry.CodeOverloaded
		if !passing || ctx.Err() != nil || time.Since(began) > importTimeout {
			return fmt.Errorf("import: %w (start it again to go on)", err)
		}
		if err := pause.For(ctx, importRetry); err != nil {
			return err
		}
	}
}
