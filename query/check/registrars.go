package check

import "cadastre/registry"

// registrarRecords checks the registrars. In particular, there may be only one house registrar, for
// which staff give orders, and a certificate may log in as only one registrar.
func (o *objectCheck) registrarRecords() {
	house := registry.RegistrarID("")
	owners := map[string]registry.RegistrarID{}
	for _, r := range o.tx.Registrars() {
		object := "registrar " + string(r.ID)
		o.registrars[r.ID] = true
		for _, tld := range r.TLDs {
			o.requireTLD(object, tld)
		}
		if r.House {
			if house != "" {
				o.problem(WrongStatus, object, "it is the house registrar, and so is %s", house)
			}
			house = r.ID
		}
		for _, c := range r.IssuedCertificates {
			if len(r.CertificateSHA256) == 0 || !r.HasCertificate(c.SHA256) {
				o.problem(MissingReference, object, "it has the end of the certificate %x, which is not pinned", c.SHA256)
			}
		}
		for _, c := range r.OwnCertificates {
			if other := owners[string(c.SHA256)]; other != "" {
				o.problem(WrongIndex, object, "its own certificate %x is also that of %s", c.SHA256, other)
			}
			if len(r.CertificateSHA256) == 0 || !r.HasCertificate(c.SHA256) {
				o.problem(MissingReference, object, "its own certificate %x is not among those that are pinned", c.SHA256)
			}
			owners[string(c.SHA256)] = r.ID
		}
	}
}
