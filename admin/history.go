package admin

import (
	"context"

	"google.golang.org/grpc"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/history"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/store"
)

// History sends every version of the objects that ever had the name, one object after the
// other, or only those versions that were in force at an instant.
func (s *Service) History(req *clusterpb.HistoryRequest, stream grpc.ServerStreamingServer[clusterpb.HistoryChunk]) error {
	ctx, cancel := context.WithTimeout(stream.Context(), maxStatementTime)
	defer cancel()
	return s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		h := &sentHistory{rowSender: newRowSender(ctx, stream), at: req.GetAtMs(), view: s.visibleTo(ctx, tx)}
		h.open = func(id registry.ContactID, roid registry.ROID) history.Look {
			return s.lookIn(h.view, id, roid, registry.ViaHistory)
		}
		objects := h.view.Objects(req.GetName())
		switch {
		case len(objects) == 0 && !isHistoryName(req.GetName()):
			return cluster.Refuse(registry.CodeParameterSyntax, "name", req.GetName(), "the value is neither a domain name nor an id")
		case len(objects) == 0:
			return cluster.Refuse(registry.CodeObjectDoesNotExist, "name", req.GetName(), "no object ever had this name, id or ROID")
		}
		for _, o := range objects {
			if err := h.send(tx, o); err != nil {
				return err
			}
		}
		if h.at == 0 {
			h.addNotes(h.view.NotesOfHistory(req.GetName(), objects, maxShownNotes))
		}
		h.chunk.Done = true
		return h.flush()
	})
}

func isHistoryName(name string) bool {
	_, notDomain := registry.ParseDomainName(name)
	_, notID := registry.ParseContactID(name)
	return notDomain == nil || notID == nil
}

// sentHistory is a history being sent.
type sentHistory struct {
	*rowSender[clusterpb.HistoryChunk]
	at   int64 // Unix milliseconds; 0: all versions
	view *visible.View
	// open records that the caller reads a contact. opened is the last contact's ROID, and look what
	// came of it.
	open   func(registry.ContactID, registry.ROID) history.Look
	opened registry.ROID
	look   history.Look
}

// maxShownNotes bounds the notes that come with a history.
const maxShownNotes = 1000

// addNotes adds what staff wrote, as versions without facts.
func (h *sentHistory) addNotes(notes []visible.Note) {
	for _, note := range notes {
		h.addMessage(&clusterpb.ObjectVersion{
			Name: note.Name, AtMs: cluster.UnixMilli(note.At), Verb: "note_add", ActorKind: uint32(fsmpb.ActorKind_ACTOR_KIND_OPERATOR), Actor: note.By,
			Reason: h.view.Read(note.Text), Note: note.Number,
		})
	}
}

// send adds the versions of one object and sends what makes a whole chunk.
func (h *sentHistory) send(tx *store.ReadTx, o history.Object) error {
	var err error
	var inForce *store.Version
	tx.History(o.ROID, func(v *store.Version) bool {
		if h.at == 0 {
			err = h.add(v, o.ROID, depositFacts(tx, v)...)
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
	if o.HostName != "" && inForce.Key != string(o.HostName) {
		return nil // the host had another name then
	}
	return h.add(inForce, o.ROID)
}

func (h *sentHistory) add(v *store.Version, roid registry.ROID, of ...*clusterpb.ObjectFact) error {
	if v.Kind == registry.KindContact && roid != h.opened {
		h.opened, h.look = roid, h.open(registry.ContactID(v.Key), roid)
	}
	version := versionMessage(h.view, v, roid, h.look)
	version.Facts = append(version.Facts, of...)
	h.addMessage(version)
	return h.err
}

func (h *sentHistory) addMessage(version *clusterpb.ObjectVersion) {
	chunk := h.chunkFor(version)
	chunk.Versions = append(chunk.Versions, version)
}

func versionMessage(view *visible.View, v *store.Version, roid registry.ROID, look history.Look) *clusterpb.ObjectVersion {
	out := &clusterpb.ObjectVersion{
		Kind: uint32(v.Kind), Name: v.Key, Roid: string(roid), Term: v.Term, Index: v.Index, InEntry: v.InEntry, AtMs: cluster.UnixMilli(v.At),
		Verb: core.CauseVerb(&v.Cause), ActorKind: v.ActorKind, Actor: v.Actor, Person: v.Person, Cltrid: v.CLTRID,
		Reason: view.Read(view.ReasonOf(v)), Deleted: v.Deleted, Approver: v.Approver,
	}
	if !v.Deleted {
		out.Facts = factMessages(view.FactsOf(v, roid, look))
	}
	return out
}

// depositFacts tells what a registrar paid in with the change that made the version: the money is in the ledger, not in the
// registrar's row.
func depositFacts(tx *store.ReadTx, v *store.Version) (f []*clusterpb.ObjectFact) {
	if v.Kind != registry.KindRegistrar || v.Deleted {
		return nil
	}
	account := store.RegistrarAccount(v.Registrar().ID)
	for _, row := range tx.PostingsOf(v.Index) {
		amount := row.Amount
		if row.From == account {
			amount = amount.Neg()
		}
		if row.Kind == store.LedgerDeposit && (row.From == account || row.To == account) {
			f = append(f, &clusterpb.ObjectFact{Name: "deposit_minor", Value: amount.HundredthsText()})
		}
	}
	return f
}

func factMessages(facts history.Facts) (out []*clusterpb.ObjectFact) {
	for _, f := range facts {
		out = append(out, &clusterpb.ObjectFact{Name: f.Name, Value: f.Value})
	}
	return out
}
