package store

import (
	"bytes"
	"slices"
	"time"

	"cadastre/registry"
)

// Mail.
const (
	tableNotice       table = 0x28 // recipient, kind, key → notice
	tableNoticeQueue  table = 0x29 // queue, time, recipient, kind, key
	tableMailSettings table = 0x2a // recipient → settings
)

// metaNoticeSweep is when ticks next look for old notices. It is absent until there is a notice.
const metaNoticeSweep = "notice-sweep"

// NoticeQueue groups notices by their state. Its values are stored on disk.
type NoticeQueue uint8

// The queues. Each is ordered by Notice.At.
const (
	OpenNotices   NoticeQueue = 1
	FailedNotices NoticeQueue = 2
	// DoneNotices were sent or dropped.
	DoneNotices NoticeQueue = 3
)

// NoticeQueues lists the queues.
func NoticeQueues() []NoticeQueue { return []NoticeQueue{OpenNotices, FailedNotices, DoneNotices} }

// QueueOfNotice returns the queue that a notice is in.
func QueueOfNotice(n *registry.Notice) NoticeQueue {
	switch {
	case n.IsOpen():
		return OpenNotices
	case n.State == registry.NoticeFailed:
		return FailedNotices
	default:
		return DoneNotices
	}
}

func (q NoticeQueue) key() key { return append(tableNoticeQueue.key(), byte(q)) }

func (q NoticeQueue) countKey() key { return append(tableMeta.key().tail("notices-"), '0'+byte(q)) }

func (k key) notice(to registry.Recipient, kind, name string) key {
	return k.str(string(to)).str(kind).tail(name)
}

func noticeQueueKeys(n *registry.Notice) []key {
	return []key{QueueOfNotice(n).key().uint(uint64(n.At.UnixMilli())).notice(n.Recipient, n.Kind, n.Key)}
}

// Notice returns one notice of a recipient.
func (tx *ReadTx) Notice(to registry.Recipient, kind, name string) (*registry.Notice, bool) {
	k := tableNotice.key().notice(to, kind, name)
	value, found := tx.get(k)
	if !found {
		return nil, false
	}
	return decodeNotice(k[1:], value), true
}

// WalkNotices calls fn for all notices, by recipient, until it returns false.
func (tx *ReadTx) WalkNotices(fn func(*registry.Notice) bool) {
	tx.scan(tableNotice.key(), nil, func(rest, value []byte) bool { return fn(decodeNotice(rest, value)) })
}

// EachNoticeOf calls fn for the notices of a recipient, by kind and key, until it returns false.
func (tx *ReadTx) EachNoticeOf(to registry.Recipient, fn func(*registry.Notice) bool) {
	prefix := tableNotice.key().str(string(to))
	tx.scan(prefix, nil, func(rest, value []byte) bool {
		return fn(decodeNotice(append(bytes.Clone(prefix[1:]), rest...), value))
	})
}

// EachNotice calls fn for the notices of a queue, the earliest first, until it returns false.
func (tx *ReadTx) EachNotice(queue NoticeQueue, fn func(*registry.Notice) bool) {
	tx.scan(queue.key(), nil, tx.queuedNotices(fn))
}

// EachNoticeBack is EachNotice with the latest first.
func (tx *ReadTx) EachNoticeBack(queue NoticeQueue, fn func(*registry.Notice) bool) {
	tx.scanBack(queue.key(), nil, tx.queuedNotices(fn))
}

// EachNoticeSince calls fn for the notices of the given kinds that stand in a queue at a time or later,
// the earliest first. Of other notices it reads only the keys. It is for views only.
func (tx *ReadTx) EachNoticeSince(queue NoticeQueue, since time.Time, kinds []string, fn func(*registry.Notice)) {
	visit := tx.queuedNotices(func(n *registry.Notice) bool {
		fn(n)
		return true
	})
	after := ""
	if since.UnixMilli() > 0 {
		after = string(uintRow(uint64(since.UnixMilli())))
	}
	tx.scanKeys(queue.key(), after, func(rest []byte) bool {
		kind, _, _ := bytes.Cut(afterSeparator(skipBytes(rest, 8)), []byte{separator})
		return !slices.Contains(kinds, string(kind)) || visit(rest, nil)
	})
}

func (tx *ReadTx) queuedNotices(fn func(*registry.Notice) bool) func(rest, _ []byte) bool {
	return func(rest, _ []byte) bool {
		value, found := tx.get(tableNotice.key().bytes(skipBytes(rest, 8)))
		return !found || fn(decodeNotice(skipBytes(rest, 8), value))
	}
}

