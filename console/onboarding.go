package console

import (
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/query/onboarding"
	"cadastre/registry"
	"cadastre/store"
)

func onboardingRoutes() []route {
	const one = "/registrars/{registrar}"
	return []route{
		{Path: one + "/onboarding", Access: access{Staff: registry.ViewerRole, Registrar: registry.RegistrarRoles()}, Page: onboardingPage},
		{Path: one + "/activate", Access: access{Staff: registry.PolicyRole}, Change: ofRegistrar(registrarActivation)},
		{Path: one + "/invite", Access: access{Staff: registry.KeeperRole, Registrar: []registry.PersonRole{registry.ManagerRole}}, Change: ofRegistrar(invitePerson)},
		{Path: registry.InvitationPath, Access: access{Public: true}, Page: invitationPage, Post: acceptInvitation},
		{Path: welcomePath, Access: everybody(), Page: welcomePage},
	}
}

// onboardingView is the data for onboarding.html.
type onboardingView struct {
	Steps []onboardingStep
	Tests []onboarding.Item
}

type onboardingStep struct {
	onboarding.Item
	Links []link
}

func onboardingPage(req *request) error {
	r, err := req.pathRegistrar()
	if err != nil {
		return err
	}
	page := &onboardingView{}
	var steps []onboarding.Item
	err = req.view(func(tx *store.ReadTx) error {
		steps = onboarding.Checklist(tx, r, time.Now())
		if !r.House {
			page.Tests = onboarding.Tests(tx, r)
		}
		return nil
	})
	if err != nil {
		return err
	}
	done := 0
	for _, step := range steps {
		if step.IsDone {
			done++
		}
		if step.Name == onboarding.Deposit && !req.may(accountPath(r, "ledger")) {
			step.Detail = "The billing role sees the account."
		}
		page.Steps = append(page.Steps, onboardingStep{step, req.allowed(req.onboardingLinks(r, step.Name))})
	}
	return req.render("onboarding.html", accountHead(r, "Onboarding", formatCount(done)+" of "+counted(len(steps), "step", "steps")+" are done."), page)
}

// onboardingLinks returns the links to the pages on which a step of the onboarding is done.
func (req *request) onboardingLinks(r *registry.Registrar, step string) []link {
	switch {
	case step == onboarding.Details:
		return []link{{Text: "Change the details", URL: accountPath(r, "change")}}
	case step == onboarding.Deposit && req.isStaff():
		return []link{{Text: "Book a payment", URL: accountPath(r, "deposit")}, {Text: "Agree a credit limit", URL: accountPath(r, "credit")}}
	case step == onboarding.Deposit:
		return []link{{Text: "How to pay in", URL: accountPath(r, "pay-in")}}
	case step == onboarding.Certificate:
		return []link{{Text: "Pin a certificate", URL: accountPath(r, "access", "certificate")}}
	case step == onboarding.FirstUser:
		return []link{{Text: "Invite a person", URL: accountPath(r, "invite")}}
	case step == onboarding.Test && !req.isStaff():
		return []link{{Text: "Open the test registry", URL: "/test"}}
	case step == onboarding.Activation && r.State != registry.RegistrarActive:
		return []link{{Text: "Activate", URL: accountPath(r, "activate")}}
	default:
		return nil
	}
}

// registrarActivation returns the form that activates a registrar. It warns of open steps but
// leaves the decision to staff, because a registrar that works only in the console needs no
// certificate and no test.
func registrarActivation(req *request, r *registry.Registrar) (*change, error) {
	return &change{
		Head: accountHead(r, "Activate the registrar", "From then on it can register names, in the console and over EPP."),
		Back: accountPath(r, "onboarding"), Subject: r.ROID,
		Plan: func() (*plan, error) {
			var rows []difference
			if r.State != registry.RegistrarActive {
				rows = []difference{{Subject: "State", Before: r.State.String(), After: registry.RegistrarActive.String()}}
			}
			update := &fsmpb.RegistrarUpdate{State: new(uint32(registry.RegistrarActive))}
			p := registrarPlan(r, update, "Activate "+r.Name, "The registrar is active.", rows, "--state", "active")
			p.Dangerous = true
			return p, req.view(func(tx *store.ReadTx) error {
				for _, step := range onboarding.Checklist(tx, r, time.Now()) {
					if len(rows) > 0 && !step.IsDone && step.Name != onboarding.Activation {
						p.Warnings = append(p.Warnings, p.asMessages(step.Title+": "+step.Detail)...)
					}
				}
				return nil
			})
		},
	}, nil
}

// registrarTabs returns the tabs with which staff move between the pages of one registrar. Their
// menu has no items for these pages.
func (req *request) registrarTabs() []link {
	id := req.path("registrar")
	if id == "" || req.viewer == nil || !req.isStaff() {
		return nil
	}
	home := pathTo("registrars", id)
	tabs := []link{
		{Text: "Account", URL: home}, {Text: "Onboarding", URL: home + "/onboarding"},
		{Text: "Ledger", URL: home + "/ledger"}, {Text: "Statements", URL: home + "/statements"},
		{Text: "Invoices", URL: home + "/invoices"}, {Text: "Transfers", URL: home + "/transfers"}, {Text: "Messages", URL: home + "/messages"},
		{Text: "Access", URL: home + "/access"}, {Text: "Commands", URL: home + "/commands"},
	}
	at := slices.IndexFunc(tabs, func(tab link) bool { return tab.URL == req.r.URL.EscapedPath() })
	if at < 0 {
		return nil
	}
	tabs[at].Main = true
	return req.allowed(tabs)
}
