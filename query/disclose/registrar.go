package disclose

import (
	"net/url"
	"strings"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// Registrar is a registrar as everybody sees it.
type Registrar struct {
	ID registry.RegistrarID
	// Handle is what names the registrar and no other: its IANA number, unless it has none or shares it.
	Handle string
	Name   string
	Email  string
	// URL is its web address, "" for none.
	URL       string
	IANAID    uint32
	Public    registry.RegistrarPublic
	CreatedAt time.Time
	UpdatedAt time.Time
}

// RegistrarOf returns the registrar of the id. One that sponsors objects is always there.
func RegistrarOf(tx *store.ReadTx, id registry.RegistrarID) (*Registrar, bool) {
	r, found := tx.Registrar(id)
	if !found {
		return nil, false
	}
	return registrarOf(tx, r), true
}

// RegistrarKnownAs returns the registrar with the handle or the id.
func RegistrarKnownAs(tx *store.ReadTx, text string) (*Registrar, bool) {
	r, found := tx.RegistrarDirectory().Find(text)
	if !found {
		return nil, false
	}
	return registrarOf(tx, r), true
}

// RegistrarNamed returns the registrar of the name, in any case.
func RegistrarNamed(tx *store.ReadTx, name string) (*Registrar, bool) {
	r, found := tx.RegistrarDirectory().Named(name)
	if !found {
		return nil, false
	}
	return registrarOf(tx, r), true
}

func registrarOf(tx *store.ReadTx, r *registry.Registrar) *Registrar {
	return &Registrar{
		ID: r.ID, Handle: tx.RegistrarDirectory().Handle(r.ID), Name: r.Name, Email: r.Email, URL: WebAddress(r.URL), IANAID: r.IANAID, Public: r.Public,
		CreatedAt: r.CreatedAt, UpdatedAt: r.UpdatedAt,
	}
}

// WebAddress completes an address as people write it, www.acme.test, to one that leads there, and returns "" for what is none.
func WebAddress(text string) string {
	text = strings.TrimSpace(text)
	if text == "" {
		return ""
	}
	if !strings.Contains(text, "://") {
		text = "https://" + text
	}
	at, err := url.Parse(text)
	if err != nil || (at.Scheme != "https" && at.Scheme != "http") || at.User != nil ||
		!strings.Contains(at.Host, ".") || strings.ContainsAny(text, " \t\r\n\"<>") {
		return ""
	}
	return text
}

// sponsorOf returns the registrar of the id, or one with only that id if its record is gone.
func sponsorOf(tx *store.ReadTx, id registry.RegistrarID) *Registrar {
	if r, found := RegistrarOf(tx, id); found {
		return r
	}
	return &Registrar{ID: id, Handle: string(id), Name: string(id)}
}
