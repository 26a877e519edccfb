package fsm

import (
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// maxPlainName is the length of the name of a job or a webhook.
const maxPlainName = 40

// catchUpTime is how long a restored registry may take to queue again what fell due since its backup.
const catchUpTime = time.Hour

// isPlainName reports whether a name can stand in an address and on a command line as it is.
func isPlainName(name string) bool {
	for i, c := range []byte(name) {
		if isWord := c >= 'a' && c <= 'z' || c >= '0' && c <= '9'; !isWord && (i == 0 || c != '-' && c != '_') {
			return false
		}
	}
	return name != "" && len(name) <= maxPlainName
}

func (k *checker) outboxLease(c *fsmpb.OutboxLease) {
	k.require(isPlainName(c.GetJob()), "job", "", "name the job")
	k.text("node", c.GetNode())
	k.require(c.GetNode() != "", "node", "", "only a node can have a lease")
}

// outboxLease gives a job to a node, extends its lease or ends it. The rules are those of the lease
// for deposits.
func (r *applier) outboxLease(c *fsmpb.OutboxLease) (*fsmpb.Result, error) {
	now, attempt := r.tx.LeaderNow(), c.GetAttempt()
	if attempt != 0 || c.GetRelease() {
		if err := r.requireLease(c); err != nil {
			return nil, err
		}
	} else if attempt = r.tx.At().Index; r.tx.OutboxLease(c.GetJob()).Bars(c.GetNode(), now) {
		return nil, refuse(registry.CodeStatusProhibits, "node", c.GetNode(), "another node is sending")
	}
	if c.GetRelease() {
		r.tx.EndOutboxLease(c.GetJob())
		return ok(), nil
	}
	if err := r.requireSending(); err != nil {
		return nil, err
	}
	r.tx.PutOutboxLease(c.GetJob(), registry.Lease{Node: c.GetNode(), Attempt: attempt, Until: now.Add(policy.EscrowLease)})
	return ok(), nil
}

// requireLease refuses what a node reports after another has taken over its job.
func (r *applier) requireLease(c *fsmpb.OutboxLease) error {
	if lease := r.tx.OutboxLease(c.GetJob()); lease.Attempt == 0 || lease.Node != c.GetNode() || lease.Attempt != c.GetAttempt() {
		return refuse(registry.CodeStatusProhibits, "node", c.GetNode(), "another node has taken over sending")
	}
	return nil
}

func (r *applier) requireSending() error {
	if r.tx.Outbox().IsHeld() {
		return refuse(registry.CodeStatusProhibits, "outbox", "", "the registry sends nothing until an operator runs: cadastre outbox resume")
	}
	return nil
}

// outboxHold stops or resumes the sending of webhooks and mail.
func (r *applier) outboxHold(c *fsmpb.OutboxHold) (*fsmpb.Result, error) {
	o, now, what := r.tx.Outbox(), r.tx.LeaderNow(), "resume"
	if c.GetHold() {
		what = "hold"
	}
	switch {
	case c.GetHold() == o.IsHeld():
	case c.GetHold():
		o.HeldAt, o.HeldBy = now, r.actor.GetId()
	case o.HeldBy == "":
		o = registry.Outbox{ResumedAt: now, RepeatsUntil: now.Add(catchUpTime)}
	default:
		o = registry.Outbox{ResumedAt: now, RepeatsUntil: o.RepeatsUntil}
	}
	r.tx.PutOutbox(o)
	r.tx.RecordClusterChange(what)
	return ok(), nil
}

// noteRestore ends the cursors of the feed, and holds the outbox: the restored registry may be a
// drill beside the real one, and would in any case repeat what was sent since its backup.
func (r *applier) noteRestore(floor uint64) {
	r.tx.RecordRestore(floor)
	r.tx.PutOutbox(registry.Outbox{HeldAt: r.tx.LeaderNow()})
}
