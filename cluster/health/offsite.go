package health

import (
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
}

// Offsite returns nil if no voter that answers has a destination.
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
	}
	return sum
}

func (r *Reading) offsiteFindings(now time.Time, on findingAdder) {
	sum := r.Offsite()
	if sum == nil {
		r.stoppedOffsiteFinding(on)
		return
	}
	if sum.Newest.GetIsHeld() {
		on(TopicBackup, "OffsiteHeld", "")(Soon, "backups",
			"none are sent away after a restore, until the outbox is resumed", "cadastre outbox resume")
		return
	}
	for _, m := range r.Members.GetMembers() {
		if state := m.GetOffsite(); state.GetProblem() != "" {
			on(TopicBackup, "OffsiteFails", "CadastreOffsiteFails")(Soon, m.GetId(),
				"has trouble with its backups in "+state.GetDestination()+": "+state.GetProblem(),
				"check that the storage answers, takes the login and has room; meanwhile erased data does not leave it")
		}
	}
	const advice = "check the storage, and the speed of the link to it"
	stale := on(TopicBackup, "OffsiteStale", "CadastreOffsiteStale")
	if sum.Newest.GetStateAtMs() == 0 {
		if since := time.UnixMilli(sum.sinceMs).UTC(); now.Sub(since) > StaleOffsite {
			stale(Soon, "backups", "no voter has sent a complete copy since "+since.Format(time.RFC3339), advice)
		}
		return
	}
	if stateAt := time.UnixMilli(sum.Newest.GetStateAtMs()).UTC(); now.Sub(stateAt).Abs() > StaleOffsite {
		stale(Soon, "backups", "the newest complete copy in the storage is of "+stateAt.Format(time.RFC3339), advice)
	}
	drill := on(TopicBackup, "DrillDue", "")
	if sum.DrilledAtMs == 0 {
		drill(Soon, "backups", "the present recovery file has had no drill, or failed its last: try the copy that you keep",
			drillCommand)
	} else if at := time.UnixMilli(sum.DrilledAtMs).UTC(); now.Sub(at) > drillInterval {
		drill(Soon, "backups", "the yearly drill is due, since the last was on "+at.Format(time.DateOnly), drillCommand)
	}
}

// stoppedOffsiteFinding is for a registry in which no voter that answers sends backups away.
func (r *Reading) stoppedOffsiteFinding(on findingAdder) {
	members := r.Members.GetMembers()
	isExpected := slices.ContainsFunc(members, func(m *clusterpb.Member) bool { return m.GetHealth().GetExpectsOffsite() })
	if isExpected {
		add := on(TopicBackup, "OffsiteStopped", "")
		add(Soon, "backups", "they were sent away, and now no voter that answers has a destination",
			"set backup.destination under [node] in registry.toml again, or backup.destination_removed = true if you mean it; then apply the file")
	}
}
