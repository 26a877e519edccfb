package console

import (
	"cmp"
	"encoding/json"
	"fmt"

	"cadastre/cluster/clusterpb"
	"cadastre/query/contactcopy"
	"cadastre/query/visible"
	"cadastre/registry"
)

// copyPage is the data for the template "contact copy".
type copyPage struct {
	Summary  string
	Sections []copySection
}

type copySection struct {
	Title, Empty string
	Table        table
}

// exportContact returns the form that makes a copy of all that is stored about a contact,
// to be given to the person.
func exportContact(req *request) (*change, error) {
	id := req.path("name")
	back := withQuery(pathTo("contacts", id), "at", req.value("at"))
	return &change{
		Head: head{Title: "Copy of the personal data of " + id, Crumbs: []link{{Text: "Contacts", URL: "/contacts"}, {Text: id, URL: back}}}, Back: back,
		Fields: []field{{Name: "as", Label: "Form of the copy", Kind: fieldSelect, Late: true, Options: []option{
			{"page", "A page to read and print"}, {"html", "A file to send, which any browser opens"}, {"json", "A file for programs (JSON)"},
		}}},
		Plan: func() (*plan, error) {
			former, _, err := req.formerContact(registry.ContactID(id))
			if err != nil {
				return nil, err
			}
			var subject string
			err = req.readVisible(func(v *visible.View) error {
				subject = cmp.Or(string(former), v.ContactArgument(registry.ContactID(id)))
				return nil
			})
			if err != nil {
				return nil, err
			}
			return &plan{
				Button: "Put on record and make the copy", Reason: "The person asked for a copy",
				Rows: []difference{{Subject: "All that is stored about " + id, Before: "Hidden", After: "In a copy for you to hand out"}},
				Warnings: []string{
					"Read the copy before you hand it out. It names staff and requesters, and earlier versions may be those of another person. Records about names in secret cases are left out.",
				},
				Lines: []string{req.reasoned("contact", "export", subject, "--html")},
				Do:    func() (*outcome, error) { return req.makeCopy(subject) },
			}, nil
		},
	}, nil
}

func (req *request) makeCopy(id string) (*outcome, error) {
	response, err := req.admin.ExportContact(req.ctx, &clusterpb.ExportContactRequest{Id: id, Reason: req.reason()})
	if err != nil {
		return nil, err
	}
	var made contactcopy.Copy
	if err := json.Unmarshal(response.GetDocument(), &made); err != nil {
		return nil, fmt.Errorf("read the copy: %w", err)
	}
	if as := req.value("as"); as == "html" || as == "json" {
		return &outcome{Download: func() error {
			if as == "html" {
				return made.WriteHTML(req.download("personal-data-"+made.Contact+".html", "text/html; charset=utf-8"))
			}
			_, err := req.download("personal-data-"+made.Contact+".json", "application/json").Write(response.GetDocument())
			return err
		}}, nil
	}
	var page copyPage
	for _, s := range made.Sections() {
		t := table{Label: s.Title}
		for _, label := range s.Columns {
			t.Columns = append(t.Columns, column{Label: label})
		}
		for _, texts := range s.Rows {
			var r row
			for _, text := range texts {
				r.Cells = append(r.Cells, cell{Text: text})
			}
			t.Rows = append(t.Rows, r)
		}
		page.Sections = append(page.Sections, copySection{Title: s.Title, Empty: s.Empty, Table: t})
	}
	return &outcome{
		Message: "Personal data of the contact " + made.Contact, Template: "contact copy", Data: copyPage{Summary: made.Summary(), Sections: page.Sections},
		Links: []link{{Text: "Save it as a file", URL: withQuery(req.r.URL.EscapedPath(), "at", req.value("at"), "as", "html")}},
	}, nil
}
