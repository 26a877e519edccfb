package core

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"unicode/utf8"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

const (
	// MaxImportedObjects bounds the objects of one import command, which keeps it to some
	// milliseconds of work.
	MaxImportedObjects = 50
	// maxImportedStatuses is above the number of statuses in RFC 5731. maxImportedPeriods is above
	// the number of grace periods that can overlap.
	maxImportedStatuses = 20
	maxImportedPeriods  = 16
	// maxDiscloseFields is the number of fields in RFC 5733 section 2.9.
	maxDiscloseFields = 9
	// MaxPostalCodeChars and maxTableIDChars are the limits of the schemas of RFC 5733 and RFC
	// 9022.
	MaxPostalCodeChars = 16
	maxTableIDChars    = 64
	// unusedID is a placeholder. The checks of create commands are reused for imported objects,
	// which carry their ids in other fields.
	unusedID = "unused"
)

// ValidateImported checks the shape of one imported object. A sender uses it to leave out the
// objects that would cause a whole command to be refused.
func ValidateImported(o *fsmpb.ImportedObject) error {
	k := &Checker{}
	k.importedObject(o)
	return k.Err
}

func (k *Checker) objectImport(c *fsmpb.ObjectImport) {
	k.Require(k.Reason != "", "reason", "", "an import needs a reason, which the history keeps")
	k.Count("objects", len(c.GetObjects()), MaxImportedObjects)
	k.TimeInRange("as_of", c.GetSource().GetAsOfMs())
	for i, o := range c.GetObjects() {
		if c.GetSource() != nil && k.Err == nil && o.GetKind() != uint32(registry.KindReservedName) {
			isSame := func(other *fsmpb.ImportedObject) bool {
				return other.GetKind() == o.GetKind() && other.GetKey() == o.GetKey()
			}
			k.Require(!slices.ContainsFunc(c.GetObjects()[:i], isSame), "objects", o.GetKey(), "a command has each object once")
		}
		k.importedObject(o)
		k.Require(c.GetSource() == nil || o.GetChargedYears() == 0, "charged", "", "a following TLD charges nothing")
		k.Require(c.GetSource() != nil || !isOnlyName(o), "objects", "", "only an import into a following TLD deletes objects or reserves names")
	}
}

func (k *Checker) importedObject(o *fsmpb.ImportedObject) {
	k.lines("id", o.GetKey(), o.GetRoid())
	if isOnlyName(o) {
		k.importedName(o)
		return
	}
	k.importedVerification(o)
	k.lines("email", o.GetStandInEmail())
	t := o.GetTransfer()
	for _, id := range []string{o.GetSponsor(), o.GetCreator(), o.GetUpdater(), t.GetRequester(), t.GetLosing()} {
		if id != "" {
			_, err := registry.ParseRegistrarID(id)
			k.Err = cmp.Or(k.Err, err)
		}
	}
	for _, ms := range []int64{
		o.GetCreatedAtMs(), o.GetUpdatedAtMs(), o.GetTransferredAtMs(), o.GetExpiresAtMs(), o.GetExpiryGraceEndsAtMs(), o.GetRestoreRequestedAtMs(),
		o.GetPausedAtMs(),
		o.GetRedemptionEndsAtMs(), t.GetRequestedAtMs(), t.GetActAtMs(), t.GetExpiresAtMs(),
	} {
		k.TimeInRange("date", ms)
	}
	k.Count("statuses", len(o.GetStatuses()), maxImportedStatuses)
	k.lines("statuses", o.GetStatuses()...)
	k.Require(t == nil || (t.GetStatus() >= uint32(registry.TransferPending) && t.GetStatus() <= uint32(registry.TransferServerCancelled) &&
		t.GetRequester() != "" && t.GetRequestedAtMs() != 0 && t.GetActAtMs() != 0), "transfer", "", "a transfer has a status, a requester and its two dates")
	k.Require(o.GetSponsor() != "" || o.GetKind() == uint32(registry.KindRegistrar), "sponsor", "", "an object has a registrar")
	switch o.GetKind() {
	case uint32(registry.KindRegistrar):
		c := o.GetRegistrar()
		k.lines("name", c.GetName(), c.GetEmail(), c.GetUrl(), c.GetPublic().GetCity(), c.GetPublic().GetStateProvince())
		k.lines("street", strings.Split(c.GetPublic().GetStreet(), "\n")...)
		k.chars("postal_code", c.GetPublic().GetPostalCode(), MaxPostalCodeChars)
		k.registrarCreate(&fsmpb.RegistrarCreate{Id: o.GetKey(), Roid: unusedID, Currency: c.GetCurrency(), Tlds: c.GetTlds(), Public: c.GetPublic()})
	case uint32(registry.KindContact):
		k.Require(o.GetKey() != "", "id", "", "a contact has an id")
		k.Require(t.GetExpiresAtMs() == 0, "transfer_expires_at", "", "a contact does not expire")
		k.importedContact(o.GetContact())
	case uint32(registry.KindHost):
		k.hostCreate(&fsmpb.HostCreate{Name: o.GetKey(), Roid: unusedID, Addresses: o.GetHost().GetAddresses(), Ttls: o.GetHost().GetTtls()})
		if o.GetFormerName() != "" {
			k.Name("former_name", o.GetFormerName())
		}
	case uint32(registry.KindDomain):
		k.importedDomain(o)
	default:
		k.Require(false, "kind", "", "registrars, contacts, hosts and domains can be imported")
	}
}

