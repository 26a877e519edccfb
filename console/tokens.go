package console

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/cluster/calls"
	"cadastre/fsm/fsmpb"
	"cadastre/query/typed"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

// tokenRoutes returns the routes for allocation tokens and auctions. As on the command line, tokens
// are only for staff whose roles cover all TLDs.
func tokenRoutes() []route {
	return []route{
		{Path: "/tokens", Access: access{Staff: registry.ViewerRole}, List: listTokens},
		{Path: auctionsPath, Access: access{Staff: registry.ViewerRole, Scoped: true}, List: listAuctions},
		{Path: "/tokens/new", Access: calls.AccessToSend(&fsmpb.AllocationTokenCreate{}).ForAllTLDs(), Change: makeToken},
		{Path: "/tokens/revoke", Access: calls.AccessToSend(&fsmpb.AllocationTokenRevoke{}), Change: revokeTokens},
	}
}

func tokenState(tz timeZone, tx *store.ReadTx, t *registry.AllocationToken, now time.Time) cell {
	switch {
	case !t.RevokedAt.IsZero():
		return cell{Text: "Revoked", Value: "revoked", Class: "soft"}
	case t.IsSpent():
		return cell{Text: "Used for " + string(t.LastUsedFor), Value: "used", Class: "soft"}
	case tx.HasTokenExpired(t):
		return cell{Text: "Expired", Value: "expired", Class: "soft"}
	case now.Before(t.ValidFrom):
		return cell{Text: "From " + tz.minute(t.ValidFrom), Value: "waiting", Class: "st wait"}
	}
	return cell{Text: "Usable", Value: "usable", Class: "st"}
}

// tokenGives describes what a token allows.
func tokenGives(t *registry.AllocationToken, currency string) string {
	text := "The usual price"
	if t.HasPrice {
		text = "A year for " + formatAmount(money.Of(t.PriceMinor), currency)
	} else if t.DiscountPercent > 0 {
		text = fmt.Sprintf("%d %% off", t.DiscountPercent)
	}
	switch {
	case t.SparesPremium:
		text += ", except for premium names"
	case t.Name == "" && (t.HasPrice || t.DiscountPercent > 0):
		text += ", also for premium names"
	}
	if t.UnlocksReserved {
		text += ", also if reserved"
	}
	if t.Unlimited {
		return text + ", any number of times"
	}
	return text + ", once"
}

func listTokens(req *request) (*list, error) {
	first := link{Text: "Create an allocation token", URL: "/tokens/new", Main: true}
	search := strings.ToLower(req.value("q"))
	l := &list{
		Head: head{
			Title: "Allocation tokens", Actions: []link{{Text: "Auctions", URL: auctionsPath}, first},
			Subtitle: "An allocation token lets a registrar have a reserved name, or a name at another price. Only its hash is kept.",
		},
		Filters: []field{{Name: "q", Label: "Hash, name or registrar"}}, Empty: "There is no such token.", First: first,
		Bulk: []link{{Text: "Revoke", URL: "/tokens/revoke"}},
		Columns: []column{{Name: "id", Label: "Hash"}, {Name: "for", Label: "For"}, {Name: "registrar", Label: "Registrar"}, {Name: "gives", Label: "Gives"},
			{Name: "state", Label: "State"}, {Name: "uses", Label: "Uses", Right: true}, {Name: "valid_until", Label: "Until"}, {Name: "created_by", Label: "Made by"}},
	}
	if !req.may(first.URL) {
		l.Head.Subtitle += " Making and revoking tokens needs the policy role."
	}
	l.Each = func(after string, yield func(row) bool) error {
		from, err := hex.DecodeString(after)
		if err != nil {
			return invalid("after", "The address names no place in this list")
		}
		return req.view(func(tx *store.ReadTx) (stop error) {
			read := 0
			tx.EachAllocationTokenAfter(from, func(t *registry.AllocationToken) bool {
				hash := hex.EncodeToString(t.SHA256)
				cells := []cell{
					{Text: policy.TokenID(t.SHA256), Class: "m"}, {Text: string(t.Name + t.TLD), Class: "m"},
					{Text: cmp.Or(sponsorName(tx, t.Registrar), "Any"), Value: string(t.Registrar), Blank: t.Registrar == ""},
				}
				if slices.ContainsFunc(cells, func(c cell) bool { return beginsAny(search, c.Text, c.Value) }) {
					cells = append(cells, cell{Text: tokenGives(t, tx.CurrencyOf(t.Name+t.TLD))}, tokenState(req.zone, tx, t, req.now), cell{Text: fmt.Sprint(t.Uses)})
					return yield(row{Cursor: hash, Key: hash, Cells: append(cells, req.zone.minuteCell(tx.WithPresentEnd(t).ValidUntil), cell{Text: t.CreatedBy})})
				}
				if read++; read == tokensSearched {
					stop = &scanStop{Cursor: hash, Message: "Read " + formatCount(read) + " tokens."}
				}
				return stop == nil
			})
			return stop
		})
	}
	return l, nil
}

