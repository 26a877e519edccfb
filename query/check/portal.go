package check

import "cadastre/registry"

// portal checks that the requests from the site for registrants can be acted on. Their names and
// contacts may be gone.
func (o *objectCheck) portal() {
	for _, state := range registry.RequestStates() {
		o.tx.EachPortalRequest(state, func(r *registry.PortalRequest) bool {
			if needsHolder := r.Kind == registry.RequestApplication && r.IsOpen(); needsHolder != (r.Holder != nil) {
				o.problem(MissingReference, "request "+r.ID, "an open application has the details of its holder, and no other request has any")
			}
			return o.next()
		})
	}
}
