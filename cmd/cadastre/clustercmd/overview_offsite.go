package clustercmd

import (
	"cmp"
	"fmt"
	"time"

	"cadastre/cluster/health"
	"cadastre/cmd/cadastre/cli"
)

// offsiteOverview describes the newest complete backup in the off-site storage, if the voters know
// of such a backup.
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
		// rounded up, so as not to promise a newer backup than there is
		out.AgeSeconds = new(max(0, now.UnixMilli()-at+999) / 1000)
	}
	return out
}

// text formats the overview for people. It returns "" for a nil receiver.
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
