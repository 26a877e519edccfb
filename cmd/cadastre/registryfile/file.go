package registryfile

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"

	"cadastre/backup/storage"
	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/billingcmd"
	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/tldcmd"
	"cadastre/escrow/courier"
	"cadastre/internal/textfile"
	"cadastre/internal/tomlfile"
	"cadastre/node"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/registry/policy/document"
)

// maxNameServers is how many name servers a TLD may have.
const maxNameServers = 13

// File is a registry.toml that has been read and found to have no mistakes.
type File struct {
	// Text is the file as it was written.
	Text string
	TLD  *registry.TLD
	// Nodes are in the order of the file. The first founds the cluster.
	Nodes []Node
	// Shared holds the settings that all nodes have in common. File names in it are as written in
	// registry.toml.
	Shared *node.Config
	// Dir is the directory to which the names of files are relative.
	Dir string
	// Attachments holds the contents of the files that the node settings name by a relative path,
	// keyed by that path.
	Attachments map[string][]byte

	secondLevels []secondLevel
	billing      *billingcmd.SettingsFile // nil if the file has none
	settings     tomlfile.Settings
}

// Node is a machine of the cluster. The other nodes reach it at its first address.
type Node struct {
	ID        string
	Addresses []netip.Addr
}

// Purpose says whether Read also reads the attachments, the files that the node settings name.
type Purpose int

// ForSetup reads the attachments. ForTrial does not: a trial on one machine needs none, and they
// may be secrets.
const (
	ForSetup Purpose = iota
	ForTrial
)

// Read reads and checks a file. It prints every mistake, or else every warning.
func Read(a *cli.App, path string, purpose Purpose) (*File, error) {
	input, closeInput, err := a.OpenInput(path)
	if err != nil {
		return nil, err
	}
	defer closeInput()
	path = cli.InputName(path) // for standard input, Dir then is the working directory
	text, err := io.ReadAll(textfile.Reader(textfile.Limit(input, document.MaxBytes)))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	f, mistakes := parse(path, string(text), purpose)
	for _, mistake := range mistakes {
		a.Printf("%s\n", cli.Printable(mistake))
	}
	if len(mistakes) > 0 {
		return nil, fmt.Errorf("correct the mistakes in %s; nothing was set up", path)
	}
	for _, level := range f.secondLevels {
		tldcmd.PrintLeftOut(a, level.tld.Name, level.leftOut)
	}
	for _, warning := range f.warnings() {
		a.Printf("Warning: %s.\n", warning)
	}
	return f, nil
}

func parse(path, text string, purpose Purpose) (*File, []string) {
	d := tomlfile.NewDraft(path, text)
	if d.Settings == nil {
		return nil, d.Mistakes()
	}
	f := &File{Text: text, settings: d.Settings, Dir: filepath.Dir(path), Attachments: map[string][]byte{}}
	model := f.readTop(d)
	f.readNodes(d)
	d.Check("tld", tomlfile.Settings{"name": "example", "expiry_notices": []any{30}}, func(s tomlfile.Settings) error { return f.readTLD(model, s) })
	if len(d.Mistakes()) == 0 {
		f.readSecondLevels(d)
	}
	if d.Line("billing") > 0 {
		d.Check("billing", billingStandIns(), f.readBilling)
	}
	d.Check("node", nodeStandIns(), func(s tomlfile.Settings) error { return f.readShared(s, purpose) })
	f.checkNeeds(d)
	if len(d.Mistakes()) == 0 {
		f.checkTogether(d)
	}
	return f, d.Mistakes()
}

