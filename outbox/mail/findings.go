package mail

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"cadastre/internal/durable"
	"cadastre/internal/pause"
	"cadastre/query/listing"
	"cadastre/registry"
)

const (
	// maxFindings bounds the findings that a node follows.
	maxFindings = 1000
	// turnIntervals is how many intervals a node waits for each node whose turn comes before its
	// own. endIntervals is how many intervals a finding must be gone before its end is mailed, so
	// that a finding that comes and goes causes only one mail.
	turnIntervals, endIntervals = 3, 3
	// reminderInterval is how often a warning is mailed while it lasts.
	reminderInterval = 7 * day
	// maxPauseIntervals bounds the pause after a failure. Relays suspend a client that keeps trying.
	maxPauseIntervals = 15
)

// Finding is a finding of "cadastre status".
type Finding struct {
	// Key stays the same while the figures in the text, or the urgency, change.
	Key                           string
	Urgency, About, Text, Command string
}

func (f *Finding) key() string { return messageID(f.Key, f.Urgency)[:16] }

// Status is how the cluster looks from one node.
type Status struct {
	Findings []Finding
	// Unsure reports whether a finding that is missing from Findings may still hold, and only be
	// invisible from this node. It may be nil.
	Unsure func(*Finding) bool
	// Mailed has an entry for each other node that answers and mails findings. The entry lists the
	// keys of the findings that the node has mailed.
	Mailed map[string][]string
}

// Progress is what a Reporter tells the other nodes.
type Progress struct {
	// Mailed are the keys of the open findings that this node has mailed.
	Mailed []string
	// Undelivered says why a mail has not reached an operator, or is "" if all have.
	Undelivered string
}

// Reporter mails each new finding, a weekly reminder, and the finding's end to the operators. A
// finding counts as mailed once the relay has accepted it for one operator.
//
// A Reporter runs on every node and writes nothing to the log. The nodes take turns in the order of
// their ids: each waits longer than the one before it, and then mails the findings that no node it
// can reach has mailed.
type Reporter struct {
	*Mailer
	// Operators returns addresses from registry.ParseMailAddress. They may change while it runs.
	Operators func() []string
	// Read returns the status, or an error while nothing may be sent.
	Read func(context.Context) (*Status, error)
	// Publish tells the other nodes what this one has mailed.
	Publish func(*Progress)
	// File keeps the list of mailed findings across a restart.
	File string

	// to is what Operators returned last.
	to       []string
	followed map[string]*followed
	// again holds the mails to retry: some operators have got the report, but the relay did not
	// accept it for the others.
	again []*message
	// recent has the times of the last day's reports.
	recent []time.Time
	// failure is why the last attempt left mail waiting.
	failure string
	// tried are the findings of the last attempt. If it failed, they wait until retryAt.
	tried          []*followed
	retryAt        time.Time
	pauseIntervals int
}

// followed is a finding that the Reporter tracks, from when it first appears until its end is dealt
// with.
type followed struct {
	Finding
	Since time.Time
	// By is the node that has mailed it, "" if none has.
	By string
	// MailedAt is when it was last mailed, as far as this node can tell.
	MailedAt time.Time

	seenAt time.Time
}

// Run reports until ctx ends.
func (r *Reporter) Run(ctx context.Context) {
	r.load(time.Now())
	for pause.For(ctx, r.Interval) == nil {
		r.readOperators()
		if len(r.to) == 0 {
			continue
		}
		if status, err := r.Read(ctx); err == nil {
			r.report(ctx, status, time.Now())
		}
	}
}

// readOperators applies a change of the operators' addresses. If an address is new, the open
// findings are mailed again.
func (r *Reporter) readOperators() {
	next := r.Operators()
	if slices.Equal(next, r.to) {
		return
	}
	hasNew := slices.ContainsFunc(next, func(address string) bool { return !slices.Contains(r.to, address) })
	for _, f := range r.followed {
		if hasNew && f.By == r.NodeID {
			f.By = ""
		}
	}
	r.to = next
	r.again = slices.DeleteFunc(r.again, func(m *message) bool { return !slices.Contains(next, m.to.Address) })
	r.failure = ""
	r.publish()
}

