package console

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"cadastre/admin/plans"
	"cadastre/epp/eppxml"
	"cadastre/epp/orders"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
)

// maxOrderYears is the longest registration that any TLD allows.
const maxOrderYears = 10

func domainOrders() []order {
	const kind = registry.KindDomain
	return []order{{
		kind: kind, verb: "create", title: "Check and register many names", subtitle: "You see whether each is available, and its price, before you register it.",
		action: "Register", done: "Registered", line: "create", fee: eppxml.FeeCreate, isForeign: true, fields: registrationFields, compose: composeRegistration,
	}, {
		kind: kind, verb: "renew", title: "Renew names",
		subtitle: "You see the new date and the price first. A list exported from Domains renews each name only once, even if you send it twice.",
		action:   "Renew", done: "Renewed", line: "renew", fee: eppxml.FeeRenew, compose: composeRenewal,
		fields: func(*ordering, *orderItem) []field { return []field{yearsField()} },
	}, {
		kind: kind, verb: "delete", title: "Delete names", subtitle: "A deleted name leaves the DNS at once.",
		action: "Delete", done: "Deleted", line: "delete", isDangerous: true, compose: composeDeletion,
	}, {
		kind: kind, verb: "restore", title: "Restore deleted names",
		subtitle: "A restored name is back in the DNS at once, and stays if you then say why, in a short report.",
		action:   "Restore", done: "Restored",
		line: "restore request", fee: eppxml.FeeRestore, compose: composeRestore,
	}, {
		kind: kind, verb: "report", title: "Report on restored names", subtitle: "One step is left: without this report, a restored name is deleted again.",
		action: "Send the report on", done: "Reported on", line: "restore report", compose: composeRestoreReport,
		fields: func(*ordering, *orderItem) []field {
			return []field{{Name: "cause", Label: "Why was it restored?", Hint: "Such as: deleted by mistake.", Required: true}}
		},
	}}
}

func yearsField() field {
	f := field{Name: "years", Label: "For", Kind: fieldSelect, Options: []option{{Label: "The shortest period"}}}
	for years := 1; years <= maxOrderYears; years++ {
		f.Options = append(f.Options, option{strconv.Itoa(years), counted(years, "year", "years")})
	}
	return f
}

func registrationFields(o *ordering, _ *orderItem) []field {
	fields := slices.Concat([]field{
		yearsField(), {Name: "registrant", Label: "Registrant", Hint: "The id of one of your contacts. “Register a name” takes a new customer in the same form."},
	}, domainPartFields("", &registry.Domain{})[:3])
	phases := []option{{Label: "None"}}
	needsTable := false
	for _, name := range o.registrar.TLDs {
		tld, found := o.tx.TLD(name)
		if !found {
			continue
		}
		needsTable = needsTable || tld.Policy.IDNTableRequired
		for _, phase := range tld.Policy.LaunchPhases {
			if _, err := policy.RunningPhase(tld, phase.Phase, o.now); err == nil && !slices.Contains(phases, option{Value: phase.String()}) {
				phases = append(phases, option{Value: phase.String()})
			}
		}
	}
	if len(phases) > 1 {
		fields = append(fields, field{Name: "phase", Label: "Phase of the launch", Kind: fieldSelect, Options: phases})
	}
	if needsTable {
		fields = append(fields, field{Name: "table", Label: "IDN table", Hint: "For internationalised names."})
	}
	return append(fields, field{Name: "token", Label: "Allocation token", Hint: "Only if the registry gave you one."})
}

// paidUntil returns the day on which the ordered period ends if it begins at from. It ignores a
// period that the TLD does not allow, because the price check (see quote) refuses such a period.
func (o *ordering) paidUntil(i *orderItem, from time.Time) string {
	years, _ := policy.PeriodYears(i.tld, o.years)
	return o.zone.day(policy.AddYears(from, years))
}

func composeRegistration(o *ordering, i *orderItem) error {
	parts, err := o.parseParts("", i)
	if err != nil {
		return err
	}
	o.composeCreate(i, o.value("registrant"), parts)
	return nil
}

