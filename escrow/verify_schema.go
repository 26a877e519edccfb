package escrow

import (
	"cmp"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

const (
	transferStatuses = "clientApproved|clientCancelled|clientRejected|pending|serverApproved|serverCancelled"
	rgpStatuses      = "addPeriod|autoRenewPeriod|renewPeriod|transferPeriod|pendingDelete|pendingRestore|redemptionPeriod"
)

// schemaTypes restates the schemas of RFC 8909 and RFC 9022, with what they take from EPP. A type
// lists its children in their order as name:type, with ? for at most one, * for any number and +
// for one or more, and perhaps a bound after that. @name:type is an attribute and =type the text.
// in:prefix is the namespace of the children where it is not their parent's; "either" asks for
// exactly one of the kinds of children that can be repeated. Types that are not listed here are
// those of simpleType.
func schemaTypes() map[string]string {
	const (
		made       = " clID:3..16 crRr:rr? crDate:time?"
		updated    = " upRr:rr? upDate:time?"
		phones     = " voice:phone? fax:phone?"
		transfer   = "trStatus:" + transferStatuses + " reRr:rr reDate:time acRr:rr acDate:time"
		noTransfer = "|clientTransferProhibited|serverTransferProhibited"
		status     = "=text @lang:1..? @s:ok|clientDeleteProhibited|clientUpdateProhibited|serverDeleteProhibited|serverUpdateProhibited|" +
			"pendingCreate|pendingDelete|pendingTransfer|pendingUpdate"
	)
	return map[string]string{
		"rde:deposit":   "@type:FULL|DIFF|INCR @id:depositID @prevId:depositID? @resend:uint16? watermark:any rdeMenu:any deletes:any? contents:any?",
		"rde:watermark": "=time",
		"rde:rdeMenu":   "version:1.0 objURI:text+",
		"rdeDomain:domain": "name:1..255 roid:roid uName:1..255? idnTableId:1..64? originalName:1..255? status:domainStatus+11 rgpStatus:rgpStatus*" +
			" registrant:3..16? contact:link* ns:ns?" + made + " exDate:time?" + updated + " secDNS:secDNS? trDate:time? trnData:domainTransfer?",
		"rdeHost:host": "name:1..255 roid:roid status:hostStatus+7 addr:ip*" + made + updated + " trDate:time?",
		"rdeContact:contact": "id:3..16 roid:roid status:contactStatus+7 postalInfo:postal+2" + phones + " email:1.." + made + updated +
			" trDate:time? trnData:transfer? disclose:disclose?",
		"rdeRegistrar:registrar": "id:3..16 name:1..255 gurid:positive? status:ok|readonly|terminated? postalInfo:seat*2" + phones +
			" email:1..? url:text? whoisInfo:whois? crDate:time? upDate:time?",
		"rdeIDN:idnTableRef":     "@id:1..64 url:text urlPolicy:text",
		"rdeNNDN:NNDN":           "aName:1..255 uName:1..255? idnTableId:1..64? originalName:1..255? nameState:nameState crDate:time?",
		"rdeEppParams:eppParams": "version:1.0+ lang:language+ objURI:text+ svcExtension:extensions? dcp:any",
		"rdePolicy:policy":       "@scope:text @element:text",
		"rdeHeader:header":       "tld:1..255? registrar:positive? ppsp:text? reseller:text? count:count+ contentTag:text?",
		"rdeDomain:delete":       "name:1..255*",
		"rdeHost:delete":         "name:1..255* roid:roid*",
		"rdeContact:delete":      "id:3..16*",
		"rdeRegistrar:delete":    "id:3..16*",
		"rdeIDN:delete":          "id:1..64",
		"rdeNNDN:delete":         "aName:1..255*",

		"domainStatus":   status + noTransfer + "|clientHold|serverHold|clientRenewProhibited|serverRenewProhibited|inactive|pendingRenew",
		"hostStatus":     status + "|linked",
		"contactStatus":  status + noTransfer + "|linked",
		"rgpStatus":      "=text @lang:1..? @s:" + rgpStatuses,
		"rr":             "=3..16 @client:3..16?",
		"link":           "=3..16 @type:admin|billing|tech?",
		"ns":             "in:domain either hostObj:1..255* hostAttr:hostAttr*",
		"hostAttr":       "hostName:1..255 hostAddr:ip*",
		"ip":             "=3..45 @ip:v4|v6?",
		"secDNS":         "in:secDNS either maxSigLife:positive? dsData:ds* keyData:key*",
		"ds":             "keyTag:uint16 alg:uint8 digestType:uint8 digest:hex keyData:key?",
		"key":            "flags:uint16 protocol:uint8 alg:uint8 pubKey:base64",
		"transfer":       transfer,
		"domainTransfer": transfer + " exDate:time?",
		"postal":         "in:contact @type:int|loc name:1..255 org:0..255? addr:address",
		"seat":           "@type:int|loc addr:address",
		"address":        "street:0..255*3 city:1..255 sp:0..255? pc:0..16? cc:2..2",
		"phone":          "=e164 @x:text?",
		"disclose":       "in:contact @flag:0|1|true|false name:form*2 org:form*2 addr:form*2 voice:any? fax:any? email:any?",
		"form":           "@type:int|loc",
		"whois":          "name:1..255? url:text?",
		"nameState":      "=blocked|withheld|mirrored @mirroringNS:0|1|true|false?",
		"extensions":     "in:epp extURI:text+",
		"count":          "=uint63 @uri:text @rcdn:1..255? @registrarId:positive?",
	}
}

// simpleType returns the check of a text: a named one, a range of lengths such as 3..16, or
// alternatives such as int|loc.
func simpleType(name string) func(string) bool {
	switch name {
	case "text":
		return func(string) bool { return true }
	case "time":
		return func(s string) bool { _, err := time.Parse(time.RFC3339, s); return err == nil }
	case "roid":
		return func(s string) bool {
			// an underscore in the suffix is allowed here: verifier.roid reports it, with a finding
			// that stops no deposit
			object, repository, _ := strings.Cut(strings.ReplaceAll(s, "_", "0"), "-")
			return isWord(object, 80) && isWord(repository, 8)
		}
	case "depositID":
		return func(s string) bool { return isWord(s, 13) }
	case "language":
		return regexp.MustCompile(`^[a-zA-Z]{1,8}(-[a-zA-Z0-9]{1,8})*$`).MatchString
	case "e164":
		form := regexp.MustCompile(`^(\+\d{1,3}\.\d{1,14})?$`)
		return func(s string) bool { return len(s) <= 17 && form.MatchString(s) }
	case "positive":
		return regexp.MustCompile(`^\+?0*[1-9]\d*$`).MatchString
	case "uint8", "uint16", "uint63":
		bits, _ := strconv.Atoi(strings.TrimPrefix(name, "uint"))
		return func(s string) bool { _, err := strconv.ParseUint(s, 10, bits); return err == nil }
	case "hex":
		return func(s string) bool { _, err := hex.DecodeString(s); return err == nil }
	case "base64":
		return func(s string) bool {
			_, err := base64.StdEncoding.DecodeString(strings.Join(strings.Fields(s), ""))
			return err == nil && s != ""
		}
	}
	if from, to, isRange := strings.Cut(name, ".."); isRange {
		least, _ := strconv.Atoi(from)
		limit, _ := strconv.Atoi(to)
		return func(s string) bool { n := utf8.RuneCountInString(s); return n >= least && (n <= limit || to == "") }
	}
	words := strings.Split(name, "|")
	return func(s string) bool { return slices.Contains(words, s) }
}

// isWord reports whether s matches \w{1,limit} of XML Schema.
func isWord(s string, limit int) bool {
	return s != "" && utf8.RuneCountInString(s) <= limit &&
		!strings.ContainsFunc(s, func(r rune) bool { return !unicode.In(r, unicode.L, unicode.N, unicode.M, unicode.S) })
}

// shape is a type of the schema. A nil shape allows anything.
type shape struct {
	space                string
	attributes, children []part
	isEither             bool
	// text validates the element's text. It is nil if the element must have no text.
	text func(string) bool
}

// part is an attribute, or a child at a fixed place among the others.
type part struct {
	name     string
	min, max int
	shape    *shape
}

// grammar returns the shapes of a deposit's top-level elements and objects, keyed by namespace and
// name.
func grammar() map[string]*shape {
	types := schemaTypes()
	all := map[string]*shape{}
	for name := range types {
		if prefix, element, standsAlone := strings.Cut(name, ":"); standsAlone {
			all[prefixNamespace(prefix)+" "+element] = newShape(types, name)
		}
	}
	return all
}

func prefixNamespace(prefix string) string {
	if prefix == "secDNS" {
		return namespaceStart + prefix + "-1.1"
	}
	return namespaceStart + prefix + "-1.0"
}

func newShape(types map[string]string, name string) *shape {
	if name == "any" {
		return nil
	}
	s := &shape{}
	for word := range strings.FieldsSeq(cmp.Or(types[name], "="+name)) {
		switch name, of, _ := strings.Cut(word, ":"); {
		case word == "either":
			s.isEither = true
		case word[0] == '=':
			s.text = simpleType(word[1:])
		case name == "in":
			s.space = prefixNamespace(of)
		case word[0] == '@':
			s.attributes = append(s.attributes, newPart(types, name[1:], of))
		default:
			s.children = append(s.children, newPart(types, name, of))
		}
	}
	return s
}

func newPart(types map[string]string, name, of string) part {
	p := part{name: name, min: 1, max: 1}
	if at := strings.IndexAny(of, "?*+"); at >= 0 {
		if of[at] != '+' {
			p.min = 0
		}
		bound, _ := strconv.Atoi(of[at+1:])
		if of[at] != '?' {
			p.max = cmp.Or(bound, maxObjectElements)
		}
		of = of[:at]
	}
	p.shape = newShape(types, of)
	return p
}

// breaks describes the first way in which an element violates the shape, or returns "" if it
// conforms. The description quotes no value, because nodes write it to their logs.
func (s *shape) breaks(e *element) string {
	if s == nil {
		return ""
	}
	if (s.text == nil && e.text != "") || (s.text != nil && !s.text(e.text) && (e.text != "" || !e.hasText || !s.text(" "))) {
		return "<" + e.name + "> has a text that its type does not allow"
	}
	at := 0
	kinds := 0
	space := cmp.Or(s.space, e.space)
	for _, p := range s.children {
		n := 0
		for ; at < len(e.children) && e.children[at].name == p.name && e.children[at].space == space && n < p.max; at, n = at+1, n+1 {
			if problem := p.shape.breaks(e.children[at]); problem != "" {
				return problem
			}
		}
		if n < p.min {
			return "<" + p.name + "> is missing, or not in its place"
		}
		if n > 0 && p.max > 1 {
			kinds++
		}
	}
	if at < len(e.children) {
		return "<" + e.children[at].name + "> is not in its place"
	}
	if s.isEither && kinds != 1 {
		return "<" + e.name + "> is empty, or mixes two forms"
	}
	return s.breaksAttributes(e)
}

func (s *shape) breaksAttributes(e *element) string {
	for _, a := range e.attributes {
		at := slices.IndexFunc(s.attributes, func(p part) bool { return p.name == a.Name.Local })
		if a.Name.Space == "" && a.Name.Local != "xmlns" && (at < 0 || !s.attributes[at].shape.text(strings.TrimSpace(a.Value))) {
			return fmt.Sprintf("<%s> cannot have this %s", e.name, a.Name.Local)
		}
	}
	for _, p := range s.attributes {
		if p.min > 0 && e.attribute(p.name) == "" {
			return fmt.Sprintf("<%s> has no %s", e.name, p.name)
		}
	}
	return ""
}

// child returns the shape of the children with the given name.
func (s *shape) child(name string) *shape {
	return s.children[slices.IndexFunc(s.children, func(p part) bool { return p.name == name })].shape
}
