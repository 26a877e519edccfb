package api

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// An ETag has two parts: one for the version of the object, and one for the content of the answer.
// The content also changes with derived data, such as a grace period or a balance. A cache has to
// notice such a change, but If-Match must not fail because of it, so If-Match compares only the
// first part.

func entityTag(version *fsmpb.Seen, content []byte) string {
	sum := sha256.Sum256(content)
	return fmt.Sprintf(`%s%x"`, versionPrefix(version), sum[:12])
}

func versionPrefix(version *fsmpb.Seen) string {
	if version == nil {
		return `"`
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%s %d %d", version.GetRoid(), version.GetIndex(), version.GetInEntry()))
	return fmt.Sprintf(`"%x-`, sum[:12])
}

func entityTags(r *http.Request, header string) []string {
	return strings.FieldsFunc(strings.Join(r.Header.Values(header), ","), func(r rune) bool { return r == ',' || r == ' ' })
}

// versionOf returns the present version of an object.
func versionOf(tx *store.ReadTx, roid registry.ROID) *fsmpb.Seen {
	version := &fsmpb.Seen{Roid: string(roid)}
	tx.HistoryBack(roid, func(last *store.Version) bool {
		version.Index = last.Index
		version.InEntry = last.InEntry
		return false
	})
	return version
}

// checkIfMatch compares If-Match with the object in the path. The command then carries that
// version, so that a change in between is noticed where the command is applied.
func (c *call) checkIfMatch() error {
	if len(c.r.Header.Values("If-Match")) == 0 {
		return nil
	}
	if c.route.subject == 0 {
		return invalid("If-Match", "this request changes no object that has an ETag")
	}
	return c.view(func(tx *store.ReadTx) error {
		tags := entityTags(c.r, "If-Match")
		roid := c.subjectROID(tx)
		// "*" asks only that the object exists, which every route with a subject requires anyway.
		if slices.Contains(tags, "*") {
			return nil
		}
		c.seen = versionOf(tx, roid)
		if roid == "" || !slices.ContainsFunc(tags, func(tag string) bool { return strings.HasPrefix(tag, versionPrefix(c.seen)) }) {
			return errChanged()
		}
		return nil
	})
}

func errChanged() error {
	return &Problem{Status: http.StatusPreconditionFailed, Code: "changed", Field: "If-Match", Detail: "the object is not as you have read it; read it again"}
}

// subjectROID returns the ROID of the object in the path, or "" if there is no such object.
func (c *call) subjectROID(tx *store.ReadTx) registry.ROID {
	id := c.r.PathValue("id")
	name, _ := registry.ParseTypedName(c.r.PathValue("name")) // If the path has a name, it was checked already.
	switch c.route.subject {
	case registry.KindDomain:
		if d, found := tx.Domain(name); found {
			return d.ROID
		}
	case registry.KindHost:
		if h, found := tx.Host(name); found {
			return h.ROID
		}
	case registry.KindContact:
		if contact, found := tx.Contact(registry.ContactID(id)); found {
			return contact.ROID
		}
	case registry.KindRegistrar:
		if r, found := tx.Registrar(registry.RegistrarID(id)); found {
			return r.ROID
		}
	case registry.KindCase:
		return store.CaseROID(id)
	}
	return ""
}
