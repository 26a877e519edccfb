package health

import (
	"cmp"
	"slices"
	"time"

	"cadastre/cluster/clusterpb"
)

const (
	// StaleOffsite is the age at which the newest copy in the storage is reported.
	StaleOffsite = 30 * time.Minute
	// drillInterval is how long a drill counts.
	drillInterval = 365 * 24 * time.Hour
	drillCommand  = "cadastre backup verify --recover registry.recovery"
)

// Offsite sums up what the voters say about the backups that they send away.
type Offsite struct {
	// Node has sent the newest copy, and Newest is its state.
	Node        string
	Newest      *clusterpb.OffsiteState
	DrilledAtMs int64
	// sinceMs is when the first of the voters began to send.
	sinceMs int64
	// versionsUnknown is why any voter cannot remove old versions of objects.
	versionsUnknown string
}

// Offsite sums up the voters' off-site backups. It returns nil if no voter that answers has a destination.
func (r *Reading) Offsite() (sum *Offsite) {
	for _, m := range r.Members.GetMembers() {
		state := m.GetOffsite()
		if state == nil {
			continue
		}
		if sum == nil {
			sum = &Offsite{sinceMs: state.GetSinceMs()}
		}
		if sum.Newest == nil || state.GetStateAtMs() > sum.Newest.GetStateAtMs() {
			sum.Node = m.GetId()
			sum.Newest = state
		}
		sum.DrilledAtMs = max(sum.DrilledAtMs, state.GetDrilledAtMs())
		sum.sinceMs = min(sum.sinceMs, state.GetSinceMs())
		sum.versionsUnknown = cmp.Or(sum.versionsUnknown, state.GetVersionsUnknown())
	}
	return sum
}

// offsiteFindings reports off-site backups that are stopped, held, failing or old, and a drill that is due.
func (r *Reading) offsiteFindings(now time.Time, list *findingList) {
	sum := r.Offsite()
	if sum == nil {
		r.stoppedOffsiteFinding(list)
		return
	}
	if sum.Newest.GetIsHeld() {
		list.add(draft{
			topic: TopicBackup, kind: "OffsiteHeld",
			urgency: Soon, about: "backups",
			text:    "none are sent away after a restore, until the outbox is resumed",
			command: "cadastre outbox resume",
		})
		return
	}
	for _, m := range r.Members.GetMembers() {
		if state := m.GetOffsite(); state.GetProblem() != "" {
			list.add(draft{
				topic: TopicBackup, kind: "OffsiteFails", alert: "CadastreOffsiteFails",
				urgency: Soon, about: m.GetId(),
				text:    "has trouble with its backups in " + state.GetDestination() + ": " + state.GetProblem(),
				command: "check that the storage answers, takes the login and has room; meanwhile erased data does not leave it",
			})
		}
	}
	if sum.versionsUnknown != "" {
		list.add(draft{
			topic: TopicBackup, kind: "OffsiteVersionsUnknown",
			urgency: Note, about: "backups",
			text:    "old versions of objects cannot be pruned in " + sum.Newest.GetDestination() + ": " + sum.versionsUnknown,
			command: "if the bucket keeps versions, give it a lifecycle rule that deletes old ones, or erased data stays there",
		})
	}

	stale := draft{
		topic: TopicBackup, kind: "OffsiteStale", alert: "CadastreOffsiteStale",
		urgency: Soon, about: "backups",
		command: "check the storage, and the speed of the link to it",
	}
	if sum.Newest.GetStateAtMs() == 0 {
		if since := time.UnixMilli(sum.sinceMs).UTC(); now.Sub(since) > StaleOffsite {
			stale.text = "no voter has sent a complete copy since " + since.Format(time.RFC3339)
			list.add(stale)
		}
		return
	}
	if stateAt := time.UnixMilli(sum.Newest.GetStateAtMs()).UTC(); now.Sub(stateAt).Abs() > StaleOffsite {
		stale.text = "the newest complete copy in the storage is of " + stateAt.Format(time.RFC3339)
		list.add(stale)
	}

	drill := draft{topic: TopicBackup, kind: "DrillDue", urgency: Soon, about: "backups", command: drillCommand}
	drilledAt := time.UnixMilli(sum.DrilledAtMs).UTC()
	switch {
	case sum.DrilledAtMs == 0:
		drill.text = "the present recovery file has had no drill, or failed its last: try the copy that you keep"
		list.add(drill)
	case now.Sub(drilledAt) > drillInterval:
		drill.text = "the yearly drill is due, since the last was on " + drilledAt.Format(time.DateOnly)
		list.add(drill)
	}
}

// stoppedOffsiteFinding reports a registry whose backups stay on its machines. It is called only if no voter
// that answers has a destination.
func (r *Reading) stoppedOffsiteFinding(list *findingList) {
	members := r.Members.GetMembers()
	isExpected := slices.ContainsFunc(members, func(m *clusterpb.Member) bool { return m.GetHealth().GetExpectsOffsite() })
	if isExpected {
		list.add(draft{
			topic: TopicBackup, kind: "OffsiteStopped",
			urgency: Soon, about: "backups",
			text: "none leaves the machines, since no voter that answers has a destination",
			command: "set backup.destination under [node] in registry.toml, or backup.destination_removed = true if you copy them away yourself; " +
				"then apply the file",
		})
	}
}
