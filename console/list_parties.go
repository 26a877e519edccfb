package console

import (
	"cmp"
	"slices"
	"strings"

	"cadastre/cluster/clusterpb"
	"cadastre/query/listing"
	"cadastre/query/visible"
)

// This file puts names in the place of the ids of registrars and direct customers.

// hasRegistrars reports whether the column shows registrars. Its cells need only their ids.
func (c column) hasRegistrars() bool {
	return c.Label != "" && (c.Name == "registrar" || c.Name == "sponsor")
}

// registrarNames maps the id of each registrar to its name.
func (req *request) registrarNames() (map[string]string, error) {
	names := map[string]string{}
	return names, req.readVisible(func(v *visible.View) error {
		for _, r := range v.Parties() {
			names[string(r.ID)] = r.Name
		}
		return nil
	})
}

// nameRegistrars lets the list show, filter and sort its registrars by name. A download keeps their
// ids, and gains a last column with the names.
func (req *request) nameRegistrars(l *list, isDownload bool) error {
	at := slices.IndexFunc(l.Columns, column.hasRegistrars)
	if at < 0 {
		return nil
	}
	names, err := req.registrarNames()
	if err != nil {
		return err
	}
	if isDownload {
		l.Columns = append(l.Columns, column{Name: l.Columns[at].Name + "_name"})
	}
	named := func(r row) row {
		c := &r.Cells[at]
		id := c.exported()
		if name, found := names[id]; found && c.Text == id {
			c.Text, c.Value, c.Class = name, id, ""
		}
		if isDownload {
			r.Cells = slices.Concat(r.Cells, []cell{{Text: cmp.Or(names[id], id)}}) // append would double each row of a sorted list
		}
		return r
	}
	for i := range l.Rows {
		l.Rows[i] = named(l.Rows[i])
	}
	if each := l.Each; each != nil {
		l.Each = func(after string, yield func(row) bool) error {
			return each(after, func(r row) bool { return yield(named(r)) })
		}
	}
	return nil
}

// nameCustomers records that the viewer sees the customers in the rows, and then shows their names.
// The exported values stay as they are.
func (req *request) nameCustomers(l *list, rows []row) error {
	var cells []*cell
	for _, r := range rows {
		for i := range r.Cells {
			if c := &r.Cells[i]; c.Customer != nil {
				cells = append(cells, c)
			}
		}
	}
	if len(cells) == 0 {
		return nil
	}
	return req.readVisible(func(v *visible.View) error {
		all := make([]visible.Who, len(cells))
		for i, c := range cells {
			all[i] = c.Customer(v)
		}
		names, err := v.Names(all, "list of "+strings.ToLower(l.Head.Title))
		for i, name := range names {
			c := cells[i]
			c.Text, c.Value, c.Blank = cmp.Or(name, c.Text), c.exported(), c.exported() == ""
		}
		return err
	})
}

// actorIn returns the value of a field that asks for a person or a registrar. If that is the name
// of a registrar, it returns the registrar's id.
func (req *request) actorIn(name string) (actor string, err error) {
	actor = req.value(name)
	err = req.readVisible(func(v *visible.View) error {
		hasID := func(r visible.Party) bool { return string(r.ID) == actor }
		if actor == "" || slices.ContainsFunc(v.Parties(), hasID) || v.HasPerson(actor) {
			return nil
		}
		var ids []string
		for _, r := range v.Parties() {
			if req.seesRegistrar(r.ID) && plainWords(r.Name) == plainWords(actor) {
				ids = append(ids, string(r.ID))
			}
		}
		if len(ids) > 1 {
			return invalid(name, "Several registrars have this name. Give one of their ids: "+strings.Join(ids, ", "))
		}
		if len(ids) == 1 {
			actor = ids[0]
		}
		return nil
	})
	return actor, err
}

// plainWords returns a text as filters compare it: in lower case and without accents.
func plainWords(text string) string { return listing.WithoutAccents(strings.ToLower(text)) }

// nameRegistrarsIn lets the rows of a plan name the registrars between which it moves a domain.
func (req *request) nameRegistrarsIn(rows []*clusterpb.PlanRow) error {
	names, err := req.registrarNames()
	for _, r := range rows {
		for _, c := range r.GetChanges() {
			if c.GetPart() == "registrar" {
				c.From, c.To = cmp.Or(names[c.GetFrom()], c.GetFrom()), cmp.Or(names[c.GetTo()], c.GetTo())
			}
		}
	}
	return err
}

// labelOf returns how a choice shows a value.
func (f field) labelOf(value string) string {
	if at := slices.IndexFunc(f.Options, func(o option) bool { return o.Value == value }); at >= 0 {
		return cmp.Or(f.Options[at].Label, value)
	}
	return value
}
