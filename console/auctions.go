package console

import (
	"net/url"

	"cadastre/query/listing"
	"cadastre/registry"
	"cadastre/store"
)

const auctionsPath = "/tokens/auctions"

func listAuctions(req *request) (*list, error) {
	l := &list{
		Head: head{
			Title: "Auctions", Subtitle: "These purged names are held for an outside auction. Only the winner's allocation token opens one before it becomes free.",
		},
		Empty: "No name is held for an auction.",
		Columns: []column{{Name: "name", Label: "Name"}, {Name: "state", Label: "State"}, {Name: "opened_at", Label: "Held since"},
			{Name: "free_at", Label: "Free at"}, {Name: "token_id", Label: "Winner's token"}},
	}
	if req.may("/tokens") {
		l.Head.Crumbs = []link{{Text: "Allocation tokens", URL: "/tokens"}}
	}
	l.IsByName = true
	l.Each = func(after string, yield func(row) bool) error {
		for next := registry.DomainName(after); ; {
			var page []listing.Auction
			err := req.view(func(tx *store.ReadTx) error {
				page, next = listing.Auctions(tx, req.TLDs, next, rowsPerPage+1)
				return nil
			})
			for _, a := range page {
				if !yield(req.auctionRow(&a)) {
					return err
				}
			}
			if err != nil || next == "" {
				return err
			}
		}
	}
	return l, nil
}

func (req *request) auctionRow(a *listing.Auction) row {
	state := map[string]cell{
		listing.AuctionOpen:       {Text: "Open", Class: "st wait"},
		listing.AuctionAwarded:    {Text: "Has a winner", Class: "st"},
		listing.AuctionRegistered: {Text: "Registered", Class: "soft"},
		listing.AuctionWithdrawn:  {Text: "Withdrawn", Class: "st warn"},
	}[a.State]
	state.Value = a.State
	token := cell{Text: a.TokenID, Class: "m"}
	if a.State == listing.AuctionOpen && a.TokenID == "" && req.may("/tokens/new") {
		token = cell{Text: "Create one", URL: "/tokens/new?" + url.Values{"name": {string(a.Name)}, "also": {"auction"}}.Encode(), Blank: true}
	}
	return row{
		Cursor: string(a.Name), Cells: []cell{{Text: string(a.Name), Class: "m"}, state, req.zone.minuteCell(a.OpenedAt), req.zone.minuteCell(a.FreeAt), token},
	}
}
