package store

import "cadastre/registry"

// tableProposal has the proposals: the changes that wait, or have waited, for a second person.
const tableProposal table = 0x98 // number → proposal

const (
	metaApprovalRules = "approval-rules"
	counterProposals  = "proposals"
)

// ApprovalRules returns the rules on which changes need a second person.
func (tx *ReadTx) ApprovalRules() registry.ApprovalRules {
	return valueOrZero(tx, tableMeta.key().tail(metaApprovalRules), "approval rules", approvalRulesFields)
}

// PutApprovalRules replaces the rules.
func (tx *Tx) PutApprovalRules(rules *registry.ApprovalRules) {
	tx.set(tableMeta.key().tail(metaApprovalRules), writeRow(rules, approvalRulesFields))
}

func approvalRulesFields(f *fields, r *registry.ApprovalRules) {
	numbers(f, 1, &r.Groups)
	number(f, 2, &r.ListRows)
	f.signed(3, &r.MoneyMinor)
	number(f, 4, &r.LapseDays)
}

// Proposal returns the proposal of the number.
func (tx *ReadTx) Proposal(number uint64) (*registry.Proposal, bool) {
	return getRow(tx, tableProposal.key().uint(number), func(value []byte) *registry.Proposal { return decodeProposal(number, value) })
}

// EachProposal calls fn for all proposals, the oldest first, until it returns false.
func (tx *ReadTx) EachProposal(fn func(*registry.Proposal) bool) {
	tx.scan(tableProposal.key(), nil, func(rest, value []byte) bool { return fn(decodeProposal(decodeUint("proposal", rest), value)) })
}

// AddProposal gives a proposal its number and stores it. Below registry.LevelProposalLife, only the
// latest keep proposals are kept, and the oldest is deleted whatever its state.
func (tx *Tx) AddProposal(p *registry.Proposal, keep uint64) {
	p.Number = tx.nextNumber(counterProposals)
	if p.Number > keep && !tx.hasProposalQueues() {
		tx.del(tableProposal.key().uint(p.Number - keep))
	}
	tx.PutProposal(p)
}

// PutProposal writes a proposal in its present state.
func (tx *Tx) PutProposal(p *registry.Proposal) {
	if tx.hasProposalQueues() {
		old, _ := tx.Proposal(p.Number)
		tx.requeueProposal(old, p)
	}
	tx.set(tableProposal.key().uint(p.Number), writeRow(p, proposalFields))
}

func decodeProposal(number uint64, value []byte) *registry.Proposal {
	p := &registry.Proposal{Number: number}
	readRow("proposal", value, p, proposalFields)
	return p
}

func proposalFields(f *fields, p *registry.Proposal) {
	number(f, 1, &p.Group)
	number(f, 2, &p.State)
	text(f, 3, &p.Author)
	text(f, 4, &p.Reason)
	f.time(5, &p.At)
	f.bytes(6, &p.Command)
	text(f, 7, &p.Method)
	text(f, 8, &p.Seen)
	text(f, 9, &p.DecidedBy)
	f.time(10, &p.DecidedAt)
	number(f, 11, &p.Code)
	text(f, 12, &p.NodeID)
	text(f, 13, &p.TLD)
	text(f, 910, &p.TokenCreator)
	messages(f, 1300, &p.Bindings, bindingFields)
	f.time(1560, &p.Day)
	number(f, 2710, &p.FirstPart)
	number(f, 2711, &p.PartsLeft)
}

// ProposalsBack calls fn for the proposals before the number, the latest first, until it returns
// false.
func (tx *ReadTx) ProposalsBack(before uint64, fn func(*registry.Proposal) bool) {
	tx.scanBack(tableProposal.key(), tableProposal.key().uint(before), func(rest, value []byte) bool {
		return fn(decodeProposal(decodeUint("proposal", rest), value))
	})
}
