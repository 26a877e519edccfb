package simulation_test

import (
	"context"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/escrow"
	"cadastre/escrow/migration"
	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
	"cadastre/zone"
)

// successor is a registry that is rebuilt from the deposits of a world, and its policies.
type successor struct {
	*world
	importing sync.Mutex
}

// apply sends a command past the books, which have not seen the past of the objects.
func (s *successor) apply(actor *fsmpb.Actor, body proto.Message, verb string) *fsmpb.Result {
	s.importing.Lock()
	defer s.importing.Unlock()
	data := must(proto.Marshal(&fsmpb.Envelope{FormatVersion: fsm.FormatVersion, LeaderTimeMs: s.now.UnixMilli(), Commands: []*fsmpb.Command{command(actor, body, verb)}}))
	s.index++
	results, _ := s.machine.Apply([]fsm.Entry{{Index: s.index, Term: 1, Data: data}})
	return results[0][0]
}

// Import implements migration.Registry.
func (s *successor) Import(_ context.Context, commands []*fsmpb.ObjectImport, mode migration.Mode) (results []*fsmpb.Result, _ error) {
	for _, c := range commands {
		switch mode {
		case migration.Check:
			s.view(func(tx *store.ReadTx) { results = append(results, fsm.Rules().CheckImport(tx, c)) })
		case migration.ReadBack:
			s.view(func(tx *store.ReadTx) { results = append(results, fsm.Rules().ReadBackImport(tx, c)) })
		default:
			results = append(results, s.apply(operator(root), c, "object_import"))
		}
	}
	return results, nil
}

// AwaitZone implements migration.Registry. The successor publishes nothing.
func (*successor) AwaitZone(context.Context, registry.DomainName) (string, error) { return "", nil }

// EachPublished implements migration.Registry.
func (*successor) EachPublished(context.Context, registry.DomainName, func(*zone.Record)) error {
	return nil
}

// Reserve implements migration.Registry.
func (s *successor) Reserve(_ context.Context, tld registry.DomainName, labels []string, class registry.ReservedClass) error {
	return fsm.ResultError(s.apply(operator(root), &fsmpb.ReservedLoad{Tld: string(tld), Labels: labels, Class: uint32(class)}, "reserved_load"))
}

// takePolicies gives the successor what no deposit holds and its operator has to bring: policies
// and premium names.
func (s *successor) takePolicies(old *store.ReadTx) {
	s.now = old.Now()
	must(0, fsm.ResultError(s.apply(cluster(), &fsmpb.ClusterInit{
		ClusterId: "successor", ClockMode: uint32(registry.ClockSystem), FirstNode: node("n1"), FeatureLevel: old.FeatureLevel(),
	}, "cluster_init")))
	for _, tld := range old.TLDs() {
		for tag, compiled := range tld.LoadedTables {
			must(0, fsm.ResultError(s.apply(operator(root), core.IDNTableParts(tag, compiled)[0], "idn_table_load")))
		}
		p := core.PolicyToProto(&tld.Policy)
		for _, record := range tld.Policy.Records { // they need their reserved labels before the deposit brings those
			if record.Name.IsBelow(tld.Name) {
				p.ReservedLabels = append(p.ReservedLabels, record.Name.AncestorWithLabels(tld.Name.Labels()+1).FirstLabel())
			}
		}
		p.ReservedLabels = slices.Compact(slices.Sorted(slices.Values(p.GetReservedLabels())))
		must(0, fsm.ResultError(s.apply(operator(root), &fsmpb.TLDPut{Name: string(tld.Name), Roid: "T" + string(tld.Name), Policy: p}, "tld_put")))
		for _, label := range labels() {
			if prices := policy.PricesOfNew(old, tld, registry.DomainName(label+".")+tld.Name, s.now); prices.IsPremium() {
				must(0, fsm.ResultError(s.apply(operator(root), &fsmpb.PremiumLoad{Tld: string(tld.Name), Names: []*fsmpb.PremiumName{{
					Label: label, Class: prices.Class, CreatePriceMinor: prices.CreatePrice(1).Minor(), RenewPriceMinor: prices.RenewPrice(1).Minor(), RestorePriceMinor: prices.RestorePrice().Minor(),
				}}}, "premium_load")))
			}
		}
	}
}

