package check

import (
	"cadastre/fsm/core"
	"cadastre/store"
)

// registrarWaits checks that only a name which can wait for its registrar is noted as waiting.
func (o *objectCheck) registrarWaits() {
	o.tx.EachRegistrarWait(func(w store.RegistrarWait) bool {
		switch d, found := o.tx.Domain(w.Name); {
		case !found || d.Sponsor != w.Registrar:
			o.problem(MissingReference, domainObject(w.Name), "it is noted as waiting for %s, which does not have it", w.Registrar)
		case !core.MayAwaitRegistrar(d):
			o.problem(WrongStatus, domainObject(w.Name), "it is noted as waiting for its registrar, but is neither expired nor in its redemption period")
		}
		return o.next()
	})
}
