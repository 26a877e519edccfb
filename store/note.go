package store

import "cadastre/registry"

// tableNote has the notes of staff.
const tableNote table = 0x9E // name, number → note

const counterNotes = "notes"

// NotesOf returns up to limit notes about a name, id or ROID, in the form in which they were added,
// the oldest first.
func (tx *ReadTx) NotesOf(name string, limit int) []registry.Note {
	var notes []registry.Note
	tx.scan(tableNote.key().str(name), nil, func(rest, value []byte) bool {
		note := registry.Note{Name: name, Number: decodeUint("note", rest)}
		readRow("note", value, &note, noteFields)
		notes = append(notes, note)
		return len(notes) < limit
	})
	return notes
}

// EachNote calls fn for all notes, without their names, until it returns false.
func (tx *ReadTx) EachNote(fn func(*registry.Note) bool) {
	tx.scan(tableNote.key(), nil, func(_, value []byte) bool {
		note := readValue("note", value, noteFields)
		return fn(&note)
	})
}

// AddNote keeps a note.
func (tx *Tx) AddNote(n *registry.Note) {
	tx.set(tableNote.key().str(n.Name).uint(tx.nextNumber(counterNotes)), writeRow(n, noteFields))
}

func noteFields(f *fields, n *registry.Note) {
	text(f, 1, &n.By)
	f.time(2, &n.At)
	text(f, 3, &n.Text)
}
