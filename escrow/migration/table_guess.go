package migration

import (
	"regexp"
	"slices"
	"strings"

	"cadastre/query/typed"
	"cadastre/registry"
)

// The values by which columns are recognised.
const (
	hostPattern = `[\pL\d-]+(\.[\pL\d-]+)*\.\pL[\pL\d-]+\.?`
	datePattern = `\d{1,4}(er)?[./ -]+(\d\d?|(de )?\pL{3,12}\.?( de)?)[./ -]\d{2,4}([ T]\d\d?:.*)?`
)

// Headings are known in English, French, Spanish, Portuguese, German, Dutch and Italian.
const (
	// nameServerHeading matches the heading of a column with name servers, which may lie under the registry's TLDs too.
	nameServerHeading = `nameserver|naamserver|serveurs?|servidor(es)?|^(primary|secondary|other)?d?ns\d*$|^dns(prim|sec|princ)[a-z]*`
	// domainWords and holderWords are what headings call a name and its holder.
	domainWords = "domain|domaine|dominio|domein"
	holderWords = "holder|owner|registrant|customer|titulaire|proprietaire|" +
		"titular|registrante|propietario|proprietario|cliente?|inhaber|kunde|houder|klant|titolare|intestatario"
	nameWords = "name|nombre|nome?|naam"
	// linkingWords join the words of a heading.
	linkingWords = "of|d|de|du|del|do|da|di|des|der|van|le|l|el|em|am|op|il"
)

// clue is a sign that a column has a field: its heading or most of its values match. values may be "".
type clue struct{ field, heading, values string }

// clues returns those for a kind of table. The first that fits counts.
func clues(kind registry.ObjectKind) []clue {
	common := []clue{
		{"sponsor", "registrar|sponsor|clid|agent|bureaud?enregistrement|registraire|regist?r?ador|registrierstelle", ""},
		{"created_at", "creat|registered|registrationdate|dateofregistration|regdate|datereg|since|granted|" +
			"enregistre(ment)?|creacion|registro$|registo$|alta$|criacao|registriert|registrierung|angelegt|registratie|registrazione|creazione", ""},
		{"statuses", "status|statut|^etat|^estado|situacao|^stato", ""},
	}
	person := []clue{
		{"email", "mail|courriel|correo(electronico)?", `\S+@\S+`},
		{"fax", "fax|telecopie", ""},
		{"voice", "phone|^tel(efoo?no?e?)?|mobile|celular", `\+\d[\d .()/-]{6,}`},
		{"organization", "organi[sz]ation|company|societe|raisonsociale|entreprise|empresa|razonsocial|razaosocial|" +
			"organiza(cion|cao)|firma|organisatie|bedrijf|azienda", ""},
		{"postal_code", "zip|postcode|postalcode|codepostal|codigopostal|^(cp|cep|cap|plz)$|postleitzahl", ""},
		{"city", "city|town|ville|localite|ciudad|cidade|localidade?|stadt|^(wohn)?ort$|(woon)?plaats|citta", ""},
		{"country_code", "country|^pays|^pais|^land$|paese", `[A-Z]{2}`},
		{"street", "street|add?re(s|ss|sse)|^rue$|direccion|domicilio|endereco|morada|stra(ß|ss)e|anschrift|straat|indirizzo", ""},
		{"name", nameWords + "|" + holderWords + "|registeredto", ""},
	}
	switch kind {
	case registry.KindDomain:
		for i := range person {
			person[i].field = holderPrefix + person[i].field
		}
		own := []clue{
			{"name_servers", nameServerHeading, ""},
			{"name", "^(" + nameWords + ")?(" + linkingWords + ")?(" + domainWords + ")(name|naam)?$", hostPattern},
			{"registrant", "(holder|owner|registrant|customer)(id|no|number|handle)", ""},
			{"expires_at", "expir|(valid|paid)(until|upto|to)|renewal|echeance|vencim(i)?ento|caducidad|valid(ade|ez)|ablauf|gultigbis|" +
				"verval|geldigtot|scadenza", datePattern},
		}
		return slices.Concat(own, common, person)
	case registry.KindHost:
		return append([]clue{{"name", "host|server", hostPattern}, {"addresses", "^ip|address", ""}}, common...)
	default:
		return slices.Concat([]clue{{"id", "id$|handle", ""}}, common, person)
	}
}

// headingWords joins the words of a heading, as clues have them. "Renewal" alone may be the last one,
// but one that is due is the expiry.
func headingWords(heading string) string {
	return strings.NewReplacer(".", "", "/", "", "'", "", "’", "", "renewaldue", "expiry").Replace(typed.WithoutAccents(normalizeWord(heading)))
}

