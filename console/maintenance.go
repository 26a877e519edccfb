package console

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/cluster/calls"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

func maintenanceRoutes() []route {
	return []route{
		{Path: "/maintenance", Access: everybody(), List: listMaintenance},
		{Path: "/maintenance/new", Access: calls.AccessToSend(&fsmpb.MaintenanceCreate{}), Change: announceMaintenance},
		{Path: "/maintenance/{id}", Access: everybody(), Page: showMaintenance},
		{Path: "/maintenance/{id}/change", Access: calls.AccessToSend(&fsmpb.MaintenanceUpdate{}), Change: changeMaintenance},
		{Path: "/maintenance/{id}/cancel", Access: calls.AccessToSend(&fsmpb.MaintenanceCancel{}), Change: cancelMaintenance},
	}
}

func maintenanceCrumbs() []link { return []link{{Text: "Maintenance", URL: "/maintenance"}} }

// seesMaintenance reports whether a maintenance concerns the viewer's registrar, or a TLD that the
// viewer has a role for.
func (req *request) seesMaintenance(tx *store.ReadTx, m *registry.Maintenance) bool {
	if req.isStaff() {
		return len(req.TLDs) == 0 || m.Concerns(req.TLDs)
	}
	registrar, found := tx.Registrar(req.Registrar)
	return found && m.Concerns(registrar.TLDs)
}

// notifiedRegistrars lists the registrars that get messages about a maintenance.
func notifiedRegistrars(registrars []*registry.Registrar, m *registry.Maintenance) (names []string) {
	for _, r := range registrars {
		if m.Concerns(r.TLDs) {
			names = append(names, string(r.ID))
		}
	}
	return names
}

func maintenanceState(m *registry.Maintenance, now time.Time) cell {
	switch {
	case m.Cancelled:
		return cell{Text: "Cancelled", Value: "cancelled", Class: "soft"}
	case !now.Before(m.EndsAt):
		return cell{Text: "Ended", Value: "over", Class: "soft"}
	case now.Before(m.StartsAt):
		return cell{Text: "Announced, begins in " + roughSpan(m.StartsAt.Sub(now)), Value: "planned", Class: "st wait nw"}
	}
	return cell{Text: "Under way", Value: "running", Class: "st warn nw"}
}

func impactText(impact string) string {
	return map[string]string{"none": "works as usual", "partial": "works in part", "full": "does not answer"}[impact]
}

func maintenanceImpact(m *registry.Maintenance) string {
	var parts []string
	for _, s := range m.Systems {
		parts = append(parts, strings.TrimSpace(s.Name+" "+s.Host)+" "+impactText(s.Impact))
	}
	return strings.Join(parts, ", ")
}

func (req *request) maintenanceTLDs(m *registry.Maintenance) string {
	var names []string
	for _, tld := range m.TLDs {
		if req.seesTLD(tld) {
			names = append(names, string(tld))
		}
	}
	return cmp.Or(strings.Join(names, ", "), "All")
}

func listMaintenance(req *request) (*list, error) {
	month, err := time.Parse("2006-01", cmp.Or(req.value("month"), req.zone.format(req.now, "2006-01")))
	if err != nil {
		return nil, invalid("month", "Write a month as 2027-03")
	}
	first := link{Text: "Announce maintenance", URL: "/maintenance/new", Main: true}
	l := &list{Head: head{Title: "Maintenance", Subtitle: "No maintenance is planned.", Actions: []link{first}},
		NewestFirst: true, Empty: "None was announced.", First: first, Below: "maintenance calendar",
		Columns: []column{{Name: "name", Label: "What"}, {Name: "state", Label: "State"}, {Name: "start", Label: "From"}, {Name: "end", Label: "Until"},
			{Name: "systems", Label: "Meanwhile"}, {Name: "tlds", Label: "TLDs"}, {Name: "id"}, {}}}
	if req.isStaff() && len(req.TLDs) == 0 {
		l.Columns[len(l.Columns)-1] = column{Name: "registrars", Label: "Registrars told", Right: true}
	}
	return l, req.view(func(tx *store.ReadTx) error {
		all := slices.DeleteFunc(tx.Maintenances(), func(m *registry.Maintenance) bool { return !req.seesMaintenance(tx, m) })
		registrars := tx.Registrars()
		slices.SortStableFunc(all, func(a, b *registry.Maintenance) int { return b.StartsAt.Compare(a.StartsAt) })
		for _, m := range all {
			if !m.Cancelled && m.EndsAt.After(req.now) {
				l.Head.Subtitle = "From " + req.zone.near(m.StartsAt, req.now) + " until " +
					req.zone.near(m.EndsAt, req.now) + " " + req.zone.name() + ", " + maintenanceImpact(m) + "."
			}
			l.Rows = append(l.Rows,
				row{Cells: []cell{{Text: cmp.Or(m.Name, "Maintenance"), URL: pathTo("maintenance", m.ID)},
					maintenanceState(m, req.now), req.zone.minuteCell(m.StartsAt), req.zone.minuteCell(m.EndsAt),
					{Text: maintenanceImpact(m)}, {Text: req.maintenanceTLDs(m)}, {Text: m.ID}, {Text: fmt.Sprint(len(notifiedRegistrars(registrars, m)))}}})
		}
		l.Data = newCalendar(req.zone, month, req.now, all)
		return nil
	})
}

