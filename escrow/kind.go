package escrow

// kind is a kind of objects in a deposit, in the order in which they are written.
type kind uint8

const (
	kindDomain kind = iota
	kindHost
	kindContact
	kindRegistrar
	kindIDN
	kindNNDN
	kindEPPParams
	kindPolicy
	kindHeader
	kinds
)

// prefix is the prefix of the kind's element names.
func (k kind) prefix() string {
	return [kinds]string{"rdeDomain", "rdeHost", "rdeContact", "rdeRegistrar", "rdeIDN", "rdeNNDN", "rdeEppParams", "rdePolicy", "rdeHeader"}[k]
}

// element is the name of an object of the kind.
func (k kind) element() string {
	return [kinds]string{"domain", "host", "contact", "registrar", "idnTableRef", "NNDN", "eppParams", "policy", "header"}[k]
}

// keyElement returns the name of the element that holds an object's key, both in the object and in
// a deletion. It is "" for kinds that have no key.
func (k kind) keyElement() string {
	return [kinds]string{"name", "name", "id", "id", "id", "aName", "", "", ""}[k]
}

const namespaceStart = "urn:ietf:params:xml:ns:"

// uri is the namespace of the kind.
func (k kind) uri() string { return namespaceStart + k.prefix() + "-1.0" }
