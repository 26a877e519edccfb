package console

import (
	"slices"
	"strings"
	"time"

	"cadastre/cluster/health"
	"cadastre/registry"
	"cadastre/store"
)

// proposalsLookedAt bounds how many proposals of a queue /cluster reads.
const proposalsLookedAt = 5000

// chore is a task for an operator, with the page or the advice for it.
type chore struct {
	Class, Text, Advice string
	Link                link
}

func findingChores(v *visit, findings []health.Finding) (chores []chore) {
	for _, f := range findings {
		c := chore{Text: findingSentence(&f), Link: mendingPage(&f)}
		c.Class = map[string]string{health.Now: "stop", health.Soon: "warn", health.Note: "wait"}[f.Urgency]
		switch {
		case c.Link.URL == "" || f.Topic == health.TopicVoters && f.Urgency == health.Now:
			c.Link, c.Advice = link{}, f.Command
		case !v.may(c.Link.URL):
			c.Link, c.Advice = link{}, "This needs the keeper role."
		}
		chores = append(chores, c)
	}
	return chores
}

func findingSentence(f *health.Finding) string {
	switch {
	case f.About == "cluster":
		return upperFirst(f.Text) + "."
	case f.About == "backups" || f.About == "clocks":
		return upperFirst(f.About) + ": " + f.Text + "."
	case strings.HasPrefix(f.Text, "does not answer"): // the node's page has the particulars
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

// proposalChores returns tasks for the emergency changes that are not confirmed yet, and for the
// proposals that wait for a second person.
func proposalChores(tx *store.ReadTx) (unconfirmed, waiting []chore) {
	counts, oldest := map[registry.ProposalState]int{}, map[registry.ProposalState]time.Duration{}
	eachUndecided(tx, proposalsLookedAt, func(p *registry.Proposal) {
		state := registry.ProposalWaits
		if p.IsUnsettled() {
			state = registry.ProposalUrgent
		}
		counts[state]++
		oldest[state] = max(oldest[state], tx.LeaderNow().Sub(p.At))
	})
	if n := counts[registry.ProposalUrgent]; n > 0 {
		unconfirmed = []chore{{Class: "stop", Link: link{Text: "Confirm", URL: "/approvals"},
			Text: counted(n, "change was made at once and is", "changes were made at once and are") + " not confirmed, the oldest for " + roughSpan(oldest[registry.ProposalUrgent]) + "."}}
	}
	if n := counts[registry.ProposalWaits]; n > 0 {
		waiting = []chore{{Class: "wait", Link: link{Text: "Decide", URL: "/approvals"},
			Text: counted(n, "change waits", "changes wait") + " for a second person, the oldest for " + roughSpan(oldest[registry.ProposalWaits]) + "."}}
	}
	return unconfirmed, waiting
}

func (c *clusterState) keyChores() (chores []chore) {
	for _, z := range c.Zones {
		if slices.ContainsFunc(c.Keys[z.GetTld()], waitsForParent) {
			chores = append(chores, chore{Class: "wait", Text: "The new key of " + z.GetTld() + " needs its DS record at the parent.",
				Link: link{Text: "Show the record", URL: pathTo("tlds", z.GetTld(), "keys")}})
		}
	}
	return chores
}
