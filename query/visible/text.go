package visible

import (
	"strings"

	"cadastre/query/history"
	"cadastre/registry"
)

// Text is free text that may quote a person, together with what it is about. The zero value is
// empty.
type Text struct {
	kind    registry.ObjectKind
	subject string
	// words is a pointer, so that formatting a Text with package fmt does not print the words.
	words *string
}

// textAbout returns a text about a name or an id. kind is 0 where it is not known.
func textAbout(kind registry.ObjectKind, subject, words string) Text {
	return Text{kind: kind, subject: subject, words: &words}
}

// takeText returns the content of a field as a Text, and empties the field. The field must belong
// to a copy of the stored record.
func takeText(kind registry.ObjectKind, subject string, field *string) Text {
	t := textAbout(kind, subject, *field)
	*field = ""
	return t
}

// Contains reports whether the text contains search, ignoring case. It records nothing, so a list
// can filter first, and then read and record only the rows that it shows.
func (t Text) Contains(search string) bool {
	return t.words != nil && strings.Contains(strings.ToLower(*t.words), strings.ToLower(search))
}

// Read returns the words of a text. For staff it first records a look at each contact that the text
// is about or quotes, and returns history.WithheldText if that fails.
func (v *View) Read(t Text) string {
	if t.words == nil {
		return ""
	}
	return v.texts().Show(v.tx, t.kind, t.subject, *t.words)
}

// texts returns the viewer's recorder of the texts that are read. It returns nil where nothing is
// recorded: for a registrar, and at old feature levels.
func (v *View) texts() *history.Texts {
	w := v.viewer
	if w.texts == nil && v.person.Registrar == "" {
		if w.texts = v.Reader().Texts(w.ctx); w.texts != nil {
			w.texts.HasFailed = w.HasNoLeader
		}
	}
	return w.texts
}
