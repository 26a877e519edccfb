package report

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// uptimeDelay is how long it may take until the state knows that a node was available.
const uptimeDelay = registry.UptimeInterval + 30*time.Second

type period struct{ from, to time.Time }

func (p period) length() time.Duration { return max(0, p.to.Sub(p.from)) }

// uptimes holds for each node when it offered one service within a month.
type uptimes struct {
	// month is the part of the month that is on record.
	month  period
	ofNode map[string][]period
	// earlier holds the nodes that offered the service in the month before.
	earlier map[string]bool
}

func readUptimes(tx *store.ReadTx, month Month, service registry.Service) *uptimes {
	u := &uptimes{month: period{month.Begin(), month.End()}, ofNode: map[string][]period{}, earlier: map[string]bool{}}
	if known := tx.Now().Add(-uptimeDelay); known.Before(u.month.to) {
		u.month.to = known
	}
	tx.EachUptime(month.Add(-1).Begin(), service, func(node string, _, _ time.Time) { u.earlier[node] = true })
	first := u.month.to
	tx.EachUptime(month.Begin(), service, func(node string, from, to time.Time) {
		if list := u.ofNode[node]; len(list) > 0 && !list[len(list)-1].to.Before(from) {
			list[len(list)-1].to = later(list[len(list)-1].to, to)
		} else {
			u.ofNode[node] = append(list, period{from, to})
		}
		if from.Before(first) {
			first = from
		}
	})
	if len(u.earlier) == 0 { // the service, or its record, began in this month
		u.month.from = first
	}
	return u
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// nodes returns, sorted, the nodes that offered the service in the month, and the present members
// of the cluster that offered it in the month before.
func (u *uptimes) nodes(tx *store.ReadTx) []string {
	nodes := slices.Collect(maps.Keys(u.ofNode))
	for node := range u.earlier {
		if _, isMember := tx.Node(node); isMember && u.ofNode[node] == nil {
			nodes = append(nodes, node)
		}
	}
	slices.Sort(nodes)
	return nodes
}

// dutyOf returns the part of the month in which a node was to offer the service: neither before its
// first start nor after its removal.
func (u *uptimes) dutyOf(tx *store.ReadTx, node string) period {
	duty := u.month
	list := u.ofNode[node]
	if !u.earlier[node] {
		duty.from = list[0].from
	}
	if _, isMember := tx.Node(node); !isMember && list[len(list)-1].to.Before(duty.to) {
		duty.to = list[len(list)-1].to
	}
	return duty
}

// covered returns for how much of the period within at least needed of the nodes were available.
func (u *uptimes) covered(within period, nodes []string, needed int) (total time.Duration) {
	type step struct {
		at time.Time
		by int
	}
	var steps []step
	for _, node := range nodes {
		for _, p := range u.ofNode[node] {
			steps = append(steps, step{p.from, 1}, step{p.to, -1})
		}
	}
	slices.SortFunc(steps, func(a, b step) int { return cmp.Or(a.at.Compare(b.at), a.by-b.by) })
	up := 0
	for i, s := range steps {
		if up += s.by; up >= needed { // a node is still up, so this is not the last step
			part := period{later(s.at, within.from), steps[i+1].at}
			if part.to.After(within.to) {
				part.to = within.to
			}
			total += part.length()
		}
	}
	return total
}
