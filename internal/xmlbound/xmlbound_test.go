package xmlbound

import (
	"encoding/xml"
	"errors"
	"io"
	"reflect"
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
		want *LimitError
	}{
		"the deepest":             {nested(maxDepth), nil},
		"too deep":                {nested(maxDepth + 1), &LimitError{Depth, maxDepth}},
		"many beside each other":  {"<a>" + strings.Repeat("<b/>", 2*maxDepth) + "</a>", nil},
		"the longest tag":         {withTag(maxTagBytes), nil},
		"too long a tag":          {withTag(maxTagBytes + 1), &LimitError{TagBytes, maxTagBytes}},
		"long texts and comments": {"<a>" + long + "<!--" + long + "--><![CDATA[" + long + "]]></a>", nil},
	} {
		expectLimit(t, name, NewDecoder(c.text).Decode(&struct{}{}), c.want)
	}
}

func expectLimit(t *testing.T, name string, err error, want *LimitError) {
	t.Helper()
	got, _ := errors.AsType[*LimitError](err)
	if (err == nil) != (want == nil) || !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %v, want %v", name, err, want)
	}
}

func TestAJoinedElementIsOnePiece(t *testing.T) {
	limits := Limits{PieceBytes: 10_000, PieceElements: 3}
	text := func(bytes int) string { return strings.Repeat("x", bytes) }
	convert := func(_ string, in io.Reader) (io.Reader, error) { return io.MultiReader(in), nil }
	for name, c := range map[string]struct {
		content string
		want    *LimitError
	}{
		"the largest, twice":  {strings.Repeat("<j>"+text(10_000-len("<j></j>"))+"</j>", 2), nil},
		"too large":           {"<j>" + text(10_001-len("<j></j>")) + "</j>", &LimitError{PieceBytes, 10_000}},
		"one within another":  {"<j><j>" + text(6000) + "</j>" + text(6000) + "</j>", &LimitError{PieceBytes, 10_000}},
		"not joined":          {"<b>" + strings.Repeat("<b/>"+text(6000), 4) + "</b>", nil},
		"too long a text":     {text(10_001), &LimitError{PieceBytes, 10_000}},
		"the most elements":   {"<j><b/><b/></j><j><b/><b/></j>", nil},
		"too many elements":   {"<j><b/><b/><b/></j>", &LimitError{PieceElements, 3}},
		"in another encoding": {`<?xml version="1.0" encoding="other"?>` + text(20_000), &LimitError{PieceBytes, 10_000}},
	} {
		r := NewReader(strings.NewReader("<a>"+c.content+"</a>"), limits, convert)
		token, err := r.Token()
		for ; err == nil; token, err = r.Token() {
			if start, isStart := token.(xml.StartElement); isStart && start.Name.Local == "j" {
				r.JoinElement()
			}
		}
		if errors.Is(err, io.EOF) {
			err = nil
		}
		expectLimit(t, name, err, c.want)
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
