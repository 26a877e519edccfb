package texts

import (
	"cmp"
	"testing"
	"testing/fstest"
	"time"
)

func TestBuiltInLanguagesAreComplete(t *testing.T) {
	c, err := Load("")
	if err == nil {
		err = Catalogue{}.read(BuiltIn(), c[English])
	}
	if missing := c.Missing("de-ch"); err != nil || len(missing) > 0 || len(c.Missing("is")) != len(c[English]) {
		t.Errorf("German lacks %q: %v", missing, err)
	}
}

func TestCountryCode(t *testing.T) {
	own := Catalogue{"de": {"country.NL": "Holland", "country.CD": "Kongo", "country.CG": "Kongo"}}
	for typed, want := range map[string]string{
		"me": "ME", "Montenegro": "ME", "österreich": "AT", "AUSTRIA": "AT", "Kosovo": "XK", "Holland": "NL", "Niger": "NE", "Nigeria": "NG",
		"Kongo": "KONGO", "Autriche": "AUTRICHE", "Europe": "EUROPE", "xx": "XX", "": "",
	} {
		if got := (Locale{Catalogue: own, Language: "de"}).CountryCode(typed); got != want {
			t.Errorf("%q is read as %q, want %q", typed, got, want)
		}
	}
}

func TestLocale(t *testing.T) {
	c, err := Load("")
	if err == nil {
		err = c.read(fstest.MapFS{"is/own.toml": {Data: []byte("[country]\nDK = 'Danaveldi'")}}, c[English])
	}
	if err != nil {
		t.Fatal(err)
	}
	in := func(tag string) Locale { return Locale{Catalogue: c, Language: tag, Zone: time.FixedZone("CET", 3600)} }
	for want, got := range map[string]string{
		"Ísland": in("is").Country("IS"), "Danaveldi": in("is").Country("DK"), "Alemanha": in("pt-br").Country("DE"), "WS": in("sm").Country("WS"), "": in("en").Country(""),
		"Norge": in("nb").Country("NO"), "Sverige": in("no").Country("SE"),
		"1. Januar 2028, 00:30 CET": in("de-ch").Time(time.Date(2027, 12, 31, 23, 30, 0, 0, time.UTC)),
	} {
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	for tag, want := range map[string]bool{"ar": true, "he": true, "fa": true, "dv": true, "az-arab": true, "az": false, "is": false} {
		if in(tag).IsRightToLeft() != want {
			t.Errorf("%s: want right to left to be %t", tag, want)
		}
	}
}

func withTexts(t *testing.T, files map[string]string) Catalogue {
	t.Helper()
	c, err := Load("")
	for name, text := range files {
		err = cmp.Or(err, c.read(fstest.MapFS{name + "/own.toml": {Data: []byte(text)}}, c[English]))
	}
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestDatesAreWrittenAsTheLanguageDoes(t *testing.T) {
	c := withTexts(t, map[string]string{
		"en-us": "[site]\nlong_date = '{month} {day}, {year}'", "lt": "[site]\nlong_date = '{year} m. {month} {day} d.'\n[month]\nmarch = 'kovo'",
		"is": "[site]\ndate = '{day}.{month}.{year}'", "fr": "[site]\nlong_date = '{day} {month} {year}'",
	})
	at, tbilisi := time.Date(2027, 2, 28, 21, 19, 10, 0, time.UTC), time.FixedZone("+04", 4*3600)
	for tag, want := range map[string]string{
		"en": "1 March 2027", "de": "1. März 2027", "en-us": "March 1, 2027", "lt": "2027 m. kovo 1 d.", "is": "01.03.2027", "fr": "2027-03-01",
	} {
		l := Locale{Catalogue: c, Language: tag, Zone: tbilisi}
		if got := l.Time(at); got != want+", 01:19 UTC+04:00" || l.LongDate(time.Time{}) != "" {
			t.Errorf("%s writes %q, want the day as %q", tag, got, want)
		}
	}
}

func TestBrowsersGetTheNearestVariety(t *testing.T) {
	const text = "[site]\nskip = 'x'"
	c := withTexts(t, map[string]string{"nb": text, "pt-br": text, "zh-cn": text})
	for header, want := range map[string]string{
		"no,en;q=0.5": "nb", "pt,en;q=0.5": "pt-br", "pt-PT": "pt-br", "zh-Hans-CN,en;q=0.5": "zh-cn", "zh-TW,en;q=0.5": "en", "cy,de;q=0.5": "de", "is": "",
	} {
		if got := c.Choose(header); got != want {
			t.Errorf("%s gets %q, want %q", header, got, want)
		}
	}
}

func TestYearsHaveThePluralOfTheLanguage(t *testing.T) {
	c := withTexts(t, map[string]string{
		"pl": "[product]\none_year = '1 rok'\nfew_years = '{years} lata'\nmany_years = '{years} lat'",
		"cs": "[product]\nmany_years = '{years} let'",
	})
	polish := ForInvoices("pl", c.InvoiceTexts("pl"))
	for want, got := range map[string]string{
		"1 rok": polish.Years("product", 1), "2 lata": polish.Years("product", 2), "5 lat": polish.Years("product", 5),
		"2 let": Locale{Catalogue: c, Language: "cs"}.Years("product", 2),
	} {
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestValuesAreIsolatedInRightToLeftText(t *testing.T) {
	arabic := Locale{Catalogue: withTexts(t, map[string]string{"ar": "[invoice]\ntitle = 'فاتورة {number}'"}), Language: "ar"}
	if got := arabic.Text("invoice.title", "number", "24-7"); got != "فاتورة \u206824-7\u2069" {
		t.Errorf("the title is %+q", got)
	}
	if got := arabic.Date(time.Date(2027, 3, 1, 0, 0, 0, 0, time.UTC)); got != "2027-03-01" {
		t.Errorf("a date is one value, but it is %+q", got)
	}
}
