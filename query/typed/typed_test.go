package typed_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"cadastre/query/texts"
	"cadastre/query/typed"
	"cadastre/registry"
	"cadastre/registry/policy/document"
	"cadastre/zone"
)

// refused and twofold stand for the refusals in the tables below.
const refused, twofold = "refused", "twofold"

// requireReadings checks each spelling against the value under which it is listed.
func requireReadings(t *testing.T, read func(string) (string, error), spellings map[string][]string) {
	t.Helper()
	for want, texts := range spellings {
		for _, text := range texts {
			got, err := read(text)
			if wrong, isWrong := errors.AsType[*typed.Error](err); isWrong && wrong.Problem == typed.Ambiguous {
				got = twofold
			} else if errors.Is(err, registry.CodeParameterSyntax) {
				got = refused
			}
			if got != want {
				t.Errorf("%q is %q (%v), want %s", text, got, err, want)
			}
		}
	}
}

func amountIn(currency string) func(string) (string, error) {
	return func(text string) (string, error) {
		amount, err := typed.Amount(text, currency)
		return amount.Format(currency), err
	}
}

func TestAmount(t *testing.T) {
	requireReadings(t, amountIn("EUR"), map[string][]string{
		"24.20":      {"24.20", "24,20", "24,2", "€ 24.20", "24,20€", "EUR 24.20", "24.20 eur", "+24.20", "\u200e 24,20\u00a0€ ", "٢٤,٢٠", "２４.２０"},
		"-24.20":     {"-24.20", "−24,20", "-€24.20", "€ -24,20"},
		"1000.00":    {"1000", "1 000", "1 000.00", "1,000.00", "1.000,00", "1'000.00", "1.000,-", "€ 1000,-"},
		"1000000.00": {"1,000,000", "1.000.000", "10,00,000", "10,00,000.00"},
		twofold:      {"1,000", "1.000", "24,200", "-1,500", "€ 1.000"},
		refused:      {"", "€", "$ 24.20", "24.20 USD", "24,2x", "1,00,0", "1.000.00", "0,125", "1e3", "--5", "-€-5", "24 20", "1 000,125"},
	})
	requireReadings(t, amountIn("TND"), map[string][]string{
		"35.700": {"35.700", "35,7", "35.700 TND"}, "0.500": {"0,500"}, "1234.567": {"1.234,567", "1 234,567", "1,234.567", "1234,567"}, twofold: {"35,700"},
	})
	requireReadings(t, amountIn("JPY"), map[string][]string{"1500": {"1,500", "1.500", "¥1,500", "￥1500", "1500 JPY"}})
	requireReadings(t, amountIn("SEK"), map[string][]string{"150.00": {"150 kr", "150 kr.", "kr. 150"}})
}

