package undo

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/miekg/dns"
)

// listing has the parts that a plan says it has left, by the kind and name of their object. "" is the whole object.
type listing map[string][]string

// readListing leaves out what says nothing against the undo's success.
func (s *story) readListing(number string) listing {
	var shown struct {
		Plan    struct{ State string }
		Objects []struct {
			Name, Kind string
			Left       []struct{ Part, Why string }
		}
	}
	s.require(json.Unmarshal([]byte(s.MustCLI("plan", "show", number, "--json")), &shown))
	if shown.Plan.State != "done" {
		s.t.Fatalf("plan %s is %s", number, shown.Plan.State)
	}
	l := listing{}
	for _, row := range shown.Objects {
		if row.Kind == host {
			row.Name = s.mapHosts(row.Name, idOf)
		}
		for _, left := range row.Left {
			if s.counts["listed as "+left.Why]++; left.Why != "new" && left.Why != "money" && left.Why != "uncovered" {
				l[row.Kind+" "+row.Name] = append(l[row.Kind+" "+row.Name], left.Part)
			}
		}
	}
	return l
}

func (l listing) has(o *object, part string) bool {
	parts := l[o.kind+" "+o.id]
	return slices.Contains(parts, part) || slices.Contains(parts, "")
}

// wanted returns the value of a part without the bad changes that no honest one has followed.
func (o *object) wanted(part string) string {
	value := o.values[part]
	for _, step := range slices.Backward(o.steps[part]) {
		if !step.isBad {
			break
		}
		value = step.from
	}
	return value
}

// judge holds the registry to what people expect after an undo.
func (s *story) judge(number string, status int) {
	l, shown := s.readListing(number), map[*object]values{}
	if (status == 0) != (len(l) == 0) || status > 1 {
		s.t.Errorf("the exit status is %d, and plan %s lists %v", status, number, l)
	}
	for _, o := range s.objects {
		if shown[o] = s.read(o, o.name); o.kind == host && o.wanted("name") != o.name {
			if former := s.read(o, o.wanted("name")); former != nil {
				shown[o] = former
			}
		}
		parts := partsOf(o.values, shown[o])
		if shown[o] == nil {
			shown[o], parts = values{"deletion": "set"}, []string{"deletion"}
		}
		for part := range o.steps {
			if len(parts) > 1 && !slices.Contains(parts, part) {
				parts = append(parts, part)
			}
		}
		for _, part := range parts {
			if fault := s.faultOf(o, part, shown[o][part], l); fault != "" {
				s.t.Errorf("%s %s: %s is %q: %s; the plan lists %q\n%s", o.kind, o.id, part, shown[o][part], fault, l[o.kind+" "+o.id], strings.Join(o.diary, "\n"))
			}
		}
	}
	for _, name := range s.givenUp {
		isUsed := func(o *object) bool { return slices.Contains(strings.Fields(shown[o]["name_servers"]), name) }
		if s.read(s.hosts[name], name) != nil && !slices.ContainsFunc(s.objects, isUsed) { // faultOf judges its users
			s.t.Errorf("the host name %s was given up, and is back for nobody\n%s", name, strings.Join(s.hosts[name].diary, "\n"))
		}
	}
	s.judgeDNS(shown)
}

// faultOf has the rules for one value: a bad change is taken back or listed, and an honest one stays.
func (s *story) faultOf(o *object, part, got string, l listing) string {
	isListed, wanted, steps := l.has(o, part) && !o.mustReturn, o.wanted(part), o.steps[part]
	if part == "name_servers" {
		for _, name := range strings.Fields(got) {
			if h := s.hosts[name]; h == nil || (name != h.wanted("name") && !isListed && !l.has(h, "name") && (o.mustReturn || !l.has(o, "renamed_host"))) {
				return "that is not the name of the host"
			}
		}
		got = s.mapHosts(got, idOf)
	}
	isTouched := slices.ContainsFunc(steps, func(st step) bool { return st.isBad })
	isThiefs := isTouched && slices.ContainsFunc(strings.Fields(got), func(word string) bool { return s.isStolen[word] })
	switch {
	case isThiefs && !isListed:
		return "the thief's value stays unlisted"
	case got == wanted && got != o.values[part]:
		s.counts["taken back"]++
	case got == wanted:
	case isListed && (got == o.values[part] || (part == "ds" && got == "" && isTouched)): // unsigned is better than the thief's key
	case isListed && part == "name_servers" && o.isBackBeforeRenames(got):
	case wanted == o.values[part] && o.isAsThiefLeftIt(part):
	default:
		return fmt.Sprintf("it should be %q", wanted)
	}
	return ""
}

// isBackBeforeRenames reports whether a name whose servers were changed between two of the thief's renames has those
// that the thief found. The manual says so, since the honest change has a name of the thief's in it.
func (o *object) isBackBeforeRenames(servers string) bool {
	at := o.serversAtRenames
	for i := 1; i < len(at); i++ {
		if at[i-1] == servers && at[i] != servers {
			return true
		}
	}
	return false
}

// isAsThiefLeftIt reports whether honest changes have led back to the thief's last value, which then counts as the thief's.
func (o *object) isAsThiefLeftIt(part string) bool {
	for _, step := range slices.Backward(o.steps[part]) {
		if step.isBad {
			return step.to == o.values[part] && !slices.Contains(serverStatuses(), part)
		}
	}
	return false
}

// judgeDNS requires each node to serve the delegations and addresses that EPP shows.
func (s *story) judgeDNS(shown map[*object]values) {
	wanted := map[string]string{}
	for o, v := range shown {
		if o.kind != domain {
			continue
		}
		wanted[o.name+" NS"], wanted[o.name+" DS"] = "", ""
		if v["deletion"]+v["clientHold"]+v["serverHold"] == "" && v["name_servers"] != "" {
			wanted[o.name+" NS"], wanted[o.name+" DS"] = v["name_servers"], v["ds"]
			for _, name := range strings.Fields(v["name_servers"]) {
				if _, isKnown := wanted[name+" A"]; !isKnown && s.hosts[name] != nil {
					wanted[name+" A"] = s.read(s.hosts[name], name)["addresses"]
				}
			}
		}
	}
	for _, node := range s.Info().Nodes {
		s.Eventually(30*time.Second, "the zone on "+node.ID, func() error {
			served, err := transfer(node.DNS)
			for at, value := range wanted {
				if got := words(served[at]); got != value && err == nil {
					return fmt.Errorf("%s is %q, and EPP shows %q", at, got, value)
				}
			}
			return err
		})
	}
}

// transfer returns the servers, key tags and addresses of the zone, by their owner and type.
func transfer(address string) (map[string][]string, error) {
	envelopes, err := new(dns.Transfer).In(new(dns.Msg).SetAxfr("example."), address)
	if err != nil {
		return nil, err
	}
	records := map[string][]string{}
	for envelope := range envelopes {
		if envelope.Error != nil {
			return nil, envelope.Error
		}
		for _, rr := range envelope.RR {
			at := strings.TrimSuffix(rr.Header().Name, ".") + " " + dns.TypeToString[rr.Header().Rrtype]
			first, _, _ := strings.Cut(strings.TrimPrefix(rr.String(), rr.Header().String()), " ")
			records[at] = append(records[at], strings.TrimSuffix(first, "."))
		}
	}
	return records, nil
}
