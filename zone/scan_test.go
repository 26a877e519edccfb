package zone_test

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/miekg/dns"

	"cadastre/zone"
)

func TestScanner(t *testing.T) {
	for _, test := range []struct {
		name, text, want string // as a record of its own, or the reason why not
		line             int
	}{
		{"NS", "One.EXAMPLE. 600 IN NS NS1.other.net.", "one.example ns ns1.other.net", 3},
		{"class first", "one.example. in 600 ns ns1.other.net. ; a comment", "one.example ns ns1.other.net", 3},
		{"address", "ns.one.example.\t600\tin\ta\t192.0.2.1", "ns.one.example a 192.0.2.1", 3},
		{"IPv6 address", "ns.one.example. 600 IN AAAA 2001:db8::1", "ns.one.example aaaa 2001:db8::1", 3},
		{"DS in pieces", "one.example. 600 IN DS 60485 13 2 AABB CCDD", "one.example ds 60485 13 2 aabbccdd", 3},
		{"other types", "example. 600 IN TXT \"a ; ( b\"", "example txt", 3},
		{"a type of BIND's signer", "example. 0 IN TYPE65534 \\# 5 0D5C0C0001", "example 65534", 3},
		{"relative names", "one 600 IN NS ns1", "one.example ns ns1.example", 3},
		{"at sign", "@ 600 IN NS ns1.net.", "example ns ns1.net", 3},
		{"$ORIGIN", "$ORIGIN two.example.\nwww 600 IN NS ns1", "www.two.example ns ns1.two.example", 4},
		{"$TTL and no TTL", "$ttl 1h\none IN NS ns1.net.", "one.example ns ns1.net", 4},
		{"no TTL anywhere", "one.example. IN NS ns1.net.", "one.example ns ns1.net", 3},
		{"no class", "one 600 NS ns1.net.", "one.example ns ns1.net", 3},
		{"parentheses", "@ 600 IN SOA a. b. ( 7 ; serial\n 1 2 3\n 4 )", "example soa 7", 5},
		{"$INCLUDE", "$INCLUDE /etc/passwd", "$INCLUDE directive not allowed", 3},
		{"no type", "one.example. 600 IN", "type", 3},
		{"unknown type", "one.example. 600 IN BOGUS x", "BOGUS", 3},
		{"other class", "one.example. 600 CH NS ns1.net.", "not IN", 3},
		{"IPv6 as A", "one.example. 600 IN A 2001:db8::1", "bad A A", 3},
		{"mapped address", "one.example. 600 IN AAAA ::ffff:192.0.2.1", "no address", 3},
		{"scoped address", "one.example. 600 IN AAAA fe80::1%eth0", "bad AAAA", 3},
		{"two values", "one.example. 600 IN NS a.net. b.net.", "garbage after", 3},
		{"short DS", "one.example. 600 IN DS 1 2 3", "digest", 3},
		{"large key tag", "one.example. 600 IN DS 65536 13 2 AA", "bad DS", 3},
		{"bad digest", "one.example. 600 IN DS 1 13 2 AAX0", "hexadecimal", 3},
	} {
		t.Run(test.name, func(t *testing.T) {
			record, err := zone.NewScanner(strings.NewReader("; head\n\n"+test.text+"\n"), "example").Next()
			if bad, is := errors.AsType[*zone.SyntaxError](err); is {
				if bad.Line != test.line || !strings.Contains(bad.Reason, test.want) {
					t.Errorf("got %v, want line %d: %s", err, test.line, test.want)
				}
				return
			}
			if err != nil || record.Line != test.line || inWords(record) != test.want {
				t.Errorf("got %s in line %d, %v; want %s in line %d", inWords(record), record.Line, err, test.want, test.line)
			}
		})
	}
	if _, err := zone.NewScanner(strings.NewReader("one 600 IN NS ns1.net.\n"), "").Next(); err == nil || !strings.Contains(err.Error(), "$ORIGIN") {
		t.Errorf("a relative name without an origin: %v", err)
	}
}