func TestRefusalsGiveBothReadings(t *testing.T) {
	_, euros := typed.Amount("1,000", "EUR")
	_, dinars := typed.Amount("35,700", "TND")
	_, day := typed.Day("01/03/2028")
	for want, err := range map[string]error{"1000 or 1.00.": euros, "35700 or 35.700.": dinars, "1 Mar 2028 or 3 Jan 2028.": day} {
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
}

func TestNumbers(t *testing.T) {
	requireReadings(t, func(text string) (string, error) {
		n, err := typed.Number(text, "day", 2000)
		return fmt.Sprint(n), err
	}, map[string][]string{"30": {"30", "30 days", "30 Days"}, "1": {"1 day"}, "1204": {"1,204 days"}, refused: {"1 year", "-1", "1.5", "2001", "days"}})
	requireReadings(t, func(text string) (string, error) {
		hundredths, err := typed.Percent(text)
		return fmt.Sprint(hundredths), err
	}, map[string][]string{"2150": {"21,5", "21.5", "21,50 %"}, "2000": {"20%", "%20"}, refused: {"-1", "21,555", "much"}})
	requireReadings(t, typed.Rate, map[string][]string{"0.921": {"0.921", "0,921"}, "1.085": {"1.085"}, twofold: {"1,085"}, refused: {"one"}})
}

func TestTime(t *testing.T) {
	requireReadings(t, func(text string) (string, error) {
		m, err := typed.Time(text)
		return m.String(), err
	}, map[string][]string{
		"2027-01-05":                {"2027-01-05", "2027-1-5", "2027/01/05", "5 Jan 2027", "05 jan 2027", "5 January 2027", "Jan 5, 2027", " 5\u00a0Jan 2027\u200f"},
		"2027-03-31":                {"31.03.2027", "31/3/2027", "03/31/2027", "31. 3. 2027"},
		"2027-05-05":                {"5.5.2027"},
		"2027-01-05 09:30":          {"2027-01-05 09:30", "2027-01-05T09:30", "5 Jan 2027, 09:30", "5 Jan 2027 9:30"},
		"2027-01-05 09:30:07":       {"2027-01-05 09:30:07"},
		"2027-01-05T09:30:00Z":      {"2027-01-05T09:30:00Z", "5 Jan 2027, 09:30 UTC"},
		"2027-01-05T09:30:00+01:00": {"2027-01-05T09:30:00+01:00"},
		twofold:                     {"05.01.2027", "1.3.2028", "01/03/2028", "01/03/2028 12:00"},
		refused:                     {"", "2027-02-30", "31.13.2027", "5.1.27", "5 Jan", "2027-01-05 24:00", "2027-01-05 09:60", "soon"},
	})
	requireReadings(t, func(text string) (string, error) {
		at, err := typed.Instant(text)
		return at.Format(time.RFC3339), err
	}, map[string][]string{
		"2027-01-05T00:00:00Z": {"5 Jan 2027", "2027-01-05T01:00:00+01:00"}, "2027-09-05T00:00:00Z": {"5 Sept 2027", "Sept. 5, 2027", "5 September 2027"},
		refused: {"2027-01-05 09:30"},
	})
	requireReadings(t, func(text string) (string, error) {
		month, err := typed.Month(text)
		return month.String(), err
	}, map[string][]string{
		"2027-01": {"2027-01", "2027-1", "01/2027", "1.2027", "Jan 2027", "January 2027"}, "2027-09": {"Sept 2027"}, refused: {"2027-13", "01/27", "January"},
	})
	requireReadings(t, func(text string) (string, error) {
		month, err := typed.LastMonth(text)
		return month.String(), err
	}, map[string][]string{"2027-12": {"2027", " 2027 ", "dec 2027"}, "2027-01": {"2027-01"}, refused: {"27", "1900", ""}})
}

func TestPhone(t *testing.T) {
	in := func(country string) func(string) (string, error) {
		return func(text string) (string, error) { return typed.Phone(text, country) }
	}
	requireReadings(t, in("NL"), map[string][]string{
		"+31.612345678": {"06 12345678", "06-12345678", "0031 6 12345678", "0031 (0)6 12345678", "31612345678", "+31 6 12345678", "\u202a06 12345678\u202c"},
		"+31.261234567": {"026 123 45 67", "(026) 1234567", "0031 26 1234567", "026/1234567"},
		"+49.301234567": {"0049 30 1234567", "+49 30 1234567"},
		twofold:         {"+31 026 1234567", "+31 (026) 1234567"},
		refused:         {"1234567", "06 1234", "06 123456789012", "026 1234567 / 68", "06 12345678 x12", "none"},
	})
	requireReadings(t, in("DE"), map[string][]string{"+49.301234567": {"030 1234567"}, refused: {"1234567"}}) // it lacks the area code
	requireReadings(t, in("US"), map[string][]string{"+1.2025550123": {"(202) 555-0123", "1 202 555 0123"}, "+31.612345678": {"011 31 612345678"}})
	requireReadings(t, in("IT"), map[string][]string{"+39.0612345678": {"06 1234 5678", "0039 06 12345678"}})
	requireReadings(t, in("AR"), map[string][]string{"+54.91123456789": {"011 15-2345-6789"}})
	requireReadings(t, in(""), map[string][]string{"+31.612345678": {"0031612345678"}, refused: {"06 12345678", "31612345678"}})
}

func TestCountry(t *testing.T) {
	requireReadings(t, func(text string) (string, error) { return typed.Country(text, texts.Locale{Language: "de"}) }, map[string][]string{
		"NL": {"NL", "nl", "NLD", "Nederland", "Holland", "The Netherlands", "Niederlande"}, "GB": {"UK", "United Kingdom"}, "CH": {"ch"}, "US": {"USA"},
		refused: {"", "XX", "Atlantis", "ZZZ"},
	})
}

func TestName(t *testing.T) {
	isTLD := func(name registry.DomainName) bool { return name == "example" || name == "co.example" }
	requireReadings(t, func(text string) (string, error) {
		name, err := typed.Name(text)
		return string(typed.WithoutWWW(name, isTLD)), err
	}, map[string][]string{
		"shop.example": {
			"Shop.Example.", "https://www.shop.example/login?id=7", "shop.example/", "www.shop.example", "hxxps://shop[.]example", "shop.example:443",
			"https://bank.example@shop.example/", `https://shop.example\@bank.example/`, "shop.example/?next=https://bank.example", "\u200eshop.example ",
		},
		"xn--caf-dma.example": {"café.example", "https://caf%C3%A9.example"},
		"www.example":         {"www.example"}, "www.co.example": {"www.co.example"}, "shop.co.example": {"www.shop.co.example"},
		"www.a.shop.example": {"www.a.shop.example"}, "www.shop.invalid": {"www.shop.invalid"},
		refused: {"", "ann@shop.example", "a b.example", "https://a.example/ https://b.example/", "my_shop.example", "https://"},
	})
}

func TestNothingInAWebAddressIsAnotherName(t *testing.T) {
	with := func(read func(string) (registry.DomainName, error)) func(string) (string, error) {
		return func(text string) (string, error) {
			name, err := read(text)
			return string(name), err
		}
	}
	several := []string{"a.example/b.example", "a.example?b[.]example", "https://a.example/x,b.example", "https://a.example:80;b.example"}
	requireReadings(t, with(typed.ListedName), map[string][]string{
		"a.example": {"a.example/login", "https://a.example/bank.example/login.php"}, twofold: several,
	})
	requireReadings(t, with(typed.SoleName), map[string][]string{
		"a.example": {"a.example", "a.example/", "a.example:443", "https://a.example:443/old-shop?id=7"},
		twofold:     append(several, "a.example/b", "https://a.example/b.example", "https://b.example@a.example/"),
	})
}

func TestImportedNumberMayHaveLostItsPlus(t *testing.T) {
	var phones typed.Phones
	in := func(country string) func(string) (string, error) {
		return func(text string) (string, error) { return phones.ReadImported(text, country) }
	}
	requireReadings(t, in("IT"), map[string][]string{
		twofold: {"31612345678", "31 6 12345678"}, "+39.0612345678": {"0612345678"}, "+39.3471234567": {"347 1234567"},
	})
	requireReadings(t, in("LU"), map[string][]string{twofold: {"31612345678"}})
	requireReadings(t, in("NL"), map[string][]string{"+31.612345678": {"31612345678", "0612345678", "0031612345678"}})
	requireReadings(t, in("US"), map[string][]string{"+1.2025550123": {"(202) 555-0123", "12025550123"}})
}

func TestAmountOfAnUnknownCurrency(t *testing.T) {
	requireReadings(t, func(text string) (string, error) { return "possible", typed.CheckAmount(text, "") }, map[string][]string{
		"possible": {"100", "1,000", "35.700", "€ 24,20", "-5 usd", "100 ZWG"}, refused: {"1O0", "10O", "much", "1.2345", "1,2,3"},
	})
}

func TestServers(t *testing.T) {
	requireReadings(t, func(text string) (string, error) {
		servers, err := typed.Servers(text)
		return fmt.Sprint(servers), err
	}, map[string][]string{
		"[{ns1.host.example []} {ns2.host.example []}]": {
			"ns1.host.example, ns2.host.example.", "Nameserver 1: ns1.host.example\nNameserver 2: ns2.host.example", "NS1: ns1.host.example NS2:ns2.host.example",
			"Primary name server: ns1.host.example; Secondary: ns2.host.example", "https://ns1.host.example/, ns2.host.example/",
		},
		"[{www.shop.example [192.0.2.1 2001:db8::1]}]": {
			"www.shop.example 192.0.2.1 2001:DB8::1", "www.shop.example (192.0.2.1, 2001:db8::1)", "www.shop.example [192.0.2.1] [2001:db8::1]",
		},
		twofold: {"ns1.host.example/ns2.host.example", "ns1.shop.example/192.0.2.1", "https://ns1.host.example/ns2", "https://ns1.host.example/,ns2.host.example"},
		refused: {"192.0.2.1", "ns1.shop.example 192.0.2.300", "ns1.shop.example 2001:db8::g", "ns_1.host.example"},
	})
}

func TestBankAccount(t *testing.T) {
	requireReadings(t, func(text string) (string, error) {
		number, bank, err := typed.BankAccount(text)
		return number + "/" + bank, err
	}, map[string][]string{
		"NL91ABNA0417164300/":         {"NL91ABNA0417164300", "nl91 abna 0417 1643 00", "IBAN: NL91ABNA 0417164300"},
		"NL91ABNA0417164300/ABNANL2A": {"NL91ABNA0417164300 ABNANL2A", "NL91 ABNA 0417 1643 00 ABNANL2A"},
		"12345678/021000021":          {"12345678 021000021"},
		refused:                       {"", "NL91 ABNA 0417 1643 01"},
	})
}

func TestSigners(t *testing.T) {
	digest := strings.Repeat("AB", 32)
	with := func(texts ...string) []string {
		for i := range texts {
			texts[i] = strings.ReplaceAll(texts[i], "…", digest)
		}
		return texts
	}
	const keyToo = "DS Record\nshop.example. 3600 IN DS 2371 13 2 …\nDigest\n…\nDigest Type\nSHA256\nAlgorithm\n13\nPublic Key\nbWRz\nKey Tag\n2371\nFlags\n257 (KSK)"
	requireReadings(t, func(text string) (string, error) {
		records, err := typed.DS("shop.example", text)
		var all []string
		for _, r := range records {
			all = append(all, strings.Replace(fmt.Sprintf("%d %d %d %X", r.KeyTag, r.Algorithm, r.DigestType, r.Digest), digest, "…", 1))
		}
		return strings.Join(all, ", "), err
	}, map[string][]string{
		"2371 13 2 …": with(
			"2371 13 2 …", "shop.example. IN DS 2371 13 2 … ; key tag 2371", "2371, 13, 2, …", "2371,13,2,…", "2371\r\n13\r\n2\r\n…", "2371 13 SHA256 …",
			"Key Tag: 2371\r\nAlgorithm: 13\r\nDigest Type: 2\r\nDigest: …", "Key Tag: 2371 / Algorithm: 13 / Digest Type: 2 / Digest: …",
			"digest=…, digest_type=SHA-256, algorithm=ECDSAP256SHA256, key_tag=2371", keyToo,
			"DS record\nKey tag\t2371\nAlgorithm\tECDSA Curve P-256 with SHA-256 (13)\nDigest type\t2 - SHA-256\nDigest\t…"),
		"2371 13 2 …, 99 8 2 …": with("Key tag: 2371\nAlgorithm: 13\nDigest type: 2\nDigest: …\n\nKey tag: 99\nAlgorithm: 8\nDigest type: 2\nDigest: …",
			"2371\n13\n2\n…\n99\n8\n2\n…", "2371 13 2 …\nKey tag: 99\nAlgorithm: 8\nDigest type: 2\nDigest: …"),
		refused: with("Key Tag: 2371\nAlgorithm: 13\nDigest: …", "2371\n13\n…", "Key Tag: 2371 99\nAlgorithm: 13\nDigest Type: 2\nDigest: …", "none"),
	})
	if _, err := typed.DS("other.example", with(keyToo)[0]); !errors.Is(err, registry.CodeParameterPolicy) {
		t.Errorf("the record of another name: %v", err)
	}
	if got := typed.Signers(with(keyToo)[0], true); got != "257 3 13 bWRz" {
		t.Errorf("the key is %q", got)
	}
}

// What the strict parsers take means the same here, and what is read is read again in its strict form.
func FuzzAmount(f *testing.F) {
	for _, text := range []string{"24,20", "-€ 1.000,-", "35.700", "1 234,567", "10,00,000", "5.", "- 5"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, currency := range []string{"EUR", "TND", "JPY", ""} {
			amount, err := typed.Amount(text, currency)
			if minor, notInFiles := document.ParseAmount(text, currency); notInFiles == nil && (err != nil || amount.Minor() != minor) {
				t.Fatalf("%q in %s is %s (%v), but %d in a file", text, currency, amount.Format(currency), err, minor)
			}
			if again, errAgain := typed.Amount(amount.Format(currency), currency); errAgain != nil || !again.Equal(amount) {
				t.Fatalf("%q in %s is not read again: %v", text, currency, errAgain)
			}
		}
		_, _ = typed.Percent(text)
		_, _ = typed.Rate(text)
		_, _ = typed.Number(text, "day", 100)
		_, _, _ = typed.BankAccount(text)
	})
}

