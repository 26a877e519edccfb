package contactcopy

import (
	"slices"
	"strings"
	"time"

	"cadastre/fsm/house"
	"cadastre/query/history"
	"cadastre/registry"
)

// SiteRequest is an application, an offer of a name or a request for erasure on the site for
// registrants. It leaves out who offered the name and who decided.
type SiteRequest struct {
	At        time.Time `json:"at"`
	Reference string    `json:"reference"`
	Kind      string    `json:"kind"`
	Name      string    `json:"name"`
	State     string    `json:"state"`
	Data      []Fact    `json:"data"`
}

func (g *gathering) addSiteRequests(look history.Look, addresses ...registry.AddressKey) {
	g.out.SiteRequests = []SiteRequest{}
	for _, address := range addresses {
		for _, r := range house.RequestsOf(g.tx, g.id, g.roid, address) {
			request := SiteRequest{At: r.CreatedAt, Reference: r.ID, Kind: string(r.Kind), Name: string(r.Name), State: string(r.State)}
			for _, fact := range history.FactsOfRequest(r, g.id, look) {
				request.Data = append(request.Data, Fact(fact))
			}
			g.out.SiteRequests = append(g.out.SiteRequests, request)
		}
	}
	slices.SortStableFunc(g.out.SiteRequests, func(a, b SiteRequest) int { return a.At.Compare(b.At) })
}

func (r SiteRequest) cells() []string {
	var lines []string
	for _, f := range r.Data {
		lines = append(lines, label(f.Name)+": "+f.Value)
	}
	return []string{minute(r.At), r.Reference, r.Kind, r.Name, r.State, strings.Join(lines, "\n")}
}

// isOfSiteRequest reports whether staff looked at one of the requests in the copy.
func (g *gathering) isOfSiteRequest(d *registry.Disclosure) bool {
	return slices.ContainsFunc(g.out.SiteRequests, func(r SiteRequest) bool { return d.Purpose == history.PurposeOfRequest(r.Reference) })
}
