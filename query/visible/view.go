// Package visible reads the records that not everybody may see, as one person may see them: cases,
// abuse reports, proposals, API tokens, webhooks, requests from the site for registrants, requests
// for data, launch applications, bank payments, messages, notes and reasons. The command line, the
// API and the console get these records only here, which test/archtest checks.
//
// A View leaves out what belongs to another registrar, lies outside the person's TLDs or is part of
// a hidden case. Whether the person's roles allow a call at all is decided where the call is
// admitted.
//
// A "look" is one reading of personal data by staff, which is recorded in the disclosure log. Free
// text comes as a Text, and only View.Read gives its words, after recording the look.
//
// Start with view.go.
package visible

import (
	"context"

	"cadastre/query/history"
	"cadastre/registry"
	"cadastre/store"
)

// Viewer is the person behind one call or page. It is not safe for concurrent use.
type Viewer struct {
	ctx     context.Context
	person  *registry.Person
	cluster history.Proposer
	node    string
	// texts remembers which looks the call has already recorded. It is nil until a text is read.
	texts *history.Texts
	// HasNoLeader is set if the cluster has no leader. Texts whose reading must be recorded are
	// then withheld at once, because the attempt to record would only time out.
	HasNoLeader bool
}

// NewViewer returns the viewer of a call that a node answers. Looks are recorded in cluster.
func NewViewer(ctx context.Context, person *registry.Person, cluster history.Proposer, node string) *Viewer {
	return &Viewer{ctx: ctx, person: person, cluster: cluster, node: node}
}

// View is the state as a viewer may see it. It is valid as long as its transaction.
type View struct {
	viewer *Viewer
	person *registry.Person
	tx     *store.ReadTx
	// mainContacts keeps the answers of mainContactOf, since a list may have a row for each of a
	// customer's many contacts.
	mainContacts map[registry.ROID]*registry.Contact
}

// In returns what the viewer sees of a state.
func (w *Viewer) In(tx *store.ReadTx) *View { return &View{viewer: w, person: w.person, tx: tx} }

// isStaff reports whether the viewer works for the registry and may read it.
func (v *View) isStaff() bool { return v.person.Registrar == "" && !v.person.IsOutsider() }

// seesAllTLDs reports whether the viewer is of the staff, with roles that are not limited to some TLDs.
func (v *View) seesAllTLDs() bool { return v.isStaff() && len(v.person.TLDs) == 0 }

// seesRegistrar reports whether the viewer is of the staff or of the registrar. An empty id stands
// for the registry itself.
func (v *View) seesRegistrar(id registry.RegistrarID) bool {
	return v.isStaff() || (id != "" && id == v.person.Registrar)
}

// seesAccount reports whether the viewer sees what a registrar has across all TLDs. An empty id
// stands for the registry itself.
func (v *View) seesAccount(id registry.RegistrarID) bool {
	return v.seesAllTLDs() || (id != "" && id == v.person.Registrar)
}

// Reader returns a history.Reader that records the viewer's looks at personal data. The viewer must
// be a member of staff.
func (v *View) Reader() *history.Reader {
	return &history.Reader{Cluster: v.viewer.cluster, Node: v.viewer.node, Staff: v.person.Name, Level: v.tx.FeatureLevel()}
}

// OpenContact records that staff read a contact, and returns the Look that gives access to its
// personal data. For a registrar nothing is recorded, and the Look gives access only to its own
// contacts. After an error the Look gives access to nothing.
func (v *View) OpenContact(id registry.ContactID, via registry.Via) (history.Look, error) {
	return v.OpenContactOf(id, "", via)
}

// OpenContactOf is like OpenContact, but roid says which of the contacts that have had the id is
// meant.
func (v *View) OpenContactOf(id registry.ContactID, roid registry.ROID, via registry.Via) (history.Look, error) {
	if v.person.Registrar != "" {
		return history.SponsorLook(v.person.Registrar), nil
	}
	key := history.KeyOfLook(v.tx, id, roid)
	look, err := v.Reader().OpenAs(v.viewer.ctx, id, key, via)
	if via == registry.ViaHistory { // the record of a look at the history covers the reasons and notes too
		v.texts().Opened(v.tx, id, key, look)
	}
	return look, err
}

func errNotFound(field, value, reason string) error {
	return &registry.Error{Code: registry.CodeObjectDoesNotExist, Field: field, Value: value, Reason: reason}
}
