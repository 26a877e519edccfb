package console

import (
	"cadastre/query/history"
	"cadastre/registry"
	"cadastre/store"
)

// reader returns the viewer, who is of the staff, as somebody who reads personal data.
func (req *request) reader(tx *store.ReadTx) *history.Reader {
	return &history.Reader{Cluster: req.server.cfg.Cluster, Node: req.server.cfg.NodeID, Staff: req.Name, Level: tx.FeatureLevel()}
}

// texts returns what gives the viewer notes, reasons and references.
func (req *request) texts(tx *store.ReadTx) *history.Texts {
	if req.shownTexts == nil && req.isStaff() {
		if req.shownTexts = req.reader(tx).Texts(req.ctx); req.shownTexts != nil {
			req.shownTexts.HasFailed = req.isReadOnly
		}
	}
	return req.shownTexts
}

// text returns free text about the object of the page as the viewer may have it.
func (p *recordPage) text(text string) string {
	return p.v.texts(p.tx).Show(p.tx, p.r.Kind, p.r.Key, text)
}

// caseText returns free text about a case as the viewer may have it.
func (req *request) caseText(tx *store.ReadTx, c *store.CaseFile, text string) string {
	return req.texts(tx).Show(tx, registry.KindCase, c.ID, text)
}

// openContact records that the viewer reads a contact, and returns the look.
func (req *request) openContact(id registry.ContactID, via registry.Via) (look history.Look, err error) {
	var reader *history.Reader
	if err := req.view(func(tx *store.ReadTx) error { reader = req.reader(tx); return nil }); err != nil {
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
		registry.ViaStatus: "Read the contact", registry.ViaHistory: "Read its history", registry.ViaSearch: "Found it by name", registry.ViaExport: "Made a copy for the person",
		registry.ViaDeposit: "Took a deposit", registry.ViaBackup: "Took a backup", registry.ViaRequest: "Got an answer to a request",
		registry.ViaText: "Read a note or a reason",
	}[via]
}