// composeCreate gives the item its EPP create command, the equivalent command-line flags and the
// rows of its preview.
func (o *ordering) composeCreate(i *orderItem, holder string, parts orders.Parts) {
	parts[orders.Statuses] = nil // a create command cannot set statuses
	o.noteNewHosts(i, parts[orders.Servers])
	registration := &orders.Registration{
		Name: i.name, Registrant: holder, Years: o.years, Parts: parts, Token: o.entry("token"), Phase: o.entry("phase"), IDNTable: o.entry("table"),
	}
	i.body, i.extensions = registration.Command(i.tld)
	if registration.Phase != "" {
		o.next = "/domains"
	}
	isApplication := slices.ContainsFunc(i.tld.Policy.LaunchPhases,
		func(p registry.LaunchPhase) bool { return p.Applications && p.String() == registration.Phase })
	if isApplication {
		applying := *o.order
		applying.action, applying.done = "Apply for", "Applied for"
		o.order = &applying
		o.note("In this phase you apply for a name, and the registry decides who gets it.")
	}
	i.addFlags(parts, "--")
	i.flags = slices.Concat(i.flags, flagEach("--registrant", []string{holder}), flagEach("--phase", o.values("phase")), flagEach("--token", o.values("token")))
	i.shows("Paid until", "", o.paidUntil(i, o.now))
	i.shows("Registrant", "", holder)
	i.showParts(orders.Parts{}, parts)
}

func composeRenewal(o *ordering, i *orderItem) error {
	expires := i.domain.ExpiresAt
	if known := i.listed.ExpiresAt; !known.IsZero() && known.UTC().Format(time.DateOnly) != expires.UTC().Format(time.DateOnly) {
		i.problem = "It is paid until " + o.zone.day(expires) + " by now"
	}
	i.body, i.flags = &eppxml.DomainRenew{
		Name: i.name, CurExpDate: expires, Period: orders.Period(o.years),
	}, []string{"--expires", expires.UTC().Format(time.DateOnly)}
	i.shows("Paid until", o.zone.day(expires), o.paidUntil(i, expires))
	if core.RenewalRestores(o.tx, i.domain) {
		i.shows("State", "Deleted", "Restored")
	}
	return nil
}

func composeDeletion(o *ordering, i *orderItem) error {
	after := "Deleted; can be restored until " + o.zone.day(policy.AddDays(o.now, i.tld.Policy.RedemptionDays))
	if slices.ContainsFunc(i.domain.Graces, func(g registry.Grace) bool { return g.Kind == registry.GraceAdd && g.EndsAt.After(o.now) }) {
		after = "Free for anybody at once. The fee is refunded, up to your monthly limit of refunds"
		o.next = "/domains"
	}
	i.isFinal = isFreedByDeletion(o.tx, i.domain)
	i.body = &eppxml.DomainDelete{Name: i.name}
	i.shows(stateRow, "Registered since "+o.zone.day(i.domain.CreatedAt), after)
	i.identity = string(i.roid)
	return nil
}

// sends gives the item a command with one extension.
func (i *orderItem) sends(body eppxml.Body, extension []byte) {
	i.body = body
	i.extensions = [][]byte{extension}
}

func composeRestore(o *ordering, i *orderItem) error {
	if i.domain.Phase != registry.PhaseRedemption {
		i.problem = "It is not deleted, or can no longer be restored"
		return nil
	}
	i.sends(orders.Restore(i.name, nil))
	if o.isStaff() {
		o.composeReportOfStaff(i)
		return nil
	}
	o.next = cmp.Or(o.next, "/do/domain/report?") + "&name=" + i.name
	i.shows("State", "Deleted", "Restored, if the report comes by "+o.zone.day(policy.AddDays(o.now, policy.RestoreReportDays(i.tld))))
	switch expires := i.domain.ExpiresAt; {
	case !expires.After(o.now):
		i.shows("Paid until", o.zone.day(expires), o.zone.day(policy.AddYears(expires, core.RestoreRenewYears)))
		o.note("The price of a name that has expired includes its renewal. That part is charged when you send the report.")
	case expires.Before(policy.AddDays(o.now, policy.RestoreReportDays(i.tld))):
		if price, renews := o.renewalAtExpiry(i); renews {
			i.shows("On "+o.zone.day(expires), "", "It expires, and is renewed for a further "+formatMoney(price, i.tld.Policy.Currency))
		}
	}
	return nil
}

// composeReportOfStaff gives a restore by staff its report, which is sent at once with their reason.
// A restore that the customer pays for needs none, and its preview is that of the payment request.
func (o *ordering) composeReportOfStaff(i *orderItem) {
	restored := *i.domain
	restored.RestoreRequestedAt = o.now
	i.report = orders.RestoreReport(o.tx, &restored, cmp.Or(o.reason(), "WHY"))
	i.shows(stateRow, "Deleted", "Restored")
	if expires := i.domain.ExpiresAt; !expires.After(o.now) {
		i.shows("Paid until", o.zone.day(expires), o.zone.day(policy.AddYears(expires, core.RestoreRenewYears)))
	}
	o.note("The report on the restore is sent too, with your reason. It states: " + strings.Join(i.report.Statements, " "))
}

