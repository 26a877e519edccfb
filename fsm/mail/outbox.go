package mail

import (
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// maxPlainName is the maximum length of the name of a job or a webhook.
const maxPlainName = 40

// catchUpTime is how long a restored registry may take to queue again what fell due since its backup.
const catchUpTime = time.Hour

// isPlainName reports whether a name can be used in a URL and on a command line without escaping.
func isPlainName(name string) bool {
	for i, c := range []byte(name) {
		if isWord := (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9'); !isWord && (i == 0 || (c != '-' && c != '_')) {
			return false
		}
	}
	return name != "" && len(name) <= maxPlainName
}

func checkOutboxLease(k *core.Checker, c *fsmpb.OutboxLease) {
	k.Require(isPlainName(c.GetJob()), "job", "", "name the job")
	k.Text("node", c.GetNode())
	k.Require(c.GetNode() != "", "node", "", "only a node can have a lease")
}

// outboxLease gives a node the lease for a sending job, extends the lease, or ends it. The rules
// are the same as for the lease for escrow deposits.
func outboxLease(ctx *core.Context, c *fsmpb.OutboxLease) (*fsmpb.Result, error) {
	now := ctx.Tx().LeaderNow()
	attempt := c.GetAttempt()
	if attempt != 0 || c.GetRelease() {
		if err := ctx.RequireLease(c); err != nil {
			return nil, err
		}
	} else {
		attempt = ctx.Tx().At().Index
		if ctx.Tx().OutboxLease(c.GetJob()).Bars(c.GetNode(), now) {
			return nil, core.Refuse(registry.CodeStatusProhibits, "node", c.GetNode(), "another node is sending")
		}
	}
	if c.GetRelease() {
		ctx.Tx().EndOutboxLease(c.GetJob())
		return core.OK(), nil
	}
	if err := requireSending(ctx); err != nil {
		return nil, err
	}
	ctx.Tx().PutOutboxLease(c.GetJob(), registry.Lease{Node: c.GetNode(), Attempt: attempt, Until: now.Add(policy.EscrowLease)})
	return core.OK(), nil
}

func requireSending(ctx *core.Context) error {
	if ctx.Tx().Outbox().IsHeld() {
		return core.Refuse(registry.CodeStatusProhibits, "outbox", "", "the registry sends nothing until an operator runs: cadastre outbox resume")
	}
	return nil
}

// outboxHold stops or resumes the sending of webhooks and mail.
func outboxHold(ctx *core.Context, c *fsmpb.OutboxHold) (*fsmpb.Result, error) {
	o := ctx.Tx().Outbox()
	now := ctx.Tx().LeaderNow()
	what := "resume"
	if c.GetHold() {
		what = "hold"
	}
	switch {
	case c.GetHold() == o.IsHeld():
	case c.GetHold():
		o.HeldAt, o.HeldBy = now, ctx.Actor().GetId()
	case o.HeldBy == "":
		o = registry.Outbox{ResumedAt: now, RepeatsUntil: now.Add(catchUpTime)}
	default:
		o = registry.Outbox{ResumedAt: now, RepeatsUntil: o.RepeatsUntil}
	}
	ctx.Tx().PutOutbox(o)
	ctx.Tx().RecordClusterChange(what)
	return core.OK(), nil
}

// stopOutbox keeps a restored registry from sending. The restored registry may be a drill that runs
// beside the real one, and it would in any case repeat what was sent since its backup.
func stopOutbox(ctx *core.Context) { ctx.Tx().PutOutbox(registry.Outbox{HeldAt: ctx.Tx().LeaderNow()}) }
