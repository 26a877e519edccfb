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

// readVisible is like view, for a page that reads only through package visible.
func (req *request) readVisible(read func(*visible.View) error) error {
	return req.view(func(tx *store.ReadTx) error { return read(req.visibleIn(tx)) })
}

// read returns a free text for the page of a record, in the form in which the viewer may see it.
func (p *recordPage) read(text visible.Text) string { return p.view().Read(text) }

func (p *recordPage) view() *visible.View { return p.v.visibleIn(p.tx) }

// openContact records that the viewer reads a contact's personal data. It returns the history.Look,
// which is the permission to see that data.
func (req *request) openContact(id registry.ContactID, via registry.Via) (look history.Look, err error) {
	var reader *history.Reader
	if err := req.readVisible(func(v *visible.View) error { reader = v.Reader(); return nil }); err != nil {
		return look, err
	}
	return reader.Open(req.ctx, id, via)
}

// currentLook returns the viewer's permission to see a contact's personal data without a further
// entry in the disclosure log. A registrar may see its own contacts. Staff with the support role
// may see a contact for which they have just given a reason.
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

// formerContact looks up the contact that had the id on the date in the parameter "at". If another
// contact has had the id since, it returns the former contact's ROID and its history.KeyToDisclose.
// Otherwise both are "".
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
