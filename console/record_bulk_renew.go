package console

import (
	"cmp"
	"net/url"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// planRenewals previews the renewal of names for their registrars. It leaves out the names of
// direct customers, who would get the renewal without being asked to pay.
func (action bulkAction) planRenewals(req *request) (*plan, error) {
	names, err := req.chosenNames(maxBulkNames)
	if err != nil {
		return nil, err
	}
	p := &plan{Notes: []string{registrarsAreNotified}}
	commands := map[string]*fsmpb.Command{}
	action.sendsEach(req, p, commands)
	var direct []string
	err = req.view(func(tx *store.ReadTx) error {
		for _, name := range names {
			c, arguments, err := req.renewalOf(name)
			if err != nil {
				return err
			}
			r := difference{Subject: name, Problem: "There is no such name"}
			if d, found := tx.Domain(registry.DomainName(name)); found && req.seesTLD(d.TLD) && d.Sponsor == req.house {
				r.Problem, direct = "A direct customer's name is renewed by an order", append(direct, name)
			} else if found && req.seesTLD(d.TLD) {
				r = renewalRow(req.zone, tx, d, c)
			}
			if p.Rows = append(p.Rows, r); r.Problem == "" {
				commands[name] = &fsmpb.Command{Body: &fsmpb.Command_DomainServerRenew{DomainServerRenew: c}}
				p.Button, p.Lines = action.button(counted(len(commands), "name", "names")), append(p.Lines, req.reasoned(append([]string{"domain"}, arguments...)...))
			}
		}
		return nil
	})
	if len(direct) > 0 {
		direct = direct[:min(len(direct), rowsPerPage)]
		p.Links = []link{{
			Text: "Order the renewal of " + counted(len(direct), "name", "names") + " of direct customers", URL: addressWith(action.Order, url.Values{"name": direct}),
		}}
	}
	return p, err
}

func renewalRow(tz timeZone, tx *store.ReadTx, d *registry.Domain, c *fsmpb.DomainServerRenew) difference {
	effects := effectsOfRenewal(tz, tx, d, c)
	r := difference{Subject: c.GetName(), Key: c.GetName(), Before: "Paid until " + tz.day(d.ExpiresAt)}
	var after []string
	for _, effect := range effects {
		r.Problem, after = cmp.Or(r.Problem, effect.Problem), append(after, effect.Subject+": "+effect.After)
	}
	r.After = strings.Join(after, "\n")
	return r
}
