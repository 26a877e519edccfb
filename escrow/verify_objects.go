package escrow

import (
	"cmp"
	"fmt"
	"net/mail"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/language"
)

// object checks one element of the deposit's contents.
func (v *verifier) object(e *element) {
	if isCSV(e.space) {
		v.csv(e, false)
		return
	}
	if e.space != kindHeader.uri() {
		v.report.Objects[e.space]++
	}
	what := v.describe(e)
	if !v.checkShape(e, what) {
		return
	}
	if e.name == "delete" || e.space == prefixNamespace("rde") {
		v.find("SCHEMA_VALIDATION_ERROR", "<%s> has no place among the contents", e.name)
		return
	}
	v.meaning(e, what)
}

// meaning checks the values and references of an object, in either the XML or the CSV model.
func (v *verifier) meaning(e *element, what string) {
	if v.TLD != nil {
		v.objectByPolicy(e, what)
	}
	switch e.space {
	case kindHeader.uri():
		v.header(e)
	case kindDomain.uri():
		v.domain(e, what)
	case kindHost.uri():
		v.host(e, what)
	case kindContact.uri():
		v.contact(e, what)
	case kindRegistrar.uri():
		v.registrar(e, what)
	case kindIDN.uri():
		v.define("table", e.attribute("id"), "IDN_OBJECT_INVALID")
		for _, child := range e.children {
			if page, err := url.Parse(child.text); err != nil || page.Scheme == "" {
				v.find("IDN_OBJECT_INVALID", "%s has the address %q", what, child.text)
			}
		}
	case kindNNDN.uri():
		v.define("name", e.one("aName"), "NNDN_HAS_NON_UNIQUE_NAME")
		v.refer("table", e.one("idnTableId"), "IDN_OBJECT_MISSING", what)
	case kindPolicy.uri():
		if strings.HasSuffix(e.attribute("scope"), "/rdeDomain:domain") {
			_, name, _ := strings.Cut(e.attribute("element"), ":")
			v.policies = append(v.policies, name)
		}
	}
}

// describe returns a readable name for an object.
func (v *verifier) describe(e *element) string {
	for _, name := range []string{"name", "id", "aName"} {
		if text := e.one(name); (text != "" && e.space != kindRegistrar.uri()) || (name == "id" && text != "") {
			return e.name + " " + text
		}
	}
	return strings.TrimSpace(e.name + " " + e.attribute("id"))
}

func (v *verifier) domain(e *element, what string) {
	name := e.one("name")
	if tld := cmp.Or(string(v.Name.TLD), v.report.TLD); !isDomainName(name) || (tld != "" && !strings.HasSuffix(name, "."+tld)) {
		v.find("DOMAIN_HAS_INVALID_NAME", "%s is not a domain name of the TLD", what)
	}
	v.define("name", name, "DOMAIN_HAS_NON_UNIQUE_NAME")
	v.roid(e, what, "DOMAIN")
	seen := map[string]bool{}
	for _, child := range e.children {
		if !seen[child.name] {
			v.having[child.name]++
		}
		seen[child.name] = true
	}
	v.refer("contact", e.one("registrant"), "DOMAIN_HAS_INVALID_REGISTRANT", what)
	for _, contact := range e.all("contact") {
		v.refer("contact", contact.text, "DOMAIN_HAS_MISSING_CONTACT", what)
	}
	for _, servers := range e.all("ns") {
		for _, host := range servers.all("hostObj") {
			v.refer("host", host.text, "DOMAIN_HAS_MISSING_NAMESERVER", what)
		}
	}
	v.refer("table", e.one("idnTableId"), "IDN_OBJECT_MISSING", what)
	v.registrars(e, what, "DOMAIN_HAS_INVALID_")
	isLeaving := slices.ContainsFunc(e.all("status"), func(s *element) bool { return s.attribute("s") == "pendingDelete" })
	for _, date := range []string{"crDate", "exDate"} {
		if e.one(date) == "" {
			v.find("DOMAIN_HAS_MISSING_"+strings.ToUpper(date), "%s has no <%s>", what, date)
			continue
		}
		code := "DOMAIN_HAS_INVALID_" + strings.ToUpper(date)
		at := v.checkDate(code, what, e.one(date))
		if date == "crDate" && at.After(v.report.Watermark) {
			v.find(code, "%s was made after the watermark", what)
		}
		if date == "exDate" && at.Before(v.report.Watermark) && !isLeaving {
			v.find(code, "%s expired before the watermark", what)
		}
	}
}