func FuzzTime(f *testing.F) {
	for _, text := range []string{"5 Jan 2027, 09:30", "31.3.2027", "2027-01-05T09:30:00.5+01:00", "2027-1-5 9:30:07 UTC", "01/2027"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		_, _ = typed.Month(text)
		if m, err := typed.Time(text); err == nil {
			if again, err := typed.Time(m.String()); err != nil || !again.At.Equal(m.At) || again.IsDay() != m.IsDay() {
				t.Fatalf("%q is %s, and that is %s (%v)", text, m, again, err)
			}
		}
	})
}

func FuzzPhone(f *testing.F) {
	for _, seed := range [][2]string{{"06 12345678", "NL"}, {"011 15-2345-6789", "AR"}, {"0031 (0)6 12345678", ""}, {"+49 30 123", "001"}, {"4641234", "AG"}} {
		f.Add(seed[0], seed[1])
	}
	var phones typed.Phones
	f.Fuzz(func(t *testing.T, text, country string) {
		number, err := phones.Read(text, country)
		if strict, _ := registry.ParsePhoneNumber(text); err == nil && (!registry.IsPhoneNumber(number) || (strict != "" && strict != number)) {
			t.Fatalf("%q in %q is %q, and strictly %q", text, country, number, strict)
		}
	})
}