func (r *Reporter) load(now time.Time) {
	r.to = r.Operators()
	r.followed = map[string]*followed{}
	var kept []followed
	content, err := os.ReadFile(r.File)
	if err == nil {
		err = json.Unmarshal(content, &kept)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		r.Log.Warn("findings may be mailed again, because the list of those that were cannot be read", "error", err)
	}
	for _, f := range kept {
		// The record is from release 0.5.0 or earlier. If the finding still holds, it is mailed
		// again.
		if f.Key == "" {
			continue
		}
		f.seenAt = now
		r.followed[f.key()] = &f
	}
	r.publish()
}

func (r *Reporter) publish() (own []*followed) {
	var keys []string
	for _, key := range slices.Sorted(maps.Keys(r.followed)) {
		if f := r.followed[key]; f.By == r.NodeID {
			keys = append(keys, key)
			own = append(own, f)
		}
	}
	r.Publish(&Progress{Mailed: keys, Undelivered: r.failure})
	return own
}

func (r *Reporter) save() {
	content, err := json.Marshal(r.publish())
	if err == nil {
		err = durable.WriteFile(r.File, content, 0o600)
	}
	if err != nil {
		r.Log.Warn("findings may be mailed again after a restart", "error", err)
	}
}

// takeStatus updates the followed findings from a status, and returns how many nodes have their
// turn before this one.
func (r *Reporter) takeStatus(status *Status, now time.Time) (turn int) {
	for _, f := range status.Findings {
		if r.followed[f.key()] == nil && len(r.followed) < maxFindings {
			r.followed[f.key()] = &followed{Since: now}
		}
		if known := r.followed[f.key()]; known != nil {
			known.Finding = f
			known.seenAt = now
		}
	}
	for node, keys := range status.Mailed {
		if node < r.NodeID {
			turn++
		}
		for _, key := range keys {
			f := r.followed[key]
			// If two nodes have mailed it, the one with the lower id stays responsible.
			if f == nil || (f.By == r.NodeID && r.NodeID < node) {
				continue
			}
			f.By = node
			if now.Sub(f.MailedAt) >= reminderInterval { // the reminder is that node's job
				f.MailedAt = now
			}
		}
	}
	return turn
}

// news returns the open findings that need a mail, and the ended findings whose end this node has
// to mail. It forgets the other ended findings.
func (r *Reporter) news(status *Status, now time.Time) (due, ended []*followed) {
	turn := r.takeStatus(status, now)
	for key, f := range r.followed {
		isReplaced := slices.ContainsFunc(status.Findings, func(other Finding) bool { return other.Key == f.Key })
		switch {
		case f.seenAt.Equal(now):
			if f.isDue(now.Add(-r.Interval * time.Duration(1+turnIntervals*turn))) {
				due = append(due, f)
			}
		case f.By == "" || isReplaced:
			delete(r.followed, key)
		case status.Unsure != nil && status.Unsure(&f.Finding): // it may only be out of sight
			f.seenAt = now
		case now.Sub(f.seenAt) < endIntervals*r.Interval:
		case f.By == r.NodeID || (turn == 0 && !slices.Contains(slices.Collect(maps.Keys(status.Mailed)), f.By)):
			ended = append(ended, f)
		default:
			delete(r.followed, key)
		}
	}
	for _, list := range [][]*followed{due, ended} {
		slices.SortFunc(list, func(a, b *followed) int { return strings.Compare(a.order(), b.order()) })
	}
	return due, ended
}

// isDue reports whether an open finding needed a mail at the given time. A finding of the urgency
// "info" gets no reminder.
func (f *followed) isDue(at time.Time) bool {
	if f.By == "" {
		return !at.Before(f.Since)
	}
	return f.Urgency != "info" && at.Sub(f.MailedAt) >= reminderInterval
}

// order returns a sort key that puts the most urgent findings first.
func (f *followed) order() string {
	return map[string]string{"critical": "0", "warning": "1", "info": "2"}[f.Urgency] + f.Key
}