func inWords(r *zone.Record) string {
	words := []string{string(r.Owner), strings.ToLower(dns.TypeToString[r.Type])}
	switch {
	case r.Type == dns.TypeNS:
		words = append(words, string(r.Server))
	case r.Address.IsValid():
		words = append(words, r.Address.String())
	case r.Type == dns.TypeDS:
		words = append(words, fmt.Sprintf("%d %d %d %x", r.DS.KeyTag, r.DS.Algorithm, r.DS.DigestType, r.DS.Digest))
	case r.Type == dns.TypeSOA:
		words = append(words, fmt.Sprint(r.Serial))
	case words[1] == "":
		words[1] = fmt.Sprint(r.Type)
	}
	return strings.Join(words, " ")
}

func TestText(t *testing.T) {
	for in, want := range map[string]string{
		"Example. 900 IN SOA A.nic.example. H.nic.example. 7 2 3 4 5":      "example.\t900\tin\tsoa\ta.nic.example. h.nic.example. 7 2 3 4 5",
		"one.example. 600 IN DS 5 13 2 AABB":                               "one.example.\t600\tin\tds\t5 13 2 aabb",
		"x.example. 600 IN AAAA 2001:DB8::1":                               "x.example.\t600\tin\taaaa\t2001:db8::1",
		"example. 600 IN DNSKEY 257 3 13 AbCd":                             "example.\t600\tin\tdnskey\t257 3 13 AbCd",
		"example. 0 IN NSEC3PARAM 1 0 0 -":                                 "example.\t0\tin\tnsec3param\t1 0 0 -",
		"abc.example. 5 IN NSEC3 1 1 0 - 2T7B4G4VSA5SMI47K61MV5BV1A22BOJR": "abc.example.\t5\tin\tnsec3\t1 1 0 - 2t7b4g4vsa5smi47k61mv5bv1a22bojr",
	} {
		rr, err := dns.NewRR(in)
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.TrimRight(zone.Text(rr), " "); got != want {
			t.Errorf("got  %q\nwant %q", got, want)
		}
		again, err := dns.NewRR(zone.Text(rr))
		if err != nil || !strings.EqualFold(rr.String(), again.String()) {
			t.Errorf("%q is read as %v, %v", zone.Text(rr), again, err)
		}
	}
}

func TestSortKey(t *testing.T) {
	// RFC 4034 section 6.1, without the names that no TLD has, and types and data within one owner.
	ordered := []string{
		"example. 1 IN NS a.", "example. 1 IN SOA a. b. 1 2 3 4 5", "a.example. 1 IN NS a.", "yljkjljk.a.example. 1 IN A 192.0.2.1",
		"z.a.example. 1 IN A 192.0.2.1", "a-b.example. 1 IN NS a.", "zabc.a-b.example. 1 IN A 192.0.2.1", "b.example. 1 IN NS a.",
		"b.example. 1 IN NS b.", "b.example. 1 IN DS 1 2 3 AA",
	}
	last := ""
	for _, text := range ordered {
		rr, err := dns.NewRR(text)
		if err != nil {
			t.Fatal(err)
		}
		key, err := zone.SortKey(rr)
		if err != nil {
			t.Fatal(err)
		}
		if string(key) <= last {
			t.Errorf("%s does not sort after the one before", text)
		}
		last = string(key)
	}
}

// FuzzScanner reads anything: no panic, and lines that never go back.
func FuzzScanner(f *testing.F) {
	f.Add("one.example. 600 IN NS ns1.other.net.\none.example. 600 IN DS 1 13 2 AABB\n")
	f.Add("x 1 A 192.0.2.1\n$TTL 5\n")
	f.Add("y. IN 7 AAAA ::1 ; c\n\"(\n")
	f.Fuzz(func(t *testing.T, text string) {
		if strings.Contains(strings.ToUpper(text), "$GENERATE") { // makes as many records as it is told to
			return
		}
		s := zone.NewScanner(strings.NewReader(text), "example")
		for last := 0; ; {
			record, err := s.Next()
			if bad, is := errors.AsType[*zone.SyntaxError](err); is && (bad.Line < last || bad.Reason == "") {
				t.Fatalf("%v after line %d", err, last)
			}
			if err != nil {
				if !errors.Is(err, io.EOF) && !strings.Contains(err.Error(), "line ") {
					t.Fatal(err)
				}
				return
			}
			if record.Line < last || record.Line > strings.Count(text, "\n")+1 {
				t.Fatalf("line %d after line %d", record.Line, last)
			}
			last = record.Line
		}
	})
}

