// Package bindkey reads the key files of BIND: Kexample.+013+12345.key with the DNSKEY record, and
// the .private file beside it. Knot, ldns and PowerDNS know the format too. No error quotes the
// content of a file, because any file may hold a private key, whatever its name.
package bindkey

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/miekg/dns"

	"cadastre/internal/textfile"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/zone/dnssec"
)

const (
	// maxFileBytes is many times a key of RSA-4096, or a DNSKEY set with its signatures.
	maxFileBytes = 64 << 10
	// maxPublicBytes has room for RSA-4096.
	maxPublicBytes = 600
	// maxRecords bounds the records of a file, whose number $GENERATE can multiply.
	maxRecords = 1000
)

// Key is a key of a zone.
type Key struct {
	IsEntryPoint bool
	Algorithm    uint8
	// Public is as the DNSKEY record has it; Private is in PKCS #8, nil for a key that is only
	// published.
	Public, Private []byte
}

// ReadPublic reads the DNSKEY records of the zone from files, and passes over records of other
// types.
func ReadPublic(zone registry.DomainName, paths []string) (keys []Key, err error) {
	for _, path := range paths {
		if ext := filepath.Ext(path); isCompanion(ext) && slices.Contains(paths, strings.TrimSuffix(path, ext)+".key") {
			continue // a shell pattern has matched the key's other files too
		}
		text, err := readFile(path)
		if err != nil {
			return nil, err
		}
		found, err := parsePublic(zone, text)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		for _, k := range found {
			keys = with(keys, k)
		}
	}
	return keys, nil
}

// ReadPairs reads keys, each of which may be named by any of its files. The keys that sign at the
// time now come with their private keys. unused has the paths, without their endings, of the keys
// that are not in the zone at that time.
func ReadPairs(zone registry.DomainName, paths []string, now time.Time) (keys []Key, unused []string, err error) {
	var seen []string
	for _, base := range paths {
		if ext := filepath.Ext(base); ext == ".key" || isCompanion(ext) {
			base = strings.TrimSuffix(base, ext)
		}
		if slices.Contains(seen, base) {
			continue
		}
		seen = append(seen, base)
		k, isPublished, err := readPair(zone, base, now)
		if err != nil {
			return nil, nil, err
		}
		if isPublished {
			keys = with(keys, k)
		} else {
			unused = append(unused, base)
		}
	}
	if !slices.ContainsFunc(keys, func(k Key) bool { return k.Private != nil }) {
		return nil, unused, errors.New("by the timing fields in their files, none of the keys signs now; see: dnssec-settime -p all")
	}
	return keys, unused, nil
}

// isCompanion reports whether BIND or ldns writes a file with that ending beside a .key file.
func isCompanion(ext string) bool { return ext == ".private" || ext == ".state" || ext == ".ds" }

func with(keys []Key, k Key) []Key {
	if slices.ContainsFunc(keys, func(o Key) bool { return o.IsEntryPoint == k.IsEntryPoint && bytes.Equal(o.Public, k.Public) }) {
		return keys
	}
	return append(keys, k)
}

func readPair(zone registry.DomainName, base string, now time.Time) (k Key, isPublished bool, err error) {
	text, err := readFile(base + ".private")
	if err != nil {
		return k, false, fmt.Errorf("%w; a key without its private half is imported with --public", err)
	}
	state, err := readFile(base + ".state")
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return k, false, err
	}
	private := parseFields(text)
	isPublished, signs, err := private.use(now)
	if err != nil {
		return k, false, fmt.Errorf("%s.private: %w", base, err)
	}
	if managed := parseFields(state); managed["dnskeystate"] != "" { // under dnssec-policy the times are only a plan
		isPublished, signs = managed.managedUse()
	}
	if !isPublished {
		return k, false, nil
	}
	public, err := ReadPublic(zone, []string{base + ".key"})
	if err != nil {
		return k, false, err
	}
	if len(public) > 1 {
		return k, false, fmt.Errorf("%s.key: there are %d keys in it, not one", base, len(public))
	}
	k = public[0]
	if signs {
		if k.Private, err = private.privateKey(&k); err != nil {
			return k, false, fmt.Errorf("%s.private: %w", base, err)
		}
	}
	return k, true, nil
}

func readFile(path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer func() { _ = f.Close() }() // only read
	text, err := io.ReadAll(io.LimitReader(textfile.Reader(f), maxFileBytes+1))
	if err != nil {
		return "", fmt.Errorf("%s: %w", path, err)
	}
	if len(text) > maxFileBytes {
		return "", fmt.Errorf("%s: a file of keys has at most %d octets", path, maxFileBytes)
	}
	return string(text), nil
}

func parsePublic(zone registry.DomainName, text string) (keys []Key, err error) {
	apex := string(zone) + "."
	parser := dns.NewZoneParser(strings.NewReader(text+"\n\n"), apex, "") // the parser drops a record that is cut off by the end
	parser.SetDefaultTTL(0)
	records := 0
	for rr, more := parser.Next(); more; rr, more = parser.Next() {
		if records++; records > maxRecords {
			return nil, fmt.Errorf("a file of keys has at most %d records", maxRecords)
		}
		record, is := rr.(*dns.DNSKEY)
		if !is {
			continue
		}
		public, err := base64.StdEncoding.DecodeString(record.PublicKey)
		switch {
		case !strings.EqualFold(record.Hdr.Name, apex):
			return nil, fmt.Errorf("the key is of the zone %q, not of %q", record.Hdr.Name, apex)
		case !policy.IsZoneAlgorithm(record.Algorithm):
			return nil, fmt.Errorf("the key is of algorithm %d, and zones are signed with 8, 13 or 15 here: have the old signer roll to one of them first",
				record.Algorithm)
		case (record.Flags != dnssec.FlagsZoneKey && record.Flags != dnssec.FlagsEntryPoint) || record.Protocol != 3:
			return nil, fmt.Errorf("the key has flags %d and protocol %d: that of a zone has 256 or 257, and 3 (RFC 4034 section 2.1)", record.Flags, record.Protocol)
		case errors.Is(dnssec.CheckPublicKey(record), dnssec.ErrWideExponent):
			return nil, fmt.Errorf("record %d: %w: have the old signer roll to a key with the exponent 65537 first", records, dnssec.ErrWideExponent)
		case err != nil || len(public) > maxPublicBytes || dnssec.CheckPublicKey(record) != nil:
			return nil, fmt.Errorf("record %d holds no public key of algorithm %d; is it cut off?", records, record.Algorithm)
		}
		keys = append(keys, Key{IsEntryPoint: record.Flags == dnssec.FlagsEntryPoint, Algorithm: record.Algorithm, Public: public})
	}
	if parser.Err() != nil || len(keys) == 0 {
		return nil, fmt.Errorf("at record %d: want whole DNSKEY records, such as %q", records+1, apex+" IN DNSKEY 257 3 13 ...")
	}
	return keys, nil
}
