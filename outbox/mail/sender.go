package mail

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	fsmmail "cadastre/fsm/mail"
	"cadastre/internal/pause"
	"cadastre/registry"
	"cadastre/store"
)

const day = 24 * time.Hour

const (
	// maxNoticesOfLane bounds the notices of a lane that are grouped at a time: a day's expiries of a large registrar.
	maxNoticesOfLane = 50_000
	// maxCostlyOfPlan bounds the notices of a costly kind in one plan, because a login link has to
	// wait while the plan is made.
	maxCostlyOfPlan = 200
	// maxMailsOfSession stays below what relays commonly allow one connection.
	maxMailsOfSession = 20
	// maxDailyToContact and maxDailyToOthers bound the mails of a lane to one address within 24 hours.
	// Any registrar can put any address into a contact, so the first is low.
	maxDailyToContact, maxDailyToOthers = 10, 100
	// proposeTimeout bounds one attempt to record a step.
	proposeTimeout = 5 * time.Second
)

// Cluster gives access to the replicated log.
type Cluster interface {
	Propose(context.Context, *fsmpb.Command) (*fsmpb.Result, error)
	// Linearizable returns once this node's state holds all that was acknowledged anywhere.
	Linearizable(context.Context) error
}

// Sender turns notices into mail. It records the beginning of each mail in the log before the relay
// gets it, and the result afterwards, so a mail is repeated only if a node ends between the two.
type Sender struct {
	*Mailer
	Store   *store.Store
	Cluster Cluster
	// Certificates returns when the certificates that registrars use expire.
	Certificates func(context.Context) map[registry.RegistrarID]time.Time
	// MessageText returns the sentence of a poll message.
	MessageText func(*store.ReadTx, *registry.PollMessage) string
	// Now is the machine's clock; nil stands for time.Now.
	Now func() time.Time

	certificates map[registry.RegistrarID]time.Time
	// nextCaseSearch is when overdue cases are next looked for, in registry time.
	nextCaseSearch time.Time
	// unprintable has the numbers of the invoices that were mailed with letters missing, until staff's notices are queued.
	unprintable []string
	// recent has the times of the last day's mails, by counter. It is nil until it
	// has been read from the state.
	recent map[counter][]time.Time

	mu sync.Mutex
	// unrecorded are results that the log lacks. Nothing is sent while there is one.
	unrecorded []*fsmpb.MailStep
}

func (s *Sender) now() time.Time {
	if s.Now == nil {
		return time.Now()
	}
	return s.Now()
}

// Run sends mail until ctx ends, or until this node cannot send, so that another node gets its
// turn. It must run on only one node at a time.
func (s *Sender) Run(ctx context.Context) {
	s.recent = nil // another node may have sent meanwhile
	for {
		seen := s.promptMailAt()
		err := s.round(ctx)
		if err != nil && ctx.Err() == nil {
			s.Log.Debug("mail waits", "error", err)
		}
		if s.rest(ctx, seen) != nil || (err != nil && s.isBroken.Load()) {
			return
		}
	}
}

// KeepRecording keeps trying to record the results that could not be recorded at once, until ctx
// ends. It goes on after another node has taken over, because that node would otherwise send those
// mails again.
func (s *Sender) KeepRecording(ctx context.Context) {
	for pause.For(ctx, min(s.Interval, proposeTimeout)) == nil {
		_ = s.record(ctx, nil) // it is tried again
	}
}

func (s *Sender) record(ctx context.Context, step *fsmpb.MailStep) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if step != nil {
		s.unrecorded = append(s.unrecorded, step)
	}
	for ; len(s.unrecorded) > 0; s.unrecorded = s.unrecorded[1:] {
		if err := s.propose(ctx, s.unrecorded[0]); err != nil {
			return err
		}
	}
	return nil
}

// propose commits a step. It ignores the cancellation of ctx, so that a stopping node still records
// its last mail.
func (s *Sender) propose(ctx context.Context, step *fsmpb.MailStep) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), proposeTimeout)
	defer cancel()
	result, err := s.Cluster.Propose(ctx, &fsmpb.Command{
		Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "mail"}, Body: &fsmpb.Command_MailStep{MailStep: step},
	})
	if err != nil {
		return err
	}
	return fsm.ResultError(result)
}

// round queues what is owed and sends what is due, until nothing is left.
func (s *Sender) round(ctx context.Context) error {
	served := &roundRobin{last: map[lane]int{}}
	for {
		seen := s.promptMailAt()
		groups, err := s.plan(ctx)
		if err != nil || len(groups) == 0 {
			return err
		}
		t, err := loadTemplates(s.TemplateDir)
		if err != nil {
			return s.broken(err)
		}
		if areLeft, err := s.sendRoundRobin(ctx, t, served, groups, seen); err != nil || (!areLeft && !mayBeCut(groups)) {
			return err
		}
	}
}

// mayBeCut reports whether a plan has so many costly notices that it may have left some out.
func mayBeCut(groups []*group) bool {
	notices := 0
	for _, g := range groups {
		if g.isCostly {
			notices += len(g.notices)
		}
	}
	return notices >= maxCostlyOfPlan
}

// plan queues what is owed, and returns the mails that are due.
func (s *Sender) plan(ctx context.Context) (groups []*group, err error) {
	if err := s.record(ctx, nil); err != nil {
		return nil, err
	}
	if err := s.Cluster.Linearizable(ctx); err != nil {
		return nil, err
	}
	s.certificates = s.Certificates(ctx)
	if err := s.queue(ctx); err != nil {
		return nil, err
	}
	err = s.Store.View(func(tx *store.ReadTx) error {
		s.countRecent(tx)
		groups = s.dueGroups(tx)
		return nil
	})
	return groups, err
}

