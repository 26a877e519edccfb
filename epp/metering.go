package epp

import (
	"errors"
	"time"

	"cadastre/epp/eppxml"
	"cadastre/registry"
)

// countActivity counts an answered command for the monthly reports, whatever its result. A frame
// that could not be decoded counts too, if the error shows which command it was meant to be.
func (c *call) countActivity(request *eppxml.Request, err error) {
	meter := c.server.cfg.Meter
	if bad, is := errors.AsType[*eppxml.Error](err); is {
		if activity := verbActivity(bad.NS, bad.Verb); activity != 0 {
			meter.Count(activity, c.registrar)
		}
	}
	if err != nil || request.Hello {
		return
	}
	activity := verbActivity(c.object.NS, request.Command.Body.Verb())
	names := []string{c.object.Text}
	switch body := request.Command.Body.(type) {
	case *eppxml.DomainCheck:
		names = body.Names
	case *eppxml.HostCheck:
		names = body.Names
	case *eppxml.DomainTransfer:
		activity, _ = transferActivities(body.Op)
	case *eppxml.ContactTransfer:
		_, activity = transferActivities(body.Op)
	case *eppxml.DomainUpdate:
		if restore := c.extensions.restore; restore != nil && restore.Op == eppxml.RestoreReport {
			activity = registry.ActivityDomainRestoreReport
		} else if restore != nil {
			activity = registry.ActivityDomainRestoreRequest
		}
	}
	switch c.object.NS {
	case eppxml.NSDomain:
		meter.Count(activity, c.registrar, names...)
	case eppxml.NSHost:
		meter.CountShared(activity, names...)
	case eppxml.NSContact:
		meter.CountShared(activity)
	}
}

// countTime counts how long an answer took, in the classes of commands for which ICANN has limits.
func (c *call) countTime(verb eppxml.Verb, took time.Duration) {
	meter := c.server.cfg.Meter
	switch {
	case verb == eppxml.VerbLogin || verb == eppxml.VerbLogout:
		meter.Time(registry.TimingEPPSession, took)
	case c.changes:
		meter.Time(registry.TimingEPPTransform, took)
	case verb != "":
		meter.Time(registry.TimingEPPQuery, took)
	}
}

// verbActivity returns the activity under which a command other than a transfer is counted, or 0 if
// the reports do not count the command.
func verbActivity(ns string, verb eppxml.Verb) registry.Activity {
	of := func(domain, host, contact registry.Activity) registry.Activity {
		switch ns {
		case eppxml.NSDomain:
			return domain
		case eppxml.NSHost:
			return host
		case eppxml.NSContact:
			return contact
		default:
			return 0
		}
	}
	switch verb {
	case eppxml.VerbCheck:
		return of(registry.ActivityDomainCheck, registry.ActivityHostCheck, registry.ActivityContactCheck)
	case eppxml.VerbCreate:
		return of(registry.ActivityDomainCreate, registry.ActivityHostCreate, registry.ActivityContactCreate)
	case eppxml.VerbDelete:
		return of(registry.ActivityDomainDelete, registry.ActivityHostDelete, registry.ActivityContactDelete)
	case eppxml.VerbInfo:
		return of(registry.ActivityDomainInfo, registry.ActivityHostInfo, registry.ActivityContactInfo)
	case eppxml.VerbUpdate:
		return of(registry.ActivityDomainUpdate, registry.ActivityHostUpdate, registry.ActivityContactUpdate)
	case eppxml.VerbRenew:
		return of(registry.ActivityDomainRenew, 0, 0)
	default:
		return 0
	}
}

func transferActivities(op eppxml.TransferOp) (domain, contact registry.Activity) {
	switch op {
	case eppxml.TransferApprove:
		return registry.ActivityDomainTransferApprove, registry.ActivityContactTransferApprove
	case eppxml.TransferCancel:
		return registry.ActivityDomainTransferCancel, registry.ActivityContactTransferCancel
	case eppxml.TransferQuery:
		return registry.ActivityDomainTransferQuery, registry.ActivityContactTransferQuery
	case eppxml.TransferReject:
		return registry.ActivityDomainTransferReject, registry.ActivityContactTransferReject
	default:
		return registry.ActivityDomainTransferRequest, registry.ActivityContactTransferRequest
	}
}
