package listing_test

import (
	"strings"
	"testing"

	"cadastre/query/listing"
)

func TestReadReferences(t *testing.T) {
	for text, want := range map[string]string{
		"K7QW2M4A\nm3xa7pq2\n\nK7QW2M4A\n":                      "K7QW2M4A M3XA7PQ2",
		"id,state,name\nK7QW2M4A,open,shop.example\n":           "K7QW2M4A",
		"Name;Reference\r\nshop.example;K7QW2M4A\r\n":           "K7QW2M4A",
		"K7QW2M4A,open,shop.example\nM3XA7PQ2,open,b.example\n": "need a row of headings",
		"":                       "nothing was changed",
		"id,state,name\n":        "nothing was changed",
		"id,name\n,shop.example": "line 2 has no reference",
	} {
		ids, err := listing.ReadReferences(strings.NewReader(text))
		if got := strings.Join(ids, " "); got != want && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("%q gives %q, %v; want %q", text, got, err, want)
		}
	}
}
