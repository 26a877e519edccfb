package registryfile

import (
	"cmp"
	"fmt"
	"net"
	"strings"

	"cadastre/cmd/cadastre/cli"
	"cadastre/internal/tomlfile"
	"cadastre/registry/idn"
)

// page collects the text of a TOML file, line by line.
type page struct{ strings.Builder }

func (p *page) line(text string) { p.WriteString(text + "\n") }

// set writes a line like Printf, with each argument formatted as a TOML value.
func (p *page) set(format string, values ...any) {
	for i := range values {
		values[i] = tomlfile.Format(values[i])
	}
	p.line(fmt.Sprintf(format, values...))
}

// text returns the file for the answers.
func (w *answers) text() string {
	p := &page{}
	if w.countryOfTLD() != "" {
		p.line("model = 'country' # holders need a contact in the country; see docs/reference/model-policies.md")
	} else {
		p.line("model = 'open' # see docs/reference/model-policies.md")
	}
	p.set("epp_host = %s", "epp."+w.domain)
	for i, addresses := range addressesByNode(w.nodes) {
		p.set("nodes.n%v = %s", i+1, addresses)
	}
	w.writeTLD(p)
	w.writeSecondLevels(p)
	w.writeBilling(p)
	w.writeNode(p)
	return p.String()
}

// addressesByNode groups a list of addresses by node. Each address begins a new node, except an
// IPv6 address that follows an IPv4 address.
func addressesByNode(text string) (nodes [][]string) {
	previous := ":"
	for _, address := range strings.Fields(strings.ReplaceAll(text, ",", " ")) {
		if strings.Contains(address, ":") && !strings.Contains(previous, ":") {
			nodes[len(nodes)-1] = append(nodes[len(nodes)-1], address)
		} else {
			nodes = append(nodes, []string{address})
		}
		previous = address
	}
	return nodes
}

func (w *answers) writeTLD(p *page) {
	p.line("\n[tld] # see docs/reference/tld-policy.md")
	p.set("name = %s", strings.TrimPrefix(w.tld, "."))
	p.set("currency = %s", strings.ToUpper(w.currency))
	for _, kind := range []string{"create", "renew", "transfer", "restore"} {
		p.set(kind+"_price = %s", w.price)
	}
	p.line("signing.layout = 'ksk-zsk'")
	if w.atExpiry == expires {
		p.line("auto_renew = false")
	}
	w.writeNameServers(p)
	if w.parentServer != "" && w.parentServer != none {
		p.set("signing.parent_server = %s", withDNSPort(w.parentServer))
	}
	if w.directPrice == none {
		p.line("mail.registrants = ['transfer']\nportal.enabled = true")
	} else {
		p.line("expiry_notices = [45, 14, 3]\nexpiry_grace_days = 30\nmail.registrants = ['expiry', 'transfer']")
		p.line("portal = { enabled = true, applications = true }")
		p.set("direct = { enabled = true, create_price = %[1]s, renew_price = %[1]s, restore_price = %[1]s }", w.directPrice)
	}
	switch _, isBuiltIn := idn.Builtin(w.letters); {
	case isBuiltIn:
		p.set("idn_tables = %s", []string{w.letters})
	case w.letters != none:
		tag := "und"
		if proposed := proposalFor(w.countryCode()); proposed.letters == w.letters {
			tag = cmp.Or(proposed.language, tag)
		}
		p.line("idn_custom_tables = ['''\n" + idnTable(tag, w.letters) + "''']")
	}
}

func (w *answers) writeNameServers(p *page) {
	if w.nameServers == "" || w.nameServers == none {
		return
	}
	p.line("apex_servers = [")
	for _, word := range strings.Fields(w.nameServers) {
		host, addresses, hasAddresses := strings.Cut(strings.TrimRight(word, ","), "=")
		if hasAddresses {
			p.set("  { name = %s, addresses = %s },", host, strings.Split(addresses, ","))
		} else {
			p.set("  { name = %s },", host)
		}
	}
	p.line("]")
}

func withDNSPort(server string) string {
	if _, _, err := net.SplitHostPort(server); err == nil {
		return server
	}
	return net.JoinHostPort(server, cli.DNSPort)
}

func (w *answers) writeBilling(p *page) {
	p.line("\n[billing] # see docs/staff/invoices.md")
	p.set("time_zone = %s", w.timeZone)
	p.line("terms_days = 14\nnumber_prefix = 'INV-'")
	if w.taxRate == none {
		p.line("tax = { category = 'O', note = 'Not subject to VAT' }")
	} else {
		p.set("tax = { category = 'S', rate = %s }", strings.TrimRight(w.taxRate, " %"))
	}
	p.set("bank_account = [{ currency = %s, iban = %s }]", strings.ToUpper(w.currency), w.iban)
	p.line("\n[billing.seller]")
	p.set("name = %s", w.name)
	p.set("email = %s", w.email)
	parts := strings.Split(w.address, ",")
	for i := range parts {
		parts[i] = strings.TrimSpace(parts[i])
	}
	street := parts[:len(parts)-1]
	city := parts[len(parts)-1]
	postalCode := ""
	if last := len(street) - 1; last > 0 {
		street, postalCode = street[:last], street[last]
	}
	p.set("street = %s\npostal_code = %s\ncity = %s\ncountry = %s", street, postalCode, city, w.countryCode())
	p.set("registration_number = %s", w.registrationNumber)
	if w.taxNumber != "" {
		p.set("tax_number = %s", w.taxNumber)
	}
}

func (w *answers) writeNode(p *page) {
	p.line("\n[node] # see docs/reference/node-settings.md")
	p.set("console.base_url = %s", "https://console."+w.domain+"/")
	p.set("rdap.base_url = %s", "https://rdap."+w.domain+"/")
	p.set("portal.base_url = %s", "https://my."+w.domain+"/")
	p.line("portal.languages = ['en']")
	if w.callingCode != none {
		p.set("portal.calling_code = %s", w.callingCode)
	}
	if answer := strings.ToLower(w.acme); answer != "no" && answer != "n" { // any other answer than yes shows up as a mistake
		p.set("acme = { directory = 'https://acme-v02.api.letsencrypt.org/directory', agree_to_terms = %v }", answer == "yes" || answer == "y")
	}
	w.writeBackup(p)
	p.line("\n[node.mail]")
	at := strings.LastIndexByte(w.relay, '@') // the user name may contain an @ too
	p.set("relay = %s", w.relay[at+1:])
	if strings.HasSuffix(w.relay, ":465") {
		p.line("tls = 'implicit'")
	}
	if at >= 0 {
		p.set("user = %s\npassword_file = 'mail-password'", w.relay[:at])
	}
	p.set("from = %s", `"`+strings.NewReplacer(`"`, `\"`, `\`, `\\`).Replace(w.name)+`" <`+w.email+">")
	p.set("operators = %s", []string{w.email})
}

func (w *answers) writeBackup(p *page) {
	switch {
	case w.backupHostKey != "":
		p.set("backup = { destination = %s, login_file = 'backup-login', host_key = %s }", w.backup, w.backupHostKey)
	case strings.HasPrefix(w.backup, "/"):
		p.set("backup.destination = %s", w.backup)
	case w.backup != none:
		p.set("backup = { destination = %s, login_file = 'backup-login' }", w.backup)
	}
}