// takeDeposit imports a TLD, and returns the report.
func (s *successor) takeDeposit(old *store.ReadTx, tld *registry.TLD, dir string) (string, error) {
	f := must(os.Create(filepath.Join(dir, string(tld.Name)+".xml")))
	defer f.Close()
	request := &escrow.Request{TLD: tld.Name, Type: escrow.Full, AllRegistrars: true, EPP: escrow.Services{Objects: []string{"urn:ietf:params:xml:ns:domain-1.0"}}}
	if _, err := escrow.Write(context.Background(), old, request, f); err != nil {
		return "", err
	}
	var report strings.Builder
	options := &migration.Options{
		Accept:   []string{"charged", "expired", "overdue_transfer"},
		Registry: s, Follower: s, Level: registry.MaxFeatureLevel, Now: s.now, Dir: dir, Report: &report, TLDs: map[registry.DomainName]*registry.TLD{}, Registrars: map[registry.RegistrarID]*registry.Registrar{},
	}
	s.view(func(tx *store.ReadTx) {
		for _, tld := range tx.TLDs() {
			options.TLDs[tld.Name] = tld
		}
		for _, r := range tx.Registrars() {
			options.Registrars[r.ID] = r
		}
	})
	_, err := migration.Run(context.Background(), &migration.Deposits{Files: []string{f.Name()}}, options)
	return report.String(), err
}

// checkRebuilt rebuilds the registry from its deposits, and compares what both answer.
// An import applies a contact's checks to its names and works out their variants at once, so the old
// registry first gets the ticks that it needs for the same.
func (w *world) checkRebuilt(byFollowing bool) {
	isBehind := false
	w.view(func(tx *store.ReadTx) {
		_, isBehind = tx.FirstTask(store.TaskVerification)
		isBehind = isBehind || slices.ContainsFunc(tx.TLDs(), func(tld *registry.TLD) bool { return tx.IsRekeying(tld.Name) })
	})
	if isBehind {
		w.books.isEnding = true
		w.settle()
	}
	s, dir := &successor{world: newWorld()}, must(os.MkdirTemp("", "deposits"))
	defer s.close()
	defer func() { must(0, os.RemoveAll(dir)) }()
	w.view(func(old *store.ReadTx) {
		if old.FeatureLevel() < registry.LevelWholeDeposits || (byFollowing && old.FeatureLevel() < registry.LevelFollowing) {
			return
		}
		s.takePolicies(old)
		for _, tld := range old.TLDs() {
			if byFollowing {
				must(0, fsm.ResultError(s.apply(operator(root), &fsmpb.ImportFollow{Tld: string(tld.Name)}, "import_follow")))
			}
		}
		findings := ""
		for _, tld := range old.TLDs() {
			report, err := s.takeDeposit(old, tld, dir)
			if err != nil {
				w.books.fail(rebuilt, "", "%s cannot be imported: %v", tld.Name, err)
			}
			findings += report
		}
		s.view(func(tx *store.ReadTx) { w.compareRebuilt(old, tx, findings) })
	})
}

