package devcmd

import (
	"context"
	"time"

	"cadastre/admin/plans"
	"cadastre/cmd/cadastre/cli"
	"cadastre/epp/eppxml"
	"cadastre/fsm/fsmpb"
)

// undoTheft plays a thief who redirects a name with the registrar's password, and then staff who
// undo the change.
func (s *demo) undoTheft(ctx context.Context) error {
	const domain, ns1, ns2, thief = "demo-1." + demoTLD, "ns1.demo-1." + demoTLD, "ns2.demo-1." + demoTLD, "ns.thief.invalid"
	m := s.d.members()[0]
	since := time.Now()
	session, err := s.login(ctx, m)
	if err != nil {
		return err
	}
	defer func() { _ = session.Close() }() // all commands have been answered
	servers := func(names ...string) *eppxml.DomainAddRem {
		return &eppxml.DomainAddRem{NS: &eppxml.NameServers{HostObjs: names}}
	}
	for _, body := range []eppxml.Body{&eppxml.HostCreate{Name: thief}, &eppxml.DomainUpdate{Name: domain, Add: servers(thief), Rem: servers(ns1, ns2)}} {
		if _, err := do(ctx, session, body); err != nil {
			return err
		}
	}
	if _, err := until(ctx, since, func(ctx context.Context) error { return s.checkReferral(ctx, m, domain, thief) }); err != nil {
		return err
	}
	admin, err := s.d.waitAdmin(ctx, m)
	if err != nil {
		return err
	}
	defer admin.Close()
	begun := time.Now()
	undo := &fsmpb.Undo{Actor: "registrar-a", SinceMs: since.UnixMilli()}
	preview, err := plans.NewPreview(ctx, admin, &fsmpb.PlanAction{Body: &fsmpb.PlanAction_Undo{Undo: undo}}, nil)
	if err != nil {
		return cli.UserError(err)
	}
	_, start, err := preview.Store("stolen password", func(c *fsmpb.Command) (*fsmpb.Result, error) { return admin.Commit(ctx, c) })
	if err != nil {
		return err
	}
	if _, err := admin.Commit(ctx, start); err != nil {
		return err
	}
	took, err := until(ctx, begun, func(ctx context.Context) error { return s.checkReferral(ctx, m, domain, ns1, ns2) })
	if err != nil {
		return err
	}
	s.tell(took, "a stolen password has redirected %s; cadastre undo --actor registrar-a puts it right in DNS", domain)
	s.show(plans.ChangesText(preview.Rows[len(preview.Rows)-1]))
	return nil
}
