package core

import (
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// Feature levels below registry.LevelRepair could leave behind hosts without their domain, money
// that is reserved for nothing, and requests that outlived their sponsor or proposal. After the
// level is raised, ticks walk over the state once and repair these defects. Package check reports
// the same defects.

const (
	// repairStep bounds the rows that one tick looks at. With five ticks a second, a million take
	// seven minutes.
	repairStep = 500
	// repairRefundStep bounds the reservations that one tick gives back.
	repairRefundStep = 100
)

// repairStages returns the stages of the repair in order. Each stage continues after a cursor, and
// returns the next cursor and whether it has finished. The first byte of the task's cursor is the
// index of the current stage in this list.
func (r *Context) repairStages() []func(cursor string) (next string, isDone bool) {
	return []func(string) (string, bool){r.repairCases, r.repairDomains, r.repairDueRows, r.repairHosts, r.repairReservations}
}

func (r *Context) beginRepair() {
	if r.tx.LedgerLength() == 0 && len(r.tx.TLDs()) == 0 {
		return // a new cluster
	}
	r.tx.PutTask(store.TaskRepair, "", "\x00")
	r.seekAdoption()
	r.tx.PutTask(store.TaskHostsPublish, "", "") // glue of orphaned hosts came and went unnoticed
}

// continueRepair does one step of the repair.
func (r *Context) continueRepair() {
	state, found := r.tx.Task(store.TaskRepair, "")
	if !found {
		return
	}
	stages := r.repairStages()
	stage := state[0]
	cursor, isDone := stages[stage](state[1:])
	if isDone {
		stage = stage + 1
		cursor = ""
	}
	if int(stage) == len(stages) {
		r.tx.EndTask(store.TaskRepair, "")
		return
	}
	r.tx.PutTask(store.TaskRepair, "", string([]byte{stage})+cursor)
}

// withoutMalformedDS returns the redirect without the DS records that other servers cannot parse,
// and whether there were any.
func withoutMalformedDS(redirect *registry.Redirect) (*registry.Redirect, bool) {
	if redirect == nil {
		return nil, false
	}
	next := *redirect
	next.DS = slices.DeleteFunc(slices.Clone(redirect.DS), func(ds registry.DelegationSigner) bool { return !ds.IsWellFormed() })
	return &next, len(next.DS) < len(redirect.DS)
}

func (r *Context) repairCases(cursor string) (string, bool) {
	files := r.tx.CaseFilesAfter(cursor, repairStep)
	for _, file := range files {
		if redirect, isChanged := withoutMalformedDS(file.Redirect); isChanged && file.ClosedAt.IsZero() {
			file.Redirect = redirect
			r.tx.PutCaseFile(file)
		}
		cursor = file.ID
	}
	return cursor, len(files) < repairStep
}

func (r *Context) repairDomains(cursor string) (string, bool) {
	var domains []*registry.Domain
	r.tx.EachDomainAfter(cursor, func(d *registry.Domain) bool {
		domains = append(domains, d)
		return len(domains) < repairStep
	})
	for _, d := range domains {
		redirect, hasMalformedDS := withoutMalformedDS(d.Redirect)
		isStale := d.HasStaleExpiry(r.now)
		if (hasMalformedDS || isStale || d.Pending != nil) && r.HasVersion(d.ROID) {
			return cursor, false // history keeps one version for each command
		}
		if hasMalformedDS || isStale {
			next := *d
			next.Redirect = redirect
			if isStale {
				next.ExpiryGraceEndsAt = time.Time{}
				next.ExpiryWaits = false
			}
			r.setDelegation(d, &next)
			d = &next
		}
		if d.Pending != nil {
			r.tx.EnsureDue(d)
			r.repairRequest(d)
		}
		cursor = string(d.Name)
	}
	return cursor, len(domains) < repairStep
}

// repairDueRows removes the stale rows that transfers held back by a change limit left in the due
// index.
func (r *Context) repairDueRows(cursor string) (string, bool) {
	next := r.tx.DropStaleDue(cursor, repairStep)
	return next, next == ""
}

// repairRequest ends a domain's pending request if it should have ended. If the request has no open
// proposal, it makes a new proposal, so that staff see the request again.
func (r *Context) repairRequest(d *registry.Domain) {
	tld, found := r.tx.TLD(d.TLD)
	if !found {
		return
	}
	proposal, found := r.tx.Proposal(d.Pending.Proposal)
	isDeleted, requester := d.Phase != registry.PhaseNone, r.requesterOf(d)
	switch {
	case d.Pending.Need == registry.NeedTransfer && !d.Transfer.IsPending():
		r.putDomain(d, withoutRequest(d))
	case d.Pending.Need == registry.NeedCreate && isDeleted: // nobody paid for it, so it cannot be restored
		old := r.closeRequest(d, registry.ProposalVoid, registry.CodeObjectDoesNotExist)
		next := *old
		next.Statuses = old.Statuses.Without(registry.StatusPendingCreate)
		next.EndedUngranted = true
		r.putDomain(old, &next)
		r.purgeSoon(d.Name)
	case d.Pending.Need == registry.NeedCreate && requester != d.Sponsor:
		r.endName(tld, d, ending{at: r.now})
	case d.Pending.IsUpdate() && (isDeleted || requester != d.Sponsor):
		r.putDomain(d, withoutRequest(d))
		r.notifyDomain(requester, d, registry.PollMessage{Kind: registry.PollDecision, Action: d.Pending.Action, ActAt: r.now, IsRefused: true})
	case !found || !proposal.IsOpen():
		r.proposeAgain(d, requester)
	}
}

// requesterOf returns the registrar whose request waits at the domain.
func (r *Context) requesterOf(d *registry.Domain) registry.RegistrarID {
	if d.Pending.Need == registry.NeedTransfer && d.Transfer.IsPending() {
		return d.Transfer.Requester
	}
	if _, then := r.tx.VersionAt(d.ROID, d.Pending.Action.Index, d.Pending.Action.InEntry); then != nil && !then.Deleted {
		return then.Domain().Sponsor
	}
	return d.Sponsor
}

// proposeAgain gives a request a new proposal, since nobody can decide on a request without one.
// The limit on open proposals is for new requests, and does not apply here.
func (r *Context) proposeAgain(d *registry.Domain, requester registry.RegistrarID) {
	request := &fsmpb.Command{Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_REGISTRAR, Id: string(requester)}}
	name := string(d.Name)
	switch d.Pending.Need {
	case registry.NeedCreate:
		create := &fsmpb.DomainCreate{Name: name, Registrant: string(d.Registrant), PeriodYears: d.Pending.Years}
		for _, server := range d.NameServerNames() {
			create.NameServers = append(create.NameServers, string(server))
		}
		request.Body = &fsmpb.Command_DomainCreate{DomainCreate: create}
	case registry.NeedTransfer:
		request.Body = &fsmpb.Command_DomainTransferRequest{DomainTransferRequest: &fsmpb.DomainTransferRequest{Name: name, PeriodYears: d.Transfer.PeriodYears}}
	default:
		update := &fsmpb.DomainUpdate{}
		if err := proto.Unmarshal(d.Pending.Update, update); err != nil {
			panic(&store.Fault{Op: "read a pending update", Err: err})
		}
		update.Name = name // an imported request does not say what was asked for
		request.Body = &fsmpb.Command_DomainUpdate{DomainUpdate: update}
	}
	p := &registry.Proposal{
		Group: registry.ApproveRegistration, State: registry.ProposalWaits, Author: string(requester), At: r.tx.LeaderNow(), Command: Marshal(request),
	}
	r.tx.AddProposal(p, maxProposals)
	next := *d
	pending := *d.Pending
	pending.Proposal, next.Pending = p.Number, &pending
	r.putDomain(d, &next)
}