func (r *Reporter) report(ctx context.Context, status *Status, now time.Time) {
	due, ended := r.news(status, now)
	defer r.publish()
	r.recent = slices.DeleteFunc(r.recent, func(at time.Time) bool { return now.Sub(at) > day })
	if len(r.recent) >= maxDailyToOthers && now.Sub(r.recent[len(r.recent)-1]) < time.Hour {
		return // Beyond the daily bound, one report an hour is still sent, because an outage must be reported.
	}
	r.again = slices.DeleteFunc(r.again, func(m *message) bool { return now.Sub(m.date) > registry.NoticeLifetime })
	if r.awaitRetry(slices.Concat(due, ended), now) {
		return
	}
	r.failure = ""
	if len(due)+len(ended)+len(r.again) == 0 {
		return
	}
	relay, err := r.Transport.open(ctx, r.From)
	if err != nil {
		r.failure = r.broken(err).Error() // it is tried again
		return
	}
	defer relay.close()
	r.again, _ = r.sendEach(relay, r.again)
	if len(due)+len(ended) == 0 {
		return
	}
	left, isTaken := r.sendEach(relay, r.mails(due, ended))
	if !isTaken {
		return
	}
	for _, f := range due {
		f.By = r.NodeID
		f.MailedAt = now
	}
	for _, f := range ended {
		delete(r.followed, f.key())
	}
	r.save()
	r.recent = append(r.recent, now)
	r.again = append(r.again, left...)
	r.again = r.again[max(0, len(r.again)-maxDailyToOthers):]
}

// sendEach returns the mails that are to be tried again, and whether the relay has taken any.
func (r *Reporter) sendEach(relay session, mails []*message) (left []*message, isTaken bool) {
	for i, mail := range mails {
		if slices.ContainsFunc(left, func(m *message) bool { return m.to == mail.to }) { // one refusal is enough
			left = append(left, mail)
			continue
		}
		switch refused, lost := r.deliver(relay, mail); {
		case lost != nil:
			r.failure = lost.Error()
			return append(left, mails[i:]...), isTaken
		case refused != nil: // all staff read the failure, so it names no address
			place := slices.Index(r.to, mail.to.Address) + 1
			r.failure = fmt.Sprintf("the relay refuses it for address %d of mail.operators (code %d)", place, refused.code)
			left = append(left, mail)
		default:
			isTaken = true
		}
	}
	return left, isTaken
}

// awaitRetry reports whether to wait before trying the relay again. If not, it sets the time of the
// attempt after this one. The pause grows while attempts fail, but does not apply if the findings
// to mail have changed.
func (r *Reporter) awaitRetry(news []*followed, now time.Time) bool {
	if r.failure == "" {
		r.pauseIntervals = 0
	} else if now.Before(r.retryAt) && slices.Equal(news, r.tried) {
		return true
	}
	r.pauseIntervals = min(r.pauseIntervals+1, maxPauseIntervals)
	r.retryAt = now.Add(time.Duration(r.pauseIntervals) * r.Interval)
	r.tried = news
	return false
}

// mails writes one mail for each operator. If the operator's templates fail, the built-in ones are
// used.
func (r *Reporter) mails(due, ended []*followed) (mails []*message) {
	var items []Item
	about := []string{r.NodeID}
	for i, f := range slices.Concat(due, ended) {
		item := Item{Name: listing.WithWrittenNames(f.About), Text: listing.WithWrittenNames(f.Text), Urgency: f.Urgency, Date: f.Since, IsOver: i >= len(due)}
		item.IsReminder = f.By != "" && !item.IsOver
		if f.Command != "" {
			item.Lines = []string{f.Command}
		}
		items = append(items, item)
		about = append(about, f.key(), f.Since.UTC().String(), f.MailedAt.UTC().String(), fmt.Sprint(item.IsOver))
	}
	for _, dir := range []string{r.TemplateDir, ""} {
		t, err := loadTemplates(dir)
		if err != nil {
			continue
		}
		first, err := r.write(t, kindFindings, r.Language, Mailbox{}, items)
		if err != nil {
			continue
		}
		for _, address := range r.to {
			mail := *first
			mail.isAlarm = true
			mail.to.Address, mail.id = address, messageID(append(about, address)...)
			mails = append(mails, &mail)
		}
		break
	}
	return mails
}
