package console

import (
	"context"
	"time"

	"golang.org/x/sync/errgroup"

	"cadastre/cluster/health"
	"cadastre/registry"
)

// This file collects the information that the overview page needs from the other nodes.

const (
	// firstAnswerTimeout is how long the overview waits for nodes of which it has no recent answer.
	firstAnswerTimeout = 2 * time.Second
	// refreshPatience is how long the page's own refresh, for which nobody waits, waits for the nodes
	// before it takes their earlier answer. It is enough for any distance.
	refreshPatience = 1500 * time.Millisecond
	// clusterMaxAge is the greatest age of a cached state of the cluster that is still shown when
	// the nodes are slow to answer.
	clusterMaxAge = time.Minute
	// The certificates in use are cached for long, because finding them takes one query of the
	// nodes for each registrar, and they seldom change.
	certificatesFreshFor, certificatesMaxAge = 10 * time.Minute, 24 * time.Hour
	// maxAskedAtOnce is the number of registrars that the nodes are asked about at a time.
	maxAskedAtOnce = 16
	// maxWatchedRegistrars is the largest number of warnings about registrars that the overview
	// lists.
	maxWatchedRegistrars = 8
)

// overviewCache holds the nodes' last answers for the overview page. All viewers who may see an
// answer share it.
type overviewCache struct {
	cluster  lastAnswer[*clusterState]
	activity lastAnswer[map[registry.RegistrarID]nodeActivities]
}

func (page *overviewPage) addAnswersOfNodes(req *request, registrars []*registry.Registrar) {
	ctx, cancel := context.WithTimeout(req.ctx, firstAnswerTimeout)
	defer cancel()
	if req.may("/cluster") { // first, since a dead node can make the question about certificates use up the time
		page.addCluster(ctx, req)
	}
	if page.SeesRegistrars {
		page.Registrars = append(req.certificateTasks(ctx, registrars), page.Registrars...)
	}
	if more := len(page.Registrars) - maxWatchedRegistrars; more > 0 {
		page.Registrars = append(page.Registrars[:maxWatchedRegistrars],
			task{Class: "warn", Link: link{Text: counted(more, "more warning", "more warnings"), URL: "/registrars"}})
	}
}

func (page *overviewPage) addCluster(ctx context.Context, req *request) {
	t := &task{Class: "warn", Link: link{Text: "The nodes have not answered in time", URL: "/cluster"}}
	page.Cluster = t
	patience := slowNodeTimeout
	if req.isRefresh() {
		patience = refreshPatience
	}
	c, age, err := req.server.overview.cluster.await(ctx, patience, clusterMaxAge, detached(req, (*request).readCluster))
	if err != nil {
		return
	}
	if age > 0 {
		page.AnswerAge = roughSpan(max(age, time.Second))
	}
	for i, m := range c.Members.GetMembers() {
		if !m.GetReachable() {
			page.Down = append(page.Down, link{Text: "Node " + m.GetId() + " has not answered" + c.silence(i) + ".", URL: pathTo("cluster", "nodes", m.GetId())})
		}
	}
	urgencies := map[string]int{}
	for _, f := range c.findings {
		urgencies[f.Urgency]++
	}
	t.Link.Text = c.headline(c.findings, req.isReadOnly)
	switch {
	case req.isReadOnly || urgencies[health.Now] > 0:
		t.Class = "stop"
	case urgencies[health.Soon] == 0:
		t.Class = ""
	}
	if n := urgencies[health.Now] + urgencies[health.Soon]; n > 0 {
		t.Text = counted(n, "finding needs", "findings need") + " an operator."
	}
}

// certificateTasks returns a task for each registrar whose last certificate ends soon.
func (req *request) certificateTasks(ctx context.Context, registrars []*registry.Registrar) (tasks []task) {
	activity, err := req.server.overview.activity.get(ctx, certificatesFreshFor, certificatesMaxAge,
		detached(req, func(req *request) (map[registry.RegistrarID]nodeActivities, error) {
			return req.askActivities(registrars)
		}))
	if err != nil {
		return []task{{Class: "wait", Text: "The nodes have not said yet which certificates are in use."}}
	}
	for _, r := range registrars {
		switch end, isNear := lastCertificateEnd(admittingCertificates(r, activity[r.ID]), time.Now()); {
		case isNear && end.Before(time.Now()):
			tasks = append(tasks, registrarTask(r, "/access", "Its certificate expired on "+req.zone.day(end)+"."))
		case isNear:
			tasks = append(tasks, registrarTask(r, "/access", "Its certificate is valid until "+req.zone.day(end)+"."))
		}
	}
	return tasks
}

func (req *request) askActivities(registrars []*registry.Registrar) (map[registry.RegistrarID]nodeActivities, error) {
	answers := make([]nodeActivities, len(registrars))
	var group errgroup.Group
	group.SetLimit(maxAskedAtOnce)
	for i, r := range registrars {
		group.Go(func() (err error) {
			answers[i], err = req.activityOf(r.ID)
			return err
		})
	}
	err := group.Wait()
	byID := map[registry.RegistrarID]nodeActivities{}
	for i, r := range registrars {
		byID[r.ID] = answers[i]
	}
	return byID, err
}
