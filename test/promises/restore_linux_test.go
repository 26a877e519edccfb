package promises

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/miekg/dns"

	"cadastre/test/zonecheck"
)

// loseAndRestore takes a backup, loses all nodes after some more work, and follows the manual.
// Even seeds restore from the storage, and odd ones by hand.
func (s *story) loseAndRestore() {
	s.advance()
	s.auditDNS()
	unused := s.newPerson(registrarA) // so that somebody in the backup is erased after it
	s.hold(othersCarryOn, s.call(registrarA, "POST /contacts", unused.contact()).isOK(), unused.id(), "her contact is refused")
	s.formerHolders = append(s.formerHolders, unused)
	dir := s.t.TempDir()
	s.note("takes a backup")
	backUp := s.backUpByHand
	if s.seed%2 == 0 {
		backUp = s.backUpToStorage
		s.apply() // so that a sale waits for review after the restore
	}
	kept := backUp(s.t.TempDir())
	before, keys, confirmed, importedUntil := s.describe(), s.servedKeys(), s.clone(), s.bank.importedUntil

	s.importStatement()
	s.sendOrders(nil)
	s.updateParent()
	s.rollKey()
	s.erase()
	kept.catchUp()
	s.mustOperate("billing", "invoices", "--out", dir)
	lastInvoice := ""
	for _, d := range list[document](s, "/invoices?") {
		lastInvoice = max(lastInvoice, d.Number)
	}

	s.note("restores the registry")
	err := kept.restore()
	s.hold(backupIsWhole, err == nil, "the backup", "%v", err)
	s.addClient(staff, s.path("certs", staff)) // the restore holds the earlier login
	s.awaitNodes()
	s.facts, s.bank.importedUntil = confirmed, importedUntil
	s.holdAsBefore(before, keys, "the restore")
	s.auditPrivacy()
	const holdLength = 2 * day
	for text, n := range s.names {
		s.names[text] = n.afterHold(s.now, holdLength)
	}
	s.setClock(s.now.Add(holdLength))
	s.holdAsBefore(before, keys, "two days of the hold")

	s.auditDNS()
	for _, tld := range s.cluster.Info().TLDs {
		s.confirmParent(tld)
	}
	s.mustOperate("api", "token", "resume")
	s.mustOperate("outbox", "resume")
	s.mustOperate("billing", "resume", "--last", cmp.Or(lastInvoice, "none"), "--from", dir)
	s.importStatement()
	s.approveRegistrations()
	s.mustOperate("periods", "resume", "--reason", "all payments are booked again")
	s.setClock(s.now.Add(time.Minute)) // which waits for all that was held back
	s.auditNames()
	s.auditDNS()
	s.auditBooks()
	s.checkData()
}

// approveRegistrations approves the sales that wait for review after a restore of an earlier copy.
func (s *story) approveRegistrations() {
	for _, waiting := range list[struct{ Number uint64 }](s, "/approvals?") {
		s.note("approves", waiting.Number)
		s.mustOperate("approval", "approve", fmt.Sprint(waiting.Number))
	}
}

// describe returns the rows of the register's tables with their personal data.
func (s *story) describe() (rows []string) {
	dir := filepath.Join(s.t.TempDir(), "tables")
	s.mustOperate("export", "--out", dir, "--personal", "--reason", "a drill")
	for _, table := range []string{"domains", "domain_contacts", "name_servers", "hosts", "contacts", "registrars", "ledger"} {
		content, err := os.ReadFile(filepath.Join(dir, table+".csv"))
		s.require(err)
		s.judge(staff, "the table "+table, string(content))
		for line := range strings.Lines(string(content)) {
			rows = append(rows, table+": "+line)
		}
	}
	return rows
}

// servedKeys returns the DNSKEY records to which a parent can point.
func (s *story) servedKeys() (keys []string) {
	for _, tld := range s.cluster.Info().TLDs {
		records, err := zonecheck.Transfer(s.soundNodes()[0].DNS, new(dns.Msg).SetAxfr(dns.Fqdn(tld)))
		s.require(err)
		for _, rr := range records {
			if key, isKey := rr.(*dns.DNSKEY); isKey && key.Flags&dns.SEP != 0 {
				keys = append(keys, key.String())
			}
		}
	}
	return keys
}

// holdAsBefore requires the same rows as before, except those of erased people, and every key that was served.
func (s *story) holdAsBefore(before, keys []string, after string) {
	served := s.servedKeys()
	for _, key := range keys {
		s.hold(backupIsWhole, slices.Contains(served, key), "a key", "after %s, no zone has %s", after, key)
	}
	count := func(rows []string) map[string]int {
		counts := map[string]int{}
		for _, row := range rows {
			counts[row]++
		}
		for p := range s.isErased {
			for row := range counts {
				if slices.Contains(strings.FieldsFunc(row, func(r rune) bool { return r == ',' || r == ' ' }), p.id()) && strings.HasPrefix(row, "contacts: ") {
					delete(counts, row)
				}
			}
		}
		return counts
	}
	err := differences(count(s.describe()), count(before))
	s.hold(backupIsWhole, err == nil, "the register", "after %s, the row %v", after, err)
}