// tokensSearched is the number of tokens after which a search stops and offers to continue.
const tokensSearched = 100000

func makeToken(req *request) (*change, error) {
	h := head{
		Title: "Create an allocation token", Crumbs: []link{{Text: "Allocation tokens", URL: "/tokens"}},
		Subtitle: "The token is shown once. Give it to whoever is to have the name.",
	}
	registrar, err := req.withRegistrarChoice([]field{{Name: "registrar", Label: "Only for the registrar"}}, "registrar", "Any")
	if err != nil {
		return nil, err
	}
	currency := req.currencyOf(req.value("name"))
	return &change{Head: h, Back: "/tokens", Fields: []field{
		{Name: "name", Label: "For", Hint: "One name, or a TLD for any name under it", Required: true, Mono: true},
		registrar[0],
		{Name: "price", Label: "Price of a year", Kind: fieldAmount, Currency: currency, Hint: "Empty for the usual one"},
		{Name: "discount", Label: "Or per cent off", Kind: fieldNumber, Unit: "%", Most: 100},
		{Name: "from", Label: "Valid from", Kind: fieldTime, Hint: "If left empty, at once"},
		{Name: "until", Label: "Valid until", Kind: fieldTime, Hint: "It ends when this day begins; empty for never"},
		{Name: "also", Label: "Besides", Kind: fieldTicks,
			Options: []option{{"unlocks-reserved", "It opens reserved names"},
				{"premium", "For a TLD: its price or discount applies to premium names too"}, {"unlimited", "It can be used any number of times"},
				{"auction", "It is for the winner of a name that is held for an auction"}}},
	}, Plan: func() (*plan, error) {
		t, err := req.parseToken()
		if err != nil {
			return nil, err
		}
		t.PriceMinor = req.amount("price", currency).Minor()
		return req.planToken(t, currency, registrar[0]), nil
	}}, nil
}

func (req *request) parseToken() (t *registry.AllocationToken, err error) {
	t = &registry.AllocationToken{Registrar: registry.RegistrarID(req.value("registrar")), HasPrice: req.value("price") != "",
		Unlimited: slices.Contains(req.values("also"), "unlimited"), UnlocksReserved: slices.Contains(req.values("also"), "unlocks-reserved")}
	if t.Name, err = typed.Name(strings.TrimPrefix(req.value("name"), ".")); err != nil {
		return nil, invalid("name", err.Error())
	}
	if t.DiscountPercent = req.number32("discount"); t.DiscountPercent > 0 && t.HasPrice {
		return nil, invalid("discount", "Give either a price or a discount")
	}
	if t.ValidFrom, err = req.typedZone.parse("from", req.value("from")); err != nil {
		return nil, err
	}
	if t.ValidUntil, err = req.typedZone.parse("until", req.value("until")); err != nil {
		return nil, err
	}
	return t, req.view(func(tx *store.ReadTx) error {
		if _, isTLD := tx.TLD(t.Name); isTLD {
			t.Name, t.TLD = "", t.Name
			t.SparesPremium = tx.FeatureLevel() >= registry.LevelTokenPremium && (t.HasPrice || t.DiscountPercent > 0) && !slices.Contains(req.values("also"), "premium")
		} else if _, found := tx.TLDOf(t.Name); !found {
			return invalid("name", "This is neither a TLD of this registry nor a name under one")
		}
		return nil
	})
}

