package console

import (
	"slices"
	"strings"
	"time"

	"cadastre/cluster/health"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/store"
)

// maxProposalsScanned is the maximum number of undecided proposals that the page /cluster reads.
const maxProposalsScanned = 5000

// task is something that an operator has to do, with a link to the page for it or with advice.
type task struct {
	Class, Text, Advice string
	Link                link
}

func findingTasks(req *request, findings []health.Finding) (tasks []task) {
	for _, f := range findings {
		if f.Alert == health.AlertUnconfirmed {
			continue // proposalTasks lists unconfirmed changes at the top of the page
		}
		c := task{Text: findingMessage(&f), Link: mendingPage(&f)}
		c.Class = map[string]string{health.Now: "stop", health.Soon: "warn", health.Note: "wait"}[f.Urgency]
		switch {
		case c.Link.URL == "" || (f.Topic == health.TopicVoters && f.Urgency == health.Now):
			c.Link = link{}
			c.Advice = f.Command
		case !req.may(c.Link.URL):
			c.Link = link{}
			c.Advice = "This needs the keeper role."
		}
		tasks = append(tasks, c)
	}
	return tasks
}

func findingMessage(f *health.Finding) string {
	switch {
	case f.About == "cluster":
		return upperFirst(f.Text) + "."
	case f.About == "backups" || f.About == "clocks":
		return upperFirst(f.About) + ": " + f.Text + "."
	case strings.HasPrefix(f.Key, "NodeDown/"): // the node's page has the particulars
		return f.About + " does not answer."
	}
	return f.About + ": " + f.Text + "."
}

func upperFirst(text string) string {
	if text == "" || text[0] < 'a' || text[0] > 'z' {
		return text
	}
	return strings.ToUpper(text[:1]) + text[1:]
}

// mendingPage returns a link to the page that helps to fix a finding, or an empty link if there is
// none.
func mendingPage(f *health.Finding) link {
	switch f.Topic {
	case health.TopicVoters:
		return link{Text: "Add a voter", URL: "/cluster/admit?preview=1&role=voter"}
	case health.TopicNode:
		return link{Text: "Show the node", URL: pathTo("cluster", "nodes", f.About)}
	case health.TopicCertificate:
		return link{Text: "Renew it", URL: pathTo("cluster", "nodes", f.About, "certificate")}
	case health.TopicBackup, health.TopicEscrow:
		return link{Text: "Show the duties", URL: "/reports"}
	case health.TopicHeld:
		return link{Text: "See what would leave, and release it", URL: pathTo("tlds", f.About, "release")}
	case health.TopicKeys:
		return link{Text: "Show the keys", URL: pathTo("tlds", f.About, "keys")}
	}
	return link{}
}

// proposalTasks returns tasks for the emergency changes that are not confirmed yet, and for the
// proposals that wait for a second person.
func proposalTasks(tx *store.ReadTx, v *visible.View) (unconfirmed, waiting []task) {
	counts := map[registry.ProposalState]int{}
	oldest := map[registry.ProposalState]time.Duration{}
	for p := range v.OldestUndecided(maxProposalsScanned) {
		state := registry.ProposalWaits
		if p.IsUnsettled() {
			state = registry.ProposalUrgent
		}
		counts[state]++
		oldest[state] = max(oldest[state], tx.LeaderNow().Sub(p.At))
	}
	if n := counts[registry.ProposalUrgent]; n > 0 {
		unconfirmed = []task{{Class: "stop", Link: link{Text: "Confirm", URL: "/approvals"},
			Text: counted(n, "change was made at once and is", "changes were made at once and are") +
				" not confirmed, the oldest for " + roughSpan(oldest[registry.ProposalUrgent]) + "."}}
	}
	if n := counts[registry.ProposalWaits]; n > 0 {
		waiting = []task{{Class: "wait", Link: link{Text: "Decide", URL: "/approvals"},
			Text: counted(n, "change waits", "changes wait") + " for a second person, the oldest for " + roughSpan(oldest[registry.ProposalWaits]) + "."}}
	}
	return unconfirmed, waiting
}

// keyTasks returns a task for each rollover that waits until somebody hands over a DS record. A
// parent that is served here gets the record by itself.
func keyTasks(tx *store.ReadTx, tlds []*registry.TLD) (tasks []task) {
	for _, tld := range tlds {
		_, hasParentHere := tx.TLDOf(tld.Name)
		waits := slices.ContainsFunc(tx.ZoneKeys(tld.Name), func(k registry.ZoneKey) bool { return k.State == registry.KeyReady && k.DSSeenAt.IsZero() })
		if waits && !hasParentHere {
			tasks = append(tasks, task{Class: "wait", Text: "The new key of " + string(tld.Name) + " needs its DS record at the parent.",
				Link: link{Text: "Show the record", URL: tldPath(tld, "keys")}})
		}
	}
	return tasks
}

func (c *clusterState) warnsOfCertificate(node string) bool {
	return slices.ContainsFunc(c.findings, func(f health.Finding) bool {
		return f.Topic == health.TopicCertificate && f.About == node
	})
}
