package health

import (
	"slices"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
)

// liveAge is how old an entry may be to count as happening now, rather than as replayed after a
// start. A name that is not in the zone after that long gives its place as the probe to another.
const liveAge = 30 * time.Second

// Applied is told of each command that took effect, with the leader's time. It runs where the log
// is applied, so it is brief.
func (r *Recorder) Applied(command *fsmpb.Command, at time.Time) {
	switch body := command.GetBody().(type) {
	case *fsmpb.Command_DomainCreate:
		r.registered(body.DomainCreate, at)
	case *fsmpb.Command_ZonePublish:
		r.publish(body.ZonePublish, at)
	default:
		if subject, count, is := fsm.Lookup(command).Event(); is {
			e := &clusterpb.Event{AtMs: at.UnixMilli(), Kind: clusterpb.Event_DEED, Verb: core.Verb(command), About: subject, Count: uint64(count)}
			if command.GetActor().GetKind() == fsmpb.ActorKind_ACTOR_KIND_OPERATOR {
				e.Other = command.GetActor().GetId()
			}
			r.Record(e)
		}
	}
}

func (r *Recorder) registered(c *fsmpb.DomainCreate, at time.Time) {
	now := time.Now()
	if now.Sub(at) > liveAge {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.step(at).Registered++
	if len(c.GetNameServers())+len(c.GetHostAttributes()) > 0 && (r.probe == "" || now.Sub(r.probeAt) > liveAge) {
		r.probe, r.probeAt = c.GetName(), now
	}
}

func (r *Recorder) publish(c *fsmpb.ZonePublish, at time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.published == nil {
		r.published = map[string]int64{}
	}
	r.published[c.GetTld()] = at.UnixMilli()
	if r.probe != "" && slices.ContainsFunc(c.GetChanges(), func(o *fsmpb.OwnerChange) bool { return o.GetOwner() == r.probe }) {
		f := r.step(time.Now())
		f.Probes++
		f.ProbeMicroseconds += uint64(time.Since(r.probeAt).Microseconds())
		r.probe = ""
	}
}