// readTop checks the top-level keys, and returns the name of the model policy, or "".
func (f *File) readTop(d *tomlfile.Draft) (model string) {
	for _, key := range d.Settings.Keys() {
		table, _, isInTable := strings.Cut(key, ".")
		text, _ := d.Settings[key].(string)
		switch {
		case key == "model" && slices.Contains(document.ModelNames(), text):
			model = text
		case key == "model":
			d.Report(key, "key %q: the models are %s", key, strings.Join(document.ModelNames(), ", "))
		case key == "epp_host":
			if _, err := registry.ParseTypedName(text); err != nil {
				d.Report(key, "key %q: give the host name to which registrars connect, such as 'epp.nic.example'", key)
			}
		case table == secondLevelKey:
			if _, isList := d.Settings[secondLevelKey].([]any); !isList {
				d.Report(key, "key %q: begin each second level with the line [[%s]], in double brackets", key, secondLevelKey)
			}
		case isNodeSetting(key, d.Settings[key]):
			d.Report(key, "key %q is a setting of the nodes: write \"node.\" before it, or before the name of its table", key)
		case !isInTable || !slices.Contains([]string{"nodes", "tld", "billing", "node"}, table):
			d.Report(key, "unknown key %q: the file has model, epp_host, nodes.NAME, and the tables [tld], [[second_level]], [billing] and [node]", key)
		}
	}
	return model
}

func (f *File) readNodes(d *tomlfile.Draft) {
	listed := d.Settings.Table("nodes")
	owners := map[netip.Addr]string{}
	ids := listed.Keys()
	slices.SortStableFunc(ids, func(a, b string) int { return d.Line("nodes."+a) - d.Line("nodes."+b) })
	for _, id := range ids {
		key := "nodes." + id
		n := Node{ID: id}
		if err := identity.CheckName("node", id); err != nil {
			d.Report(key, "%v", err)
		}
		texts, _ := listed[id].([]any)
		if len(texts) == 0 {
			d.Report(key, "key %q: list the node's IP addresses, such as ['192.0.2.1', '2001:db8::1']", key)
		}
		for _, text := range texts {
			switch address, err := netip.ParseAddr(fmt.Sprint(text)); {
			case err != nil || address.IsUnspecified() || address.IsMulticast() || address.Zone() != "" || address.Is4In6():
				d.Report(key, "key %q: %s is no IP address of a machine", key, tomlfile.Format(text))
			case owners[address] != "":
				d.Report(key, "key %q: %s is already an address of %s", key, address, owners[address])
			default:
				owners[address] = id
				n.Addresses = append(n.Addresses, address)
			}
		}
		if len(n.Addresses) > 0 {
			f.Nodes = append(f.Nodes, n)
		}
	}
	if len(ids) == 0 && d.Line("nodes") == 0 {
		d.Report("nodes", "there is no node: above the first table, add a line such as nodes.n1 = ['192.0.2.1']")
	}
	if len(f.Nodes) == 0 { // a placeholder, so that the rest of the file can be checked
		f.Nodes = []Node{{ID: "n1", Addresses: []netip.Addr{netip.AddrFrom4([4]byte{192, 0, 2, 1})}}}
	}
}

func (f *File) readTLD(model string, settings tomlfile.Settings) error {
	text, _ := settings["name"].(string)
	name, err := registry.ParseTypedName(strings.TrimPrefix(text, "."))
	if err != nil {
		return errors.New(`key "name": give the name of the TLD under [tld], such as name = 'li'`)
	}
	var servers []registry.ApexServer
	for i, n := range f.Nodes[:min(len(f.Nodes), maxNameServers)] {
		servers = append(servers, registry.ApexServer{Name: registry.DomainName(fmt.Sprintf("%c.nic.%s", 'a'+i, name)), Addresses: n.Addresses})
	}
	base := document.Default(name, servers)
	if model != "" {
		if base, err = document.Model(model, name, servers); err != nil {
			return err
		}
	}
	if f.TLD, err = document.WithSettings(base, settings); err != nil {
		return err
	}
	policy.FillLeftOut(nil, f.TLD)
	return cmp.Or(courier.CheckRecipients(nil, f.TLD.Policy.Escrow), node.TryInit(tldCommand(f.TLD)))
}

// billingStandIns returns valid placeholders for the required billing settings.
// tomlfile.Draft.Check puts them in place of faulty settings, so that it can check the rest.
func billingStandIns() tomlfile.Settings {
	return tomlfile.Settings{
		"seller.name": "x", "seller.street": []any{"x"}, "seller.city": "x", "seller.country": "LI", "seller.registration_number": "1",
		"seller.tax_number": "1", "tax.category": "S", "tax.rate": "10",
	}
}

