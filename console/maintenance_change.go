package console

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

func announceMaintenance(req *request) (*change, error) {
	return req.maintenanceForm("Announce maintenance", &registry.Maintenance{Name: "Maintenance", Environment: "production", CourtesyHours: 24,
		Systems: []registry.MaintenanceSystem{{Name: "EPP", Impact: "full"}}})
}

func changeMaintenance(req *request) (*change, error) {
	m, _, err := req.readMaintenance()
	if err != nil {
		return nil, err
	}
	return req.maintenanceForm("Change the maintenance", m)
}

// offeredSystems returns the systems of a maintenance, followed by the other common ones.
func offeredSystems(m *registry.Maintenance) []registry.MaintenanceSystem {
	systems := slices.Clone(m.Systems)
	for _, name := range []string{"EPP", "RDAP", "WHOIS", "DNS"} {
		if !slices.ContainsFunc(systems, func(s registry.MaintenanceSystem) bool { return s.Name == name }) {
			systems = append(systems, registry.MaintenanceSystem{Name: name})
		}
	}
	return systems
}

// systemName returns NAME or NAME@HOST, which is also how the command line names a system.
func systemName(s registry.MaintenanceSystem) string {
	return strings.TrimSuffix(s.Name+"@"+s.Host, "@")
}

// maintenanceForm returns the form that changes a maintenance, or that announces it if it has no
// identifier yet. Values for which the form has no field stay as they are.
func (req *request) maintenanceForm(title string, old *registry.Maintenance) (*change, error) {
	c := &change{Back: "/maintenance", Subject: old.ROID, Plan: func() (*plan, error) { return req.planMaintenance(old) },
		Head: head{Title: title, Crumbs: maintenanceCrumbs(), Subtitle: "Registrars find a message in their queues now, before it begins and when it is over."},
		Fields: []field{
			{
				Name: "start", Label: "From", Kind: fieldTime, Value: req.zone.inField(old.StartsAt), Required: true,
				Hint: "In " + req.zone.name() + ", such as " + req.zone.format(req.now.AddDate(0, 0, 7), time.DateOnly) + " 02:00",
			},
			{Name: "end", Label: "Until", Kind: fieldTime, Hint: "If left empty, it lasts one hour", Value: req.zone.inField(old.EndsAt)},
			{Name: "name", Label: "What", Value: old.Name},
		}}
	impacts := []option{{"", "is not mentioned"}}
	for _, impact := range registry.MaintenanceImpacts() {
		impacts = append(impacts, option{impact, impactText(impact)})
	}
	for _, s := range offeredSystems(old) {
		c.Fields = append(c.Fields,
			field{Name: "system-" + url.QueryEscape(systemName(s)), Label: systemName(s), Kind: fieldSelect, Options: impacts, Value: s.Impact})
	}
	description := field{Name: "description", Label: "Description", Kind: fieldLines}
	if len(old.Descriptions) > 0 {
		description.Value = old.Descriptions[0].Text
	}
	also := field{
		Name: "also", Label: "Besides", Kind: fieldTicks,
		Options: []option{{"emergency", "It is an emergency"}, {"reconnect", "Registrars must connect again afterwards"}},
	}
	if old.Emergency {
		also.Values = []string{"emergency"}
	}
	if old.Intervention != nil && old.Intervention.Connection {
		also.Values = append(also.Values, "reconnect")
	}
	return c, req.view(func(tx *store.ReadTx) error {
		tlds := field{Name: "tld", Label: "Only these TLDs", Kind: fieldTicks}
		for _, tld := range tx.TLDs() {
			tlds.Options = append(tlds.Options, option{Value: string(tld.Name)})
			if slices.Contains(old.TLDs, tld.Name) {
				tlds.Values = append(tlds.Values, string(tld.Name))
			}
		}
		c.Fields = append(c.Fields, description, tlds, also)
		return nil
	})
}

