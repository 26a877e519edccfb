package check

import (
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// registrarWaits checks that only a name which can wait for its registrar is noted as waiting.
func (o *objectCheck) registrarWaits() {
	o.tx.EachRegistrarWait(func(w store.RegistrarWait) bool {
		switch d, found := o.tx.Domain(w.Name); {
		case !found || d.Sponsor != w.Registrar:
			o.problem(MissingReference, domainObject(w.Name), "it is noted as waiting for %s, which does not have it", w.Registrar)
		case !core.MayAwaitRegistrar(d):
			o.problem(WrongStatus, domainObject(w.Name), "it is noted as waiting for its registrar, but is neither expired nor restorable")
		}
		return o.next()
	})
}

// checkWaitingName checks that a name which waits for its registrar will be woken. Otherwise it would stay for ever.
func (o *objectCheck) checkWaitingName(d *registry.Domain) {
	if d.WaitsForRegistrar && !o.tx.WillWake(d) {
		o.problem(WrongStatus, domainObject(d.Name), "it waits for its registrar, and nothing will end that wait")
	}
}
