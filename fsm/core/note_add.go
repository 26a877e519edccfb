package core

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// maxNoteBytes limits a note to about a page of text.
const maxNoteBytes = 4096

// noteAdd keeps what staff wrote about a name or an id.
func (r *Context) noteAdd(c *fsmpb.NoteAdd) (*fsmpb.Result, error) {
	r.tx.AddNote(&registry.Note{Name: c.GetName(), By: r.actor.GetId(), At: r.now, Text: c.GetText()})
	return OK(), nil
}

func (k *Checker) noteAdd(c *fsmpb.NoteAdd) {
	k.Require(c.GetName() != "" && len(c.GetName()) <= MaxTextChars && IsLine(c.GetName()),
		"name", c.GetName(), "give the name, id or ROID that the note is about")
	k.Require(c.GetText() != "" && len(c.GetText()) <= maxNoteBytes, "text", "", "a note must have 1 to %d bytes", maxNoteBytes)
}