// compareRebuilt wants the same answers, and no finding but for what the old registry had overdue
// or in a case.
func (w *world) compareRebuilt(old, tx *store.ReadTx, findings string) {
	isOverdue, isRedated := map[string]bool{}, map[string]bool{}
	for line := range strings.Lines(findings) {
		cells := strings.Split(strings.TrimSpace(line), "\t")
		switch loss := strings.Trim(cells[3][strings.LastIndex(cells[3], " ")+1:], "[]"); {
		case allowed("overdue transfer gets a new date", strings.Contains(line, "its transfer is dated at the import")):
			isRedated[cells[2]] = true
		case cells[0] == "note", allowed("redirect becomes a delegation", loss == "redirect"), allowed("premium list decides", loss == "premium"):
		case allowed("overdue name", slices.Contains([]string{"charged", "expired", "overdue_transfer"}, loss)):
		case allowed("thin name loses its deadline", strings.Contains(line, "its deadline for verification is left out")):
		case allowed("lifted lock holds again", loss == "transfer" && isTransferOfLifted(old, registry.DomainName(strings.TrimPrefix(cells[2], "domain ")))):
		case allowed("orphan stays an orphan", loss == "orphan_host" && wasOrphan(old, registry.DomainName(strings.TrimPrefix(cells[2], "host ")))):
		case allowed("overdue name", loss == "overdue_deletion"):
			isOverdue[cells[2]] = true
		default:
			w.books.fail(rebuilt+invariant(" "+loss), "", "the import says: %s", line)
		}
	}
	for _, q := range questions(old) {
		if was, is := q.ask(old), q.ask(tx); was != is && !(q.kind == "periods" && isOverdue["domain "+q.key]) && !(q.kind == "transfer" && isRedated["domain "+q.key]) {
			w.books.fail(rebuilt+invariant(" "+q.kind), "", "of %s the old registry says\n%s\nand the rebuilt one\n%s", q.key, was, is)
		}
	}
}

// wasOrphan reports whether the domain above a host was missing in the old registry too, as an import can leave it.
func wasOrphan(tx *store.ReadTx, name registry.DomainName) bool {
	h, found := tx.Host(name)
	return found && h.Superordinate != "" && !tx.HasDomain(h.Superordinate)
}

// isTransferOfLifted reports whether the name's transfer is pending while its registry lock is
// lifted. The lock holds again in the rebuilt registry, which cancels the transfer.
func isTransferOfLifted(tx *store.ReadTx, name registry.DomainName) bool {
	d, found := tx.Domain(name)
	return found && !d.UnlockedUntil.IsZero() && d.Transfer.IsPending()
}

// question is something that registrars or resolvers ask.
type question struct {
	kind, key string
	ask       func(*store.ReadTx) string
}

func questions(old *store.ReadTx) (all []question) {
	owners := allNames()
	old.EachHost(func(h *registry.Host) bool { owners = append(owners, h.Name); return true })
	old.EachDomain(func(d *registry.Domain) bool {
		owners = slices.Concat(owners, []registry.DomainName{d.Name, "www." + d.Name}, d.NameServerNames())
		all = append(all, domainQuestions(old, d)...)
		return true
	})
	slices.Sort(owners)
	for _, name := range slices.Compact(owners) {
		tld, found := old.TLDOf(name)
		if !found {
			continue
		}
		above, found := old.Domain(name.AncestorWithLabels(tld.Name.Labels() + 1))
		if allowed("redirect becomes a delegation", found && above.Redirect != nil && name != above.Name && tld.Policy.HostAttributes) {
			continue // the glue is part of the name's own delegation
		}
		all = append(all, question{"DNS", string(name), func(tx *store.ReadTx) string {
			return fmt.Sprint(zone.Content(withPermanentRedirects{withUsualTTLs{tx}}, tld, name, 1))
		}})
		if name.Parent() != tld.Name || allowed("deposit only counts", isAppliedFor(old, tld, name) || core.IsLostSale(old, name)) ||
			allowed("variant of a name in a case", isVariantInCase(old, tld, name)) ||
			allowed("IDN table has gone", isVariantByFormerTable(old, tld, name)) {
			continue
		}
		all = append(all, question{"check", string(name), func(tx *store.ReadTx) string {
			tld, _ := tx.TLD(tld.Name)
			_, err := policy.CheckName(tx, &policy.NameRequest{TLD: tld, Name: name, OnlyAsks: true})
			isFree := err == nil || allowed("deposit only counts", policy.ReasonOf(err) == policy.UnavailableAuction)
			return fmt.Sprint("available: ", isFree && len(tx.CasesOf(name)) == 0) // a secret case hides behind an auction, and is a reservation in a deposit
		}})
	}
	return all
}

