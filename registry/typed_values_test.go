package registry_test

import (
	"errors"
	"strings"
	"testing"

	"cadastre/registry"
)

// fuzzParser checks the examples, in which "" stands for a refusal. Of any text it wants a refusal
// for its syntax, or a canonical form that stays as it is and passes isCanonical.
func fuzzParser(f *testing.F, parse func(string) (string, error), isCanonical func(string) bool, examples map[string]string) {
	for text, want := range examples {
		if got, err := parse(text); got != want {
			f.Errorf("%q is read as %q (%v), want %q", text, got, err, want)
		}
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		canonical, err := parse(text)
		if err != nil {
			if !errors.Is(err, registry.CodeParameterSyntax) {
				t.Errorf("%q is refused with %v", text, err)
			}
			return
		}
		if again, err := parse(canonical); again != canonical || !isCanonical(canonical) {
			t.Errorf("%q is read as %q, and that as %q (%v)", text, canonical, again, err)
		}
	})
}

func typedName(text string) (string, error) {
	name, err := registry.ParseTypedName(text)
	return string(name), err
}

func FuzzTypedName(f *testing.F) {
	isCanonical := func(text string) bool {
		name, _ := registry.ParseDomainName(text)
		return string(name) == text
	}
	fuzzParser(f, typedName, isCanonical, map[string]string{
		"shop.example": "shop.example", " Shop.EXAMPLE.\u00a0": "shop.example", "\ufeffshop.example\u200b": "shop.example", "example": "example",
		"Bücher.example": "xn--bcher-kva.example", "bu\u0308cher.example": "xn--bcher-kva.example",
		"free。example": "free.example", "ｓｈｏｐ．ｅｘａｍｐｌｅ。": "shop.example",
		"": "", ".": "", "shop..example": "", "shop.example..": "", "a b.example": "", "-a.example": "",
		"i❤u.example": "", "sh\u200bop.example": "", "a\x00": "",
	})
}

func FuzzHostName(f *testing.F) {
	parse := func(text string) (string, error) {
		name, err := registry.ParseTypedName(text)
		if err == nil {
			err = registry.CheckHostName("ns", name)
		}
		if err != nil {
			return "", err
		}
		return string(name), nil
	}
	fuzzParser(f, parse, func(name string) bool { return strings.Contains(name, ".") }, map[string]string{
		"NS1.Host.test.": "ns1.host.test", "1.test": "1.test", "ns.x1": "ns.x1",
		"ns1": "", "and": "", "ns1.": "", "192.0.2.1": "", "ns.1": "", "7": "",
	})
}

func FuzzTypedMailAddress(f *testing.F) {
	isCanonical := func(address string) bool {
		same, _ := registry.ParseMailAddress(address)
		return same == address && !registry.HasOlderAddressKey(address)
	}
	const jo = "jo@mail.test"
	fuzzParser(f, registry.ParseTypedMailAddress, isCanonical, map[string]string{
		jo: jo, " jo@Mail.Test.\u00a0": jo, "\u202ajo@mail.test\u202c": jo, "<jo@mail.test>": jo, "Doe, Jo <jo@mail.test>;": jo, "MAILTO:jo@mail.test": jo,
		`"jo@mail.test" <jo@mail.test>`: jo, "Jo <mailto:jo@mail.test>": jo,
		"Jo+x@mail.test": "Jo+x@mail.test", "o'neil@mail.test": "o'neil@mail.test", "jürg@Bücher.test": "jürg@xn--bcher-kva.test",
		"": "", "jo": "", "jo@": "", "jo@mail": "", "@mail.test": "", "j..o@mail.test": "", "j o@mail.test": "", "j\u200bo@mail.test": "", `"jo"@mail.test`: "",
		"al@mail.test, jo@mail.test": "", "al@mail.test, Jo <jo@mail.test>": "",
		"Al <al@mail.test>, Jo <jo@mail.test>": "", "mailto:jo@mail.test?subject=x": "",
		"jo%other.test@mail.test": "", "other!jo@mail.test": "", strings.Repeat("j", 65) + "@mail.test": "",
	})
}

func FuzzPhoneNumber(f *testing.F) {
	const berlin, longest = "+49.301234567", 17 // RFC 5733 section 4
	fuzzParser(f, registry.ParsePhoneNumber, func(number string) bool { return registry.IsPhoneNumber(number) && len(number) <= longest }, map[string]string{
		berlin: berlin, "+49 30 1234567": berlin, "+49301234567": berlin, "+49 (0)30 / 123 45-67": berlin,
		"(+49) 30 1234567": berlin, "'+49 30 1234567": berlin,
		"tel:+49-30-1234567": berlin, "\u202a+49\u00a030\u2011123\u202f4567\u202c": berlin, "＋４９ ３０ １２３４５６７": berlin, "+493 01234567": berlin,
		"+3545554321": "+354.5554321", "+1 (703) 555.0100": "+1.7035550100", "+1268 555 0100": "+1.2685550100", "+74951234567": "+7.4951234567",
		"+383 38 123456": "+383.38123456", "+٢٠ ٢ ١٢٣٤٥٦٧٨": "+20.212345678", "+39 06 1234": "+39.061234", "+39 (0)6 1234": "+39.061234",
		"+44 ( 0 ) 20 7946 0958": "+44.2079460958", "+44 (  020 ) 7946 0958": "",
		"+44 (020) 7946 0958": "", "+44 (20) 7946 0958": "+44.2079460958", "+39 (06) 1234": "+39.061234",
		"+49 228 1": "+49.2281", "+999.1": "+999.1", "+49.1234567890123": "+49.1234567890123",
		"": "", "+": "", "+49": "", "+4930": "", "030 1234567": "", "0049 30 1234567": "", "+049 30 1234567": "", "+0.301234567": "",
		"+49 30 1234567 ext. 5": "", "+49 30 1234567, +49 30 7654321": "", "+49.12345678901234": "", "+4.93012E+10": "",
	})
}