func (v *verifier) host(e *element, what string) {
	if !isDomainName(e.one("name")) {
		v.find("HOST_HAS_INVALID_NAME", "%s is not a domain name", what)
	}
	v.define("host", e.one("name"), "HOST_HAS_NON_UNIQUE_NAME")
	v.roid(e, what, "HOST")
	for _, addr := range e.all("addr") {
		if ip, err := netip.ParseAddr(addr.text); err != nil || ip.Is6() != (addr.attribute("ip") == "v6") {
			v.find("HOST_HAS_INVALID_IP_ADDRESS", "%s has the address %q", what, addr.text)
		}
	}
	v.registrars(e, what, "HOST_HAS_INVALID_")
}

func (v *verifier) contact(e *element, what string) {
	v.define("contact", e.one("id"), "CONTACT_HAS_NON_UNIQUE_ID")
	v.roid(e, what, "CONTACT")
	forms := e.all("postalInfo")
	for i, form := range forms {
		if i > 0 && form.attribute("type") == forms[0].attribute("type") {
			v.find("CONTACT_HAS_MULTIPLE_POSTALINFO_TYPES", "%s has two addresses of one type", what)
		}
		for _, address := range form.all("addr") {
			if cc := address.one("cc"); !IsCountry(cc) {
				v.find("CONTACT_HAS_INVALID_CC", "%s has the country %q", what, cc)
			}
		}
	}
	if email := e.one("email"); !IsEmail(email) {
		v.find("CONTACT_HAS_INVALID_EMAIL", "%s has the e-mail address %q", what, email)
	}
	v.registrars(e, what, "CONTACT_HAS_UNKNOWN_")
}

// IsCountry reports whether a deposit may have the code as that of a country.
func IsCountry(code string) bool {
	region, err := language.ParseRegion(code)
	return err == nil && region.IsCountry() && region.Canonicalize().String() == code
}

// IsEmail reports whether a deposit may have the text as an e-mail address.
func IsEmail(text string) bool {
	_, err := mail.ParseAddress("<" + text + ">")
	return err == nil
}

func (v *verifier) registrar(e *element, what string) {
	v.define("registrar", e.one("id"), "REGISTRAR_HAS_NON_UNIQUE_ID")
	v.require(e, what, "REGISTRAR", "id", "name")
	if e.one("gurid") != "" || v.needsIANANumbers() {
		v.require(e, what, "REGISTRAR", "gurid")
	}
}

// roid checks what domains, hosts and contacts all have.
func (v *verifier) roid(e *element, what, kind string) {
	v.require(e, what, kind, "roid", "status", "clID")
	// the first release made such ROIDs, and a ROID never changes
	if _, suffix, _ := strings.Cut(e.one("roid"), "-"); strings.Contains(suffix, "_") {
		v.find(kind+"_HAS_INVALID_ROID", "%s: the schema allows no underscore in the suffix of %s", what, e.one("roid"))
	}
	v.define("roid", e.one("roid"), kind+"_HAS_NON_UNIQUE_ROID")
}

// require adds a finding for each of the named children that is missing or does not have its type.
// ICANN's tests have separate codes for these faults.
func (v *verifier) require(e *element, what, kind string, names ...string) {
	object := v.grammar[e.space+" "+e.name]
	for _, name := range names {
		children := e.all(name)
		if len(children) == 0 {
			v.find(kind+"_HAS_MISSING_"+strings.ToUpper(name), "%s has no <%s>, which ICANN asks for", what, name)
		}
		for _, child := range children {
			if object.child(name).breaks(child) != "" {
				v.find(kind+"_HAS_INVALID_"+strings.ToUpper(name), "%s has the <%s> %q", what, name, cmp.Or(child.attribute("s"), child.text))
			}
		}
	}
}

