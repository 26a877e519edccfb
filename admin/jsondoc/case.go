package jsondoc

import (
	"strings"

	"cadastre/cluster/clusterpb"
)

// Case is the JSON form of a case.
type Case struct {
	ID       string   `json:"id"`
	Type     string   `json:"type"`
	Secret   bool     `json:"secret"`
	Reason   string   `json:"reason"`
	OpenedBy string   `json:"opened_by"`
	OpenedAt string   `json:"opened_at"`
	ReviewAt string   `json:"review_at"`
	ClosedAt string   `json:"closed_at"`
	Acts     []string `json:"acts"`
	Names    uint64   `json:"names"`
}

// CaseOf converts a case.
func CaseOf(c *clusterpb.CaseFile) Case {
	d := Case{
		ID: c.GetId(), Type: c.GetType(), Secret: c.GetSecret(), Reason: c.GetReason(), OpenedBy: c.GetOpenedBy(), OpenedAt: Time(c.GetOpenedAtMs()),
		ReviewAt: Time(c.GetReviewAtMs()), ClosedAt: Time(c.GetClosedAtMs()), Acts: []string{}, Names: c.GetNames(),
	}
	for _, act := range []struct {
		done bool
		name string
	}{{c.GetLocks(), "lock"}, {c.GetHolds(), "hold"}, {len(c.GetRedirect()) > 0, "redirect to " + strings.Join(c.GetRedirect(), ",")}, {c.GetRenews(), "renew"}} {
		if act.done {
			d.Acts = append(d.Acts, act.name)
		}
	}
	return d
}

// LeftOut is a name that could not be added to a case, with the reason.
type LeftOut struct {
	Name    string `json:"name"`
	Message string `json:"message"`
}
