package console

import (
	"slices"

	"cadastre/query/visible"
	"cadastre/registry"
)

// maxNotesRead is the number of notes that are read, which is as many as the command line shows. A
// page lists the latest maxNotesListed of them, unless all are asked for.
const maxNotesRead, maxNotesListed = 1000, 50

// addNotes adds the section with the object's open cases and staff's notes. Only staff get it.
func (p *recordPage) addNotes() {
	if !p.v.isStaff() {
		return
	}
	var cases []row
	for _, c := range p.cases {
		what := p.v.allowedLink(caseTitle(c)+": "+p.read(c.Reason), objectAddress(registry.KindCase, c.ID))
		cases = append(cases, row{Cells: []cell{{Text: p.v.zone.minute(c.OpenedAt), Class: "soft nw"}, linkCell(what), {Text: c.OpenedBy, Class: "nw"}}})
	}
	notes := append(p.view().NotesOf(p.r.Key, maxNotesRead), p.view().NotesOf(string(p.r.ROID), maxNotesRead)...)
	section := p.v.notesSection("Cases and notes", p.Address, cases, notes, p.read)
	if !p.isPresent {
		section.Aside = link{}
	}
	p.Sections = append(p.Sections, section)
}

// notesSection lists notes, the latest first, below the rows of above. address is that of the page.
func (req *request) notesSection(title, address string, above []row, notes []visible.Note, read func(visible.Text) string) recordSection {
	section := recordSection{Title: title, Aside: req.allowedLink("Write a note", address+"/note")}
	slices.SortStableFunc(notes, func(a, b visible.Note) int { return a.At.Compare(b.At) })
	if len(notes) > maxNotesListed && req.value("notes") == "" {
		notes = notes[len(notes)-maxNotesListed:]
		section.Links = []link{{Text: "Earlier notes too", URL: withQuery(address, "at", req.value("at"), "notes", "all")}}
	}
	all := table{Label: title, Columns: []column{{Label: "Since"}, {Label: "What"}, {Label: "Who", Right: true}}, Rows: above}
	mayErase := len(notes) > 0 && req.may(eraseTextPath)
	if mayErase {
		all.Columns = append(all.Columns, column{Label: "Action", Right: true})
		for i := range all.Rows {
			all.Rows[i].Cells = append(all.Rows[i].Cells, cell{})
		}
	}
	for _, n := range slices.Backward(notes) {
		cells := []cell{{Text: req.zone.minute(n.At), Class: "soft nw"}, {Text: read(n.Text), Class: "brk"}, {Text: n.By, Class: "nw"}}
		if mayErase {
			cells = append(cells, cell{Text: "Erase the note", URL: eraseNoteAddress(&n), Class: "nw"})
		}
		all.Rows = append(all.Rows, row{Cells: cells})
	}
	if len(all.Rows) == 0 {
		section.Text = phrase{{Text: "None. Only staff see notes."}}
	} else {
		section.Tables = []table{all}
	}
	return section
}
