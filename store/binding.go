package store

import "cadastre/registry"

func bindingFields(f *fields, b *registry.Binding) {
	number(f, 1, &b.Kind)
	text(f, 2, &b.ID)
	text(f, 3, &b.ROID)
	number(f, 4, &b.Covers)
	f.bytes(5, &b.Digest)
}
