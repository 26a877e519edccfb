package console

import (
	"cmp"
	"net/url"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/query/visible"
	"cadastre/registry"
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
	for _, name := range names {
		c, arguments, err := req.renewalOf(name)
		if err != nil {
			return nil, err
		}
		r, err := req.renewalRow(c)
		if err != nil {
			return nil, err
		}
		p.Rows = append(p.Rows, r)
		switch r.Problem {
		case renewedByOrder:
			direct = append(direct, name)
		case "":
			commands[name] = &fsmpb.Command{Body: &fsmpb.Command_DomainServerRenew{DomainServerRenew: c}}
			p.Button = action.button(counted(len(commands), "name", "names"))
			p.Lines = append(p.Lines, req.reasoned(append([]string{"domain"}, arguments...)...))
		}
	}
	if len(direct) > 0 {
		direct = direct[:min(len(direct), rowsPerPage)]
		p.Links = []link{{
			Text: "Order the renewal of " + counted(len(direct), "name", "names") + " of direct customers", URL: addressWith(action.Order, url.Values{"name": direct}),
		}}
	}
	return p, nil
}

const renewedByOrder = "A direct customer's name is renewed by an order"

func (req *request) renewalRow(c *fsmpb.DomainServerRenew) (difference, error) {
	r := difference{Subject: c.GetName(), Problem: "There is no such name"}
	err := req.readVisible(func(v *visible.View) error {
		if d, found := v.DomainForStaff(registry.DomainName(c.GetName())); found && d.Sponsor == req.house {
			r.Problem = renewedByOrder
		} else if found {
			r = difference{Subject: c.GetName(), Key: c.GetName(), Before: "Paid until " + req.zone.day(d.ExpiresAt)}
		}
		return nil
	})
	if err != nil || r.Problem != "" {
		return r, err
	}
	effects, err := req.withEffects(c, &plan{})
	if err != nil {
		return r, err
	}
	var after []string
	for _, effect := range effects.Rows {
		r.Problem, after = cmp.Or(r.Problem, effect.Problem), append(after, effect.Subject+": "+effect.After)
	}
	r.After = strings.Join(after, "\n")
	return r, nil
}