// withPermanentRedirects is a state in which each redirect is an ordinary delegation, as the loss
// "redirect" makes it. Its servers then have glue.
type withPermanentRedirects struct{ withUsualTTLs }

func (s withPermanentRedirects) Domain(name registry.DomainName) (*registry.Domain, bool) {
	d, found := s.withUsualTTLs.Domain(name)
	if !found {
		return nil, false
	}
	return d.Shown(), true
}

// Withheld returns nothing, since a deposit is of the register and not of what a paused zone still serves.
func (withPermanentRedirects) Withheld(_, _ registry.DomainName) []byte { return nil }

func (s withPermanentRedirects) EachActiveHostUser(server registry.DomainName, fn func(registry.DomainName) bool) {
	s.eachUser(s.ReadTx.EachHostUser, server, fn)
}

func (s withPermanentRedirects) EachActiveAttributeUser(server registry.DomainName, fn func(registry.DomainName) bool) {
	s.eachUser(s.ReadTx.EachAttributeUser, server, fn)
}

// eachUser takes the users from the index, but those that are redirected from their redirects.
func (s withPermanentRedirects) eachUser(index func(registry.DomainName, func(registry.DomainName) bool), server registry.DomainName, fn func(registry.DomainName) bool) {
	canContinue := true
	index(server, func(user registry.DomainName) bool {
		if d, found := s.ReadTx.Domain(user); found && d.Redirect == nil {
			canContinue = fn(user)
		}
		return canContinue
	})
	s.EachDomain(func(d *registry.Domain) bool {
		if canContinue && d.Redirect != nil && slices.Contains(d.Redirect.NameServers, server) {
			canContinue = fn(d.Name)
		}
		return canContinue
	})
}

// isAppliedFor reports whether an application keeps the name, which deposits only count.
func isAppliedFor(tx *store.ReadTx, tld *registry.TLD, name registry.DomainName) bool {
	return tx.IsAppliedFor(tld.Name, checkedVariantKey(tld, name))
}

// checkedVariantKey returns the key that a check finds, which need not name an IDN table.
func checkedVariantKey(tld *registry.TLD, name registry.DomainName) string {
	lenient := *tld
	lenient.Policy.IDNTableRequired = false
	named, _ := policy.IDNOf(&lenient, name, "", "")
	return policy.VariantKey(name, named)
}

// isVariantInCase reports whether a case keeps a variant of the name. That is blocked in the rebuilt
// registry, and so are its variants then.
func isVariantInCase(tx *store.ReadTx, tld *registry.TLD, name registry.DomainName) bool {
	return slices.ContainsFunc(tx.LabelsInCases(tld.Name), func(label string) bool {
		other := registry.DomainName(label+".") + tld.Name
		return other != name && checkedVariantKey(tld, other) == checkedVariantKey(tld, name)
	})
}

// isVariantByFormerTable reports whether a registered name keeps this one by a table that the TLD no longer has.
func isVariantByFormerTable(tx *store.ReadTx, tld *registry.TLD, name registry.DomainName) bool {
	return slices.ContainsFunc(tx.RegisteredVariants(tld.Name, name, checkedVariantKey(tld, name), math.MaxInt), func(other registry.DomainName) bool {
		d, _ := tx.Domain(other)
		return d.IDN.Table != "" && !slices.Contains(tld.Policy.IDNTables, d.IDN.Table)
	})
}