func TestScannerRefusesAnUnfinishedRecord(t *testing.T) {
	for _, end := range []string{"", " ", "\n", " \n"} {
		for _, text := range []string{"two", "two 3600", "two 3600 IN", "two IN NS", "two A", "two TXT", "two MX 1", `two NS \# 0`} {
			_, err := zone.NewScanner(strings.NewReader(text+end), "example").Next()
			if bad, is := errors.AsType[*zone.SyntaxError](err); !is || bad.Line != 1 {
				t.Errorf("%q: got %v, want an error in line 1", text+end, err)
			}
		}
		for _, text := range []string{"two NS a.net.", "two NS .", `two TXT ""`, "two NS a.net.\n", "two NS a.net.\n; end"} {
			scanner := zone.NewScanner(strings.NewReader(text+end), "example")
			_, first := scanner.Next()
			if _, second := scanner.Next(); first != nil || !errors.Is(second, io.EOF) {
				t.Errorf("%q: got %v and %v, want a record and the end", text+end, first, second)
			}
		}
	}
}

func TestEachWithoutProofs(t *testing.T) {
	var packed []byte
	for _, text := range []string{
		"one.example. NS ns.one.example.",
		"one.example. DS 1 13 2 00",
		"one.example. RRSIG DS 13 2 3600 20270201000000 20270101000000 1 example. AAAA",
		"a.example. NSEC3 1 1 0 - 2t7b4g4vsa5smi47k61mv5bv1a22bojr NS",
		"ns.one.example. A 192.0.2.1",
	} {
		rr, err := dns.NewRR(text)
		if err != nil {
			t.Fatal(err)
		}
		buffer := make([]byte, dns.MinMsgSize)
		length, err := dns.PackRR(rr, buffer, 0, nil, false)
		if err != nil {
			t.Fatal(err)
		}
		packed = append(packed, buffer[:length]...)
	}
	var types []string
	add := func(r *zone.Record) { types = append(types, r.TypeName()) }
	err := zone.EachWithoutProofs(packed, add)
	if err != nil || strings.Join(types, " ") != "NS DS A" {
		t.Errorf("got %v and %v, want NS, DS and A", types, err)
	}
	err = zone.EachWithoutProofs(packed[:len(packed)-1], add)
	if err == nil {
		t.Error("a record that is cut short was accepted")
	}
}

func TestALineOfAZoneFileIsLimited(t *testing.T) {
	const record = "one 60 NS ns.a.test.\n"
	lines := strings.Repeat(strings.Repeat("x", 99)+"\n", 3000)
	for _, long := range []string{
		strings.Repeat("x", 300_000), ";" + strings.Repeat("x", 300_000), "two TXT (" + lines + ")", `two TXT "` + lines + `"`, "key 0 ANY TSIG (" + lines + ")",
	} {
		scanner := zone.NewScanner(strings.NewReader(record+long+"\n"+record), "example")
		_, first := scanner.Next()
		_, err := scanner.Next()
		if first != nil || err == nil || !strings.Contains(err.Error(), "line 2: the line, with those that continue it, is longer than 256 KiB") {
			t.Errorf("%.20s: %v, %.200v", long, first, err)
		}
	}
	comments := strings.Repeat(`; ( " `+strings.Repeat("x", 93)+"\n", 3000)
	scanner := zone.NewScanner(strings.NewReader(`two TXT "(\"" ( "a" )`+"\n"+comments+record), "example")
	for range 2 {
		if _, err := scanner.Next(); err != nil {
			t.Error(err)
		}
	}
}
