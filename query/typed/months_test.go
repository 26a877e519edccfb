package typed_test

import (
	"strings"
	"testing"
	"time"

	"cadastre/query/typed"
)

func TestDatesWithTheNamesOfMonths(t *testing.T) {
	months := &typed.Months{}
	for date, want := range map[string]string{
		"1er février 2027": "1 Feb 2027", "15 AOUT 2027": "15 Aug 2027", "3\u00a0juil. 2027 14:30": "3 Jul 2027 14:30", "04-déc.-27": "04-Dec-27",
		"1.º de marzo de 2027": "1 Mar 2027", "2 de setiembre del 2027": "2 Sep 2027", "5/out/2027": "5 Oct 2027", "enero 5, 2027": "5 Jan 2027",
		"7. Mrz. 2027": "7 Mar 2027", "7.Jänner 27": "7 Jan 27", "4.mars.2027": "4 Mar 2027", "1 d’abril de 2027": "1 Apr 2027",
		"2027. március 1.": "1 Mar 2027", "9 мая 2027 г.": "9 May 2027", "١٥ جويلية ٢٠٢٧": "15 Jul 2027", "2 كانون الثاني 2027": "2 Jan 2027",
		"1 červen 2027": "1 Jun 2027", "1 července 2027": "1 Jul 2027", "1 ARALIK 2027": "1 Dec 2027", "22nd Sept 2027": "22 Sep 2027",
		"3 jui 2027": "", "3 ju 2027": "", "3 listopada 2027": "", "mars 2027": "", "vers 3 mars 2027": "", "3 mars 202": "", "3 ans 2027": "",
	} {
		if got := months.InEnglish(date); got != want {
			t.Errorf("%q is %q, want %q", date, got, want)
		}
	}
}

func TestUsualAbbreviationsOfMonths(t *testing.T) {
	months := &typed.Months{}
	for _, year := range []string{
		"janv févr mars avr mai juin juil août sept oct nov déc", "ene feb mar abr may jun jul ago sep oct nov dic",
		"jan fev mar abr mai jun jul ago set out nov dez", "Jan Feb Mär Apr Mai Jun Jul Aug Sep Okt Nov Dez",
		"jan feb mrt apr mei jun jul aug sep okt nov dec", "gen feb mar apr mag giu lug ago set ott nov dic",
	} {
		for i, word := range strings.Fields(year) {
			if got := months.InEnglish("1 " + word + ". 2027"); got != "1 "+time.Month(i + 1).String()[:3]+" 2027" {
				t.Errorf("%s is %q", word, got)
			}
		}
	}
}

func TestTheLanguageDecidesOnAWordForTwoMonths(t *testing.T) {
	for language, want := range map[string]string{"hr": "3 Oct 2027", "pl": "3 Nov 2027", "fr": ""} {
		if got := (&typed.Months{Language: language}).InEnglish("3 listopada 2027"); got != want {
			t.Errorf("%s: %q, want %q", language, got, want)
		}
	}
}
