package plans_test

import (
	"context"
	"strings"
	"testing"

	"google.golang.org/grpc"

	"cadastre/admin/plans"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// pausedRegistry has every name, and only its zone "paused" is paused.
type pausedRegistry struct{ clusterpb.AdminClient }

func (pausedRegistry) PlanPreview(_ context.Context, in *clusterpb.PlanPreviewRequest, _ ...grpc.CallOption) (*clusterpb.PlanPreviewResponse, error) {
	out := &clusterpb.PlanPreviewResponse{}
	for _, name := range in.GetNames() {
		out.Rows = append(out.Rows, &clusterpb.PlanRow{Item: &fsmpb.PlanItem{Kind: uint32(registry.KindDomain), Name: name}})
	}
	return out, nil
}

func (pausedRegistry) ZoneStatus(_ context.Context, in *clusterpb.ZoneStatusRequest, _ ...grpc.CallOption) (*clusterpb.ZoneStatusResponse, error) {
	zone := &clusterpb.ZoneStatus{Tld: in.GetTld()}
	if zone.GetTld() == "paused" {
		zone.HeldAtMs = 1
	}
	return &clusterpb.ZoneStatusResponse{Zones: []*clusterpb.ZoneStatus{zone}}, nil
}

func TestPreviewWarnsOnceOfAPausedZone(t *testing.T) {
	for names, want := range map[string]int{"a.example": 0, "a.example a.paused b.paused": 1} {
		preview, err := plans.NewPreview(t.Context(), pausedRegistry{}, &fsmpb.PlanAction{}, strings.Fields(names))
		if err != nil {
			t.Fatal(err)
		}
		if strings.Count(preview.Warning, "is paused") != want {
			t.Errorf("%s: the warning is %q", names, preview.Warning)
		}
	}
}
