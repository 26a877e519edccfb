package console

import (
	"strings"

	"cadastre/store"
)

const helpPath = "/help"

func helpRoutes() []route { return []route{{Path: helpPath, Access: everybody(), Page: showHelp}} }

// helpTopics explains the pages below each item of the menu, by the item's text.
var helpTopics = map[string]string{
	"Overview": "The overview shows what waits for your roles, and the figures of the last twelve months. " +
		"A deleted name counts as freed once it can no longer be restored and has left the register.",
	"Cluster": "This page shows whether the nodes are up and how many more may fail. “Worth doing” lists what needs an operator. " +
		"A letter in a plot marks the event with that letter under “What happened”.",
	"Domains": "Filter the list, sort it by clicking a heading, and tick names to act on several at once. " +
		"The page of a name shows its registration, its locks, why it does not resolve, and all that has happened to it.",
	"Hosts": "Hosts are the name servers that names are delegated to. The page of a host lists the names that use it.",
	"Contacts": "The list has ids and no personal data. " +
		"To find a person, type a surname, a company or an e-mail address into the search box. What staff find or open is recorded.",
	"Organisations": "Organisations are resellers, DNS operators and other parties that a registrar links to its names.",
	"Registrars": "Each registrar has an account, from which its orders are paid. " +
		"Open a registrar to book a payment, change its credit or see its connection.",
	"Customers":  "These people and companies buy from the registry itself. A customer's page has their names, requests, money, invoices and mail.",
	"Billing":    "Here you close months, which issues the invoices, import bank statements and see the revenue.",
	"People":     "Everybody who logs in is a person with roles. The roles decide which pages and changes are open to that person.",
	"API tokens": "A token lets a program use the HTTP API as a person. It is shown once, and it can be revoked at any time.",
	"Secrets":    "Whoever knows a link, a token or a transfer code has the right that it was made for. End one that has leaked.",
	"Approvals":  "A change that needs a second person, or a registration under manual review, waits here. You cannot approve your own proposal.",
	"Cases": "A case collects the names of an abuse report, a dispute or a court order, and the actions taken on them. " +
		"Closing it lifts its locks and holds.",
	"Plans, undo":          "A plan changes many names in one go. An undo is a plan that takes back what a stolen password or a mistaken job has changed.",
	"Abuse reports":        "The public, feeds and staff report names that are used for harm. Open a case for a report, refer it to the registrar, or dismiss it.",
	"Verification":         "These names and contacts have to be verified. A name whose registrant is not verified in time may be taken out of the DNS.",
	"Applications":         "Members of the public who apply for a name wait here. Approve an application when it is paid.",
	"Data requests":        "Record each request for data that the public does not see, and answer it within 72 hours.",
	"Launch":               "In a launch, several parties may apply for one name. Staff check the applications and allocate the name to one of them.",
	"TLDs":                 "A TLD's policy has its prices, periods and rules. Each change is previewed and kept, so you can see and restore earlier versions.",
	"Allocation tokens":    "An allocation token lets a registrar register a reserved name, or gives it a special price.",
	"Audit log":            "The log has every change that you may see, with who made it and why. The last column leads to where a change is undone.",
	"Reports, escrow":      "This page shows whether backups, deposits and monthly reports are up to date. A country-code TLD usually owes ICANN no reports.",
	"Failing name servers": "The registry tests the name servers of registered names. These names have failed, so they may not resolve.",
	"Erasure":              "An erasure removes a contact's personal data from the registry and its history. It cannot be undone.",
	"Mail":                 "Here you see or choose the mail that the registry sends.",
	"Webhooks":             "A webhook posts the registry's events to an address of your choice.",
	"Maintenance":          "Planned maintenance is announced here. Registrars also get it as a message.",
	"Account":              "This page shows your balance, how long it will last, and what waits for you.",
	"Orders":               "Orders do what EPP commands do. Each shows its effect and its price before you confirm it.",
	"Messages": "This is the queue that EPP polls. " +
		"Acknowledging a message also acknowledges all older ones, and your programs then no longer get them.",
	"Transfers":     "Transfers to and from you wait here. One that is not answered in time is approved.",
	"Ledger":        "The ledger has every charge, refund and payment of your account.",
	"Statements":    "A statement has the entries of one month, to print or download.",
	"Invoices":      "The registry issues an invoice when it closes a month.",
	"Renewals":      "This page shows which names expire soon and what their renewal will cost.",
	"Prices":        "These are your prices. For the price of one name, type it into the search box.",
	"Access":        "Certificates and networks decide from where your programs may log in to EPP.",
	"Commands":      "These are the latest logins and commands of yours that the registry refused, with the reasons.",
	"Onboarding":    "These are the steps until a new registrar can work with the real registry. Each is ticked off when it is done.",
	"Test registry": "Your test registry works like the real one, but nothing in it is published or charged.",
}

// helpAnchor returns the id of the section about an item of the menu.
func helpAnchor(item string) string {
	return "about-" + strings.ToLower(strings.NewReplacer(" ", "-", ",", "").Replace(item))
}

// helpAddress returns the URL of the help for the current item of a menu.
func helpAddress(menu []menuGroup) string {
	for _, group := range menu {
		for _, item := range group.Items {
			if _, found := helpTopics[item.Text]; found && item.IsCurrent {
				return helpPath + "#" + helpAnchor(item.Text)
			}
		}
	}
	return helpPath
}

func showHelp(req *request) error {
	type section struct {
		Text, ID string
		Page     link
	}
	var sections []section
	err := req.view(func(tx *store.ReadTx) error {
		for _, group := range req.menu(tx) {
			for _, item := range group.Items {
				if topic, found := helpTopics[item.Text]; found {
					sections = append(sections, section{topic, helpAnchor(item.Text), link{Text: item.Text, URL: item.URL}})
				}
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	return req.render("help.html", head{Title: "Help", Subtitle: "Every change is shown to you before it is made. Times are " + req.zone.name() + "."}, sections)
}
