package registrarcmd

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

const (
	// urgentDays is how far ahead the preview of a move looks for names that expire.
	urgentDays = 30
	// maxUrgentShown bounds the names of each kind in the text. The JSON has all.
	maxUrgentShown = 20
)

// urgentNames are the names of a move that are lost unless the new registrar acts soon.
type urgentNames struct{ inRedemption, expiring []string }

func findUrgentNames(ctx context.Context, client *cli.Client, move *fsmpb.RegistrarMove, now time.Time) (urgent urgentNames, err error) {
	if urgent.inRedemption, err = namesToMove(ctx, client, move, "status", string(registry.RGPRedemptionPeriod)); err != nil {
		return urgent, err
	}
	deleted, err := namesToMove(ctx, client, move, "status", string(registry.StatusPendingDelete))
	if err != nil {
		return urgent, err
	}
	urgent.expiring, err = namesToMove(ctx, client, move, "expires_before", now.AddDate(0, 0, urgentDays).UTC().Format(time.RFC3339))
	urgent.expiring = slices.DeleteFunc(urgent.expiring, func(name string) bool {
		_, isDeleted := slices.BinarySearch(deleted, name)
		return isDeleted
	})
	return urgent, err
}

// namesToMove returns the sorted names of a move that pass one more filter.
func namesToMove(ctx context.Context, client *cli.Client, move *fsmpb.RegistrarMove, filter, value string) ([]string, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := client.ListObjects(ctx, &clusterpb.ListObjectsRequest{Kind: uint32(registry.KindDomain), Parameters: []*clusterpb.ListParameter{
		{Name: "registrar", Value: move.GetId()}, {Name: "tld", Value: move.GetTld()}, {Name: filter, Value: value},
	}})
	if err != nil {
		return nil, cli.UserError(err)
	}
	names := []string{}
	for done := false; !done; {
		chunk, err := cli.NextChunk(stream)
		if err != nil {
			return nil, err
		}
		for _, object := range chunk.GetObjects() {
			names = append(names, object.GetCells()[0])
		}
		done = chunk.GetDone()
	}
	slices.Sort(names)
	return names, nil
}

// String returns a line for each kind of which there are names.
func (u urgentNames) String() string {
	line := func(what string, names []string) string {
		if len(names) == 0 {
			return ""
		}
		more := ""
		if len(names) > maxUrgentShown {
			more = fmt.Sprintf(" and %d more, which --dry-run --json lists", len(names)-maxUrgentShown)
		}
		return fmt.Sprintf("%s: %s%s.\n", what, strings.Join(names[:min(len(names), maxUrgentShown)], ", "), more)
	}
	return line("In redemption", u.inRedemption) + line(fmt.Sprintf("Expired, or expiring within %d days", urgentDays), u.expiring)
}
