package core

import (
	"cmp"
	"strconv"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
)

// operatorROIDSuffix ends the ROIDs of objects that belong to no TLD.
const operatorROIDSuffix = "REG"

func (r *Context) registrarCreate(c *fsmpb.RegistrarCreate) (*fsmpb.Result, error) {
	id := registry.RegistrarID(c.GetId())
	if _, found := r.tx.Registrar(id); found {
		return nil, Refuse(registry.CodeObjectExists, "id", c.GetId(), "there is a registrar of this id")
	}
	if err := requireCurrency(&r.tx.ReadTx, r.level, c.GetCurrency()); err != nil {
		return nil, err
	}
	if err := r.requireWebAddress(c.GetUrl()); err != nil {
		return nil, err
	}
	tlds, err := r.RequireTLDs(c.GetTlds())
	if err != nil {
		return nil, err
	}
	if err := r.requireFirstAccount(c, tlds); err != nil {
		return nil, err
	}
	thin, err := r.RequireTLDs(c.GetThinTlds())
	if err != nil {
		return nil, err
	}
	roid, err := r.newROID(c.GetRoid(), operatorROIDSuffix)
	if err != nil {
		return nil, err
	}
	registrar := &registry.Registrar{
		ID: id, ROID: roid, Name: c.GetName(), Email: c.GetEmail(), URL: c.GetUrl(), IANAID: c.GetIanaId(),
		State: registry.RegistrarActive, PasswordHash: c.GetPasswordHash(), CertificateSHA256: withOwnFingerprints(c.GetCertificateSha256(), c.GetOwnCertificates()),
		TLDs: tlds, Currency: c.GetCurrency(), CreditLimit: c.GetCreditLimitMinor(), LowBalanceMinor: c.GetLowBalanceMinor(),
		Sources: changeSources(nil, c.GetSources(), nil), ThinTLDs: ChangeTLDs(nil, thin, nil), QueryRate: c.GetQueryRate(), TransformRate: c.GetTransformRate(),
		House: c.GetHouse(), CreatedAt: r.now, UpdatedAt: r.now,
	}
	if c.GetTesting() {
		registrar.State = registry.RegistrarTesting
	}
	describeIssuedCertificates(registrar, c.GetIssuedCertificates())
	if err := cmp.Or(r.requireOnlyHouse(registrar), r.describeOwnCertificates(registrar, c.GetOwnCertificates())); err != nil {
		return nil, err
	}
	changePublic(&registrar.Public, c.GetPublic())
	r.watchBalance(id, registrar.Currency)
	r.tx.PutRegistrar(registrar)
	if err := r.registrarChanged(registrar, &fsmpb.RegistrarUpdate{DepositMinor: new(c.GetOpeningDepositMinor())}); err != nil {
		return nil, err
	}
	result := OK()
	result.Roid, result.CreatedAtMs = string(roid), r.now.UnixMilli()
	return result, nil
}

// RequireTLDs checks that every name is a TLD served here.
func (r *Context) RequireTLDs(names []string) ([]registry.DomainName, error) {
	var tlds []registry.DomainName
	for _, name := range names {
		tld, err := r.RequireTLD(registry.DomainName(name))
		if err != nil {
			return nil, err
		}
		tlds = append(tlds, tld.Name)
	}
	return tlds, nil
}

func (r *Context) RequireTLD(name registry.DomainName) (*registry.TLD, error) {
	tld, found := r.tx.TLD(name)
	if !found {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "tld", string(name), "there is no such TLD here; see: cadastre tld list")
	}
	return tld, nil
}

// newROID completes the unique part that the accepting node chose.
func (r *Context) newROID(unique, suffix string) (registry.ROID, error) {
	roid := registry.ROID(unique + "-" + suffix)
	if _, _, taken := r.tx.ROID(roid); taken {
		return "", Refuse(registry.CodeConflict, "roid", string(roid), "the object identifier is taken; send the command again")
	}
	return roid, nil
}

// objectROID names an object of registrars. Its unique part is the place of the command in the
// log, which no other object can have and none need be looked for: the letter of the kind of
// object, index and place in base 36, an underscore between them. Zeros before the index keep it apart from imported ones.
func (r *Context) objectROID(letter, suffix string, paid *Paid) registry.ROID {
	at := r.tx.At()
	part := append(append(make([]byte, 0, 32), letter...), r.tx.ROIDZeros()...)
	part = strconv.AppendUint(part, at.Index, 36)
	part = strconv.AppendUint(append(part, '_'), uint64(at.InEntry), 36)
	if paid != nil { // one tick registers many names
		r.createdCount++
		part = strconv.AppendUint(append(part, '_'), r.createdCount, 36)
	}
	return registry.ROID(unicode15.Upper(string(part)) + "-" + suffix)
}

// requireWebAddress refuses an address that WHOIS and RDAP could not link to. It may lack its scheme.
func (r *Context) requireWebAddress(text string) error {
	if text == "" || !r.Has(registry.LevelWebAddress) {
		return nil
	}
	scheme, rest, hasScheme := strings.Cut(text, "://")
	if !hasScheme {
		scheme, rest = "https", text
	}
	host, _, _ := strings.Cut(rest, "/")
	if (scheme != "https" && scheme != "http") || !strings.Contains(host, ".") || strings.Contains(host, "@") || strings.ContainsAny(text, " \t\"<>") {
		return Refuse(registry.CodeParameterSyntax, "url", text, "a web address is written as https://www.example.com")
	}
	return nil
}
