package cluster

import (
	"context"
	"slices"
	"strconv"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// maxChunkOctets is from when on versions are sent though there are few: that of a TLD may hold
// thousands of premium names.
const maxChunkOctets = 1 << 20

// History sends every version of the objects that ever had the name, one object after the
// other, or only those versions that were in force at an instant.
func (s *adminService) History(req *clusterpb.HistoryRequest, stream grpc.ServerStreamingServer[clusterpb.HistoryChunk]) error {
	ctx, cancel := context.WithTimeout(stream.Context(), maxStatementTime)
	defer cancel()
	return s.readNewest(ctx, func(tx *store.ReadTx) error {
		h := &history{ctx: ctx, stream: stream, at: req.GetAtMs(), chunk: &clusterpb.HistoryChunk{}}
		objects := historyObjects(tx, req.GetName())
		switch {
		case len(objects) == 0 && !isHistoryName(req.GetName()):
			return refuse(registry.CodeParameterSyntax, "name", req.GetName(), "the value is neither a domain name nor an id")
		case len(objects) == 0:
			return refuse(registry.CodeObjectDoesNotExist, "name", req.GetName(), "no object ever had this name, id or ROID")
		}
		for _, o := range objects {
			if err := h.send(tx, o); err != nil {
				return err
			}
		}
		if h.at == 0 {
			h.addNotes(tx, req.GetName())
		}
		h.chunk.Done = true
		return sendChunk(h.ctx, h.stream, h.chunk)
	})
}

func isHistoryName(name string) bool {
	_, notDomain := registry.ParseDomainName(name)
	_, notID := registry.ParseContactID(name)
	return notDomain == nil || notID == nil
}

// historyObject is an object that had a name; hostName is that of a host, which may have others.
type historyObject struct {
	roid     registry.ROID
	hostName registry.DomainName
}

// historyObjects returns all that the name stands for or stood for: domains, hosts, contacts and
// organisations of the name, the TLD or registrar, applications for it, or the object of that ROID.
func historyObjects(tx *store.ReadTx, name string) []historyObject {
	var objects []historyObject
	add := func(hostName registry.DomainName, roids ...registry.ROID) {
		for _, roid := range roids {
			if !slices.ContainsFunc(objects, func(o historyObject) bool { return o.roid == roid }) {
				objects = append(objects, historyObject{roid: roid, hostName: hostName})
			}
		}
	}
	if canonical, err := registry.ParseDomainName(name); err == nil {
		if tld, found := tx.TLD(canonical); found {
			add("", tld.ROID)
		}
		add("", tx.ROIDsOf(registry.KindDomain, string(canonical))...)
		add(canonical, tx.ROIDsOf(registry.KindHost, string(canonical))...)
		tx.EachApplicationFor(canonical, func(a *registry.Application) bool {
			add("", registry.ROID(a.ID))
			return len(objects) < maxHistoryObjects
		})
	}
	if id, err := registry.ParseRegistrarID(name); err == nil {
		if registrar, found := tx.Registrar(id); found {
			add("", registrar.ROID)
		}
	}
	if id, err := registry.ParseContactID(name); err == nil {
		add("", tx.ROIDsOf(registry.KindContact, id.Key())...)
	}
	if id, err := registry.ParseOrgID(name); err == nil {
		add("", tx.ROIDsOf(registry.KindOrg, id.Key())...)
	}
	tx.History(registry.ROID(name), func(*store.Version) bool { // what is gone, too
		add("", registry.ROID(name))
		return false
	})
	return objects
}

// maxHistoryObjects bounds the objects whose history is sent at once because of applications.
const maxHistoryObjects = 1000

// history is a history being sent.
type history struct {
	ctx    context.Context
	stream grpc.ServerStreamingServer[clusterpb.HistoryChunk]
	at     int64 // Unix milliseconds; 0: all versions
	chunk  *clusterpb.HistoryChunk
	octets int // of the chunk, about
}

// maxShownNotes bounds the notes that come with a history.
const maxShownNotes = 1000

// addNotes adds what staff wrote about the name, as versions without facts.
func (h *history) addNotes(tx *store.ReadTx, name string) {
	for _, note := range tx.NotesOf(name, maxShownNotes) {
		h.chunk.Versions = append(h.chunk.Versions, &clusterpb.ObjectVersion{
			Name: name, AtMs: unixMilli(note.At), Verb: "note_add", ActorKind: uint32(fsmpb.ActorKind_ACTOR_KIND_OPERATOR), Actor: note.By, Reason: note.Text,
		})
	}
}

// send adds the versions of one object and sends what makes a whole chunk.
func (h *history) send(tx *store.ReadTx, o historyObject) error {
	var err error
	var inForce *store.Version
	tx.History(o.roid, func(v *store.Version) bool {
		if h.at == 0 {
			err = h.add(v, o.roid, depositFacts(tx, v)...)
			return err == nil
		}
		if v.At.UnixMilli() > h.at {
			return false
		}
		inForce = v
		return true
	})
	if err != nil || inForce == nil || inForce.Deleted {
		return err
	}
	if o.hostName != "" && inForce.Key != string(o.hostName) {
		return nil // the host had another name then
	}
	return h.add(inForce, o.roid)
}

func (h *history) add(v *store.Version, roid registry.ROID, of ...*clusterpb.ObjectFact) error {
	version := versionMessage(v, roid)
	version.Facts = append(version.Facts, of...)
	h.chunk.Versions = append(h.chunk.Versions, version)
	h.octets += proto.Size(version)
	if len(h.chunk.GetVersions()) < rowsPerChunk && h.octets < maxChunkOctets {
		return nil
	}
	full := h.chunk
	h.chunk, h.octets = &clusterpb.HistoryChunk{}, 0
	return sendChunk(h.ctx, h.stream, full)
}

func versionMessage(v *store.Version, roid registry.ROID) *clusterpb.ObjectVersion {
	out := &clusterpb.ObjectVersion{
		Kind: uint32(v.Kind), Name: v.Key, Roid: string(roid), Term: v.Term, Index: v.Index, InEntry: v.InEntry, AtMs: unixMilli(v.At),
		Verb: fsm.VerbOf(&v.Cause), ActorKind: v.ActorKind, Actor: v.Actor, Person: v.Person, Cltrid: v.CLTRID, Reason: v.Reason, Deleted: v.Deleted, Approver: v.Approver,
	}
	if v.Report != nil && out.GetReason() == "" {
		out.Reason = v.Report.Reason
	}
	if !v.Deleted {
		out.Facts = versionFacts(v, roid)
	}
	return out
}

// depositFacts tells what a registrar paid in with the change that made the version: the money is in the ledger, not in the
// registrar's row.
func depositFacts(tx *store.ReadTx, v *store.Version) (f facts) {
	if v.Kind != registry.KindRegistrar || v.Deleted {
		return nil
	}
	account := store.RegistrarAccount(v.Registrar().ID)
	for number := firstLedgerRow(tx, v.Index); ; number++ {
		row, found := tx.LedgerRow(number)
		if !found || row.Index != v.Index {
			return f
		}
		amount := row.AmountMinor
		if row.From == account {
			amount = -amount
		}
		if row.Kind == store.LedgerDeposit && (row.From == account || row.To == account) {
			f.add("deposit_minor", strconv.FormatInt(amount, 10))
		}
	}
}

// firstLedgerRow returns the number of the first row of the entry or a later one; numbers have no gaps.
func firstLedgerRow(tx *store.ReadTx, index uint64) uint64 {
	isBefore := func(number uint64) bool {
		row, found := tx.LedgerRow(number)
		return found && row.Index < index
	}
	last := uint64(1) // of those known to be before, and then one that is not
	for isBefore(last) {
		last *= 2
	}
	first := last / 2
	for first+1 < last {
		if middle := first + (last-first)/2; isBefore(middle) {
			first = middle
		} else {
			last = middle
		}
	}
	return last
}
