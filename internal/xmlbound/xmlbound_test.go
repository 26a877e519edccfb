package xmlbound

import (
	"encoding/xml"
	"errors"
	"strings"
	"testing"
)

func TestADocumentIsReadUpToItsLimits(t *testing.T) {
	nested := func(depth int) string { return strings.Repeat("<a>", depth) + strings.Repeat("</a>", depth) }
	withTag := func(bytes int) string {
		return `<a>text<b c="` + strings.Repeat("x", bytes-len(`<b c=""/>`)) + `"/></a>`
	}
	long := strings.Repeat("x", 2*maxTagBytes)
	for name, c := range map[string]struct {
		text string
		want error
	}{
		"the deepest":             {nested(maxDepth), nil},
		"too deep":                {nested(maxDepth + 1), ErrLimit},
		"many beside each other":  {"<a>" + strings.Repeat("<b/>", 2*maxDepth) + "</a>", nil},
		"the longest tag":         {withTag(maxTagBytes), nil},
		"too long a tag":          {withTag(maxTagBytes + 1), ErrLimit},
		"long texts and comments": {"<a>" + long + "<!--" + long + "--><![CDATA[" + long + "]]></a>", nil},
	} {
		if err := NewDecoder(c.text).Decode(&struct{}{}); !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
	}
}

func TestNamespacesAndLinesAreThoseOfTheStandardDecoder(t *testing.T) {
	var document struct {
		XMLName xml.Name
		Name    string `xml:"urn:inner name"`
	}
	const text = `<?xml version="1.0" encoding="ISO-8859-1"?><o:a xmlns:o="urn:outer" xmlns="urn:inner"><name>Zoë</name></o:a>`
	if err := NewDecoder(text).Decode(&document); err != nil || document.XMLName.Space != "urn:outer" || document.Name != "Zoë" {
		t.Errorf("got %+v, %v", document, err)
	}
	if err := NewDecoder("<a>\n\n</b>").Decode(&document); err == nil || !strings.Contains(err.Error(), "line 3") {
		t.Errorf("a wrong end tag: %v", err)
	}
}