func (req *request) planToken(t *registry.AllocationToken, currency string, registrar field) *plan {
	create := &fsmpb.AllocationTokenCreate{
		Name: string(t.Name), Tld: string(t.TLD), Registrar: string(t.Registrar),
		Unlimited: t.Unlimited, DiscountPercent: t.DiscountPercent, UnlocksReserved: t.UnlocksReserved,
	}
	what := string(t.Name)
	line := []string{"token", "create", "--name", string(t.Name)}
	if t.TLD != "" {
		what = "Any name under " + string(t.TLD)
		line[2] = "--tld"
		line[3] = string(t.TLD)
	}
	line = append(line, req.asFlags("registrar", "price", "discount")...)
	if t.HasPrice {
		create.PriceMinor = &t.PriceMinor
	}
	if !t.ValidFrom.IsZero() {
		create.ValidFromMs, line = t.ValidFrom.UnixMilli(), append(line, "--from", formatISO(t.ValidFrom))
	}
	if !t.ValidUntil.IsZero() {
		create.ValidUntilMs, line = t.ValidUntil.UnixMilli(), append(line, "--until", formatISO(t.ValidUntil))
	}
	if create.IncludesPremium = slices.Contains(req.values("also"), "premium"); create.IncludesPremium {
		line = append(line, "--premium")
	}
	lasts := "it is revoked"
	if create.Auction = slices.Contains(req.values("also"), "auction"); create.Auction {
		line = append(line, "--auction")
		lasts = "the name becomes free"
	}
	if t.Unlimited {
		line = append(line, "--unlimited")
	}
	if t.UnlocksReserved {
		line = append(line, "--unlocks-reserved")
	}
	secret := rand.Text() // that of a preview is thrown away
	sum := sha256.Sum256([]byte(secret))
	create.TokenSha256 = sum[:]
	command := &fsmpb.Command{Body: &fsmpb.Command_AllocationTokenCreate{AllocationTokenCreate: create}}
	return &plan{Button: "Create the allocation token", Commands: []*fsmpb.Command{command}, Lines: []string{req.reasoned(line...)}, Rows: []difference{
		{Subject: "For", After: what}, {Subject: "Registrar", After: registrar.labelOf(string(t.Registrar))}, {Subject: "Gives", After: tokenGives(t, currency)},
		{Subject: "Valid", After: "From " + cmp.Or(req.zone.minute(t.ValidFrom), "now") + " until " + cmp.Or(req.zone.minute(t.ValidUntil), lasts)},
	}, Do: func() (*outcome, error) {
		_, err := req.execute(command)
		return &outcome{Message: "The token is made, and listed as " + policy.TokenID(sum[:]), Secret: secret}, err
	}}
}

func revokeTokens(req *request) (*change, error) {
	h := head{
		Title: "Revoke tokens", Crumbs: []link{{Text: "Allocation tokens", URL: "/tokens"}}, Subtitle: "Names that were registered with them stay as they are.",
	}
	return &change{Head: h, Back: "/tokens", Fields: []field{{Name: "key", Kind: fieldHidden}}, Plan: func() (*plan, error) {
		if n := len(req.values("key")); n == 0 || n > rowsPerPage {
			return nil, invalid("key", fmt.Sprintf("Tick between 1 and %d tokens in the list", rowsPerPage))
		}
		p := &plan{}
		return p, req.view(func(tx *store.ReadTx) error {
			for _, text := range req.values("key") {
				hash, err := hex.DecodeString(text)
				t, found := tx.AllocationToken(hash)
				if err != nil || !found {
					return notFound("There is no such token")
				}
				p.Rows = append(p.Rows,
					difference{Subject: policy.TokenID(hash) + " for " + string(t.Name+t.TLD), Before: tokenState(req.zone, tx, t, req.now).Text, After: "Revoked"})
				if t.RevokedAt.IsZero() {
					p.Lines = append(p.Lines, req.reasoned("token", "revoke", policy.TokenID(hash)))
					p.Commands = append(p.Commands,
						&fsmpb.Command{Body: &fsmpb.Command_AllocationTokenRevoke{AllocationTokenRevoke: &fsmpb.AllocationTokenRevoke{TokenSha256: hash}}})
					p.Button, p.Done = "Revoke "+counted(len(p.Commands), "token", "tokens"), counted(len(p.Commands), "token is", "tokens are")+" revoked."
				}
			}
			return nil
		})
	}}, nil
}
