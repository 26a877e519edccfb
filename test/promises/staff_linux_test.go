package promises

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"cadastre/internal/devcluster"
)

// The policies publish these periods. Registrars' names are renewed automatically, except in the lapsing TLD.
const (
	renewingTLD, lapsingTLD = "example", "test"

	addGrace        = 5 * day
	expiryGrace     = 30 * day
	redemption      = 30 * day
	pendingDelete   = 5 * day
	transferPending = 5 * day
)

// The direct customers' prices include tax.
const directCreatePrice, directRenewPrice amount = 24_20, 12_10

func nameServers() []string {
	return []string{"ns1.hoster.invalid", "ns2.hoster.invalid", "ns.other.invalid"}
}

func (s *story) policy(tld string) string {
	text := fmt.Sprintf(`name = %[1]q
roid_suffix = %[2]q
currency = "EUR"
create_price = %[3]q
renew_price = %[4]q
transfer_price = %[5]q
restore_price = %[6]q
auto_renew = %[7]t
add_grace_days = %[8]d
expiry_grace_days = %[9]d
redemption_days = %[10]d
pending_delete_days = %[11]d
min_period_years = 1
max_period_years = 10
transfer_pending_days = %[12]d
restore_report_days = 7
contacts_at_transfer = "stay"
min_name_servers = 1
max_name_servers = 13
max_contacts = 10
apex_ttl_seconds = 86400
delegation_ttl_seconds = 3600
soa = {mname = "a.nic.%[1]s", rname = "hostmaster.nic.%[1]s", refresh_seconds = 14400, retry_seconds = 3600, expire_seconds = 1209600, minimum_seconds = 3600}
apex_servers = [{name = "a.nic.%[1]s", addresses = ["192.0.2.1"]}]
signing = {denial = "nsec3", opt_out = true}
`, tld, strings.ToUpper(tld), s.prices["create"], s.prices["renew"], s.prices["transfer"], s.prices["restore"], tld == renewingTLD,
		addGrace/day, expiryGrace/day, redemption/day, pendingDelete/day, transferPending/day)
	if tld == renewingTLD {
		text += fmt.Sprintf(`expiry_notices = [45, 14]
portal = {enabled = true, applications = true}
direct = {enabled = true, create_price = %q, renew_price = %q, restore_price = "60.50"}
`, directCreatePrice, directRenewPrice)
	}
	return text
}

func (s *story) applyPolicies() {
	for _, tld := range s.cluster.Info().TLDs {
		s.mustOperate("tld", "apply", "--yes", "-f", s.file(s.policy(tld)))
	}
}

func (s *story) changePrices() {
	s.prices[pick(s, "create", "renew", "transfer", "restore")] += pick[amount](s, -35, 110, 45)
	s.applyPolicies()
	s.note("changes prices", s.prices)
}

// addUsers adds the second registrar, a manager of each, a member of staff who may only read, and the name servers.
func (s *story) addUsers() {
	issue := func(kind, who string) string {
		_, err := s.run("ca", kind, who, "--dir", s.path("ca"), "--out", s.path("certs"))
		s.require(err)
		return s.path("certs", who)
	}
	info, files := s.cluster.Info(), issue("registrar", registrarB)
	second := devcluster.Registrar{ID: registrarB, Password: "battery-staple", Files: devcluster.Files{Cert: files + ".crt", Key: files + ".key"}}
	s.mustOperate("registrar", "create", registrarB, "--name", "Registrar B", "--email", "b@registrar.invalid", "--epp-cert", second.Cert,
		"--password-file", s.file(second.Password), "--tld", renewingTLD, "--tld", lapsingTLD, "--deposit", openingBalance.String())
	info.Registrars = append(info.Registrars, second)
	for _, r := range info.Registrars {
		manager := issue("requester", "manager-of-"+r.ID)
		s.mustOperate("person", "set", "manager-of-"+r.ID, "--registrar", r.ID, "--role", "manager", "--requester-cert", manager+".crt")
		s.addClient(r.ID, manager)
		s.bank.references[r.ID] = referenceIn(s.mustOperate("billing", "details", r.ID, "--street", "Main Street 1", "--city", "Utrecht", "--country", "NL"))
	}
	s.mustOperate("person", "set", viewer, "--role", "viewer")
	s.addClient(viewer, issue("operator", viewer))
	for _, server := range nameServers() {
		if a := s.call(registrarA, "POST /hosts", object{"name": server}); !a.isOK() {
			s.t.Fatal(a.body)
		}
	}
}

// upgrade gives one more node the present program, and raises the feature level when all have it.
func (s *story) upgrade() {
	nodes, program := s.cluster.Info().Nodes, os.Getenv(programVariable)
	if done := s.counts["upgrades"]; done < len(nodes) {
		s.note("upgrades", nodes[done].ID)
		s.require(s.cluster.Upgrade(nodes[done].ID, program))
		s.awaitNodes()
		return
	}
	s.note("raises the level")
	s.program, s.countsAtUpgrade = program, maps.Clone(s.counts)
	s.holdSoon(othersCarryOn, "the feature level", func() error {
		_, err := s.operate("cluster", "raise-level", "--yes")
		return err
	})
	s.holdSoon(othersCarryOn, "the renewal that the changelog asks for", func() error {
		_, err := s.operate("ca", "renew")
		return err
	})
}

// checkData runs the checks that the page names for the whole register.
func (s *story) checkData() {
	_, _, err := s.cluster.EqualHashes(s.t.Context(), longestPause)
	s.hold(changesAreKept, err == nil, "the nodes", "%v", err)
	_, err = s.operate("check")
	s.hold(chargedOnce, err == nil, "the check", "%v", err)
}

// holdAuthor requires that the history names who has changed a name since a time. For the house registrar, that must be a customer.
func (s *story) holdAuthor(text, who string, since time.Time) {
	type version struct {
		Actor, Person string
		At            time.Time
	}
	versions := list[version](s, "/domains/"+text+"/history?")
	isNamed := slices.ContainsFunc(versions, func(v version) bool {
		return !v.At.Before(since) && !v.At.After(s.now) && v.Actor == who && (who != house || strings.HasPrefix(v.Person, "contact:"))
	})
	s.hold(onlyOwnersChange, isNamed, text, "%s has changed it, and its history is %v", who, versions)
}

func otherThan(registrar string) string {
	return slices.DeleteFunc([]string{registrarA, registrarB}, func(id string) bool { return id == registrar })[0]
}
