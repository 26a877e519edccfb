package console

import (
	"cadastre/query/invoice"
	"cadastre/query/visible"
)

const (
	noHolderPath = "/billing/without-holder"
	// maxWithoutHolder bounds the list. Further names appear as the first are dealt with.
	maxWithoutHolder = 1000
)

func listNamesWithoutHolder(req *request) (*list, error) {
	l := &list{
		Head: head{
			Title: "Names without a holder", Crumbs: billingCrumbs(),
			Subtitle: "Nobody can be asked to pay for these names, so they are kept past their expiry. " + invoice.NoHolderAdvice, IsMessage: true,
		},
		Empty:   "No name without a holder expires soon.",
		Columns: []column{{Name: "name", Label: "Name"}, {Name: "expires_at", Label: "Expires"}},
	}
	return l, req.readVisible(func(v *visible.View) error {
		for _, d := range v.NamesWithoutHolder(maxWithoutHolder) {
			name := string(d.Name)
			l.Rows = append(l.Rows, row{Cells: []cell{
				{Text: displayOrderName(name), Value: name, URL: pathTo("domains", name)},
				req.zone.minuteCell(d.ExpiresAt),
			}})
		}
		return nil
	})
}
