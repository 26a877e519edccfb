package zone_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"cadastre/registry"
	"cadastre/zone"
)

const (
	oneRecord                  = "7 13 2 A1B2C3D4"
	wrongSyntax, anotherDomain = "wrong syntax", "another domain"
)

func readDS(domain registry.DomainName, text string) string {
	signers, err := zone.ParseDS(domain, text)
	var lines []string
	for _, ds := range signers {
		lines = append(lines, fmt.Sprintf("%d %d %d %X", ds.KeyTag, ds.Algorithm, ds.DigestType, ds.Digest))
	}
	switch {
	case errors.Is(err, registry.CodeParameterSyntax):
		return wrongSyntax
	case errors.Is(err, registry.CodeParameterPolicy):
		return anotherDomain
	}
	return strings.Join(lines, "\n")
}

func FuzzParseDS(f *testing.F) {
	for want, texts := range map[string][]string{
		oneRecord: {
			oneRecord, " 7\u00a013 2 a1b2 c3d4\r\n", "DS " + oneRecord, "in ds " + oneRecord, "3600 IN DS " + oneRecord, "@ 1h IN DS " + oneRecord,
			"shop.example.\t3600\tIN\tDS\t" + oneRecord, "SHOP.example IN DS " + oneRecord, "shop DS " + oneRecord, "7 ECDSAP256SHA256 2 A1B2C3D4",
			";; ANSWER SECTION:\nshop.example. 3600 IN DS 7 13 2 (\r\n  A1B2 ; first half (\r\n\r\n  C3D4 )\r\n\r\n;; Query time: 1 msec",
			"DS = shop.example. IN DS " + oneRecord + " ; ( SHA256 digest )", oneRecord + "\n" + strings.ToLower(oneRecord),
		},
		oneRecord + "\n8 8 1 FF": {oneRecord + "\n\n  IN DS 8 8 1 ff"},
		anotherDomain: {
			"blog.example. 3600 IN DS " + oneRecord, "blog IN DS " + oneRecord, "www.shop.example. DS " + oneRecord, "shop. DS " + oneRecord,
			"ds IN DS " + oneRecord, oneRecord + "\nblog.example. DS 8 8 1 FF",
		},
		wrongSyntax: {
			"", "; no answer", "DS", "shop.example. IN DS", "7 13 2", "7 13 2 A1B", "7 13 2 A1\nB2", "65536 13 2 A1",
			"7 13 2 ( A1", "7 13 2 A1 )", "shop.example. CH DS " + oneRecord,
			"shop.example. IN DNSKEY 257 3 13 AAAA", "shop.example. IN CDS " + oneRecord, "shop.example. IN TXT DS " + oneRecord,
			"$TTL 60", "blog.example. " + oneRecord,
		},
	} {
		for _, text := range texts {
			if got := readDS("shop.example", text); got != want {
				f.Errorf("%q is read as %q, want %q", text, got, want)
			}
			f.Add(text)
		}
	}
	f.Fuzz(func(t *testing.T, text string) {
		if got := readDS("shop.example", text); got != wrongSyntax && got != anotherDomain && readDS("", got) != got {
			t.Errorf("%q is read as %q, and that as %q", text, got, readDS("", got))
		}
	})
}

func TestOwnerOfAPastedRecord(t *testing.T) {
	if got := readDS("xn--bcher-kva.example", "Bücher.example. IN DS "+oneRecord); got != oneRecord {
		t.Errorf("a record with the name in Unicode is read as %q", got)
	}
	if got := readDS("", "shop.example. IN DS "+oneRecord); got != anotherDomain {
		t.Errorf("a record with a name is read for many names as %q", got)
	}
}

func FuzzParseKeys(f *testing.F) {
	const pasted = "shop.example. 3600 IN dnskey 257 3 13 (\n  AQID\n  BAU= ) ; KSK"
	if keys, err := zone.ParseKeys("shop.example", pasted); len(keys) != 1 || keys[0].Flags != 257 ||
		keys[0].Algorithm != 13 || string(keys[0].Data) != "\x01\x02\x03\x04\x05" {
		f.Errorf("got %+v, %v", keys, err)
	}
	f.Add(pasted)
	f.Fuzz(func(t *testing.T, text string) {
		keys, err := zone.ParseKeys("shop.example", text)
		if (err == nil) == (len(keys) == 0) || (err == nil && len(keys[0].Data) == 0) {
			t.Errorf("%q is read as %+v, %v", text, keys, err)
		}
	})
}
