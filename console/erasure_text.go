package console

import (
	"slices"
	"strconv"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/fsm/privacy"
	"cadastre/query/visible"
	"cadastre/registry"
)

const eraseTextPath = erasuresPath + "/text"

// eraseNoteAddress returns the URL of the preview that erases a note.
func eraseNoteAddress(n *visible.Note) string {
	return withQuery(eraseTextPath, "name", n.Name, "which", strconv.FormatUint(n.Number, 10), "preview", "1")
}

func eraseText(req *request) (*change, error) {
	fields := []field{{Name: "name", Label: "About", Hint: "The name, id or case whose history has the text, or a plan such as plan 9.", Required: true, Mono: true}}
	which := field{Name: "which", Label: "Note or reason", Kind: fieldSelect, Options: []option{{Label: "Choose"}}}
	about := req.value("name")
	err := req.readVisible(func(v *visible.View) error {
		which.Options = append(which.Options, req.erasableTexts(v, about)...)
		return nil
	})
	if len(which.Options) > 1 {
		fields = append(fields, which)
	}
	return &change{
		Head: head{Title: "Erase a note or a reason", Crumbs: erasureCrumbs()}, Back: erasuresPath, Fields: fields,
		Plan: func() (p *plan, err error) {
			name := req.value("name")
			which := req.value("which")
			err = req.readVisible(func(v *visible.View) error {
				erase, text, err := findText(v, name, which)
				if err != nil {
					return err
				}
				p = &plan{
					Button: "Erase for good", Done: "The text is erased. It leaves the files of all nodes within a week.", Dangerous: true,
					Rows:     []difference{{Subject: name, Before: v.Read(text), After: registry.ErasedText}},
					Warnings: []string{"Nobody can undo this, not even by restoring a backup."},
					Notes:    []string{"Who wrote the text, and when, remains."},
					Lines:    []string{req.lineAbout([]string{"note", "erase"}, nil, name, which)},
					Commands: []*fsmpb.Command{{Body: &fsmpb.Command_TextErase{TextErase: erase}}},
				}
				if erase.GetIsPlan() {
					p.Lines = []string{req.lineAbout([]string{"note", "erase"}, nil, strings.Fields(erase.GetSubject())...)}
					p.Notes = append(p.Notes, "The reason also leaves the changes that the plan has made.")
				}
				return nil
			})
			return p, err
		},
	}, err
}

// erasableTexts offers the notes about a name and the reasons for its latest changes, without their
// words. The values are those that findText reads.
func (req *request) erasableTexts(v *visible.View, name string) (options []option) {
	if name == "" {
		return nil
	}
	for _, n := range slices.Backward(v.NotesOf(name, maxNotesRead)) {
		options = append(options, option{strconv.FormatUint(n.Number, 10), "Note by " + n.By + ", " + req.zone.minute(n.At)})
	}
	for _, c := range v.ReasonedChanges(name, maxVersionsRead) {
		options = append(options, option{c.SvTRID, "Reason by " + c.By + ", " + req.zone.minute(c.At) + ": " + actionName(c.Verb, c.Kind)})
	}
	return options
}

// findText finds a note by its number, a reason by the svTRID of its change, or the reason of a plan.
func findText(v *visible.View, name, which string) (*fsmpb.TextErase, visible.Text, error) {
	if number := registry.ParsePlanSubject(name); number != 0 {
		p, found := v.Plan(number)
		if !found {
			return nil, visible.Text{}, invalid("name", "There is no such plan")
		}
		return privacy.PlanReasonErase(number), p.Reason, nil
	}
	for _, n := range v.NotesOf(name, maxNotesRead) {
		if strconv.FormatUint(n.Number, 10) == which {
			return &fsmpb.TextErase{Subject: name, Note: n.Number}, n.Text, nil
		}
	}
	for _, o := range v.Objects(name) {
		if erase, err := privacy.ReasonErase(string(o.ROID), which); err == nil {
			if text, found := v.ReasonAt(o.ROID, registry.LogPlace{Index: erase.GetIndex(), InEntry: erase.GetInEntry()}); found {
				return erase, text, nil
			}
		}
	}
	return nil, visible.Text{}, invalid("which", "Choose one of the notes and reasons about "+name+", if there are any")
}
