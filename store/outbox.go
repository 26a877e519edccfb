package store

import "cadastre/registry"

const (
	tableOutboxLease table = 0x3c // job → lease

	metaOutbox = "outbox"
)

// Outbox returns whether webhooks and mail may be sent.
func (tx *ReadTx) Outbox() registry.Outbox {
	return valueOrZero(tx, tableMeta.key().tail(metaOutbox), "outbox", outboxFields)
}

// PutOutbox stops or resumes sending.
func (tx *Tx) PutOutbox(o registry.Outbox) {
	tx.set(tableMeta.key().tail(metaOutbox), writeRow(&o, outboxFields))
}

func outboxFields(f *fields, o *registry.Outbox) {
	f.time(1, &o.HeldAt)
	text(f, 2, &o.HeldBy)
	f.time(3, &o.ResumedAt)
	f.time(4, &o.RepeatsUntil)
}

// OutboxLease returns which node does the job, or did until its lease ran out. It is zero if none
// does.
func (tx *ReadTx) OutboxLease(job string) registry.Lease {
	return valueOrZero(tx, tableOutboxLease.key().tail(job), "lease", leaseFields)
}

// EachOutboxLease calls fn for the jobs that have a lease, by name.
func (tx *ReadTx) EachOutboxLease(fn func(job string, lease registry.Lease)) {
	tx.scan(tableOutboxLease.key(), nil, func(job, value []byte) bool {
		fn(string(job), readValue("lease", value, leaseFields))
		return true
	})
}

// PutOutboxLease gives or extends a lease.
func (tx *Tx) PutOutboxLease(job string, lease registry.Lease) {
	tx.set(tableOutboxLease.key().tail(job), writeRow(&lease, leaseFields))
}

// EndOutboxLease takes a lease away.
func (tx *Tx) EndOutboxLease(job string) { tx.del(tableOutboxLease.key().tail(job)) }

func leaseFields(f *fields, l *registry.Lease) {
	text(f, 1, &l.Node)
	number(f, 2, &l.Attempt)
	f.time(3, &l.Until)
}
