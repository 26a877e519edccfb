package registry

import (
	"slices"
	"strings"
	"testing"
)

func TestCountryCodesAreThoseOfISO3166(t *testing.T) {
	codes := strings.Fields(countryCodes)
	if len(codes) != 249 || !slices.IsSorted(codes) || len(slices.Compact(slices.Clone(codes))) != 249 {
		t.Errorf("the list has %d codes, ISO 3166-1 has assigned 249", len(codes))
	}
}