// repairReservations gives back money that is reserved for nothing. It reads the ledger rows of the
// reserved account to the end. It notes each reservation that no object refers to, and drops the
// note when it reaches the row that released the reservation. The reservations that are still noted
// at the end are given back. Nothing else can release them in the meantime, since nothing refers to
// them.
func (r *Context) repairReservations(cursor string) (string, bool) {
	last, _ := strconv.ParseUint(cursor, 10, 64) // 0 at the beginning
	rows := r.tx.ReservedRowsAfter(last, repairStep)
	for i := range rows {
		row := &rows[i]
		last = row.Number
		if row.Kind != store.LedgerReserve {
			r.tx.EndTask(store.TaskUnreleased, strconv.FormatUint(row.Undoes, 10))
		} else if !row.Amount.IsZero() && !r.tx.IsStillReserved(row) {
			r.tx.PutTask(store.TaskUnreleased, strconv.FormatUint(row.Number, 10), "")
		}
	}
	cursor = strconv.FormatUint(last, 10)
	if len(rows) == repairStep {
		return cursor, false
	}
	stranded := r.tx.Tasks(store.TaskUnreleased, repairRefundStep)
	for _, task := range stranded {
		number, _ := strconv.ParseUint(task.Subject, 10, 64) // as written above
		r.releaseRow(number)
		r.tx.EndTask(store.TaskUnreleased, task.Subject)
	}
	return cursor, len(stranded) < repairRefundStep
}