func FuzzName(f *testing.F) {
	for _, text := range []string{"https://www.café.example:8/a?b", "NS 1: a.example 192.0.2.1, b.example", "Ann <ann@a.example>", "Nederland"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		name, err := typed.Name(text)
		if strict, notStrict := registry.ParseTypedName(text); notStrict == nil && name != strict {
			t.Fatalf("%q is %q (%v), and strictly %q", text, name, err, strict)
		}
		if _, notCanonical := registry.ParseDomainName(string(name)); err == nil && notCanonical != nil {
			t.Fatalf("%q is %q: %v", text, name, notCanonical)
		}
		if sole, err := typed.SoleName(text); err == nil && sole != name {
			t.Fatalf("%q is %q, and without a preview %q", text, name, sole)
		}
		_, _ = typed.Servers(text)
		_, _ = typed.MailAddress(text)
		if code, err := typed.Country(text, texts.Locale{}); err == nil && !registry.IsContactCountry(code) {
			t.Fatalf("%q is the country %q", text, code)
		}
	})
}

func FuzzSigners(f *testing.F) {
	for _, text := range []string{"Key Tag: 1 / Algorithm: 13 / Digest Type: SHA-256 / Digest: AB", "1\n13\n2\nAB",
		"a.example. DS 1 13 2 ( AB ; digest x\n CD )"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		records, err := typed.DS("a.example", text)
		if strict, notStrict := zone.ParseDS("a.example", text); notStrict == nil && fmt.Sprint(records) != fmt.Sprint(strict) {
			t.Fatalf("%q is %v (%v), and strictly %v", text, records, err, strict)
		}
		_ = typed.CheckSigners(text)
	})
}

func TestShares(t *testing.T) {
	requireReadings(t, func(text string) (string, error) { return typed.Share(text, "EUR") }, map[string][]string{
		"shop.example = 20.80": {"shop.example=20.80", "shop.example = 20,80", "shop.example 20,80"},
		refused:                {"shop.example", "shop.example cheap", "RF11 2762 4410 8270 4374"},
	})
}
