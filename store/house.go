package store

import "cadastre/registry"

// HouseRegistrar returns the registry's own registrar, if it has one.
func (tx *ReadTx) HouseRegistrar() (*registry.Registrar, bool) {
	house := tx.RegistrarDirectory().House
	return house, house != nil
}