// listReportFlags returns the flags with which the command line sends a report.
func listReportFlags(r *eppxml.RGPReport) []string {
	return append(flagEach("--statement", r.Statements),
		"--deleted", formatISO(r.DelTime), "--restored", formatISO(r.ResTime), "--reason", r.ResReason, "--pre", r.PreData, "--post", r.PostData)
}

func composeRestoreReport(o *ordering, i *orderItem) error {
	if i.domain.Phase != registry.PhasePendingRestore {
		i.problem = "No restore waits for a report"
		return nil
	}
	r := orders.RestoreReport(o.tx, i.domain, o.value("cause"))
	o.note(r.Statements...)
	i.sends(orders.Restore(i.name, r))
	i.flags = listReportFlags(r)
	i.shows("State", "Waits for the report", "Registered")
	if !i.domain.ExpiresAt.After(o.now) {
		o.showRenewalOfReport(i)
	}
	return nil
}

// showRenewalOfReport shows what a restore report does to a name that has expired, and its price.
func (o *ordering) showRenewalOfReport(i *orderItem) {
	d := i.domain
	price, renews := o.renewalAtExpiry(i)
	why := ", because it has expired since the restore"
	if !d.ExpiresAt.After(d.RestoreRequestedAt) {
		price, renews, why = money.Of(d.RestoreAgreed.RenewMinor).Times(core.RestoreRenewYears), true, ", the rest of the price that you agreed to for the restore"
		if d.RestoreAgreed.At.IsZero() {
			price = policy.Price(o.tx, i.tld, policy.Renewal(d, core.RestoreRenewYears, d.RestoreRequestedAt)).Amount
		}
	}
	if !renews {
		o.note("A name that has expired since its restore is deleted again unless you renew it after this report.")
		return
	}
	i.price = price
	i.isBilled = o.isStaff() && core.IsBilledDirectly(o.tx, i.tld, d)
	i.shows("Paid until", o.zone.day(d.ExpiresAt), o.zone.day(policy.AddYears(d.ExpiresAt, core.RestoreRenewYears)))
	i.shows("Price of the renewal", "", formatMoney(price, i.tld.Policy.Currency)+why)
}

// renewalAtExpiry reports whether the item's name is renewed automatically when it expires, and for
// how much.
func (o *ordering) renewalAtExpiry(i *orderItem) (price money.Amount, renews bool) {
	expiry := core.ExpiryOf(o.tx, i.tld, i.domain)
	return expiry.RenewalPrice(o.tx, i.tld, policy.Renewal(i.domain, 1, i.domain.ExpiresAt)), expiry.Action == core.ExpiryRenews
}

// orderUnlock is the form that asks to lift a registry lock for a limited time. It is the only
// order for which EPP has no command.
func orderUnlock(req *request) (*change, error) {
	spans := []option{{"1", "An hour"}, {"24", "A day"}, {"168", "A week"}}
	return &change{
		Head: orderHead("Lift a registry lock",
			"Two of your people must ask within 24 hours and choose the same period. When it ends, the lock comes back automatically."),
		Fields: []field{
			{Name: "name", Label: "Name", Kind: fieldDomain, Required: true, Mono: true},
			{Name: "hours", Label: "For", Kind: fieldSelect, Options: spans, Value: "1"},
		},
		Back: "/do",
		Plan: func() (*plan, error) {
			name := registry.DomainName(req.value("name"))
			hours, err := strconv.ParseUint(req.value("hours"), 10, 16)
			if err != nil {
				return nil, invalid("hours", "Choose for how long")
			}
			command := &fsmpb.Command{Body: &fsmpb.Command_DomainUnlock{DomainUnlock: &fsmpb.DomainUnlock{Name: string(name), Seconds: uint32(hours) * 3600}}}
			return &plan{
				Button: "Ask to lift the lock", Dangerous: true, Lines: []string{commandLine("domain", "unlock", string(name), "--for", fmt.Sprint(hours, "h"))},
				Rows:     []difference{{Subject: string(name), Before: "Under registry lock", After: "Open for " + counted(hours, "hour", "hours")}},
				Commands: []*fsmpb.Command{command},
				Do: func() (*outcome, error) {
					result, err := req.execute(command)
					done := &outcome{Message: "The lock is lifted.", Next: pathTo("domains", string(name))}
					if registry.Code(result.GetCode()) == registry.CodeOKPending {
						done.Message = "Not lifted yet: a colleague has to ask for the same."
					}
					return done, err
				},
			}, nil
		},
	}, nil
}

// finalDeletions warns of the items that are deleted for good.
func finalDeletions(items []*orderItem) (warnings []string) {
	var names []string
	for _, i := range items {
		if i.isFinal {
			names = append(names, i.name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	return []string{plans.FinalDeletionText(names)}
}
