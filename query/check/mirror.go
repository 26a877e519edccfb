package check

import (
	"cadastre/registry"
	"cadastre/store"
)

// mirroredObjects checks the records of which hosts and contacts the source registry of a following
// TLD has. Each record must name an object that exists or existed here. A live TLD may have such
// records only while they are being removed.
func (o *objectCheck) mirroredObjects() {
	for _, tld := range o.tx.TLDs() {
		isExpected := tld.IsFollowing() || o.hasTask(store.TaskMirrored, tld.Name)
		for _, kind := range []registry.ObjectKind{registry.KindHost, registry.KindContact} {
			o.tx.EachMirrored(tld.Name, kind, "", func(name string, f store.Mirrored) bool {
				object := kind.String() + " " + name
				if !isExpected {
					o.problem(MissingReference, object, "it is recorded as part of the source of .%s, which follows no registry", tld.Name)
				} else if o.tx.LastVersionOf(f.ROID) == nil {
					o.problem(MissingReference, object, "the source of .%s has it as %s, and there never was such an object", tld.Name, f.ROID)
				}
				return o.next()
			})
		}
	}
}
