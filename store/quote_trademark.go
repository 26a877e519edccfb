package store

import (
	"strings"

	"cadastre/registry"
)

// markContent removes the mark of an application if it has a personal value. The id of the signed
// mark stays with the application.
func (s *search) markContent(k key, value []byte) {
	a, found := s.tx.Application(string(k[1:]))
	if !found {
		return
	}
	r := s.redaction()
	document := readValue("mark", value, markContentFields).Document
	r.Document(&document)
	if s.takes(r, Quote{Kind: QuoteApplication, Subject: string(a.Domain.Name), At: a.Domain.CreatedAt, By: string(a.Domain.Sponsor)}, s.about(a.ID)) {
		s.write.del(k)
	}
}

// markOf calls markContent for the mark of an application, if the application has a mark.
func (s *search) markOf(application string) {
	k := tableMarkContent.key().tail(application)
	if value, found := s.tx.get(k); found {
		s.markContent(k, value)
	}
}

// quotesInXML reports whether a document has a personal value, also behind character references.
func (r *Redaction) quotesInXML(document string) bool {
	plain := withoutEntities(document)
	return r.values.Redact(document) != document || r.values.Redact(plain) != plain
}

// withoutEntities undoes what the codec of EPP escapes in the text of a mark.
func withoutEntities(document string) string {
	return strings.NewReplacer("&amp;", "&", "&lt;", "<", "&gt;", ">", "&quot;", `"`, "&apos;", "'").Replace(document)
}

// notices redacts the ids of claims notices. The ids of the Trademark Clearinghouse are numbers and
// stay, but the ids of other validators are free text.
func (r *Redaction) notices(d *registry.Domain) {
	for i := range d.ClaimsNotices {
		if n := &d.ClaimsNotices[i]; !n.IsOfClearinghouse() {
			r.Whole(&n.ID)
			r.Whole(&n.ValidatorID)
		}
	}
}

// noticesOf redacts the claims notices and the waiting command of a registered domain. The domain's
// versions are searched separately.
func (s *search) noticesOf(name string, roid registry.ROID) {
	d, found := s.tx.Domain(registry.DomainName(name))
	if !found || d.ROID != roid {
		return
	}
	r := s.redaction()
	r.notices(d)
	r.waitingCommand(d)
	if s.takes(r, Quote{Kind: QuoteApplication, Subject: name, At: d.CreatedAt, By: string(d.Sponsor)}, func() bool { return true }) {
		s.write.set(tableDomain.key().tail(name), encodeDomain(d))
	}
}
