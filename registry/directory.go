package registry

import (
	"slices"
	"strconv"
	"strings"

	"cadastre/registry/idn/unicode15"
)

// Directory finds registrars by the handles and names under which RDAP and WHOIS know them. It is
// built from all registrars, because whether an IANA number or an id is unique depends on the
// others.
type Directory struct {
	// ByName and ByHandle have every registrar, sorted by its place in the results of a search.
	ByName, ByHandle []DirectoryEntry
	// House is the house registrar, nil if there is none.
	House *Registrar
	// OwnCertificates maps the fingerprints of the registrars' own certificates to the registrars.
	OwnCertificates map[string]RegistrarID

	handles  map[RegistrarID]string
	byHandle map[string]*Registrar
	byID     map[RegistrarID]*Registrar
	byName   map[string]*Registrar // by folded name; of several with one name, the first by id
	ofNumber map[uint32][]RegistrarID
}

// DirectoryEntry is a registrar with Place, the key by which search results are sorted.
type DirectoryEntry struct {
	Place     string
	Registrar *Registrar
}

// NewDirectory makes a directory of all registrars. They must be sorted by id, and must not be
// changed afterwards.
func NewDirectory(all []*Registrar) *Directory {
	d := &Directory{
		handles: map[RegistrarID]string{}, byHandle: map[string]*Registrar{}, byID: map[RegistrarID]*Registrar{}, byName: map[string]*Registrar{},
		ofNumber: map[uint32][]RegistrarID{}, OwnCertificates: map[string]RegistrarID{},
	}
	roids := map[string]RegistrarID{}
	for _, r := range all {
		d.byID[r.ID] = r
		roids[string(r.ROID)] = r.ID
		if r.House {
			d.House = r
		}
		for _, c := range r.OwnCertificates {
			d.OwnCertificates[string(c.SHA256)] = r.ID
		}
		if r.IANAID != 0 {
			d.ofNumber[r.IANAID] = append(d.ofNumber[r.IANAID], r.ID)
		}
		if name := FoldName(r.Name); d.byName[name] == nil {
			d.byName[name] = r
		}
	}
	for _, r := range all {
		handle := string(r.ID)
		switch other, isROID := roids[handle]; {
		case len(d.ofNumber[r.IANAID]) == 1: // the number is unique; ofNumber has no entry for 0
			handle = formatNumber(r.IANAID)
		case (isROID && other != r.ID) || len(d.ofNumber[numberOf(handle)]) > 0:
			handle = string(r.ROID)
		}
		d.handles[r.ID] = handle
		d.byHandle[handle] = r
		d.ByName = append(d.ByName, DirectoryEntry{FoldName(r.Name) + "\x00\x00" + handle, r})
		d.ByHandle = append(d.ByHandle, DirectoryEntry{unicode15.Lower(handle) + "\x00", r})
	}
	for _, list := range [][]DirectoryEntry{d.ByName, d.ByHandle} {
		slices.SortStableFunc(list, func(a, b DirectoryEntry) int { return strings.Compare(a.Place, b.Place) })
	}
	return d
}

// Handle returns the text that names the registrar and no other. That is its IANA number, or its id
// if it has no number or shares the number. If the id is the IANA number or the ROID of a
// registrar, the handle is the ROID instead.
func (d *Directory) Handle(id RegistrarID) string {
	if handle, found := d.handles[id]; found {
		return handle
	}
	return string(id)
}

// Find returns the registrar with the handle, or else with the id.
func (d *Directory) Find(text string) (*Registrar, bool) {
	if r := d.byHandle[text]; r != nil {
		return r, true
	}
	if len(d.ofNumber[numberOf(text)]) > 0 { // several registrars share this IANA number
		return nil, false
	}
	r, found := d.byID[RegistrarID(text)]
	return r, found
}

// Named returns the registrar with the name, ignoring case. If there are several, it returns the
// first by id.
func (d *Directory) Named(name string) (*Registrar, bool) {
	r := d.byName[FoldName(name)]
	return r, r != nil
}

// Sharing returns the handles of the registrars that share the IANA number. It returns nil unless
// several have the number.
func (d *Directory) Sharing(number string) (handles []string) {
	if sharing := d.ofNumber[numberOf(number)]; len(sharing) > 1 {
		for _, id := range sharing {
			handles = append(handles, d.handles[id])
		}
	}
	return handles
}

// numberOf returns the IANA number that the text stands for, 0 if it is none.
func numberOf(text string) uint32 {
	number, err := strconv.ParseUint(text, 10, 32)
	if err != nil || formatNumber(uint32(number)) != text {
		return 0
	}
	return uint32(number)
}

func formatNumber(number uint32) string { return strconv.FormatUint(uint64(number), 10) }
