package store

import (
	"net/netip"

	"google.golang.org/protobuf/encoding/protowire"

	"cadastre/registry"
)

// Registrar returns the registrar with the id.
func (tx *ReadTx) Registrar(id registry.RegistrarID) (*registry.Registrar, bool) {
	k := tableRegistrar.key().tail(string(id))
	value, ok := tx.get(k)
	if !ok {
		return nil, false
	}
	return decoded(tx, k, value, decodeRegistrar), true
}

// Registrars returns all registrars, by id.
func (tx *ReadTx) Registrars() []*registry.Registrar {
	return allRows(tx, tableRegistrar.key(), decodeRegistrar)
}

// RegistrarDirectory returns what all registrars are known by.
func (tx *ReadTx) RegistrarDirectory() *registry.Directory {
	read := func() *registry.Directory { return registry.NewDirectory(tx.Registrars()) }
	switch {
	case tx.cache != nil && !tx.staged.changes(tableRegistrar):
		if tx.cache.registrars == nil {
			tx.cache.registrars = read()
		}
		return tx.cache.registrars
	case tx.cache == nil && tx.registrars != nil:
		return viewList(tx.registrars, tableRegistrar.key(), read)
	default:
		return read()
	}
}

// PutRegistrar writes r with its history.
func (tx *Tx) PutRegistrar(r *registry.Registrar) {
	row := writeRow(r, registrarFields)
	tx.set(tableRegistrar.key().tail(string(r.ID)), row)
	tx.addHistory(registry.KindRegistrar, r.ROID, string(r.ID), row)
	tx.wakeWaits(r.ID)
}

func registrarFields(f *fields, r *registry.Registrar) {
	text(f, 1, &r.ID)
	text(f, 2, &r.ROID)
	text(f, 3, &r.Name)
	text(f, 4, &r.Email)
	text(f, 5, &r.URL)
	number(f, 6, &r.IANAID)
	number(f, 7, &r.State)
	text(f, 8, &r.PasswordHash)
	f.byteLists(9, &r.CertificateSHA256)
	texts(f, 10, &r.TLDs)
	text(f, 11, &r.Currency)
	f.signed(12, &r.CreditLimit)
	f.time(13, &r.CreatedAt)
	f.time(14, &r.UpdatedAt)
	f.signed(20, &r.LowBalanceMinor)
	messages(f, 840, &r.OtherAccounts, accountFields)
	optional(f, 841, &r.Billing, billingDetailsFields)
	f.networks(140, &r.Sources)
	texts(f, 141, &r.ThinTLDs)
	number(f, 142, &r.QueryRate)
	number(f, 143, &r.TransformRate)
	f.flag(144, &r.PinsCertificates)
	number(f, 145, &r.ChangeLimit)
	f.flag(590, &r.NoAutomation)
	f.flag(146, &r.AwaitsActivation)
	f.byteLists(147, &r.BarredCertificates)
	texts(f, 148, &r.LostAccessChanges)
	message(f, 170, &r.Public, !r.Public.IsZero(), registrarPublicFields)
	f.flag(950, &r.House)
	messages(f, 951, &r.OwnCertificates, pinnedCertificateFields)
	messages(f, 1840, &r.IssuedCertificates, pinnedCertificateFields)
	messages(f, 952, &r.PassedTests, passedTestFields)
}

func pinnedCertificateFields(f *fields, c *registry.PinnedCertificate) {
	f.bytes(1, &c.SHA256)
	text(f, 2, &c.Subject)
	f.time(3, &c.ExpiresAt)
}

func passedTestFields(f *fields, p *registry.PassedTest) {
	text(f, 1, &p.Operation)
	f.time(2, &p.At)
}

func (f *fields) networks(num protowire.Number, v *[]netip.Prefix) {
	if f.in == nil {
		for _, network := range *v {
			f.out.elem(num, []byte(network.String()))
		}
	}
	for f.has(num) {
		network, err := netip.ParsePrefix(f.in.str())
		if err != nil {
			f.in.unknown()
		}
		*v = append(*v, network)
		f.next()
	}
}

func decodeRegistrar(value []byte) *registry.Registrar {
	return readNew("registrar", value, registrarFields)
}

// registrarPublicFields are what everybody may know of a registrar.
func registrarPublicFields(f *fields, p *registry.RegistrarPublic) {
	texts(f, 1, &p.Street)
	text(f, 2, &p.City)
	text(f, 3, &p.StateProvince)
	text(f, 4, &p.PostalCode)
	text(f, 5, &p.CountryCode)
	text(f, 6, &p.Phone)
	text(f, 7, &p.Fax)
	text(f, 8, &p.AbuseEmail)
	text(f, 9, &p.AbusePhone)
	text(f, 10, &p.RDAPBaseURL)
	text(f, 11, &p.WHOISServer)
}