// CountNotices returns the length of a queue.
func (tx *ReadTx) CountNotices(queue NoticeQueue) uint64 { return tx.counted(queue.countKey()) }

// PutNotice writes a notice, replacing any notice with the same recipient, kind and key.
func (tx *Tx) PutNotice(n *registry.Notice) {
	if old, found := tx.Notice(n.Recipient, n.Kind, n.Key); found {
		tx.DeleteNotice(old)
	} else if tx.NoticeSweepAt().IsZero() {
		tx.SetNoticeSweepAt(n.QueuedAt)
	}
	tx.set(tableNotice.key().notice(n.Recipient, n.Kind, n.Key), writeRow(n, noticeFields))
	tx.moveIndexes(nil, noticeQueueKeys(n))
	tx.count(QueueOfNotice(n).countKey(), 1)
}

// DeleteNotice deletes a notice. n must be the notice as it is stored.
func (tx *Tx) DeleteNotice(n *registry.Notice) {
	tx.del(tableNotice.key().notice(n.Recipient, n.Kind, n.Key))
	tx.moveIndexes(noticeQueueKeys(n), nil)
	tx.count(QueueOfNotice(n).countKey(), -1)
}

// NoticeSweepAt returns when ticks next look for old notices, zero if there never was a notice.
func (tx *ReadTx) NoticeSweepAt() time.Time { return tx.metaTime(metaNoticeSweep) }

// SetNoticeSweepAt sets when ticks next look for old notices.
func (tx *Tx) SetNoticeSweepAt(at time.Time) { tx.setMetaTime(metaNoticeSweep, at) }

// forgetNoticesOf deletes the notices of a contact or a request that is being deleted, except the
// notices about events.
func (tx *Tx) forgetNoticesOf(to registry.Recipient) {
	tx.forgetNotices(to, func(n *registry.Notice) bool { return n.Event == nil })
}

func (tx *Tx) forgetNotices(to registry.Recipient, isMeant func(*registry.Notice) bool) {
	if tx.NoticeSweepAt().IsZero() {
		return
	}
	var all []*registry.Notice
	tx.EachNoticeOf(to, func(n *registry.Notice) bool {
		all = append(all, n)
		return true
	})
	for _, n := range all {
		if isMeant(n) {
			tx.DeleteNotice(n)
		}
	}
}

func decodeNotice(rest, value []byte) *registry.Notice {
	to, after := cutKey("notice", rest)
	n := &registry.Notice{Recipient: registry.Recipient(to)}
	n.Kind, n.Key = cutKey("notice", []byte(after))
	readRow("notice", value, n, noticeFields)
	return n
}

func noticeFields(f *fields, n *registry.Notice) {
	text(f, 1, &n.Subject)
	text(f, 2, &n.State)
	f.time(3, &n.QueuedAt)
	f.time(4, &n.At)
	number(f, 5, &n.Attempts)
	number(f, 6, &n.Code)
	text(f, 7, &n.MessageID)
	f.byteLists(8, &n.Links)
	optional(f, 9, &n.Event, noticeEventFields)
}

// MailSettings returns the mail settings of a recipient, which are empty if none were set.
func (tx *ReadTx) MailSettings(to registry.Recipient) registry.MailSettings {
	value, _ := tx.get(tableMailSettings.key().tail(string(to)))
	settings := readValue("mail settings", value, mailSettingsFields)
	settings.Recipient = to
	return settings
}

// AllMailSettings returns the mail settings of all recipients that have any, ordered by recipient.
func (tx *ReadTx) AllMailSettings() (all []registry.MailSettings) {
	tx.scan(tableMailSettings.key(), nil, func(rest, value []byte) bool {
		settings := readValue("mail settings", value, mailSettingsFields)
		settings.Recipient = registry.Recipient(rest)
		all = append(all, settings)
		return true
	})
	return all
}

// PutMailSettings writes the mail settings of a recipient. Empty settings leave no row.
func (tx *Tx) PutMailSettings(settings registry.MailSettings) {
	k := tableMailSettings.key().tail(string(settings.Recipient))
	if settings != (registry.MailSettings{Recipient: settings.Recipient}) {
		tx.set(k, writeRow(&settings, mailSettingsFields))
	} else if tx.has(k) {
		tx.del(k)
	}
}

func mailSettingsFields(f *fields, s *registry.MailSettings) {
	text(f, 1, &s.Address)
	text(f, 2, &s.Language)
	f.flag(3, &s.WantsDigest)
}

func policyMailFields(f *fields, p *registry.TLDPolicy) {
	texts(f, 810, &p.MailRegistrants)
	text(f, 811, &p.MailLanguage)
}
