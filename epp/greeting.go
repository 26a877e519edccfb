package epp

import (
	"slices"
	"strings"

	"cadastre/epp/eppxml"
	"cadastre/store"
)

// language is the only language of messages.
const language = "en"

// protocolVersion is the only version of EPP (RFC 5730 section 2.4).
const protocolVersion = "1.0"

// objectURIs are the object services on offer.
var objectURIs = []string{eppxml.NSDomain, eppxml.NSHost, eppxml.NSContact, eppxml.NSOrg, eppxml.NSKeyRelay, eppxml.NSMaintenance}

// Services returns the namespaces of the objects and extensions that every greeting lists.
func Services() (objects, extensions []string) {
	return slices.Clone(objectURIs), standardExtensionURIs()
}

// isLanguage compares as RFC 5646 section 2.1.1 has it: without regard to case.
func isLanguage(lang string) bool { return strings.EqualFold(lang, language) }

// greeting returns a greeting frame (RFC 5730 section 2.4).
func (s *Server) greeting() []byte {
	isBounded := false
	_ = s.cfg.Viewer.View(func(tx *store.ReadTx) error { // a node that cannot read its state promises nothing
		periods := tx.Retention()
		isBounded = periods.IsBounded()
		return nil
	})
	return eppxml.AppendGreeting(nil, &eppxml.Greeting{
		KeepsIndefinitely: !isBounded,

		ServerID: s.cfg.ServerID,
		Date:     s.cfg.Now().UTC(),
		Versions: []string{protocolVersion},
		Langs:    []string{language},
		ObjURIs:  objectURIs,
		ExtURIs:  s.offeredExtensionURIs(),
	})
}