func (f *File) readBilling(settings tomlfile.Settings) (err error) {
	if f.billing, err = f.decodeBilling(settings); err != nil {
		return err
	}
	command, err := f.billingCommand()
	if err != nil {
		return err
	}
	return node.TryInit(command)
}

func (f *File) decodeBilling(settings tomlfile.Settings) (*billingcmd.SettingsFile, error) {
	billing := &billingcmd.SettingsFile{}
	if err := settings.Decode(billing); err != nil {
		return nil, err
	}
	return billing, billing.ReadFiles(f.Dir)
}

// checkNeeds reports the keys in other tables that are missing for direct customers or for the
// registrants' site, if a TLD enables these.
func (f *File) checkNeeds(d *tomlfile.Draft) {
	isOn := func(key string) bool {
		isOnInLevel := func(level secondLevel) bool { return level.settings[strings.TrimPrefix(key, "tld.")] == true }
		return d.Settings[key] == true || slices.ContainsFunc(f.secondLevels, isOnInLevel)
	}
	if isOn("tld.direct.enabled") && !d.Has("billing.bank_account") {
		d.Report("tld.direct.enabled", "direct customers need a bank_account under [billing]")
	}
	if (isOn("tld.direct.enabled") || isOn("tld.portal.applications")) && !d.Has("billing.seller.email") {
		d.Report("billing.seller", "the house registrar, which holds the names of direct customers, needs seller.name and seller.email under [billing]")
	}
	if (isOn("tld.direct.enabled") || isOn("tld.portal.enabled")) && !d.Has("node.mail.relay") && !d.Has("node.mail.dir") {
		d.Report("node.mail", "direct customers and the site need mail: set mail.relay and mail.from under [node]")
	}
	if isOn("tld.portal.enabled") && !d.Has("node.portal.base_url") {
		d.Report("tld.portal.enabled", "the site needs portal.base_url under [node]")
	}
}

// checkTogether checks that tables that are each valid also work together as one registry.
func (f *File) checkTogether(d *tomlfile.Draft) {
	for _, tld := range f.TLDs() {
		takesPrices := func(account invoice.BillingBankAccount) bool {
			return strings.EqualFold(account.Currency, tld.Policy.Currency)
		}
		if tld.Policy.DirectEnabled && (f.billing.NoInvoices || !slices.ContainsFunc(f.billing.BankAccounts, takesPrices)) {
			d.Report("billing.bank_account", "direct customers need invoices, and a bank_account in %s", tld.Policy.Currency)
			break
		}
	}
	commands, err := f.Commands()
	if err == nil {
		err = node.TryInit(commands...)
	}
	if err != nil {
		d.Report("", "%v", err)
	}
}

func (f *File) warnings() []string {
	warnings := append(policy.Warnings(f.TLD), f.secondLevelWarnings()...)
	lacksIPv6 := !slices.ContainsFunc(f.TLD.Policy.ApexServers, func(s registry.ApexServer) bool {
		return len(s.Addresses) == 0 || slices.ContainsFunc(s.Addresses, netip.Addr.Is6) // the addresses of a server elsewhere are not known
	})
	if lacksIPv6 {
		warnings = append(warnings, "no name server has an IPv6 address, so resolvers with only IPv6 cannot reach the TLD (RFC 3901)")
	}
	if f.Shared.EPP.Host == "" {
		warnings = append(warnings, "there is no epp_host, so the nodes' certificates fit only registrars that connect to an IP address")
	}
	host, err := registry.ParseTypedName(storage.Host(f.Shared.Backup.Destination))
	if err == nil && (host == f.TLD.Name || host.IsBelow(f.TLD.Name)) {
		warnings = append(warnings, fmt.Sprintf("the host %s of backup.destination may not resolve while this registry is down, "+
			"when a restore needs it: use a name under another TLD", host))
	}
	for _, entry := range document.Entries(f.TLD) {
		isMoney := slices.Contains([]string{"currency", "create_price", "renew_price", "transfer_price", "restore_price"}, entry.Key)
		if isMoney && f.settings["tld."+entry.Key] == nil {
			warnings = append(warnings, fmt.Sprintf("[tld] has no %s, so it is %s, which is only an example", entry.Key, entry.Value))
		}
	}
	return warnings
}
