package console

import (
	"strings"

	"cadastre/cluster/clusterpb"
)

func listIDNTables(req *request) (*list, error) {
	answer, err := req.admin.ListIDNTables(req.ctx, &clusterpb.ListIDNTablesRequest{})
	l := &list{
		Head: head{
			Title: "IDN tables", Crumbs: []link{{Text: "TLDs", URL: "/tlds"}},
			Subtitle: "A TLD offers the tables whose tags are in its policy. Operators load further ones (cadastre tld tables load).", IsMessage: true,
		},
		Filters: []field{{Name: "q", Label: "Tag"}}, Empty: "There is no such table.",
		Columns: []column{
			{Name: "tag", Label: "Tag"}, {Name: "name", Label: "Name"},
			{Name: "version", Label: "Version"}, {Name: "state", Label: "State"}, {Name: "tlds", Label: "TLDs"},
		},
	}
	for _, t := range answer.GetTables() {
		l.Rows = append(l.Rows, row{Cells: []cell{
			{Text: t.GetTag(), Class: "m"}, {Text: t.GetName()}, {Text: t.GetVersion()}, {Text: t.GetState()}, {Text: strings.Join(t.GetTlds(), ", ")},
		}})
	}
	return l, err
}