// guessColumns gives the columns of a table their fields. Values count only for the fields that no
// heading suggests.
func (s *Tables) guessColumns(t *sample, mapping *tableMap) {
	var headings []string
	for _, c := range t.columns {
		headings = append(headings, c.heading)
	}
	named := &table{kind: t.kind, mapping: mapping}
	named.nameColumns(headings)
	for i, c := range t.columns {
		isHoldersName := t.kind == registry.KindDomain && slices.Contains(named.fields[i], "name") &&
			c.filled > 0 && !c.mostMatch(`.*\..*`)
		if !isHoldersName {
			c.fields = named.fields[i]
		}
	}
	s.guessBy(t, func(sign clue, c *column) bool {
		return regexp.MustCompile(sign.heading).MatchString(headingWords(c.heading))
	})
	s.guessBy(t, func(sign clue, c *column) bool {
		return contactField(t.kind, sign.field) == "name" && c.isContactPerson()
	})
	s.guessBy(t, func(sign clue, c *column) bool { return sign.values != "" && c.mostMatch(sign.values) })
	organisations := t.columnsFor(func(field string) bool { return contactField(t.kind, field) == "organization" })
	for _, c := range t.columns {
		switch {
		case c.guess == "":
		case c.isContactPerson() && len(t.guessedAs(c.guess)) == 1:
			c.isDoubtful = len(organisations) == 0 || contactField(t.kind, c.guess) != "name"
		default:
			c.isDoubtful = isDoubtful(t.kind, c.guess, t.guessedAs(c.guess))
		}
	}
}

// isContactPerson reports whether a column may have the contact's name, if no other has it. Beside
// an organisation it does; alone it may be somebody who acts for the holder.
func (c *column) isContactPerson() bool {
	return slices.Contains([]string{"contactperson", "person"}, normalizeWord(c.heading))
}

// guessBy gives each column that has values and no field that of the first clue that fits.
func (s *Tables) guessBy(t *sample, fits func(clue, *column) bool) {
	var taken []string
	for _, c := range t.columns {
		taken = append(append(taken, c.guess), c.fields...)
	}
	for _, c := range t.columns {
		if c.guess != "" || len(c.fields) > 0 || c.filled == 0 {
			continue
		}
		field := s.guess(t.kind, func(sign clue) bool { return fits(sign, c) && c.couldBe(t.kind, sign.field) })
		if isList(field) || !slices.Contains(taken, field) {
			c.guess = field
		}
	}
}

// couldBe reports whether a column's values allow a field, whatever its heading suggests.
func (c *column) couldBe(kind registry.ObjectKind, field string) bool {
	switch {
	case strings.HasSuffix(field, "_at"):
		return c.mostMatch(`.*(\d.*){4}`) && !c.hasDomains
	case kind == registry.KindDomain && field == "name":
		return c.hasDomains && !regexp.MustCompile(nameServerHeading).MatchString(headingWords(c.heading))
	case kind == registry.KindDomain && strings.HasPrefix(field, holderPrefix):
		return !c.hasDomains
	default:
		return true
	}
}

// guess returns the field of the first clue that fits, or "" if there is none or another file has that field.
func (s *Tables) guess(kind registry.ObjectKind, fits func(clue) bool) string {
	for _, c := range clues(kind) {
		if c.field == holderPrefix+"name" && s.Contacts != "" {
			c.field = "registrant"
		}
		if !hasField(kind, c.field) || !fits(c) {
			continue
		}
		if strings.HasPrefix(c.field, holderPrefix) && s.Contacts != "" {
			return ""
		}
		return c.field
	}
	return ""
}

// guessedAs returns the headings of the columns with that guess.
func (s *sample) guessedAs(field string) (headings []string) {
	for _, c := range s.columns {
		if c.guess == field {
			headings = append(headings, c.heading)
		}
	}
	return headings
}

// misleading matches the headings that may be about another time or person than their clue suggests.
var misleading = regexp.MustCompile(`renewal|last|previous|former|admin|tech|billing|abuse|security|reseller|agent`)

// isPlainHeading reports whether a heading names the field, and has only words that belong to it.
func isPlainHeading(kind registry.ObjectKind, field, heading string) bool {
	others := holderWords + "|" + nameWords + "|contact|id|no|number|code|line|postal|address|adresse|dns|e|s|es|ing|v"
	if strings.HasSuffix(field, "_at") {
		others = "date|fecha|data|s?datum|time|on|at|y|es?|ed|ion|ation|acion|acao"
	}
	others += "|" + domainWords + "|" + linkingWords
	var words []string
	for _, c := range clues(kind) {
		if c.field == field || (field == "registrant" && c.field == holderPrefix+"name") {
			words = append(words, c.heading)
		}
	}
	own := strings.Join(words, "|")
	hasOnlyItsWords := regexp.MustCompile("^(" + own + "|" + others + ")+$").MatchString(heading)
	return regexp.MustCompile(own).MatchString(heading) && hasOnlyItsWords && !misleading.MatchString(heading)
}

// isDoubtful reports whether a person must choose. Several columns are one list only if they are
// name servers or addresses of hosts, or are numbered.
func isDoubtful(kind registry.ObjectKind, field string, headings []string) bool {
	stem := func(heading string) string { return strings.TrimRight(headingWords(heading), "0123456789") }
	for _, heading := range headings {
		isUnlike := field != "name_servers" && field != "addresses" && stem(heading) != stem(headings[0])
		if isUnlike || !isPlainHeading(kind, field, stem(heading)) {
			return true
		}
	}
	return len(headings) > 1 && !isList(field)
}
