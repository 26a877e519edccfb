package listing_test

import (
	"strings"
	"testing"
	"time"

	"cadastre/query/listing"
)

func TestNamesAsSpreadsheetsSaveThem(t *testing.T) {
	for text, want := range map[string]string{
		"Domain\na.example\n": "0001-01-01",
		"ticket\tDomain name\tExpires at\n\ta.example\t1 Mar 2028\n": "2028-03-01",
		"a.example;2028/03/01 12:30\n":                               "2028-03-01",
	} {
		names, _, err := listing.ReadNames(strings.NewReader(text), "f", 9)
		if err != nil || len(names) != 1 || names[0].Name != "a.example" || names[0].ExpiresAt.Format(time.DateOnly) != want {
			t.Errorf("%q: %v, %v", text, names, err)
		}
	}
	if names, _, err := listing.ReadNames(strings.NewReader("a.example,01/03/2028\n"), "f", 9); err == nil {
		t.Errorf("a date that may be in January or March: %v", names)
	}
}