// lines refuses texts that are too long or have control characters. Imported texts did not come
// through EPP, whose schemas otherwise keep line breaks out of what WHOIS shows.
func (k *Checker) lines(field string, texts ...string) {
	for _, s := range texts {
		k.chars(field, s, MaxTextChars)
		k.Require(!strings.ContainsFunc(s, func(c rune) bool { return c < ' ' }), field, "", "the text has a control character")
	}
}

// chars refuses a text of more than limit characters, which would violate the schema in every later
// escrow deposit.
func (k *Checker) chars(field, text string, limit int) {
	if utf8.RuneCountInString(text) > limit {
		k.fail(registry.CodeParameterSyntax, field, "", "the text is longer than %d characters", limit)
	}
}

func (k *Checker) importedContact(c *fsmpb.ContactCreate) {
	k.contactCreate(&fsmpb.ContactCreate{Id: unusedID, Roid: unusedID, Postal: c.GetPostal(), Voice: c.GetVoice(), Fax: c.GetFax(), Email: c.GetEmail()})
	k.lines("email", c.GetEmail(), c.GetAdditionalEmail().GetAddress())
	k.contactIdentity(c.GetKind(), c.GetIdentity())
	for _, phone := range []*fsmpb.Phone{c.GetVoice(), c.GetFax()} {
		k.lines("voice", phone.GetExtension())
		k.Require(phone.GetNumber() == "" || registry.IsPhoneNumber(phone.GetNumber()), "voice", phone.GetNumber(),
			"a telephone number is +, country code, dot, number")
	}
	for _, p := range c.GetPostal() {
		k.lines("postalInfo", p.GetName(), p.GetOrganization(), p.GetCity(), p.GetStateProvince(), p.GetPostalCode())
		k.chars("postal_code", p.GetPostalCode(), MaxPostalCodeChars)
		k.lines("street", p.GetStreet()...)
		k.Require(p.GetCountryCode() != "", "cc", "", "an address has a country code")
	}
	k.Count("disclose", len(c.GetDisclose().GetFields()), maxDiscloseFields)
	for _, field := range c.GetDisclose().GetFields() {
		known := []string{"name.int", "name.loc", "org.int", "org.loc", "addr.int", "addr.loc", "voice", "fax", "email"}
		k.Require(slices.Contains(known, field), "disclose", field, "no such field can be disclosed (RFC 5733 section 2.9)")
	}
}

func (k *Checker) importedDomain(o *fsmpb.ImportedObject) {
	c := o.GetDomain()
	k.domainCreate(&fsmpb.DomainCreate{
		Name: o.GetKey(), Roid: unusedID, Registrant: c.GetRegistrant(), Contacts: c.GetContacts(), NameServers: c.GetNameServers(),
		HostAttributes: c.GetHostAttributes(), Ds: c.GetDs(), Keys: c.GetKeys(), Ttls: c.GetTtls(), IdnTable: c.GetIdnTable(),
	})
	k.importedPrices(o)
	isPlain := o.GetTransfer() == nil && len(o.GetPeriods()) == 0 &&
		!slices.ContainsFunc(o.GetStatuses(), func(s string) bool { return s != string(registry.StatusClientHold) })
	k.Require(o.GetChargedYears() == 0 || (isPlain && o.GetChargedYears() <= policy.MaxTermYears),
		"charged", "", "only a plain name is charged, and for no more than the longest term")
	k.Require(o.GetVariantOrigin() == "" || IsImportableROID(o.GetVariantOrigin()), "variant_origin", o.GetVariantOrigin(),
		"want the ROID of the first name of the set of variants (RFC 5730 section 2.8)")
	k.chars("idn", c.GetIdnTable(), maxTableIDChars)
	k.Require(c.GetMaxSigLifeSeconds() <= math.MaxInt32, "max_sig_life_seconds", "", "the life of a signature has 31 bits (RFC 5910 section 6)")
	k.Require(o.GetExpiresAtMs() != 0, "expires_at", "", "a domain has a date of expiry")
	k.Require(len(c.GetDs()) == 0 || len(c.GetKeys()) == 0, "ds", "", "a domain has DS records or keys, not both (RFC 5910 section 4)")
	k.Count("grace", len(o.GetPeriods()), maxImportedPeriods)
	for _, p := range o.GetPeriods() {
		grace, phase := importedPeriod(p)
		k.Require(grace != 0 || phase != registry.PhaseNone, "grace", p.GetStatus(), "RFC 3915 has no such period")
		k.Require(p.GetEndsAtMs() != 0, "grace", p.GetStatus(), "a period has an end")
		k.TimeInRange("grace", p.GetEndsAtMs())
	}
}
