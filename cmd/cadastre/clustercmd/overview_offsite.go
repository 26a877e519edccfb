package clustercmd

import (
	"cmp"
	"fmt"
	"time"

	"cadastre/cluster/health"
	"cadastre/cmd/cadastre/cli"
)

// offsiteOverview describes the newest complete copy in the storage, if the voters know of one.
type offsiteOverview struct {
	Destination  string `json:"destination"`
	Node         string `json:"node,omitempty"`
	StateAt      string `json:"state_at,omitempty"`
	AppliedIndex uint64 `json:"applied_index,omitempty"`
	AgeSeconds   *int64 `json:"age_seconds,omitempty"`
	DrilledAt    string `json:"drilled_at,omitempty"`
}

func newOffsiteOverview(sum *health.Offsite, now time.Time) *offsiteOverview {
	if sum == nil {
		return nil
	}
	out := &offsiteOverview{Destination: sum.Newest.GetDestination(), DrilledAt: cli.FormatTime(sum.DrilledAtMs)}
	if at := sum.Newest.GetStateAtMs(); at != 0 {
		out.Node = sum.Node
		out.StateAt = cli.FormatTime(at)
		out.AppliedIndex = sum.Newest.GetAppliedIndex()
		out.AgeSeconds = new(max(0, now.UnixMilli()-at+999) / 1000) // rounded up, since it is a promise
	}
	return out
}

// text may be called on nil.
func (o *offsiteOverview) text() string {
	if o == nil {
		return ""
	}
	newest := "no voter has completed a copy since its start"
	if o.AgeSeconds != nil {
		newest = fmt.Sprintf("the newest complete copy is %s old", time.Duration(*o.AgeSeconds)*time.Second)
	}
	return fmt.Sprintf("\nBackups in %s: %s. Last drill: %s.\n", o.Destination, newest, cmp.Or(o.DrilledAt, "none"))
}