// queue adds the occasions that the state does not know yet.
func (s *Sender) queue(ctx context.Context) error {
	var fresh []*fsmpb.NoticeRef
	err := s.Store.View(func(tx *store.ReadTx) error {
		for _, k := range kinds() {
			if k.find == nil || tx.FeatureLevel() < registry.LevelMail {
				continue
			}
			for _, o := range k.find(s, tx) {
				if _, isKnown := tx.Notice(o.to, k.name, o.key); !isKnown {
					fresh = append(fresh, &fsmpb.NoticeRef{Recipient: string(o.to), Kind: k.name, Key: o.key, Subject: o.subject})
				}
			}
		}
		return nil
	})
	for some := range slices.Chunk(fresh, fsmmail.MaxNoticesOfStep) {
		err = errors.Join(err, s.propose(ctx, &fsmpb.MailStep{Step: fsmpb.MailStep_QUEUE, Notices: some}))
	}
	if errors.Is(err, registry.CodeParameterSyntax) || errors.Is(err, registry.CodeParameterPolicy) { // it must not keep other mail back
		s.Log.Error("notices cannot be queued", "error", err)
		return nil
	}
	return err
}

// countRecent brings the counts for the daily bound up to date.
func (s *Sender) countRecent(tx *store.ReadTx) {
	since := s.now().Add(-day)
	if s.recent == nil {
		s.recent = map[counter][]time.Time{}
		isCounted := map[string]bool{}
		all := kinds()
		tx.EachNoticeBack(store.DoneNotices, func(n *registry.Notice) bool {
			if k := kindNamed(all, n.Kind); k != nil && n.State == registry.NoticeSent && !isCounted[n.MessageID] {
				to := k.addresseeOf(tx, n)
				counted := counter{lane{n.Kind, to.party}, addressKey(to.Address)}
				s.recent[counted] = append(s.recent[counted], n.At)
				isCounted[n.MessageID] = true
			}
			return n.At.After(since)
		})
	}
	for address, times := range s.recent {
		if s.recent[address] = slices.DeleteFunc(times, func(at time.Time) bool { return !at.After(since) }); len(s.recent[address]) == 0 {
			delete(s.recent, address)
		}
	}
}

// addressKey is the same for all spellings of an address.
func addressKey(address string) string {
	key := registry.AddressKeyOf(address)
	return string(key[:])
}

// counter is what the mails have in common that count towards one daily bound.
type counter struct {
	lane
	address string
}

// groupKey is what the notices of one mail have in common. It includes the message id, so notices
// that were tried together stay together.
type groupKey struct {
	counter
	language, messageID string
	// alone is the recipient and key of a notice that must have a mail of its own, and otherwise
	// empty.
	alone string
}

// group is the set of notices that go into one mail.
type group struct {
	groupKey
	notices []*registry.Notice
	// turn is the number of groups of its lane that go before it.
	turn int
	// isCostly is copied from the kind of the notices.
	isCostly bool
}

// described is a notice with all that its mail needs.
type described struct {
	groupKey
	item Item
	to   Mailbox
}

// describe collects what the mail of a notice needs. If the notice's reason or address has gone,
// the result has only the kind set.
func (s *Sender) describe(tx *store.ReadTx, k *kind, n *registry.Notice, to addressee) described {
	item, isOwed := k.describe(s, tx, n)
	if to.Address = cmp.Or(item.address, to.Address); !isOwed || to.Address == "" {
		return described{groupKey: groupKey{counter: counter{lane: lane{kind: k.name}}}}
	}
	language := cmp.Or(item.language, to.language, item.tldLanguage)
	d := described{groupKey{counter{lane{k.name, to.party}, addressKey(to.Address)}, language, n.MessageID, ""}, item, to.Mailbox}
	if k.isAlone {
		d.alone = string(n.Recipient) + "\x00" + n.Key
	}
	return d
}

func kindNamed(all []kind, name string) *kind {
	if at := slices.IndexFunc(all, func(k kind) bool { return k.name == name }); at >= 0 {
		return &all[at]
	}
	return nil
}

// dueGroups returns the mails that are due, oldest first. A mail is due when its first notice has
// waited long enough for others to join it.
func (s *Sender) dueGroups(tx *store.ReadTx) (groups []*group) {
	now := s.now()
	all := kinds()
	open := map[groupKey]*group{}
	seen := map[lane]int{}
	ofKind := map[string]int{}
	tx.EachNotice(store.OpenNotices, func(n *registry.Notice) bool {
		if n.At.After(now) {
			return false
		}
		k := kindNamed(all, n.Kind)
		if k == nil { // it is for a node with a newer program
			return true
		}
		if ofKind[n.Kind]++; k.isCostly && ofKind[n.Kind] > maxCostlyOfPlan {
			return true
		}
		to := k.addresseeOf(tx, n)
		own := lane{n.Kind, to.party}
		if seen[own]++; seen[own] > maxNoticesOfLane {
			return true
		}
		key := s.describe(tx, k, n, to).groupKey
		if g := open[key]; g == nil || len(g.notices) == fsmmail.MaxNoticesOfStep {
			// A notice that the relay has deferred has already waited.
			if now.Sub(n.At) < s.Interval && !k.isPrompt && n.Code == 0 {
				return true
			}
			open[key] = &group{groupKey: key, isCostly: k.isCostly}
			groups = append(groups, open[key])
		}
		open[key].notices = append(open[key].notices, n)
		return true
	})
	return groups
}