// parseMaintenance returns a copy of old with the form's values, and the equivalent flags for the
// command line.
func (req *request) parseMaintenance(old *registry.Maintenance) (m *registry.Maintenance, flags []string, err error) {
	m = new(*old)
	m.Name = req.value("name")
	m.Systems = nil
	m.TLDs = nil
	if m.StartsAt, err = req.typedZone.parse("start", req.value("start")); err != nil {
		return nil, nil, err
	}
	if m.EndsAt, err = req.typedZone.parse("end", cmp.Or(req.value("end"), formatISO(m.StartsAt.Add(time.Hour)))); err != nil {
		return nil, nil, err
	}
	if !m.EndsAt.After(m.StartsAt) || !m.EndsAt.After(req.now) {
		return nil, nil, invalid("end", "It has to end after it begins, and in the future")
	}
	flags = append(req.asFlags("name", "description"), "--start", formatISO(m.StartsAt), "--end", formatISO(m.EndsAt))
	for _, s := range offeredSystems(old) {
		if s.Impact = req.value("system-" + url.QueryEscape(systemName(s))); s.Impact != "" {
			m.Systems, flags = append(m.Systems, s), append(flags, "--system", systemName(s)+"="+s.Impact)
		}
	}
	for _, tld := range req.values("tld") {
		m.TLDs = append(m.TLDs, registry.DomainName(tld))
	}
	if !slices.Equal(m.TLDs, old.TLDs) {
		flags = append(flags, "--tld", strings.Join(req.values("tld"), ","))
	}
	m.Descriptions = append(slices.Clone(old.Descriptions), registry.MaintenanceText{Lang: "en"})
	m.Descriptions[0].Text = req.value("description")
	m.Descriptions = slices.DeleteFunc(m.Descriptions, func(t registry.MaintenanceText) bool { return t.Text == "" })
	if m.Emergency = slices.Contains(req.values("also"), "emergency"); m.Emergency != old.Emergency {
		flags = append(flags, fmt.Sprint("--emergency=", m.Emergency))
	}
	if was := *cmp.Or(old.Intervention, &registry.MaintenanceIntervention{}); was.Connection != slices.Contains(req.values("also"), "reconnect") {
		m.Intervention = &registry.MaintenanceIntervention{Connection: !was.Connection, Implementation: was.Implementation}
		flags = append(flags, fmt.Sprint("--reconnect=", !was.Connection), fmt.Sprint("--change-programs=", was.Implementation))
	}
	return m, flags, nil
}

func (req *request) planMaintenance(old *registry.Maintenance) (*plan, error) {
	m, flags, err := req.parseMaintenance(old)
	if err != nil {
		return nil, err
	}
	p := &plan{Done: "The registrars are told."}
	before := req.maintenanceAttributes(old)
	item := core.MaintenanceToProto(m)
	line := []string{"maintenance", "update", m.ID}
	command := &fsmpb.Command{Body: &fsmpb.Command_MaintenanceUpdate{MaintenanceUpdate: &fsmpb.MaintenanceUpdate{Id: m.ID, Item: item, Revision: m.Revision}}}
	if m.ID == "" {
		clear(before)
		p.Reason, line, command.Body = m.Name, []string{"maintenance", "create"}, &fsmpb.Command_MaintenanceCreate{
			MaintenanceCreate: &fsmpb.MaintenanceCreate{Roid: randomROIDPart(), Item: item},
		}
	}
	for i, attr := range req.maintenanceAttributes(m) {
		if attr[1] != before[i][1] {
			p.Rows = append(p.Rows, difference{Subject: attr[0], Before: before[i][1], After: attr[1]})
		}
	}
	if len(p.Rows) == 0 {
		return &plan{Notes: []string{"This is what was announced."}}, nil
	}
	p.Commands, p.Lines = []*fsmpb.Command{command}, []string{req.reasoned(append(line, flags...)...)}
	return p, req.view(func(tx *store.ReadTx) error {
		notified := notifiedRegistrars(tx.Registrars(), m)
		if m.ID != "" { // also tell the registrars that it no longer concerns
			notified = slices.Compact(slices.Sorted(slices.Values(append(notified, notifiedRegistrars(tx.Registrars(), old)...))))
		}
		p.Button = "Tell " + counted(len(notified), "registrar", "registrars")
		p.Notes = []string{"Who is told: " + cmp.Or(strings.Join(notified, ", "), "nobody") + "."}
		return nil
	})
}

func cancelMaintenance(req *request) (*change, error) {
	m, notified, err := req.readMaintenance()
	if err != nil {
		return nil, err
	}
	h := head{
		Title: "Cancel the maintenance", Crumbs: maintenanceCrumbs(),
		Subtitle: counted(len(notified), "registrar is", "registrars are") + " told that it does not take place.",
	}
	return &change{Head: h, Back: "/maintenance", Subject: m.ROID, Plan: func() (*plan, error) {
		if m.IsOver() {
			return &plan{Notes: []string{"It is already over or cancelled."}}, nil
		}
		return &plan{
			Button: "Cancel the maintenance", Done: "The maintenance is cancelled.", Lines: []string{req.reasoned("maintenance", "cancel", m.ID)},
			Rows:     []difference{{Subject: cmp.Or(m.Name, "Maintenance"), Before: "From " + req.zone.minute(m.StartsAt), After: "Cancelled"}},
			Commands: []*fsmpb.Command{{Body: &fsmpb.Command_MaintenanceCancel{MaintenanceCancel: &fsmpb.MaintenanceCancel{Id: m.ID}}}},
		}, nil
	}}, nil
}
