package simulation_test

import (
	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// reports: a report changes no name, and one that is decided with a case is in an open case.
const reports invariant = "reports"

func abuseGenerators() []generator {
	support := byStaff(registry.SupportRole)
	return []generator{
		{"abuse_report_add", "cases", 2, support, func(g *dice) proto.Message {
			c := &fsmpb.AbuseReportAdd{Name: string(pick(g, g.names...)), Category: pick(g, registry.AbuseCategories()...), Reporter: "b@example.net"}
			if c.Details = g.aboutAnybody("a false shop"); g.features[personsFeature] {
				c.Reporter = g.newPerson().email("e")
			}
			return c
		}},
		{"abuse_report_decide", "cases", 2, support, func(g *dice) proto.Message {
			return &fsmpb.AbuseReportDecide{Id: g.abuseReport(false), Decision: pick(g, registry.AbuseDecisions()...)}
		}},
		{"abuse_reports_dismiss", "cases", 1, support, func(g *dice) proto.Message {
			return &fsmpb.AbuseReportsDismiss{Ids: []string{g.abuseReport(false), g.abuseReport(g.oneIn(2))}}
		}},
		{"applications_dismiss", "people", 1, support, func(g *dice) proto.Message {
			return &fsmpb.ApplicationsDismiss{Ids: []string{g.portalRequestIn(registry.RequestUnconfirmed).ID, g.portalRequestIn(registry.RequestWaiting).ID}}
		}},
		{"abuse_report_erase", "cases", 1, support, func(g *dice) proto.Message { return &fsmpb.AbuseReportErase{Id: g.abuseReport(true)} }},
	}
}

// abuseReport returns the id of an open or of a decided report, if there is one.
func (g *dice) abuseReport(isDecided bool) string {
	ids := []string{"NONE"}
	g.w.view(func(tx *store.ReadTx) {
		tx.EachAbuseReport(isDecided, "", func(r *registry.AbuseReport) bool { ids = append(ids, r.ID); return true })
	})
	return pick(g, ids...)
}

func (b *books) abuseReports(e *event) {
	if e.does == "abuse_report_add" || e.does == "abuse_report_erase" {
		b.require(e, len(e.domains) == 0, reports, "%d names have changed", len(e.domains))
	}
	for _, id := range e.executed.GetAbuseReportsDismiss().GetIds() {
		r, found := e.tx.AbuseReport(id)
		b.require(e, !found || r.Decision != "", reports, "the report %s is still open", id)
	}
	for _, id := range e.executed.GetApplicationsDismiss().GetIds() {
		r, found := e.tx.PortalRequest(id)
		b.require(e, !found || r.Kind != registry.RequestApplication || !r.IsOpen(), portal, "the application %s is still open", id)
	}
	if decide := e.executed.GetAbuseReportDecide(); decide != nil {
		r, _ := e.tx.AbuseReport(decide.GetId())
		isInCase := e.tx.IsAbuseCaseOpen(r) && e.tx.HasCaseName(r.CaseID, r.Name)
		b.require(e, isInCase == (decide.GetDecision() == registry.AbuseCase), reports, "the report is %s, and has the case %q", r.State(), r.CaseID)
	}
}