// registrars records that the deposit must contain the registrars that the object names: its
// sponsor, creator and updater, and the parties to a transfer.
func (v *verifier) registrars(e *element, what, code string) {
	for _, role := range []string{"clID", "crRr", "upRr"} {
		v.refer("registrar", e.one(role), code+strings.ToUpper(role), what)
	}
	for _, transfer := range e.all("trnData") {
		for _, role := range []string{"reRr", "acRr"} {
			v.refer("registrar", transfer.one(role), code+strings.ToUpper(role), what)
		}
	}
}

// definition is the prefix of a line in v.names that records an object, as opposed to a reference
// to one.
const definition = "\x00"

// alias is the line in v.names that records an alternative key by which an object may be referred
// to.
const alias = "\x01"

// define records that the deposit has an object with the key. code is the finding's code if the key
// occurs twice.
func (v *verifier) define(what, key, code string) {
	v.record(what, key, definition+code)
}

// refer records that the object who refers to the object with the key. code is the finding's code
// if that object is missing. Only full deposits are checked, since other deposits leave out objects
// that they refer to.
func (v *verifier) refer(what, key, code, who string) {
	if key == "" || v.report.Type != "FULL" || !v.isOnMenu(targetKind(what)) {
		return
	}
	if short := what + "\x00" + key; !v.recent[short] {
		if len(v.recent) == recentNames {
			clear(v.recent)
		}
		v.recent[short] = true
		v.record(what, key, code+" "+who)
	}
}

func targetKind(what string) kind {
	return map[string]kind{"contact": kindContact, "host": kindHost, "registrar": kindRegistrar, "table": kindIDN}[what]
}

func (v *verifier) record(what, key, line string) {
	if v.err == nil {
		v.err = v.names.Add([]byte(what+"\x00"+key), line)
	}
}

// checkNames finds the objects that are defined twice, and those that are referred to but missing.
func (v *verifier) checkNames() error {
	last := ""
	definitions := []string(nil)
	var reference string
	end := func() {
		what, key, _ := strings.Cut(last, "\x00")
		switch {
		case len(definitions) > 1:
			code := definitions[0]
			if slices.Contains(definitions, "NNDN_HAS_NON_UNIQUE_NAME") && slices.Contains(definitions, "DOMAIN_HAS_NON_UNIQUE_NAME") {
				code = "NNDN_CONFLICTS_WITH_DOMAIN"
			}
			v.find(code, "the %s %s is there %d times", what, key, len(definitions))
		case len(definitions) == 0 && reference > alias: // an alias sorts before all references
			code, who, _ := strings.Cut(reference, " ")
			v.find(code, "%s needs the %s %s, which is not in the deposit", who, what, key)
		}
	}
	err := v.names.Each(func(key []byte, line string) error {
		if string(key) != last {
			end()
			last = string(key)
			definitions = nil
			reference = ""
		}
		if code, isDefinition := strings.CutPrefix(line, definition); isDefinition {
			definitions = append(definitions, code)
		} else if reference == "" || line < reference {
			reference = line
		}
		return nil
	})
	end()
	if err != nil {
		return fmt.Errorf("compare the names of the deposit: %w", err)
	}
	return nil
}

// Text returns the findings, one on each line.
func (r *Report) Text() string {
	var text strings.Builder
	if r.Type == "" {
		text.WriteString("no deposit could be read\n")
	} else {
		fmt.Fprintf(&text, "%s deposit %s of .%s at %s\n", r.Type, r.ID, r.TLD, r.Watermark.Format(time.RFC3339))
	}
	for _, uri := range slices.Sorted(keysOf(r.Objects)) {
		fmt.Fprintf(&text, "%10d %s\n", r.Objects[uri], uri)
	}
	for _, finding := range r.Findings {
		fmt.Fprintf(&text, "%s: %s\n", finding.Code, finding.Text)
	}
	if slices.ContainsFunc(r.Findings, func(f Finding) bool { return f.Code == "REGISTRAR_HAS_MISSING_GURID" }) {
		text.WriteString("Registrars need no IANA number (gurid) if all recipients in --policy have all_registrars.\n")
	}
	if r.More > 0 {
		fmt.Fprintf(&text, "and %d more\n", r.More)
	}
	return text.String()
}
