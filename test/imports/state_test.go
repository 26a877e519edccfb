package imports

import (
	"encoding/csv"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/miekg/dns"
)

// state has the sorted values of each field of each object, by "kind key field".
type state map[string][]string

func (st state) add(kind, key, field string, values ...string) {
	at := kind + " " + key + " " + field
	if values = slices.DeleteFunc(values, func(v string) bool { return v == "" }); len(values) > 0 {
		st[at] = slices.Sorted(slices.Values(append(st[at], values...)))
	}
}

// differences returns the keys with other values.
func (st state) differences(other state) (all []string) {
	for _, at := range slices.Compact(slices.Sorted(slices.Values(append(keys(st), keys(other)...)))) {
		if !slices.Equal(st[at], other[at]) {
			all = append(all, at)
		}
	}
	return all
}

// wanted returns what the source of the story tells.
func (s *story) wanted() state {
	st, o := state{}, s.old
	add := func(kind, key string, of origin) {
		if st.add(kind, key, "registrar", of.sponsor); s.hasROIDs {
			st.add(kind, key, "roid", of.roid)
		}
	}
	for name, d := range o.domains {
		add("domain", name, d.origin)
		st.add("domain", name, "expiry", stamp(d.expires))
		st.add("domain", name, "holder", o.contacts[d.registrant].name+" "+o.contacts[d.registrant].email)
		if s.form != sheet {
			st.add("domain", name, "servers", slices.Clone(d.servers)...)
			st.add("domain", name, "ds", slices.Clone(d.ds)...)
			st.add("domain", name, "statuses", d.statuses()...)
		}
	}
	if s.form == sheet {
		return st
	}
	for name, h := range o.hosts {
		if !o.hasAttributes {
			add("host", name, h.origin)
		}
		st.add("host", name, "address", h.address)
	}
	for id, c := range o.contacts {
		add("contact", id, c.origin)
		st.add("contact", id, "person", c.name+" "+c.email)
	}
	return st
}

func (s *story) rows(dir, table string) (all []map[string]string) {
	text, err := os.ReadFile(filepath.Join(dir, table+".csv"))
	s.require(err)
	lines, err := csv.NewReader(strings.NewReader(string(text))).ReadAll()
	s.require(err)
	for _, line := range lines[1:] {
		row := map[string]string{}
		for i, heading := range lines[0] {
			row[heading] = line[i]
		}
		all = append(all, row)
	}
	return all
}

// stored returns the same fields from an export.
func (s *story) stored() state {
	st, dir, people := state{}, filepath.Join(s.t.TempDir(), "export"), map[string]string{}
	s.MustCLI("export", "--out", dir, "--personal", "--reason", "a comparison")
	add := func(kind, key string, row map[string]string) {
		if st.add(kind, key, "registrar", row["registrar"]); s.hasROIDs {
			st.add(kind, key, "roid", row["roid"])
		}
	}
	for _, row := range s.rows(dir, "contacts") {
		if people[row["id"]] = row["name_int"] + " " + row["email"]; s.form != sheet {
			add("contact", row["id"], row)
			st.add("contact", row["id"], "person", people[row["id"]])
		}
	}
	for _, row := range s.rows(dir, "domains") {
		add("domain", row["name"], row)
		st.add("domain", row["name"], "expiry", strings.Replace(row["expires_at"][:19], " ", "T", 1)+"Z")
		st.add("domain", row["name"], "holder", people[row["registrant"]])
	}
	if s.form == sheet {
		return st
	}
	for _, row := range s.rows(dir, "hosts") {
		add("host", row["name"], row)
		st.add("host", row["name"], "address", strings.Fields(row["addresses"])...)
	}
	for _, row := range s.rows(dir, "name_servers") {
		if st.add("domain", row["domain"], "servers", row["host"]); s.hasAttributes && above(row["host"]) == row["domain"] {
			st.add("host", row["host"], "address", strings.Fields(row["addresses"])...)
		}
	}
	for _, row := range s.rows(dir, "ds_records") {
		st.add("domain", row["domain"], "ds", strings.Join([]string{row["key_tag"], row["algorithm"], row["digest_type"], strings.ToUpper(row["digest"])}, " "))
	}
	for _, row := range s.rows(dir, "domain_statuses") {
		if row["status"] == "clientHold" || row["status"] == "pendingDelete" {
			st.add("domain", row["domain"], "statuses", row["status"])
		}
	}
	return st
}

// served transfers the zones, and returns the records that old.zone would have.
func (s *story) served() map[string]bool {
	records := map[string]bool{}
	for _, level := range s.old.levels {
		s.transfer(level, records)
	}
	return records
}

func (s *story) transfer(level string, records map[string]bool) {
	envelopes, err := new(dns.Transfer).In(new(dns.Msg).SetAxfr(level+"."), s.Node("n1").DNS)
	s.require(err)
	for envelope := range envelopes {
		s.require(envelope.Error)
		for _, rr := range envelope.RR {
			owner, kind := strings.TrimSuffix(rr.Header().Name, "."), dns.TypeToString[rr.Header().Rrtype]
			if !slices.Contains(allLevels, owner) && slices.Contains([]string{"NS", "DS", "A", "AAAA"}, kind) {
				records[fmt.Sprint(owner, " ", kind, " ", strings.TrimSuffix(strings.TrimPrefix(rr.String(), rr.Header().String()), "."))] = true
			}
		}
	}
}
