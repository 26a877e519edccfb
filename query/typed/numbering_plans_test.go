package typed

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/nyaruka/phonenumbers"
)

var rewrite = flag.Bool("rewrite", false, "write numbering_plans.txt anew")

const tableHeading = `# How telephone numbers are dialled in each country. From the data of libphonenumber (Copyright The Libphonenumber Authors,
# under the Apache License 2.0). Write it anew with: go test ./query/typed -run TestNumberingPlans -rewrite
# Country, calling code, prefix for abroad, trunk prefix, what replaces it, whether it is needed, lengths, numbers.
`

func TestNumberingPlansAreThoseOfTheLibrary(t *testing.T) {
	collection, err := phonenumbers.MetadataCollection()
	if err != nil {
		t.Fatal(err)
	}
	main := map[int32]*phonenumbers.PhoneMetadata{} // only the main country of a calling code has formats
	for _, m := range collection.GetMetadata() {
		if len(m.GetNumberFormat()) > 0 {
			main[m.GetCountryCode()] = m
		}
	}
	var lines []string
	for _, m := range collection.GetMetadata() {
		lengths := strings.ReplaceAll(strings.Trim(fmt.Sprint(m.GetGeneralDesc().GetPossibleLength()), "[]"), " ", ",")
		lines = append(lines, strings.Join([]string{
			m.GetId(), fmt.Sprint(m.GetCountryCode()), m.GetInternationalPrefix(), m.GetNationalPrefixForParsing(), m.GetNationalPrefixTransformRule(),
			fmt.Sprint(needsTrunk(m, main[m.GetCountryCode()].GetNumberFormat())), lengths, m.GetGeneralDesc().GetNationalNumberPattern(),
		}, "\t")+"\n")
	}
	slices.Sort(lines)
	want := tableHeading + strings.Join(lines, "")
	if *rewrite {
		if err := os.WriteFile("numbering_plans.txt", []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if planTable != want {
		t.Error("numbering_plans.txt differs from the library's data; run this test with -rewrite")
	}
}

// needsTrunk reports whether a country always writes its fixed lines and mobile numbers with the trunk prefix.
func needsTrunk(m *phonenumbers.PhoneMetadata, formats []*phonenumbers.NumberFormat) bool {
	for _, example := range []string{m.GetFixedLine().GetExampleNumber(), m.GetMobile().GetExampleNumber()} {
		at := slices.IndexFunc(formats, func(f *phonenumbers.NumberFormat) bool {
			leading := append([]string{""}, f.GetLeadingDigitsPattern()...)
			return regexp.MustCompile("^(?:"+leading[len(leading)-1]+")").MatchString(example) && regexp.MustCompile("^(?:"+f.GetPattern()+")$").MatchString(example)
		})
		if at < 0 || m.GetNationalPrefix() == "" || formats[at].GetNationalPrefixOptionalWhenFormatting() ||
			!strings.Contains(strings.ReplaceAll(formats[at].GetNationalPrefixFormattingRule(), "$1", ""), m.GetNationalPrefix()) {
			return false
		}
	}
	return true
}

// The library writes the examples of every country as they are dialled at home and from the Netherlands.
func TestNationalNumbersOfAllCountriesAreRead(t *testing.T) {
	var phones Phones
	for _, country := range slices.Sorted(maps.Keys(phonenumbers.GetSupportedRegions())) {
		for _, kind := range []phonenumbers.PhoneNumberType{phonenumbers.FIXED_LINE, phonenumbers.MOBILE} {
			example := phonenumbers.GetExampleNumberForType(country, kind)
			if example == nil {
				continue
			}
			want := fmt.Sprintf("+%d.%s", example.GetCountryCode(), phonenumbers.GetNationalSignificantNumber(example))
			for from, text := range map[string]string{
				country: phonenumbers.Format(example, phonenumbers.NATIONAL), "NL": phonenumbers.FormatOutOfCountryCallingNumber(example, "NL"),
			} {
				if back, _ := phonenumbers.Parse(text, from); back.GetNationalNumber() != example.GetNationalNumber() {
					continue // the library miswrites Argentina's mobile numbers
				}
				if got, err := phones.Read(text, from); got != want {
					t.Errorf("%q in %s is %q (%v), want %s", text, from, got, err, want)
				}
			}
		}
	}
}
