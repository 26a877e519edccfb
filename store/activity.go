package store

import (
	"math"
	"time"

	"cadastre/registry"
)

const (
	tableActivity       table = 0xc8 // TLD, month, activity, registrar → count
	tableActivityBatch  table = 0xc9 // node → number of its last batch of counts
	tableReportDelivery table = 0xca // TLD, month, kind → ReportDelivery
)

// AddActivity adds to a count of the month. TLD and registrar may be empty.
func (tx *Tx) AddActivity(tld registry.DomainName, month time.Time, activity registry.Activity, by registry.RegistrarID, count uint64) {
	const limit = math.MaxUint64 >> 16 // so that no sum of rows wraps
	k := tableActivity.key().str(string(tld)).month(month).bytes([]byte{byte(activity)}).tail(string(by))
	count = min(count, limit)
	if value, found := tx.get(k); found {
		count += decodeUint("activity", value)
	}
	tx.set(k, uintRow(min(count, limit)))
}

// EachActivity calls fn for the counts of the month that belong to the TLD, and then for those that
// all TLDs share.
func (tx *ReadTx) EachActivity(tld registry.DomainName, month time.Time, fn func(activity registry.Activity, by registry.RegistrarID, count uint64)) {
	for _, owner := range []string{string(tld), ""} {
		tx.scan(tableActivity.key().str(owner).month(month), nil, func(rest, value []byte) bool {
			if len(rest) == 0 {
				corrupt("activity", errRow)
			}
			fn(registry.Activity(rest[0]), registry.RegistrarID(rest[1:]), decodeUint("activity", value))
			return true
		})
	}
}

// LastActivityBatch returns the number of the node's last batch of counts that was added, 0 for
// none.
func (tx *ReadTx) LastActivityBatch(nodeID string) uint64 {
	return tx.uintOrZero(tableActivityBatch.key().tail(nodeID), "batch of activity")
}

// PutLastActivityBatch notes that a batch of the node was added.
func (tx *Tx) PutLastActivityBatch(nodeID string, number uint64) {
	tx.set(tableActivityBatch.key().tail(nodeID), uintRow(number))
}

// ReportDelivery records when ICANN last accepted a monthly report, who sent it and what it held.
type ReportDelivery struct {
	At     time.Time
	By     string
	SHA256 []byte
}

func reportDeliveryKey(tld registry.DomainName, month time.Time, kind registry.ReportKind) key {
	return tableReportDelivery.key().str(string(tld)).month(month).bytes([]byte{byte(kind)})
}

// ReportDelivery returns the last delivery of a report.
func (tx *ReadTx) ReportDelivery(tld registry.DomainName, month time.Time, kind registry.ReportKind) (ReportDelivery, bool) {
	return getValue(tx, reportDeliveryKey(tld, month, kind), "delivery of a report", reportDeliveryFields)
}

// PutReportDelivery writes the last delivery of a report.
func (tx *Tx) PutReportDelivery(tld registry.DomainName, month time.Time, kind registry.ReportKind, d *ReportDelivery) {
	tx.set(reportDeliveryKey(tld, month, kind), writeRow(d, reportDeliveryFields))
}

func reportDeliveryFields(f *fields, d *ReportDelivery) {
	f.time(1, &d.At)
	text(f, 2, &d.By)
	f.bytes(3, &d.SHA256)
}
