package console

import (
	"cmp"
	"fmt"
	"net/url"
	"strings"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/registry/idn"
)

// maxProposalNotices is how many proposals a page names above its content.
const maxProposalNotices = 3

// objectOfProposal returns a link to the page of what a proposal is about. It has no URL if there is no such page.
func objectOfProposal(p *registry.Proposal, verb string, body proto.Message) link {
	object := link{Text: subjectIn(body)}
	switch c := body.(type) {
	case *fsmpb.PersonSet:
		return personLink(&registry.Person{Name: c.GetName(), Registrar: registry.RegistrarID(c.GetRegistrar())})
	case *fsmpb.PersonRemove:
		return personLink(&registry.Person{Name: c.GetName(), Registrar: registry.RegistrarID(c.GetRegistrar())})
	case *fsmpb.ApprovalRules:
		return link{Text: "Approval rules", URL: approvalRulesPath}
	case *fsmpb.BillingSettings:
		return link{Text: "Billing settings", URL: "/billing/settings"}
	case *fsmpb.RetentionSet:
		return link{Text: "Retention periods", URL: erasuresPath}
	case *fsmpb.PlanStart:
		object.URL = planURL(c.GetPlan())
	case *fsmpb.BillingBook:
		if !registry.IsRequestReference(c.GetRegistrar()) {
			object.URL = objectAddress(registry.KindRegistrar, c.GetRegistrar())
		}
	default:
		object.URL = objectAddress(fsm.Rules().Describe(verb).Kind, object.Text)
	}
	switch {
	case p.TLD != "":
		return link{Text: "Keys of " + string(p.TLD), URL: pathTo("tlds", string(p.TLD), "keys")}
	case p.NodeID != "":
		return link{Text: p.NodeID, URL: pathTo("cluster", "nodes", p.NodeID)}
	}
	return object
}

func personLink(p *registry.Person) link {
	return link{Text: personName(p), URL: personURL("/people/show", p)}
}

// isAbout reports whether the request is for the page at the address, or for a page or form below it.
func (req *request) isAbout(address string) bool {
	page, err := url.Parse(address)
	if err != nil || address == "" {
		return false
	}
	if page.Path == "/people/show" {
		wanted, given := page.Query(), req.r.URL.Query()
		isSame := func(name string) bool { return wanted.Get(name) == given.Get(name) }
		return strings.HasPrefix(req.r.URL.Path, "/people/") && isSame("person") && isSame("of") && isSame("others")
	}
	path := req.r.URL.Path + "/"
	kind, key, _ := strings.Cut(page.Path[1:], "/")
	return strings.HasPrefix(strings.ToLower(path), strings.ToLower(page.Path)+"/") || strings.HasPrefix(path, "/"+kind+"/"+idn.DisplayText(key)+"/")
}

// isAboutNameOfPlan reports whether body starts a plan that has the domain whose page or form is requested.
func (req *request) isAboutNameOfPlan(v *visible.View, body proto.Message) bool {
	start, isPlan := body.(*fsmpb.PlanStart)
	if !isPlan || !strings.HasPrefix(req.r.URL.Path, "/domains/") {
		return false
	}
	name, err := registry.ParseTypedName(strings.Split(req.r.URL.Path, "/")[2])
	return err == nil && name.Parent() != "" && v.PlanHasDomain(start.GetPlan(), name)
}

// proposalNotices names the proposals that wait for the object of the page, so that nobody proposes
// the same again or makes them void unawares. A record tells of a manual review by itself.
func (req *request) proposalNotices(v *visible.View) (notices []phrase) {
	if !req.isStaff() {
		return nil
	}
	more := 0
	for p := range v.OldestUndecided(maxCountedProposals) {
		if p.Group == registry.ApproveRegistration || p.State == registry.ProposalDisputed {
			continue
		}
		verb, body := p.Outline()
		isAbout := req.isAbout(objectOfProposal(p.Proposal, verb, body).URL) || req.isAboutNameOfPlan(v, body)
		if !isAbout || v.IsOutdated(p) {
			continue
		}
		if len(notices) == maxProposalNotices {
			more++
			continue
		}
		state, caution := " waits for a second person: ", ""
		if p.IsUnsettled() {
			state = " was done at once, and a second person is to confirm it: "
		} else if req.seen != nil && core.Concerns(p.Proposal, registry.ROID(req.seen.GetRoid())) {
			caution = " After another change, that proposal may have to be made again."
		}
		notices = append(notices, phrase{
			{Text: fmt.Sprint("Proposal ", p.Number), URL: proposalAddress(p.Number)},
			{Text: state + proposalTitle(p.Method, verb, body) + ", by " + cmp.Or(p.Author, "the registry") + "." + caution},
		})
	}
	if more > 0 {
		notices = append(notices, phrase{{Text: counted(more, "more proposal waits", "more proposals wait"), URL: "/approvals"}, {Text: "."}})
	}
	return notices
}
