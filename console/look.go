package console

import (
	"cadastre/query/history"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/store"
)

// visibleIn returns the state as the viewer may see it.
func (req *request) visibleIn(tx *store.ReadTx) *visible.View {
	if req.visibleTo == nil {
		req.visibleTo = visible.NewViewer(req.ctx, &req.Person, req.server.cfg.Cluster, req.server.cfg.NodeID)
		req.visibleTo.HasNoLeader = req.isReadOnly
	}
	return req.visibleTo.In(tx)
}

// readVisible is view for a page that reads only through package visible.
func (req *request) readVisible(read func(*visible.View) error) error {
	return req.view(func(tx *store.ReadTx) error { return read(req.visibleIn(tx)) })
}

// read returns free text on the page of a record, as the viewer may have it.
func (p *recordPage) read(text visible.Text) string { return p.view().Read(text) }

func (p *recordPage) view() *visible.View { return p.v.visibleIn(p.tx) }

// openContact records that the viewer reads a contact, and returns the look.
func (req *request) openContact(id registry.ContactID, via registry.Via) (look history.Look, err error) {
	var reader *history.Reader
	if err := req.readVisible(func(v *visible.View) error { reader = v.Reader(); return nil }); err != nil {
		return look, err
	}
	return reader.Open(req.ctx, id, via)
}

// currentLook returns what the viewer may see of a contact without a further record: a registrar
// its own, and staff with the role for it one for which they have just given a reason.
func (req *request) currentLook(tx *store.ReadTx, c *registry.Contact) history.Look {
	switch {
	case !req.isStaff():
		return history.SponsorLook(req.Registrar)
	case req.has(registry.SupportRole):
		return history.RecentLook(tx, req.Name, c)
	default:
		return history.Look{}
	}
}

// viaText says how somebody without a grant got personal data.
func viaText(via registry.Via) string {
	return map[registry.Via]string{
		registry.ViaStatus: "Read the contact", registry.ViaHistory: "Read its history",
		registry.ViaSearch: "Found it by name", registry.ViaExport: "Made a copy for the person",
		registry.ViaDeposit: "Took a deposit", registry.ViaBackup: "Took a backup", registry.ViaRequest: "Got an answer to a request",
		registry.ViaText: "Read a note or a reason", registry.ViaTables: "Exported all contacts",
	}[via]
}

// formerContact returns the ROID and the history.KeyToDisclose of the contact that had the id on the date
// in "at", if another has had the id since. Otherwise both are "".
func (req *request) formerContact(id registry.ContactID) (roid registry.ROID, key string, err error) {
	at, err := req.endOfDay("at")
	if err != nil {
		return "", "", err
	}
	err = req.view(func(tx *store.ReadTx) error {
		if r := req.findRecord(tx, registry.KindContact, id.Key(), at); r != nil && history.KeyOfLook(tx, id, r.ROID) != string(id) {
			roid, key = r.ROID, history.KeyToDisclose(tx, r.Contact())
		}
		return nil
	})
	return roid, key, err
}
