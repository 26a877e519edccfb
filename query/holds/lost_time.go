package holds

import (
	"cmp"
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

// LostTime is what a restore of an older copy holds because of what the newest copy knew.
type LostTime struct {
	Registrars []HeldRegistrar `json:"registrars" doc:"The registrars that cannot log in until staff admit them."`
	Sales      []LostSale      `json:"sales" doc:"The names that only the registrar that sold them can register, by registrar and name."`
}

// HeldRegistrar is a registrar whose access has changed in the lost time.
type HeldRegistrar struct {
	Registrar string   `json:"registrar"`
	Changes   []string `json:"changes" doc:"What changed: disabled, suspended, state, password, certificates, networks, people or accreditation."`
}

// LostSale is a name that was sold in the lost time.
type LostSale struct {
	Name      string `json:"name"`
	Registrar string `json:"registrar"`
}

// ReadLostTime returns what is held of one registrar or, for "", of all.
func ReadLostTime(tx *store.ReadTx, only registry.RegistrarID) *LostTime {
	out := &LostTime{Registrars: []HeldRegistrar{}, Sales: []LostSale{}}
	for _, r := range tx.Registrars() {
		if !r.IsAccessHeld() || (only != "" && r.ID != only) {
			continue
		}
		held := HeldRegistrar{Registrar: string(r.ID)}
		for _, change := range r.LostAccessChanges {
			held.Changes = append(held.Changes, string(change))
		}
		out.Registrars = append(out.Registrars, held)
	}
	for _, sale := range tx.LostSales() {
		if only == "" || sale.Registrar == only {
			out.Sales = append(out.Sales, LostSale{Name: string(sale.Name), Registrar: string(sale.Registrar)})
		}
	}
	slices.SortFunc(out.Sales, func(a, b LostSale) int {
		return cmp.Or(cmp.Compare(a.Registrar, b.Registrar), cmp.Compare(a.Name, b.Name))
	})
	return out
}

// DescribeChanges says in words what has happened to the registrar in the lost time.
func (h HeldRegistrar) DescribeChanges() (sentences []string) {
	words := map[registry.AccessChange]string{
		registry.AccessDisabled:      "It was disabled.",
		registry.AccessSuspended:     "It was suspended.",
		registry.AccessState:         "Its state changed.",
		registry.AccessPassword:      "Its password changed.",
		registry.AccessCertificates:  "Its certificates changed.",
		registry.AccessNetworks:      "Its networks changed.",
		registry.AccessPeople:        "Its people or their logins changed, or an API token was ended.",
		registry.AccessAccreditation: "It lost an accreditation.",
	}
	for _, change := range h.Changes {
		sentences = append(sentences, words[registry.AccessChange(change)])
	}
	return sentences
}
