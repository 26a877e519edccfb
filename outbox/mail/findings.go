package mail

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"cadastre/internal/durable"
	"cadastre/internal/pause"
	"cadastre/query/listing"
)

const (
	// maxFindings bounds the findings that a node follows.
	maxFindings = 1000
	// turnIntervals is how many intervals a node leaves to each node before it, and endIntervals for
	// how many a finding must be gone, so that one that comes and goes makes one mail.
	turnIntervals, endIntervals = 3, 3
)

// Finding is a finding of "cadastre status".
type Finding struct {
	// Subject stays the same while the figures in the text, or the urgency, change.
	Subject                       string
	Urgency, About, Text, Command string
}

func (f *Finding) key() string { return messageID(f.Subject, f.Urgency)[:16] }

// Status is how the cluster looks from one node.
type Status struct {
	Findings []Finding
	// IsPartial says that findings may be missing, as without a leader.
	IsPartial bool
	// Silent are the nodes that do not answer.
	Silent []string
	// Unsure reports whether a finding that is missing may still hold, because the nodes have
	// forgotten in a restart what it rests on. It may be nil.
	Unsure func(*Finding) bool
	// Mailed has, for each other node that answers and mails findings, the keys of those that it has mailed.
	Mailed map[string][]string
}

// Reporter mails each new finding, and its end, to the operators. It runs on every node and writes
// nothing to the log. The nodes take turns in the order of their ids: each waits longer than the one
// before, and then mails what none of those that it reaches has mailed.
type Reporter struct {
	*Mailer
	// To are addresses from registry.ParseMailAddress.
	To []string
	// Read returns the status, or an error while nothing may be sent.
	Read func(context.Context) (*Status, error)
	// Publish tells the other nodes what this one has mailed.
	Publish func(keys []string)
	// File keeps that over a restart.
	File string

	followed map[string]*followed
	// again are mails that some operators have got and that the relay wants later for others.
	again []*message
	// recent has the times of the last day's reports.
	recent []time.Time
}

type followed struct {
	Finding
	Since time.Time
	// By is the node that has mailed it, "" if none has.
	By string

	seenAt time.Time
}

// Run reports until ctx ends.
func (r *Reporter) Run(ctx context.Context) {
	r.load(time.Now())
	for pause.For(ctx, r.Interval) == nil {
		if status, err := r.Read(ctx); err == nil {
			r.report(ctx, status, time.Now())
		}
	}
}

func (r *Reporter) load(now time.Time) {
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
		f.seenAt = now
		r.followed[f.key()] = &f
	}
	r.publish()
}

func (r *Reporter) publish() (own []*followed) {
	var keys []string
	for _, key := range slices.Sorted(maps.Keys(r.followed)) {
		if f := r.followed[key]; f.By == r.NodeID {
			keys, own = append(keys, key), append(own, f)
		}
	}
	r.Publish(keys)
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

// takeStatus takes in a status, and returns how many nodes have their turn before this one.
func (r *Reporter) takeStatus(status *Status, now time.Time) (turn int) {
	for _, f := range status.Findings {
		if r.followed[f.key()] == nil && len(r.followed) < maxFindings {
			r.followed[f.key()] = &followed{Since: now}
		}
		if known := r.followed[f.key()]; known != nil {
			known.Finding, known.seenAt = f, now
		}
	}
	for node, keys := range status.Mailed {
		if node < r.NodeID {
			turn++
		}
		for _, key := range keys {
			if f := r.followed[key]; f != nil && f.By != r.NodeID {
				f.By = node
			}
		}
	}
	return turn
}

// news returns the findings to mail, new and ended ones, and forgets those whose end needs no mail
// from this node.
func (r *Reporter) news(status *Status, now time.Time) (fresh, ended []*followed) {
	turn := r.takeStatus(status, now)
	for key, f := range r.followed {
		isReplaced := slices.ContainsFunc(status.Findings, func(other Finding) bool { return other.Subject == f.Subject })
		switch {
		case f.seenAt.Equal(now):
			if f.By == "" && now.Sub(f.Since) >= r.Interval*time.Duration(1+turnIntervals*turn) {
				fresh = append(fresh, f)
			}
		case f.By == "" || isReplaced:
			delete(r.followed, key)
		case status.IsPartial || slices.Contains(status.Silent, f.About) || status.Unsure != nil && status.Unsure(&f.Finding): // it may only be out of sight
			f.seenAt = now
		case now.Sub(f.seenAt) < endIntervals*r.Interval:
		case f.By == r.NodeID || turn == 0 && !slices.Contains(slices.Collect(maps.Keys(status.Mailed)), f.By):
			ended = append(ended, f)
		default:
			delete(r.followed, key)
		}
	}
	for _, list := range [][]*followed{fresh, ended} {
		slices.SortFunc(list, func(a, b *followed) int { return strings.Compare(a.order(), b.order()) })
	}
	return fresh, ended
}

// order puts the most urgent first.
func (f *followed) order() string {
	return map[string]string{"critical": "0", "warning": "1", "info": "2"}[f.Urgency] + f.Subject
}

func (r *Reporter) report(ctx context.Context, status *Status, now time.Time) {
	fresh, ended := r.news(status, now)
	r.publish()
	if r.recent = slices.DeleteFunc(r.recent, func(at time.Time) bool { return now.Sub(at) > day }); len(r.recent) >= maxDailyToOthers &&
		now.Sub(r.recent[len(r.recent)-1]) < time.Hour { // beyond the bound, an outage must still be reported
		return
	}
	r.again = slices.DeleteFunc(r.again, func(m *message) bool { return now.Sub(m.date) > day })
	if len(fresh)+len(ended)+len(r.again) == 0 {
		return
	}
	relay, err := r.Transport.open(ctx, r.From)
	if err != nil {
		_ = r.broken(err) // it is tried again
		return
	}
	defer relay.close()
	if len(fresh)+len(ended) > 0 {
		mails := r.mails(fresh, ended)
		left := r.sendEach(relay, mails)
		if len(left) == len(mails) {
			return
		}
		for _, f := range fresh {
			f.By = r.NodeID
		}
		for _, f := range ended {
			delete(r.followed, f.key())
		}
		r.save()
		r.recent = append(r.recent, now)
		r.again = append(r.sendEach(relay, r.again), left...)
		r.again = r.again[max(0, len(r.again)-maxDailyToOthers):]
		return
	}
	r.again = r.sendEach(relay, r.again)
}

// sendEach returns the mails that are to be tried again.
func (r *Reporter) sendEach(relay session, mails []*message) (left []*message) {
	for i, mail := range mails {
		refused, lost := r.deliver(relay, mail)
		if lost != nil {
			return append(left, mails[i:]...)
		}
		if refused != nil && !refused.isPermanent() {
			left = append(left, mail)
		}
	}
	return left
}

// mails writes one for each operator. If the operator's templates fail, the built-in ones are used.
func (r *Reporter) mails(fresh, ended []*followed) (mails []*message) {
	var items []Item
	about := []string{r.NodeID}
	for i, f := range slices.Concat(fresh, ended) {
		item := Item{Name: listing.WithWrittenNames(f.About), Text: listing.WithWrittenNames(f.Text), Urgency: f.Urgency, Date: f.Since, IsOver: i >= len(fresh)}
		if f.Command != "" {
			item.Lines = []string{f.Command}
		}
		items, about = append(items, item), append(about, f.key(), f.Since.UTC().String(), f.By)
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
		for _, address := range r.To {
			mail := *first
			mail.to.Address, mail.id = address, messageID(append(about, address)...)
			mails = append(mails, &mail)
		}
		break
	}
	return mails
}
