package cluster

import (
	"strings"
	"testing"

	"cadastre/cluster/clusterpb"
)

func TestASilentMemberMayHaveAValidator(t *testing.T) {
	asked := []string{"n2", "n3"}
	answers := []*clusterpb.StatusResponse{{NodeId: "n2"}}
	if lagging := validatorsOf(asked, answers).Lagging("example", 7); !strings.Contains(lagging, "n3") {
		t.Errorf("while n3 is silent, a rollover waits for %q", lagging)
	}
	knot := &clusterpb.ZoneSecondary{Name: "knot", Zone: "example", Held: 7, HeldAtMs: 1}
	answers = append(answers, &clusterpb.StatusResponse{NodeId: "n3", Validators: []*clusterpb.ZoneSecondary{knot}})
	for serial, want := range map[uint32]string{7: "", 8: "knot"} {
		if lagging := validatorsOf(asked, answers).Lagging("example", serial); lagging != want {
			t.Errorf("at serial %d, a rollover waits for %q, want %q", serial, lagging, want)
		}
	}
}
