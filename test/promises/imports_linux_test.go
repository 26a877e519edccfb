package promises

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// importNames has staff take over some names with their holders from another system's tables, which costs nothing.
func (s *story) importNames(tld string) {
	domains := []string{"name,sponsor,registrant,name_servers,ds,created_at,expires_at"}
	contacts := []string{"id,sponsor,email,name_int,street_int,city_int,country_code_int"}
	imported := map[string]name{}
	for range 2 {
		text, id := s.newName("old", tld), pick(s, registrarA, registrarB)
		n := name{sponsor: id, holder: s.newPerson(id), server: pick(s, nameServers()...), keyTag: s.anyKeyTag(), paidUntil: s.now.Add(s.days(5, 200))}
		n.createdAt = addYears(n.paidUntil, -3)
		imported[text] = n
		domains = append(domains, strings.Join([]string{
			text, id, n.holder.id(), n.server, strings.Join(n.dnssec(), ";"), n.createdAt.Format(time.RFC3339), n.paidUntil.Format(time.RFC3339),
		}, ","))
		contacts = append(contacts, fmt.Sprintf("%s,%s,%s,%s,%s,Arnhem,NL", n.holder.id(), id, n.holder.email(), n.holder.fullName(), n.holder.street()))
	}
	table := func(rows []string) string { return s.file(strings.Join(rows, "\n") + "\n") }
	s.mustOperate("import", "csv", "--domains", table(domains), "--contacts", table(contacts))
	for _, text := range slices.Sorted(maps.Keys(imported)) {
		s.confirm("takes over", text, staff, imported[text], 0)
	}
}
