package escrow

import (
	"strings"
	"testing"
)

func TestVerifyReadsAnObjectUpToItsLimits(t *testing.T) {
	nested := func(depth int) string { return strings.Repeat("<a>", depth) + strings.Repeat("</a>", depth) }
	half := "<!--" + strings.Repeat("x", (maxObjectBytes+spareObjectBytes)/2) + "-->"
	for name, c := range map[string]struct {
		content   string
		isRefused bool
	}{
		"the deepest":       {nested(maxObjectDepth), false},
		"too deep":          {nested(maxObjectDepth + 1), true},
		"the most elements": {strings.Repeat("<a/>", maxObjectElements-1), false},
		"too many elements": {strings.Repeat("<a/>", maxObjectElements), true},
		"too large":         {half + half, true},
	} {
		deposit := `<deposit xmlns="` + namespaceStart + `rde-1.0"><contents><o>` + c.content + "</o></contents></deposit>"
		report, err := Verify(strings.NewReader(deposit), FileName{}, t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		if first := report.Findings[0]; (first.Code == "XML_PARSE_ERROR") != c.isRefused {
			t.Errorf("%s: %+v", name, first)
		}
	}
}
