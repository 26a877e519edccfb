package listing_test

import (
	"strings"
	"testing"
	"time"

	"cadastre/query/listing"
)

func TestNamesAsPeopleListThem(t *testing.T) {
	for _, text := range []string{
		"a.example, b.example, a.example", "a.example b.example", "a.example;b.example\n# c.example d.example\n", "a.example\nA.example\nhttps://b.example/login",
		"name,expires_at\na.example,2028-03-01\na.example,2028-03-01\nb.example,\n", "https://a.example/x, https://b.example/y,", "a.example,https://b.example/y",
	} {
		if names, _, err := listing.ReadNames(strings.NewReader(text), "f", 2); err != nil || len(names) != 2 || names[0].Name+" "+names[1].Name != "a.example b.example" {
			t.Errorf("%q: %v, %v", text, names, err)
		}
	}
	for text, want := range map[string]string{
		"a.example, b.example, c_d.example": `"c_d.example" is no domain name`, "a.example b.example and c.example": `"and" is no whole domain name`,
		"a.example,2028-03-01\na.example,2029-03-01": "with different values", "a.example b.example c.example": "more than 2 names",
		"https://a.example/go?to=x,b.example": "several names", "a.example,\nhttps://b.example/;https://c.example/": "several names",
		"a.example/b.example": "several names", "a.example b.example/go?to=x,c.example": "several names",
	} {
		if _, _, err := listing.ReadNames(strings.NewReader(text), "f", 2); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
	if names, _, err := listing.ReadTransfers(strings.NewReader("a.example,Se.cret"), "f", 2); err != nil || len(names) != 1 || names[0].AuthInfo != "Se.cret" {
		t.Errorf("a code that looks like a name: %v, %v", names, err)
	}
	for _, text := range []string{"a.example Se.cret", "a.example, b.example, c.example"} {
		if names, _, err := listing.ReadTransfers(strings.NewReader(text), "f", 9); err == nil {
			t.Errorf("%q are the transfers %v", text, names)
		}
	}
}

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
