package store

import "cadastre/registry"

const (
	tableDeposit     table = 0xc0 // TLD, recipient, day → deposit
	tableOpenDeposit table = 0xc1 // the same key as in tableDeposit, for the deposits with something left to do
	tableEscrowLease table = 0xc2
)

// TaskEscrowDay notes the last day for which the deposits of a TLD were ordered.
const TaskEscrowDay TaskKind = 192

func recipientKey(t table, k registry.DepositKey) key {
	thin := byte(0)
	if k.IsThin {
		thin = 1
	}
	return append(t.key().str(string(k.TLD)).str(k.To), thin)
}

func depositKey(t table, k registry.DepositKey) key {
	return recipientKey(t, k).uint(uint64(k.Day.UnixMilli()))
}

// Deposit returns the deposit of the key.
func (tx *ReadTx) Deposit(k registry.DepositKey) (*registry.Deposit, bool) {
	return getRow(tx, depositKey(tableDeposit, k), decodeDeposit)
}

// DepositsBack calls fn for the deposits of the key's recipient, from the key's day backwards,
// until fn returns false.
func (tx *ReadTx) DepositsBack(k registry.DepositKey, fn func(*registry.Deposit) bool) {
	tx.scanBack(recipientKey(tableDeposit, k), append(depositKey(tableDeposit, k), 0), func(_, value []byte) bool { return fn(decodeDeposit(value)) })
}

// OpenDeposits returns the deposits of a TLD that have something left to do, ordered by recipient
// and day. The state machine keeps their number small.
func (tx *ReadTx) OpenDeposits(tld registry.DomainName) (open []*registry.Deposit) {
	tx.scan(tableOpenDeposit.key().str(string(tld)), nil, func(rest, _ []byte) bool {
		value, found := tx.get(tableDeposit.key().str(string(tld)).bytes(rest))
		if !found {
			corrupt("open deposit", errRow)
		}
		open = append(open, decodeDeposit(value))
		return true
	})
	return open
}

// PutDeposit writes a deposit.
func (tx *Tx) PutDeposit(d *registry.Deposit) {
	tx.set(depositKey(tableDeposit, d.DepositKey), writeRow(d, depositFields))
	if d.IsOpen() {
		tx.set(depositKey(tableOpenDeposit, d.DepositKey), nil)
	} else {
		tx.del(depositKey(tableOpenDeposit, d.DepositKey))
	}
}

// NamesUnder returns how many names all registrars together have, or have applied for, under the
// TLD. The number is complete only if HasNameCounts reports true.
func (tx *ReadTx) NamesUnder(tld registry.DomainName) (names uint64) {
	tx.scan(tableNameCount.key().str(string(tld)), nil, func(_, value []byte) bool {
		names += decodeUint("count of names", value)
		return true
	})
	return names
}

// EscrowLease returns the lease that says which node works on a deposit. The lease may have run
// out.
func (tx *ReadTx) EscrowLease() (lease registry.EscrowLease, found bool) {
	return getValue(tx, tableEscrowLease.key(), "escrow lease", escrowLeaseFields)
}

// PutEscrowLease gives or extends the lease.
func (tx *Tx) PutEscrowLease(lease *registry.EscrowLease) {
	tx.set(tableEscrowLease.key(), writeRow(lease, escrowLeaseFields))
}

// EndEscrowLease takes the lease away.
func (tx *Tx) EndEscrowLease() { tx.del(tableEscrowLease.key()) }

func decodeDeposit(value []byte) *registry.Deposit {
	return readNew("deposit", value, depositFields)
}

func depositKeyFields(f *fields, k *registry.DepositKey) {
	text(f, 1, &k.TLD)
	text(f, 2, &k.To)
	f.flag(3, &k.IsThin)
	f.time(4, &k.Day)
}

func depositFields(f *fields, d *registry.Deposit) {
	message(f, 1, &d.DepositKey, true, depositKeyFields)
	text(f, 2, &d.Type)
	number(f, 3, &d.Resend)
	f.flag(4, &d.AllRegistrars)
	number(f, 5, &d.Stage)
	f.time(6, &d.DueAt)
	f.time(7, &d.ArrivedAt)
	f.time(8, &d.ReportedAt)
	message(f, 9, &d.Upload, d.Upload.Attempt != 0, depositUploadFields)
	text(f, 10, &d.Node)
	number(f, 11, &d.Failures)
	number(f, 12, &d.Problem)
	number(f, 13, &d.ICANNCode)
	f.time(14, &d.RetryAt)
}

func depositUploadFields(f *fields, u *registry.DepositUpload) {
	number(f, 1, &u.Attempt)
	f.time(2, &u.At)
	number(f, 3, &u.Parts)
	number(f, 4, &u.Octets)
	messages(f, 5, &u.Counts, func(f *fields, c *registry.DepositCount) {
		text(f, 1, &c.URI)
		number(f, 2, &c.Objects)
	})
	number(f, 6, &u.Omitted)
}

func escrowLeaseFields(f *fields, l *registry.EscrowLease) {
	message(f, 1, &l.DepositKey, true, depositKeyFields)
	text(f, 2, &l.Node)
	number(f, 3, &l.Attempt)
	f.time(4, &l.Until)
}

func escrowRecipientFields(f *fields, r *registry.EscrowRecipient) {
	text(f, 1, &r.Type)
	text(f, 2, &r.To)
	text(f, 3, &r.HostKey)
	text(f, 4, &r.Day)
	number(f, 5, &r.PartMB)
	text(f, 6, &r.PGPKey)
	f.flag(7, &r.AllRegistrars)
}
