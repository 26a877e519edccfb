package zone

import (
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"strings"

	"github.com/miekg/dns"

	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
)

// ParseDS reads the DS records of a domain as people paste them: either as a zone file has them, or
// only their data. Each text has one record or more, and a record that comes twice counts once.
// domain is empty if the records are meant for several domains.
//
// The error is a *registry.Error. If a record names another domain, the error's code is
// CodeParameterPolicy and its value is that name. Otherwise its value is the record that is wrong.
func ParseDS(domain registry.DomainName, texts ...string) ([]registry.DelegationSigner, error) {
	const want = "a DS record is a key tag, an algorithm, a digest type and a digest, such as 12345 13 2 49FD46E6…"
	return parseTyped(domain, texts, "DS", want, func(rr *dns.DS) (registry.DelegationSigner, bool) {
		digest, err := hex.DecodeString(rr.Digest)
		return registry.DelegationSigner{KeyTag: rr.KeyTag, Algorithm: rr.Algorithm, DigestType: rr.DigestType, Digest: digest}, err == nil && len(digest) > 0
	})
}

// ParseKeys is ParseDS for DNSKEY records.
func ParseKeys(domain registry.DomainName, texts ...string) ([]registry.PublicKey, error) {
	const want = "a DNSKEY record is flags, a protocol, an algorithm and a key, such as 257 3 13 mdsswU…"
	return parseTyped(domain, texts, "DNSKEY", want, func(rr *dns.DNSKEY) (registry.PublicKey, bool) {
		data, err := base64.StdEncoding.DecodeString(rr.PublicKey)
		return registry.PublicKey{Flags: rr.Flags, Protocol: rr.Protocol, Algorithm: rr.Algorithm, Data: data}, err == nil && len(data) > 0
	})
}

func parseTyped[R dns.RR, T any](domain registry.DomainName, texts []string, rrtype, want string, convert func(R) (T, bool)) (values []T, err error) {
	refusal := func(text string) error {
		return &registry.Error{Code: registry.CodeParameterSyntax, Field: unicode15.Lower(rrtype), Value: text, Reason: want}
	}
	isSeen := map[string]bool{}
	for _, text := range texts {
		records := typedRecords(text)
		if len(records) == 0 { // such as the output of a query without an answer, which must not switch DNSSEC off
			return nil, refusal(strings.TrimFunc(text, unicode15.IsSpace))
		}
		for _, words := range records {
			owner, rest := cutOwner(words, rrtype)
			rr, err := dns.NewRR(". " + strings.Join(rest, " "))
			record, isOfType := rr.(R)
			if err != nil || !isOfType || rr.Header().Class != dns.ClassINET || openParentheses(words) != 0 {
				return nil, refusal(strings.Join(words, " "))
			}
			value, hasData := convert(record)
			if !hasData {
				return nil, refusal(strings.Join(words, " "))
			}
			if err := checkOwner(domain, owner, rrtype); err != nil {
				return nil, err
			}
			if key := fmt.Sprint(value); !isSeen[key] {
				isSeen[key] = true
				values = append(values, value)
			}
		}
	}
	return values, nil
}

// typedRecords returns the words of each record, without comments. A record ends with its line,
// unless parentheses are open (RFC 1035 section 5.1).
func typedRecords(text string) (records [][]string) {
	open := 0
	for line := range strings.Lines(text) {
		line, _, _ = strings.Cut(line, ";")
		words := strings.FieldsFunc(line, unicode15.IsSpace)
		if open > 0 {
			records[len(records)-1] = append(records[len(records)-1], words...)
		} else if len(words) > 0 {
			records = append(records, words)
		}
		open += openParentheses(words)
	}
	return records
}

func openParentheses(words []string) (open int) {
	for _, word := range words {
		open += strings.Count(word, "(") - strings.Count(word, ")")
	}
	return open
}

// cutOwner splits the words of a record into the owner name, which may be missing, and the rest as
// a zone file has it after the name. Pasted text has lost the indentation by which a zone file
// shows that the name is missing.
func cutOwner(words []string, rrtype string) (owner string, rest []string) {
	if len(words) > 2 && words[1] == "=" { // PowerDNS prints a caption, as in "DS = shop.example. IN DS"
		words = words[2:]
	}
	const mostBeforeType = 3 // the name, the TTL and the class
	typeAt := -1
	for i, word := range words[:min(len(words), mostBeforeType+1)] {
		if unicode15.EqualFold(word, rrtype) {
			typeAt = i
		}
	}
	switch first := words[0]; {
	case typeAt < 0:
		return "", append([]string{rrtype}, words...)
	case typeAt == 0 || unicode15.EqualFold(first, "IN") || strings.Trim(first, "0123456789") == "":
		return "", words
	default:
		return first, words[1:]
	}
}

// checkOwner refuses a record whose owner is another domain, because such a record would make
// domain fail validation. The owner may lack its final dot, or be relative to the domain or to its
// parent.
func checkOwner(domain registry.DomainName, owner, rrtype string) error {
	name, err := registry.ParseTypedName(owner)
	isRelative := !strings.Contains(owner, ".") && string(name) == domain.FirstLabel()
	if owner == "" || owner == "@" || (err == nil && (name == domain || isRelative)) {
		return nil
	}
	reason := "the record belongs to this name, and not to " + string(domain)
	if domain == "" {
		reason = "the record belongs to this name alone, but the command can be for several; to use it all the same, leave out its name"
	}
	return &registry.Error{Code: registry.CodeParameterPolicy, Field: unicode15.Lower(rrtype), Value: owner, Reason: reason}
}
