package policy

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"cadastre/registry"
)

const (
	// MaxOwnRecords limits the own records of a TLD. It is the most records of one type that BIND
	// takes at a name, so no record set can be too large for BIND.
	MaxOwnRecords = 100
	// maxTextBytes limits a TXT record. A DKIM key of 4096 bits fits with room to spare.
	maxTextBytes = 2000
	// maxOwnRecordBytes bounds the data of all records together, so that any answer and the apex
	// with its keys fit a DNS message.
	maxOwnRecordBytes = 16 << 10
)

// RecordData is the parsed data of one of the zone's own records.
type RecordData struct {
	// Address is that of an A or AAAA record.
	Address netip.Addr
	// Numbers are the preference of an MX record, or priority, weight and port of an SRV record.
	Numbers []uint16
	// Target is the host of an MX or SRV record. It is empty for ".", which denies the service.
	Target registry.DomainName
	Text   string
}

// ParseRecordData parses the data of a record. The error says what the type expects.
func ParseRecordData(of registry.RecordType, data string) (RecordData, error) {
	switch of {
	case registry.RecordA, registry.RecordAAAA:
		addr, err := netip.ParseAddr(data)
		if err != nil || !isHostAddress(addr) || addr.Is4() != (of == registry.RecordA) {
			return RecordData{}, errors.New("an A record has the IPv4 address of a server, and an AAAA record its IPv6 address")
		}
		return RecordData{Address: addr}, nil
	case registry.RecordMX:
		return parseService(data, 1, "an MX record has a preference and a full host name, such as '10 mail.example.net'")
	case registry.RecordSRV:
		return parseService(data, 3, "an SRV record has a priority, a weight, a port and a full host name, such as '0 0 43 whois.example.net'")
	case registry.RecordTXT:
		return parseText(data)
	default:
		return RecordData{}, fmt.Errorf("the type is A, AAAA, MX, SRV or TXT, not %s", of)
	}
}

func isHostAddress(addr netip.Addr) bool {
	return addr.IsValid() && !addr.IsUnspecified() && !addr.IsMulticast() && !addr.Is4In6() && addr.Zone() == ""
}

// parseService parses the given count of numbers, followed by a host name. rule is the text of the
// error for any other data.
func parseService(data string, numbers int, rule string) (RecordData, error) {
	words := slices.DeleteFunc(strings.Split(data, " "), func(word string) bool { return word == "" })
	if len(words) != numbers+1 {
		return RecordData{}, errors.New(rule)
	}
	var out RecordData
	for _, word := range words[:numbers] {
		n, err := strconv.ParseUint(word, 10, 16)
		if err != nil {
			return RecordData{}, errors.New(rule)
		}
		out.Numbers = append(out.Numbers, uint16(n))
	}
	if target := words[numbers]; target != "." {
		name, err := registry.ParseDomainName(target)
		_, notAddress := netip.ParseAddr(string(name))
		if err != nil || name.Labels() < 2 || notAddress == nil {
			return RecordData{}, errors.New(rule)
		}
		out.Target = name
	}
	return out, nil
}

func parseText(data string) (RecordData, error) {
	switch {
	case data == "" || len(data) > maxTextBytes || strings.ContainsFunc(data, func(c rune) bool { return c < ' ' || c > '~' }):
		return RecordData{}, fmt.Errorf("a TXT record has 1 to %d printable ASCII characters", maxTextBytes)
	case data[0] == '"':
		return RecordData{}, errors.New("write the text of a TXT record in one piece and without the quotes of a zone file")
	}
	return RecordData{Text: data}, nil
}

// String returns the data in its canonical form.
func (d RecordData) String() string {
	switch {
	case d.Address.IsValid():
		return d.Address.String()
	case d.Numbers == nil:
		return d.Text
	}
	var out strings.Builder
	for _, n := range d.Numbers {
		out.WriteString(strconv.Itoa(int(n)) + " ")
	}
	if d.Target == "" {
		return out.String() + "."
	}
	return out.String() + string(d.Target)
}

// OwnRecordUnder returns the name of one of the zone's own records that lies at or below the given
// name, or "".
func OwnRecordUnder(p *registry.TLDPolicy, name registry.DomainName) registry.DomainName {
	for i := range p.Records {
		if owner := p.Records[i].Name; owner == name || owner.IsBelow(name) {
			return owner
		}
	}
	return ""
}

// checkNoOwnRecord refuses a name whose delegation would hide one of the zone's own records.
func checkNoOwnRecord(tld *registry.TLD, name registry.DomainName) error {
	if owner := OwnRecordUnder(&tld.Policy, name); owner != "" {
		return refuseName(name, fmt.Sprintf("the label is reserved under this TLD, whose zone has its own records at %s", owner))
	}
	return nil
}

// checkOwnRecords checks the zone's own records as far as that depends on the policy alone. Whether
// their labels are reserved and free depends on the state.
func checkOwnRecords(tld registry.DomainName, p *registry.TLDPolicy) error {
	total := 0
	for i, r := range p.Records {
		reason := ownRecordProblem(tld, p, r)
		switch total += len(r.Data); {
		case reason != "":
		case i == MaxOwnRecords:
			reason = fmt.Sprintf("a TLD has at most %d records of its own", MaxOwnRecords)
		case total > maxOwnRecordBytes:
			reason = fmt.Sprintf("the records of a TLD have at most %d bytes of data in all", maxOwnRecordBytes)
		case slices.Contains(p.Records[:i], r):
			reason = "the record is listed twice"
		default:
			continue
		}
		return &registry.Error{Code: registry.CodeParameterPolicy, Field: "records", Value: string(r.Name) + " " + string(r.Type), Reason: reason}
	}
	return nil
}

func ownRecordProblem(tld registry.DomainName, p *registry.TLDPolicy, r registry.OwnRecord) string {
	if name, err := registry.ParseOwnerName(string(r.Name)); err != nil || name != r.Name || (name != tld && !name.IsBelow(tld)) {
		return fmt.Sprintf("the name is .%s or lies below it, in lower case and without a wildcard", tld)
	}
	data, err := ParseRecordData(r.Type, r.Data)
	if err != nil {
		return err.Error()
	}
	_, notHostName := registry.ParseDomainName(string(r.Name))
	switch isServer := slices.ContainsFunc(p.ApexServers, func(s registry.ApexServer) bool { return s.Name == r.Name }); {
	case data.String() != r.Data:
		return fmt.Sprintf("write the data as '%s'", data)
	case r.Name == tld && tld.Labels() == 1 && r.Type != registry.RecordTXT:
		return "the apex of a top-level domain takes only TXT records, because names without a dot do not work reliably (RFC 7085)"
	case notHostName != nil && r.Type != registry.RecordTXT && r.Type != registry.RecordSRV:
		return "a name with an underscore is no host name, and takes only SRV and TXT records"
	case isServer && data.Address.IsValid():
		return "the addresses of a name server of the TLD belong in apex_servers"
	}
	return ""
}