// calendar is a month, divided into weeks that begin on Monday.
type calendar struct {
	Month time.Time
	Weeks [][7]calendarDay
}

// calendarDay is one day of a calendar. Its Number is 0 for a day outside the month.
type calendarDay struct {
	Number  int
	IsToday bool
	Work    []link
}

func newCalendar(tz timeZone, month, now time.Time, all []*registry.Maintenance) calendar {
	c := calendar{Month: month}
	for at := month; at.Month() == month.Month(); at = at.AddDate(0, 0, 1) {
		if at.Day() == 1 || at.Weekday() == time.Monday {
			c.Weeks = append(c.Weeks, [7]calendarDay{})
		}
		begin := tz.instant(at)
		end := tz.instant(at.AddDate(0, 0, 1))
		d := calendarDay{Number: at.Day(), IsToday: tz.day(begin) == tz.day(now)}
		for _, m := range slices.Backward(all) {
			if !m.Cancelled && m.EndsAt.After(begin) && m.StartsAt.Before(end) {
				text := cmp.Or(m.Name, "Maintenance")
				if !m.StartsAt.Before(begin) {
					text = tz.format(m.StartsAt, "15:04 ") + text
				}
				d.Work = append(d.Work, link{Text: text, URL: pathTo("maintenance", m.ID)})
			}
		}
		c.Weeks[len(c.Weeks)-1][(at.Weekday()+6)%7] = d
	}
	return c
}

// readMaintenance returns the maintenance that the URL's path names. For staff of all TLDs, it also
// returns the registrars that are told of it.
func (req *request) readMaintenance() (m *registry.Maintenance, notified []string, err error) {
	err = req.view(func(tx *store.ReadTx) error {
		found := false
		if m, found = tx.Maintenance(req.path("id")); !found || !req.seesMaintenance(tx, m) {
			return notFound("There is no such maintenance")
		}
		if req.isStaff() && len(req.TLDs) == 0 {
			notified = notifiedRegistrars(tx.Registrars(), m)
		}
		return nil
	})
	return m, notified, err
}

func (req *request) maintenanceAttributes(m *registry.Maintenance) [][2]string {
	var texts, afterwards []string
	for _, d := range m.Descriptions {
		texts = append(texts, d.Text)
	}
	if m.Intervention != nil && m.Intervention.Connection {
		afterwards = append(afterwards, "Connect again.")
	}
	if m.Intervention != nil && m.Intervention.Implementation {
		afterwards = append(afterwards, "Programs must be changed.")
	}
	return [][2]string{{"What", m.Name}, {"From", req.zone.minute(m.StartsAt)},
		{"Until", req.zone.minute(m.EndsAt)}, {"Meanwhile", maintenanceImpact(m)}, {"TLDs", req.maintenanceTLDs(m)},
		{"Kind", map[bool]string{false: "Planned", true: "Emergency"}[m.Emergency]}, {"Environment", cmp.Or(m.CustomName, m.Environment)},
		{"Description", strings.Join(texts, "\n")}, {"Afterwards", strings.Join(afterwards, " ")}, {"More", m.Detail}}
}

func showMaintenance(req *request) error {
	m, notified, err := req.readMaintenance()
	if err != nil {
		return err
	}
	h := head{Title: cmp.Or(m.Name, "Maintenance"), Crumbs: maintenanceCrumbs(), Subtitle: maintenanceState(m, req.now).Text + "."}
	if !m.IsOver() {
		h.Actions = []link{{Text: "Change", URL: pathTo("maintenance", m.ID, "change")}, {Text: "Cancel the maintenance", URL: pathTo("maintenance", m.ID, "cancel")}}
	}
	return req.render("maintenance.html", h, append(req.maintenanceAttributes(m)[1:], [][2]string{
		{"Announced", req.zone.minute(m.CreatedAt)}, {"Changed", req.zone.minute(m.UpdatedAt)},
		{"Reminder", req.zone.minute(m.CourtesyAt)}, {"Told", strings.Join(notified, ", ")}, {"Identifier", m.ID},
	}...))
}
