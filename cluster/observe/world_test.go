package observe_test

import (
	"encoding/base32"
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/observe"
	"cadastre/dnsedge"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
	"cadastre/zone/keystore"
	"cadastre/zone/publisher"
)

// world is a registry whose zones are signed and published as a leader would do it.
type world struct {
	*logtest.Registry
	publisher *publisher.Publisher
	keeper    *publisher.Keeper
}

func newWorld(t *testing.T, options ...logtest.Option) *world {
	w := &world{Registry: logtest.New(t, append(options, logtest.Empty(), logtest.At(time.Now()))...)}
	seal := filepath.Join(t.TempDir(), "seal")
	logtest.Check(t, keystore.NewSealKey(seal))
	files, err := keystore.Open(filepath.Join(t.TempDir(), "keys"), seal)
	logtest.Check(t, err)
	keys := keystore.NewKeys(files, nil)
	logger := slog.New(slog.DiscardHandler)
	w.publisher = publisher.New(w, w.Store, publisher.NewKeyring(keys), logger)
	w.keeper = publisher.NewKeeper(publisher.KeeperConfig{Proposer: w, Viewer: w.Store, Custody: keys, Logger: logger})
	return w
}

// putTLD creates or changes a TLD, with further members of its policy.
func (w *world) putTLD(name, more string) {
	if !strings.Contains(more, "apex_servers") {
		more += `, "apex_servers": [{"name": "ns.provider.test"}]`
	}
	w.Do("operator", "tld_put", `"name": %q, "roid": "T%d", "policy": {"no_sacrificial_domain": true, "roid_suffix": "EX", "currency": "EUR",
		"min_period_years": 1, "max_period_years": 10, "auto_renew": true, "max_name_servers": 13, "soa_mname": "ns.provider.test",
		"soa_rname": "h.provider.test", "soa_refresh_seconds": 1, "soa_retry_seconds": 1,
		"soa_expire_seconds": 1, "soa_minimum_seconds": 1, "apex_ttl_seconds": 1, "delegation_ttl_seconds": 3600 %s}`, name, len(name), more)
	w.settle()
}

func signing(denial registry.Denial, more string) string {
	return fmt.Sprintf(`, "signing": {"denial": %d %s}`, denial, more)
}

func (w *world) addRegistrar() {
	w.Do("operator", "registrar_create", `"id": "reg-a", "roid": "RA", "currency": "EUR", "tlds": ["example"]`)
	w.Do("reg-a", "host_create", `"name": "ns.hoster.test", "roid": "H"`)
}

func (w *world) register(label string, isSigned bool) {
	ds := ""
	if isSigned {
		ds = `, "ds": [{"key_tag": 1, "algorithm": 13, "digest_type": 2, "digest": "` + strings.Repeat("A", 43) + `="}]`
	}
	w.Do("reg-a", "domain_create", `"name": "%s.example", "roid": %[1]q, "name_servers": ["ns.hoster.test"] %s`, label, ds)
	w.settle()
}

func (w *world) settle() {
	for moved := true; moved; {
		logtest.Check(w.T, w.publisher.Settle(w.T.Context()))
		var err error
		moved, err = w.keeper.Step(w.T.Context())
		logtest.Check(w.T, err)
	}
}

// serve returns the answers of the real name server for all zones, as they are published now.
func (w *world) serve() observe.Answerer {
	var names []registry.DomainName
	w.View(func(tx *store.ReadTx) {
		for _, tld := range tx.TLDs() {
			names = append(names, tld.Name)
		}
	})
	return w.serveZones(names...)
}

func (w *world) serveZones(names ...registry.DomainName) observe.Answerer {
	var zones []*dnsedge.Zone
	for _, name := range names {
		zones = append(zones, w.buildZone(name))
	}
	view := dnsedge.NewView(zones...)
	return func(query []byte) []byte {
		return new(dnsedge.Responder).Respond(nil, query, view, dnsedge.Client{Transport: dnsedge.TCP})
	}
}

func (w *world) buildZone(apex registry.DomainName) *dnsedge.Zone {
	hashes := base32.HexEncoding.WithPadding(base32.NoPadding)
	var owners []dnsedge.Owner
	w.View(func(tx *store.ReadTx) {
		tx.EachPublished(apex, func(o store.OwnerRecords) bool {
			owners = append(owners, dnsedge.Owner{Name: string(o.Owner), RRs: o.RRs})
			return true
		})
		tx.EachChainRow(apex, nil, func(key, row []byte) bool {
			if key[0] == byte(registry.DenialNSEC3) {
				name := strings.ToLower(hashes.EncodeToString(key[1:])) + "." + string(apex)
				owners = append(owners, dnsedge.Owner{Name: name, RRs: row, NSEC3: true})
			}
			return true
		})
	})
	zone, err := dnsedge.BuildZone(string(apex), func(newPart func() func(dnsedge.Owner) error) error {
		add := newPart()
		for _, owner := range owners {
			logtest.Check(w.T, add(owner))
		}
		return nil
	})
	logtest.Check(w.T, err)
	return zone
}

// summary has the urgency and kind of each finding.
func summary(findings []*clusterpb.NodeFinding) string {
	var parts []string
	for _, f := range findings {
		parts = append(parts, f.GetUrgency()+" "+f.GetKind())
	}
	return strings.Join(parts, ", ")
}
