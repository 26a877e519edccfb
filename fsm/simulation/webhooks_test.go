package simulation_test

import (
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	fsmmail "cadastre/fsm/mail"
	"cadastre/query/events"
	"cadastre/registry"
	"cadastre/store"
)

// feed: whoever follows the events knows who has which name, and a registrar sees only its own.
const feed invariant = "feed"

func webhookGenerators() []generator {
	keeper := byStaff(registry.KeeperRole)
	named := func(g *dice) proto.Message {
		return &fsmpb.WebhookName{Name: "hook", Registrar: pick(g, "", string(g.by))}
	}
	return []generator{
		{"webhook_set", "webhooks", 2, keeper, func(g *dice) proto.Message {
			return &fsmpb.WebhookSet{Name: "hook", Registrar: pick(g, "", string(g.by)), Create: !g.oneIn(3), Url: new("https://hooks.example.net/"), Salt: g.sum(3), Off: new(g.oneIn(4))}
		}},
		{"webhook_test", "webhooks", 1, keeper, named},
		{"webhook_remove", "webhooks", 1, keeper, named},
		{"outbox_hold", "webhooks", 1, keeper, func(g *dice) proto.Message { return &fsmpb.OutboxHold{Hold: g.oneIn(4)} }},
		{"outbox_lease", "webhooks", 1, byCluster(), func(g *dice) proto.Message {
			return &fsmpb.OutboxLease{Job: registry.WebhooksJob, Node: pick(g, "n1", "n2")}
		}},
		{"webhook_progress", "webhooks", 1, byCluster(), func(g *dice) proto.Message {
			c := &fsmpb.WebhookProgress{}
			g.w.view(func(tx *store.ReadTx) {
				lease := tx.OutboxLease(registry.WebhooksJob)
				c.Node, c.Attempt = lease.Node, lease.Attempt
				for _, w := range tx.Webhooks() {
					c.Reports = append(c.Reports, &fsmpb.WebhookProgress_Report{
						Name: w.Name, Registrar: string(w.Registrar), Revision: fsmmail.EventPlaceToProto(w.Revision), After: &fsmpb.EventPlace{Index: g.w.index},
						Tested: w.TestAsked, Attempts: []*fsmpb.WebhookAttempt{{Number: w.Attempts + 1, Status: 200}},
					})
				}
			})
			return c
		}},
	}
}

// follow reads the whole feed in small pages.
func follow(tx *store.ReadTx, p *registry.Person, limit int) (all []events.Event) {
	for q, more := (events.Query{Audience: events.AudienceOf(p), Limit: limit, MaxRead: 4 * limit}), true; more; {
		page := must(events.Read(tx, q))
		all, q.After, more = append(all, page.Events...), page.Next, page.More
	}
	return all
}

// checkFeed rebuilds from the events alone which registrar has which name.
func (w *world) checkFeed(tx *store.ReadTx, all []events.Event) {
	known := events.Types()
	followed, present, ids := map[string]string{}, map[string]string{}, map[string]bool{}
	for _, e := range all {
		if ids[e.ID] || !slices.Contains(known, e.Type) {
			w.books.fail(feed, "", "the event %s comes twice, or has the unknown type %s", e.ID, e.Type)
		}
		switch ids[e.ID] = true; {
		case !strings.HasPrefix(e.Type, "domain."):
		case e.Data.Purged:
			delete(followed, e.Data.ROID)
		case followed[e.Data.ROID] != "" && e.Type != "domain.transferred" && !e.IsImport:
		default:
			followed[e.Data.ROID] = e.Data.Name + " " + e.Data.Registrar
		}
	}
	tx.EachDomain(func(d *registry.Domain) bool {
		present[string(d.ROID)] = string(d.Name) + " " + string(d.Sponsor)
		return true
	})
	if !maps.Equal(followed, present) {
		w.books.fail(feed, "", "the events give the names %v, the registry has %v", followed, present)
	}
	id := registrarIDs()[0]
	for _, e := range follow(tx, &registry.Person{Registrar: id, Roles: registry.RegistrarRoles()}, 100) {
		isForAll := e.Type == "periods.held" || e.Type == "periods.resumed"
		wasOwn := allowed("former sponsor hears of an erasure", e.Type == "contact.erased" && everSponsored(tx, id, registry.ROID(e.Data.ROID)))
		if !ids[e.ID] || (!isForAll && !wasOwn && e.Data.Registrar != string(id) && (len(e.Data.Statuses) > 0 || (e.Data.To == "" && !e.Data.Purged))) {
			w.books.fail(feed, "", "%s sees %+v", id, e)
		}
	}
}

func everSponsored(tx *store.ReadTx, id registry.RegistrarID, contact registry.ROID) (did bool) {
	tx.History(contact, func(v *store.Version) bool {
		did = !v.Deleted && v.Contact().Sponsor == id
		return !did
	})
	return did
}
