package contactcopy

import (
	"slices"
	"strings"
	"time"

	"cadastre/query/history"
	"cadastre/registry"
	"cadastre/store"
)

// isSecretInquiry is isSecret for a record of somebody who looked data up, or is allowed to.
// Whatever they asked for, listing the record in the copy reveals that they were after this
// contact. A search may have been for any contact that it matches, so every secret case hides it.
func (g *gathering) isSecretInquiry(subject string, at time.Time) bool {
	if history.IsSearch(subject) && slices.ContainsFunc(g.secret, func(file *store.CaseFile) bool { return isBeforeEnd(file, at) }) {
		g.out.SecretRecords++
		return true
	}
	return g.isSecret(subject, "", at) || g.isSecret(string(g.id), "", at)
}

// isSecretLook is isSecret for an entry of the disclosure log. The answer to a data request is as
// secret as the request.
func (g *gathering) isSecretLook(d *registry.Disclosure) bool {
	if d.Via == registry.ViaRequest {
		return g.isSecret(d.Key, "", d.At)
	}
	return g.isSecretInquiry(d.Key, d.At)
}

// isSecretQuote is isSecret for a record that quotes the contact.
func (g *gathering) isSecretQuote(q *store.Quote) bool {
	if (q.Kind == store.QuoteDisclosure && !q.IsOfRequest) || q.Kind == store.QuoteGrant {
		return g.isSecretInquiry(q.Subject, q.At)
	}
	return g.isSecret(q.Subject, q.Case, q.At)
}

// isSecret reports whether a record could reveal a secret case, and if so counts it in
// SecretRecords. subject is the record's subject as staff typed it, and citedCase is the case that
// it cites, if any.
func (g *gathering) isSecret(subject, citedCase string, at time.Time) bool {
	subject, _ = history.HandleOfReverseSearch(subject)
	subjects := []string{subject}
	for _, roid := range []string{subject, strings.ToUpper(subject)} {
		if v := g.tx.LastVersionOf(registry.ROID(roid)); v != nil {
			subjects = append(subjects, v.Key)
		}
	}
	for _, file := range g.secret {
		if file.ID == citedCase || slices.ContainsFunc(subjects, func(s string) bool { return g.isOfCase(file, s, at) }) {
			g.out.SecretRecords++
			return true
		}
	}
	return false
}

// isOfCase reports whether the subject is the case, a name that it has or had, or a host below such a
// name. Until the case closes, the contacts of these names count too.
func (g *gathering) isOfCase(file *store.CaseFile, subject string, at time.Time) bool {
	for name := string(nameOf(subject)); name != ""; _, name, _ = strings.Cut(name, ".") {
		if g.tx.SecretCaseHadName(file.ID, registry.DomainName(name)) {
			return true
		}
	}
	return strings.EqualFold(file.ID, subject) || (isBeforeEnd(file, at) && g.tx.SecretCaseHadContact(file.ID, registry.ContactID(subject)))
}

func isBeforeEnd(file *store.CaseFile, at time.Time) bool {
	return file.ClosedAt.IsZero() || !at.After(file.ClosedAt)
}

// nameOf returns the domain name that a subject spells, or "" if it is none.
func nameOf(subject string) registry.DomainName {
	if name, err := registry.ParseDomainName(subject); err == nil {
		return name
	}
	name, _ := registry.ParseTypedName(strings.TrimSpace(subject)) // a subject need not be a name
	return name
}
