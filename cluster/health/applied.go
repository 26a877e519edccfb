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
// start. A name that is not in the zone after that long gives its place as the probe to another name.
const liveAge = 30 * time.Second

// Applied records a command that took effect at the leader's time. It runs where the log is applied, so
// it must be quick.
func (r *Recorder) Applied(command *fsmpb.Command, at time.Time) {
	switch body := command.GetBody().(type) {
	case *fsmpb.Command_DomainCreate:
		r.registered(body.DomainCreate, at)
	case *fsmpb.Command_ZonePublish:
		r.publish(body.ZonePublish, at)
	default:
		subject, count, isEvent := fsm.Lookup(command).Event()
		if !isEvent {
			return
		}
		e := &clusterpb.Event{
			AtMs:  at.UnixMilli(),
			Kind:  clusterpb.Event_DEED,
			Verb:  core.Verb(command),
			About: subject,
			Count: uint64(count),
		}
		if command.GetActor().GetKind() == fsmpb.ActorKind_ACTOR_KIND_OPERATOR {
			e.Other = command.GetActor().GetId()
		}
		r.Record(e)
	}
}

// registered counts a new name, and begins to time its way into the zone if no other name is being timed.
func (r *Recorder) registered(c *fsmpb.DomainCreate, at time.Time) {
	now := time.Now()
	if now.Sub(at) > liveAge {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.step(at).Registered++
	isDelegated := len(c.GetNameServers())+len(c.GetHostAttributes()) > 0
	needsProbe := r.probe == "" || now.Sub(r.probeAt) > liveAge
	if isDelegated && needsProbe {
		r.probe = c.GetName()
		r.probeAt = now
	}
}

// publish notes when a zone was published, and ends the timing of the probe if the publication has that name.
func (r *Recorder) publish(c *fsmpb.ZonePublish, at time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.published == nil {
		r.published = map[string]int64{}
	}
	r.published[c.GetTld()] = at.UnixMilli()
	isProbe := func(o *fsmpb.OwnerChange) bool { return o.GetOwner() == r.probe }
	if r.probe != "" && slices.ContainsFunc(c.GetChanges(), isProbe) {
		f := r.step(time.Now())
		f.Probes++
		f.ProbeMicroseconds += uint64(time.Since(r.probeAt).Microseconds())
		r.probe = ""
	}
}
