package visible

import (
	"cadastre/query/holds"
	"cadastre/registry"
)

// ReadLostTime returns what a restore holds back of one registrar, or of all if id is empty. A registrar's people
// get only their own.
func (v *View) ReadLostTime(id registry.RegistrarID) *holds.LostTime {
	if own := v.viewer.person.Registrar; own != "" {
		id = own
	}
	return holds.ReadLostTime(v.tx, id)
}
