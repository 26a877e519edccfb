package escrow

import (
	"slices"
	"strings"

	"cadastre/registry"
	"cadastre/registry/policy"
)

// ICANN's tests are told the TLD's data model, host model and IDN tables, and expect a deposit that
// agrees with all of them. This file makes the same checks, and takes those facts from the TLD's
// policy.

// isMaximum reports whether the TLD's policy requires a registrant for every domain.
func (v *verifier) isMaximum() bool {
	return v.TLD.Policy.DataModel == registry.DataModelThick && v.TLD.Policy.RegistrantRequired
}

// needsIANANumbers reports whether each registrar must have an IANA number. It need not if all
// recipients of the TLD get all registrars, as is usual for a ccTLD.
func (v *verifier) needsIANANumbers() bool {
	return v.TLD == nil || len(v.TLD.Policy.Escrow) == 0 ||
		slices.ContainsFunc(v.TLD.Policy.Escrow, func(r registry.EscrowRecipient) bool { return !r.AllRegistrars })
}

// csvURI is the namespace of the kind in the CSV model.
func (k kind) csvURI() string { return prefixNamespace("csv" + strings.TrimPrefix(k.prefix(), "rde")) }

func (v *verifier) isOnMenu(k kind) bool {
	return slices.Contains(v.menu, k.uri()) || slices.Contains(v.menu, k.csvURI())
}

// objectByPolicy checks one object of the contents against the TLD's policy.
func (v *verifier) objectByPolicy(e *element, what string) {
	switch e.space {
	case kindDomain.uri():
		if v.isMaximum() && v.Name.Type != Thin && e.one("registrant") == "" {
			v.find("DOMAIN_HAS_MISSING_REGISTRANT", "%s has no registrant", what)
		}
		for _, servers := range e.all("ns") {
			if v.TLD.Policy.HostAttributes && len(servers.all("hostObj")) > 0 {
				v.find("DOMAIN_HAS_UNEXPECTED_HOST_OBJECTS", "%s has host objects", what)
			}
			if !v.TLD.Policy.HostAttributes && len(servers.all("hostAttr")) > 0 {
				v.find("DOMAIN_HAS_UNEXPECTED_HOST_ATTRIBUTES", "%s has host attributes", what)
			}
		}
	case kindHost.uri():
		if strings.HasSuffix(e.one("name"), "."+string(v.TLD.Name)) && e.one("addr") == "" {
			v.find("HOST_HAS_MISSING_IP_ADDRESS", "%s lies in the TLD and has no address", what)
		}
	case kindIDN.uri():
		v.table(e.attribute("id"))
	case kindEPPParams.uri():
		v.services(e)
	}
}

func (v *verifier) offeredTables() []string {
	set, err := policy.IDNOutline(&v.TLD.Policy)
	if err != nil {
		v.err = err
		return nil
	}
	return set.Tags()
}

func (v *verifier) table(tag string) {
	if slices.Contains(v.offeredTables(), tag) {
		v.tables[tag] = true
	} else {
		v.find("IDN_OBJECT_UNEXPECTED", "the TLD does not offer the table %q", tag)
	}
}

// services checks the EPP parameters.
func (v *verifier) services(e *element) {
	objects := []string{"domain"}
	if !v.TLD.Policy.HostAttributes {
		objects = append(objects, "host")
	}
	if v.TLD.Policy.DataModel != registry.DataModelThin {
		objects = append(objects, "contact")
	}
	v.namespaces("OBJURI", e.all("objURI"), objects...)
	v.namespaces("EXTURI", e.within("svcExtension"), "secDNS", "rgp")
}

func (v *verifier) namespaces(code string, offered []*element, needed ...string) {
	for _, prefix := range needed {
		if !slices.ContainsFunc(offered, func(uri *element) bool { return uri.text == prefixNamespace(prefix) }) {
			v.find("EPP_PARAMS_MISSING_"+code, "the EPP parameters lack %s", prefixNamespace(prefix))
		}
	}
	for _, uri := range offered {
		if !strings.HasPrefix(uri.text, namespaceStart) {
			v.find("EPP_PARAMS_UNEXPECTED_"+code, "%q is no namespace of the IETF: it passes only if IANA lists the extension", uri.text)
		}
	}
}

// checkKindsByPolicy checks that the deposit has the kinds of objects that the TLD has, and no
// others.
func (v *verifier) checkKindsByPolicy() {
	p := &v.TLD.Policy
	isThick := v.Name.Type != Thin
	isFull := v.report.Type == "FULL"
	if v.report.TLD != string(v.TLD.Name) {
		v.find("INVALID_FILENAME", "the deposit is of .%s, the policy of .%s", v.report.TLD, v.TLD.Name)
	}
	wanted := map[kind]bool{
		kindDomain: true, kindRegistrar: true, kindEPPParams: isThick, kindHost: isThick && !p.HostAttributes,
		kindContact: isThick && p.DataModel != registry.DataModelThin, kindIDN: isThick && len(v.offeredTables()) > 0,
	}
	for k := range kinds {
		switch isWanted, matters := wanted[k]; {
		case isWanted && !v.isOnMenu(k):
			v.find("MISSING_OBJECT_URI", "the menu lacks %s", k.uri())
		case matters && !isWanted && v.isOnMenu(k):
			v.find("UNEXPECTED_OBJECT_URI", "the menu has %s, of which the TLD has none", k.uri())
		case isWanted && k <= kindRegistrar && v.counted[k.uri()]+v.counted[k.csvURI()] == 0:
			v.find(strings.ToUpper(k.element())+"_OBJECT_MISSING", "there is no %s", k.element())
		}
	}
	if !isThick || !isFull {
		return
	}
	for _, tag := range v.offeredTables() {
		if !v.tables[tag] && v.isOnMenu(kindIDN) {
			v.find("IDN_OBJECT_MISSING", "the table %s of the TLD is not there", tag)
		}
	}
	switch {
	case !v.isMaximum() || !slices.Contains(v.menu, kindDomain.uri()):
	case v.report.Objects[kindPolicy.uri()] == 0:
		v.find("POLICY_OBJECT_MISSING", "no policy object says that domains have a registrant")
	case !slices.Contains(v.policies, "registrant"):
		v.find("POLICY_OBJECT_MISSING_OBJECTS", "none of the policy objects is about the registrant")
	}
}

// registrantColumn checks that a table of domains in the CSV model says of the registrant what the
// policy says.
func (v *verifier) registrantColumn(table *element) {
	required := ""
	for _, fields := range table.all("fields") {
		for _, field := range fields.all("fRegistrant") {
			required = field.attribute("isRequired")
		}
	}
	switch isRequired := required == "true" || required == "1"; {
	case isRequired == v.isMaximum():
	case isRequired:
		v.find("ISREQUIRED_ATTRIBUTE_IS_TRUE", "fRegistrant is required, and the TLD has domains without")
	case required == "":
		v.find("ISREQUIRED_ATTRIBUTE_IS_ABSENT", "fRegistrant does not say that it is required")
	default:
		v.find("ISREQUIRED_ATTRIBUTE_IS_FALSE", "fRegistrant says that it is not required")
	}
}
