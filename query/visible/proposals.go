package visible

import (
	"cmp"
	"fmt"
	"iter"
	"math"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/history"
	"cadastre/registry"
	"cadastre/store"
)

// Proposal is a proposal that the viewer sees.
type Proposal struct {
	*registry.Proposal
	// Reason replaces the Reason of the embedded Proposal, which is empty.
	Reason Text
	// Subject is the name or id that the proposal is about, or "" if there is none.
	Subject string
}

// proposalOf returns nil if the proposal is hidden from the viewer.
func (v *View) proposalOf(stored *registry.Proposal) *Proposal {
	if !v.isStaff() || !fsm.Rules().SeesProposal(v.tx, v.person.Name, v.person.TLDs, stored) {
		return nil
	}
	_, body := history.Proposed(stored)
	p := &Proposal{Proposal: new(*stored), Subject: history.SubjectOf(body)}
	p.Reason = takeText(0, p.Subject, &p.Proposal.Reason)
	return p
}

// Proposal returns the proposal with the number. A proposal that is hidden from the viewer is
// reported as not found. For a later part of a list, it returns the proposal that stands for the list.
func (v *View) Proposal(number uint64) (p *Proposal, found bool) {
	if stored, exists := v.tx.Proposal(number); exists {
		p = v.proposalOf(core.FirstPartOf(v.tx, stored))
	}
	return p, p != nil
}

// ProposalFilter selects proposals. The zero value selects all, the oldest first.
type ProposalFilter struct {
	// OnlyUndecided leaves out those that have ended or lapsed.
	OnlyUndecided bool
	// NewestFirst reverses the order.
	NewestFirst bool
	// After is the number of the last proposal of the page before, in that order.
	After uint64
	// MaxRead is the number of proposals after which the list stops, counting the hidden ones. 0
	// means no limit.
	MaxRead int
}

// EachProposal calls fn for the proposals that the viewer sees. If fn returns false or MaxRead is
// reached, it stops and returns the After of the next page. Otherwise it returns 0.
func (v *View) EachProposal(f ProposalFilter, fn func(*Proposal) bool) (next uint64) {
	each := v.tx.ProposalsAfter
	if f.NewestFirst {
		each = v.tx.ProposalsBack
		f.After = cmp.Or(f.After, math.MaxInt64)
	} else if f.OnlyUndecided {
		each = v.tx.OpenProposalsAfter
	}
	read := 0
	each(f.After, func(stored *registry.Proposal) bool {
		if stored.FirstPart != 0 || (f.OnlyUndecided && !v.isUndecided(stored)) {
			return true
		}
		read++
		if p := v.proposalOf(stored); (p != nil && !fn(p)) || read == f.MaxRead {
			next = stored.Number
		}
		return next == 0
	})
	return next
}

// OldestUndecided yields those of the oldest undecided proposals that the viewer sees. It reads up
// to limit from each queue, so that many reviews of registrars' orders do not crowd out the
// proposals of staff.
func (v *View) OldestUndecided(limit int) iter.Seq[*Proposal] {
	return func(yield func(*Proposal) bool) {
		for _, queue := range []store.ProposalQueue{store.QueueOfUnsettled, store.QueueOfStaff, store.QueueOfRegistrars} {
			read := 0
			goesOn := true
			v.tx.EachOpenProposal(queue, 0, func(stored *registry.Proposal) bool {
				if stored.FirstPart != 0 || !v.isUndecided(stored) { // below registry.LevelProposalLife the lapsed ones stay in their queue
					return true
				}
				read++
				p := v.proposalOf(stored)
				goesOn = p == nil || yield(p)
				return goesOn && read < limit
			})
			if !goesOn {
				return
			}
		}
	}
}

func (v *View) isUndecided(p *registry.Proposal) bool { return p.IsOpen() && !core.HasLapsed(v.tx, p) }

// IsUndecided reports whether a proposal can still be decided.
func (v *View) IsUndecided(p *Proposal) bool { return v.isUndecided(p.Proposal) }

// Outline returns the name of the proposed command or call, and its body without secrets and
// without free text. The body is nil if this program does not know the command or call.
func (p *Proposal) Outline() (verb string, body proto.Message) {
	return p.proposed(func(string) string { return "" })
}

// Proposed is Outline with the free text, as Read returns it, and with all parts of a list.
func (v *View) Proposed(p *Proposal) (verb string, body proto.Message) {
	verb, body = p.proposed(func(words string) string { return v.Read(textAbout(0, p.Subject, words)) })
	parts, _ := core.LaterParts(v.tx, p.Proposal)
	for _, part := range parts {
		if _, more := history.Proposed(part); body != nil && more != nil {
			proto.Merge(body, more)
		}
	}
	if statement, isImport := body.(*fsmpb.BillingImport); isImport && !v.ActsOnCustomers() {
		for _, payment := range statement.GetPayments() {
			payment.Payer, payment.Text = "", ""
		}
	}
	return verb, body
}

// PartAfter returns the body of the first part of p's list whose own number is above after, and that number.
// The number is 0 if no further part follows. A proposal that is no list is its own only part.
func (v *View) PartAfter(p *Proposal, after uint64) (body proto.Message, number uint64) {
	later, _ := core.LaterParts(v.tx, p.Proposal)
	if len(later) == 0 {
		_, body = v.Proposed(p)
		return body, 0
	}
	if after < p.Number {
		_, body = p.proposed(func(words string) string { return v.Read(textAbout(0, p.Subject, words)) })
		return body, p.Number
	}
	for i, part := range later {
		if part.Number <= after {
			continue
		}
		_, body = history.Proposed(part)
		if i < len(later)-1 {
			number = part.Number
		}
		break
	}
	return body, number
}

func (p *Proposal) proposed(show func(words string) string) (verb string, body proto.Message) {
	if verb, body = history.Proposed(p.Proposal); body != nil {
		replaceTexts(body.ProtoReflect(), show)
	}
	return verb, body
}

// replaceTexts replaces the reasons and the references to evidence anywhere in a message.
func replaceTexts(m protoreflect.Message, show func(words string) string) {
	m.Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		switch content := value.Interface().(type) {
		case protoreflect.Message:
			replaceTexts(content, show)
		case protoreflect.List:
			for i := 0; i < content.Len() && field.Message() != nil; i++ {
				replaceTexts(content.Get(i).Message(), show)
			}
		case string:
			if field.Name() == "reason" || field.Name() == "reference" {
				m.Set(field, protoreflect.ValueOfString(show(content)))
			}
		}
		return true
	})
}

// IsOutdated reports whether the object of a proposal has changed since it was made.
func (v *View) IsOutdated(p *Proposal) bool { return fsm.Rules().IsOutdated(v.tx, p.Proposal) }

// PolicyBefore returns the version of the TLD for which a policy was proposed, nil if the TLD was new.
func (v *View) PolicyBefore(p *registry.Proposal) (before *registry.TLD) {
	roid, _, _ := strings.Cut(p.Seen, " ")
	v.tx.VersionsBack(registry.ROID(roid), math.MaxUint64, 0, func(version *store.Version) bool {
		if version.Kind == registry.KindTLD && !version.Deleted && strings.HasPrefix(p.Seen, fmt.Sprintf("%s %d.%d", roid, version.Index, version.InEntry)) {
			before = version.TLD()
		}
		return before == nil
	})
	return before
}
