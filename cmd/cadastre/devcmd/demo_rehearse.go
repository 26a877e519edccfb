package devcmd

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"cadastre/admin/calendar"
	"cadastre/admin/rehearsal"
	"cadastre/cmd/cadastre/clustercmd"
	"cadastre/internal/tempdir"
	"cadastre/node"
	"cadastre/registry/money"
)

// rehearse runs a copy of the registry through the next 400 days, in which both names are renewed.
func (s *demo) rehearse(ctx context.Context) (err error) {
	client, err := s.d.waitAdmin(ctx, s.d.members()[0])
	if err != nil {
		return err
	}
	defer client.Close()
	dir, remove, err := tempdir.Make("", "cadastre-rehearse-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, remove()) }()
	begun := time.Now()
	job := &rehearsal.Job{Dir: filepath.Join(dir, "copy"), Days: rehearsal.DefaultDays, ParentDelay: rehearsal.DefaultParentDelay}
	if err := clustercmd.CopyNode(ctx, client, job); err != nil {
		return err
	}
	report, err := rehearsal.Run(ctx, job, node.NewStandIn)
	if err != nil {
		return err
	}
	if len(report.Findings) > 0 {
		return fmt.Errorf("the rehearsal finds %+v", report.Findings)
	}
	s.tell(time.Since(begun), "cadastre rehearse runs a copy through the next %d days: nothing needs attention", job.Days)
	for _, e := range report.Events {
		if e.Kind == calendar.KindNames || e.Kind == calendar.KindParent {
			s.show(e.Date + "  " + e.Text)
		}
	}
	for _, a := range report.Accounts {
		if spent := money.Of(a.StartMinor).Minus(a.End()); spent.IsPositive() {
			s.show(fmt.Sprintf("%s  %s has paid %s %s for renewals", calendar.Date(report.Until), a.Registrar, spent.Format(a.Currency), a.Currency))
		}
	}
	return nil
}
