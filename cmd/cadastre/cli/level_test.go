package cli

import (
	"context"
	"strings"
	"testing"

	"google.golang.org/grpc"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
)

// nodeAtLevel tells its cluster's level, and answers no other call.
type nodeAtLevel struct {
	clusterpb.AdminClient
	level uint32
}

func (n nodeAtLevel) Features(context.Context, *clusterpb.FeaturesRequest, ...grpc.CallOption) (*clusterpb.FeaturesResponse, error) {
	return &clusterpb.FeaturesResponse{Level: n.level}, nil
}

func TestFieldsOfALaterLevelAreNotSent(t *testing.T) {
	correction := &fsmpb.Command{Body: &fsmpb.Command_ContactUpdate{ContactUpdate: &fsmpb.ContactUpdate{IsCorrection: true}}}
	client := &Client{AdminClient: nodeAtLevel{level: 8}, levels: fsm.NewLevels}
	if _, err := client.Commit(t.Context(), correction); err == nil || !strings.Contains(err.Error(), "needs feature level 9") {
		t.Errorf("below the field's level: %v", err)
	}
	client.AdminClient = nodeAtLevel{level: 9}
	if err := client.CheckLevel(t.Context(), correction); err != nil {
		t.Errorf("at the field's level: %v", err)
	}
}
