package registryfile

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"slices"

	"cadastre/internal/tomlfile"
	"cadastre/node"
	"cadastre/registry"
)

// MaxAttachmentBytes bounds all attachments together. Logos and the texts of many languages fit well.
const MaxAttachmentBytes = 16 << 20

// The ports at which nodes reach each other.
const adminPort, gossipPort = 7947, 7948

// ownSettings returns the keys that setup decides for each node. The values are placeholders, which
// only serve to check the other settings.
func ownSettings() tomlfile.Settings {
	return tomlfile.Settings{
		"backup.recipient": "",
		"node_id":          "n1", "data_dir": "/", "tls.ca": "/", "tls.cert": "/", "tls.key": "/", "gossip.key_file": "/", "keys.seal_file": "/",
		"raft.listen": ":7946", "raft.advertise": "192.0.2.1:7946", "grpc.listen": ":7947", "grpc.advertise": "192.0.2.1:7947",
		"gossip.advertise": "192.0.2.1:7948", "gossip.seeds": []any{}, "dns.advertise": []any{},
	}
}

// nodeStandIns returns valid placeholders for node settings that cannot be left out.
// tomlfile.Draft.Check puts them in place of faulty settings, so that it can check the rest.
func nodeStandIns() tomlfile.Settings {
	return tomlfile.Settings{
		"mail.relay": "relay.invalid:587", "mail.from": "x@from.invalid", "acme.directory": "https://acme.invalid/", "acme.agree_to_terms": true,
	}
}

func isNodeSetting(key string, value any) bool {
	return tomlfile.Settings{key: value}.Decode(&node.Config{}) == nil
}

// withServices adds the settings that follow from the given settings and from the rest of the file.
// In particular, it switches on each web service that has a base_url, at that URL's port.
func (f *File) withServices(given tomlfile.Settings) tomlfile.Settings {
	derived := tomlfile.Settings{"rdap.listen": ":443"}
	for _, service := range []string{"rdap", "console", "portal", "api"} {
		text, _ := given[service+".base_url"].(string)
		if base, err := url.Parse(text); err == nil && text != "" {
			derived[service+".listen"] = ":" + cmp.Or(base.Port(), "443")
		}
	}
	if derived["console.listen"] != nil {
		derived["console.cert_listen"] = ":8444"
	}
	if name, isText := f.settings["billing.seller.name"].(string); isText {
		derived["portal.name"] = name
	}
	host, _ := f.settings["epp_host"].(string)
	if name, err := registry.ParseTypedName(host); err == nil { // readTop reports an invalid epp_host
		derived["epp.host"] = string(name)
	}
	return derived.With(given)
}

func (f *File) readShared(settings tomlfile.Settings, purpose Purpose) (err error) {
	for _, key := range ownSettings().Keys() {
		if settings[key] != nil {
			return fmt.Errorf("key %q: setup decides this for each node; leave it out", key)
		}
	}
	f.Shared, err = node.ConfigOf(f.withServices(settings).With(ownSettings()))
	// Of joined errors, keep only the first.
	for joined, isJoined := err.(interface{ Unwrap() []error }); isJoined; joined, isJoined = err.(interface{ Unwrap() []error }) {
		err = joined.Unwrap()[0]
	}
	if err == nil && purpose == ForSetup {
		err = f.readAttachments()
	}
	if err != nil {
		return err
	}
	return node.CheckElsewhere(f.Shared, f.Dir)
}

func (f *File) readAttachments() error {
	clear(f.Attachments)
	files := f.Shared.RelativeFiles()
	for _, key := range slices.Sorted(maps.Keys(files)) {
		for _, path := range files[key] {
			if err := f.attach(path); err != nil {
				return fmt.Errorf("key %q: %w; a relative path is copied from beside this file, and an absolute one is on the nodes", key, err)
			}
		}
	}
	_, err := f.Storage()
	return err
}

// attach reads a file, or all files below a directory.
func (f *File) attach(path string) error {
	if path = filepath.Clean(path); !filepath.IsLocal(path) || path == "." {
		return fmt.Errorf("%s is not below the directory of this file", path)
	}
	dir := os.DirFS(f.Dir)
	left := int64(MaxAttachmentBytes)
	for _, content := range f.Attachments {
		left -= int64(len(content))
	}
	return fs.WalkDir(dir, path, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		info, err := fs.Stat(dir, name)
		if err != nil {
			return err
		}
		if left -= info.Size(); left < 0 || !info.Mode().IsRegular() {
			return fmt.Errorf("%s: only ordinary files of %d MiB in all are copied", name, MaxAttachmentBytes>>20)
		}
		f.Attachments[name], err = fs.ReadFile(dir, name)
		return err
	})
}

// NodeSettings returns the settings that a node gets in addition to those of a setup by flags.
func (f *File) NodeSettings(n Node) tomlfile.Settings {
	dns := []any{}
	seeds := []any{}
	for _, address := range n.Addresses {
		dns = append(dns, netip.AddrPortFrom(address, 53).String())
	}
	for _, other := range f.Nodes {
		if other.ID != n.ID {
			seeds = append(seeds, other.at(gossipPort))
		}
	}
	own := tomlfile.Settings{"dns.listen": dns, "gossip.seeds": seeds, "gossip.advertise": n.at(gossipPort)}
	if f.settings["node.dns.listen"] != nil {
		own["dns.advertise"] = n.Addresses
	}
	return own.With(f.withServices(f.settings.Table("node")))
}

// CopyLook copies the appearance of the file's site and mail (names, languages and texts) into the
// configuration of a trial node. It copies no other setting.
func (f *File) CopyLook(cfg *node.Config) (err error) {
	site := f.Shared.Portal
	mail := &f.Shared.Mail
	site.Listen = cfg.Portal.Listen
	site.BaseURL = cfg.Portal.BaseURL
	site.TLSCert = ""
	site.TLSKey = ""
	site.TrustedProxies = nil
	cfg.Portal = site
	cfg.Console.PayIn = f.Shared.Console.PayIn
	cfg.Mail.From = cmp.Or(mail.From, cfg.Mail.From)
	cfg.Mail.Language = mail.Language
	cfg.Mail.TemplateDir = mail.TemplateDir
	for _, path := range []*string{&cfg.Portal.Logo, &cfg.Portal.TextDir, &cfg.Mail.TemplateDir} {
		if *path != "" && !filepath.IsAbs(*path) {
			if *path, err = filepath.Abs(filepath.Join(f.Dir, *path)); err != nil {
				return err
			}
		}
	}
	return nil
}

// Hosts returns the addresses and host names of a node's certificate.
func (f *File) Hosts(n Node) []string {
	hosts := append([]string{"127.0.0.1", "localhost", cmp.Or(f.Shared.EPP.Host, "localhost")}, f.Shared.WebHosts()...)
	for _, address := range n.Addresses {
		hosts = append(hosts, address.String())
	}
	slices.Sort(hosts)
	return slices.Compact(hosts)
}

// AdminAddresses returns where the command line reaches the nodes.
func (f *File) AdminAddresses() (addresses []string) {
	for _, n := range f.Nodes {
		addresses = append(addresses, n.at(adminPort))
	}
	return addresses
}

func (n Node) at(port uint16) string { return netip.AddrPortFrom(n.Addresses[0], port).String() }