// domainQuestions are the info commands for a domain and for all that it uses.
func domainQuestions(old *store.ReadTx, d *registry.Domain) []question {
	tld, _ := old.TLD(d.TLD)
	sponsor, _ := old.Registrar(d.Sponsor)
	isThin, isPaused := policy.IsThin(tld, sponsor), !d.PausedAt.IsZero()
	isLifted := allowed("lifted lock holds again", !d.UnlockedUntil.IsZero())
	isCancelled := isTransferOfLifted(old, d.Name)
	of := func(kind string, answer func(*store.ReadTx, *registry.Domain) []any) question {
		return question{kind, string(d.Name), func(tx *store.ReadTx) string {
			d, found := tx.Domain(d.Name)
			if !found {
				return "it does not exist"
			}
			return fmt.Sprintf("%+v", answer(tx, d.Shown()))
		}}
	}
	hasOtherTable := allowed("IDN table has gone", !slices.Contains(tld.Policy.IDNTables, d.IDN.Table))
	all := []question{
		of("info", func(_ *store.ReadTx, d *registry.Domain) []any {
			statuses := slices.DeleteFunc(slices.Clone(d.Statuses.Shown()), func(s registry.Status) bool {
				return (isLifted && registry.CaseLocks().Has(s)) || (isCancelled && s == registry.StatusPendingTransfer)
			})
			table := d.IDN.Table
			if hasOtherTable {
				table = ""
			}
			return []any{d.Provenance, d.ExpiresAt, statuses, d.NameServerNames(), zone.DelegationSigners(d), d.TTLs, table}
		}),
		of("transfer", func(tx *store.ReadTx, d *registry.Domain) []any {
			if isCancelled {
				return []any{d.Transfer.Requester, d.Transfer.RequestedAt, tx == old || d.Transfer.Status == registry.TransferServerCancelled}
			}
			return []any{transferInfo(d.Transfer)}
		}),
		of("periods", func(tx *store.ReadTx, d *registry.Domain) []any {
			periods := d.RGPPeriods(tx.Now())
			if allowed("end of a paused period", d.Phase == registry.PhasePendingDelete && isPaused) {
				periods[0].EndsAt = policy.PurgeAt(tld, periods[0].EndsAt)
			}
			if allowed("grace period of an expired name", !d.ExpiresAt.After(tx.Now())) {
				periods = slices.DeleteFunc(periods, func(p registry.RGPPeriod) bool { return p.Status == registry.RGPAutoRenewPeriod })
			}
			if allowed("end of a paused period", isPaused && d.Phase != registry.PhaseNone && !periods[0].EndsAt.After(tx.Now())) {
				periods[0].EndsAt = time.Time{}
			}
			return []any{periods}
		}),
		of("prices", func(tx *store.ReadTx, d *registry.Domain) []any {
			tld, _ := tx.TLD(d.TLD)
			return []any{policy.PricesOf(tx, tld, d, tx.Now())}
		}),
	}
	if !isThin {
		all = append(all, of("contacts", func(tx *store.ReadTx, d *registry.Domain) []any {
			answer := []any{d.Contacts, contactInfo(tx, d.Registrant)}
			for _, link := range d.Contacts {
				answer = append(answer, contactInfo(tx, link.ID))
			}
			return answer
		}))
	}
	for _, name := range d.NameServers {
		if d.Redirect == nil {
			all = append(all, question{"host", string(name), func(tx *store.ReadTx) string { return hostInfo(tx, name) }})
		}
	}
	return all
}

func transferInfo(t *registry.Transfer) string {
	if t == nil {
		return "no transfer"
	}
	return fmt.Sprint(t.Status, t.Requester, t.RequestedAt, t.Actor(), t.ActAt, t.ExpiresAt)
}

func contactInfo(tx *store.ReadTx, id registry.ContactID) string {
	c, found := tx.Contact(id)
	if !found {
		return "no contact " + string(id)
	}
	return fmt.Sprintf("%+v", []any{c.ID, c.Provenance, c.Statuses, c.Postal, c.Voice, c.Fax, c.Email, c.AdditionalEmail, c.Disclose, c.Kind, c.Identity, c.Checks, transferInfo(c.Transfer)})
}

func hostInfo(tx *store.ReadTx, name registry.DomainName) string {
	h, found := tx.Host(name)
	if !found {
		return "it does not exist"
	}
	if tld, inside := tx.TLDOf(name); !inside || tld.Policy.HostAttributes { // its TLD has gone, and no zone has its addresses
		return fmt.Sprintf("%+v", []any{h.Provenance, h.Statuses})
	}
	return fmt.Sprintf("%+v", []any{h.Provenance, h.Statuses, h.Addresses, h.TTLs})
}
