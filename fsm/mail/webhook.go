package mail

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

const (
	// maxWebhookURL is what web servers commonly accept.
	maxWebhookURL = 2000
	// maxWebhookTypes is above the number of event types that exist.
	maxWebhookTypes = 100
	// maxEventText bounds the id and the type of an event, and the id of a key.
	maxEventText = 64
	// MaxWebhookReports is how many webhooks one command reports on, which keeps it below 300 kB.
	MaxWebhookReports = 64
)

func checkWebhookKey(k *core.Checker, name, registrar string) {
	k.Require(isPlainName(name), "name", "",
		"the name of a webhook has 1 to %d lower-case letters, digits, hyphens and underscores, and begins with a letter or a digit", maxPlainName)
	k.Require(len(registrar) <= maxEventText && !strings.Contains(registrar, "\x00"), "registrar", "", "there is no such registrar")
}

func checkWebhookSet(k *core.Checker, c *fsmpb.WebhookSet) {
	checkWebhookKey(k, c.GetName(), c.GetRegistrar())
	if c.Url != nil || c.GetCreate() {
		isASCII := !strings.ContainsFunc(c.GetUrl(), func(r rune) bool { return r <= ' ' || r > '~' })
		k.Require(strings.HasPrefix(c.GetUrl(), "https://") && isASCII && len(c.GetUrl()) <= maxWebhookURL,
			"url", "", "the address must begin with https:// and have at most %d ASCII characters without spaces", maxWebhookURL)
	}
	k.Count("types", len(c.GetTypes().GetTypes()), maxWebhookTypes)
	for _, name := range c.GetTypes().GetTypes() {
		k.Require(name != "" && len(name) <= maxEventText, "types", "", "there is no such type of event")
	}
	hasSalt := len(c.GetSalt()) == registry.WebhookSaltBytes
	k.Require(hasSalt || (len(c.GetSalt()) == 0 && !c.GetCreate()), "salt", "", "a salt has %d bytes", registry.WebhookSaltBytes)
	k.Require(len(c.GetKeyId()) <= maxEventText, "key_id", "", "the id of the key is too long")
}

func checkWebhookName(k *core.Checker, c *fsmpb.WebhookName) {
	checkWebhookKey(k, c.GetName(), c.GetRegistrar())
}

func checkWebhookProgress(k *core.Checker, c *fsmpb.WebhookProgress) {
	k.Count("reports", len(c.GetReports()), MaxWebhookReports)
	for _, report := range c.GetReports() {
		checkWebhookKey(k, report.GetName(), report.GetRegistrar())
		k.TimeInRange("failing_since", report.GetFailingSinceMs())
		k.TimeInRange("retry_at", report.GetRetryAtMs())
		k.Count("attempts", len(report.GetAttempts()), registry.WebhookLogLength)
		for _, a := range report.GetAttempts() {
			k.TimeInRange("attempts", a.GetAtMs())
			k.Require(len(a.GetEventId()) <= maxEventText && len(a.GetEventType()) <= maxEventText, "attempts", "", "the id or the type of the event is too long")
		}
	}
}

func requireWebhook(ctx *core.Context, registrar, name string) (*registry.Webhook, error) {
	w, found := ctx.Tx().Webhook(registry.RegistrarID(registrar), name)
	if !found {
		return nil, core.Refuse(registry.CodeObjectDoesNotExist, "name", name, "there is no such webhook; see: cadastre webhook list")
	}
	return w, requirePaymentRight(ctx, w)
}

// requirePaymentRight refuses access to a webhook that receives payment events if the actor is a
// registrar's employee who may not see payments.
func requirePaymentRight(ctx *core.Context, w *registry.Webhook) error {
	if ctx.Actor().GetPerson() == "" || !w.NamesPayments() {
		return nil
	}
	if p, found := ctx.Tx().Person(ctx.RegistrarID(), ctx.Actor().GetPerson()); found && (p.Has(registry.BillingRole) || p.Has(registry.ManagerRole)) {
		return nil
	}
	return core.Refuse(registry.CodeAuthorization, "role", ctx.Actor().GetPerson(),
		"a webhook that gets payments or invoices also needs the role billing or manager")
}

// newWebhook returns a new webhook that receives the events from the present log entry on.
func newWebhook(ctx *core.Context, c *fsmpb.WebhookSet) (*registry.Webhook, error) {
	owner := registry.RegistrarID(c.GetRegistrar())
	if _, found := ctx.Tx().Registrar(owner); !found && owner != "" {
		return nil, core.Refuse(registry.CodeObjectDoesNotExist, "registrar", c.GetRegistrar(), "there is no such registrar")
	}
	if _, found := ctx.Tx().Webhook(owner, c.GetName()); found {
		return nil, core.Refuse(registry.CodeObjectExists, "name", c.GetName(), "there is a webhook of this name; change it with: cadastre webhook set")
	}
	// Staff are exempt from the total, so that registrars cannot use it up for them.
	sharesTotal := owner != "" || !ctx.Has(registry.LevelSharedBounds)
	if len(ctx.Tx().WebhooksOf(owner)) >= registry.MaxWebhooksPerOwner || (sharesTotal && len(ctx.Tx().Webhooks()) >= registry.MaxWebhooks) {
		return nil, core.Refuse(registry.CodeParameterPolicy, "name", c.GetName(),
			"an owner can have %d webhooks and the registry %d: remove one first", registry.MaxWebhooksPerOwner, registry.MaxWebhooks)
	}
	w := &registry.Webhook{Registrar: owner, Name: c.GetName(), CreatedAt: ctx.Now(), CreatedBy: cmp.Or(ctx.Actor().GetPerson(), ctx.Actor().GetId())}
	w.After.Index = ctx.Tx().At().Index
	return w, nil
}

// webhookSet creates a webhook, or changes the fields that the command sets. After any change, a
// failing webhook is tried again at once.
func webhookSet(ctx *core.Context, c *fsmpb.WebhookSet) (_ *fsmpb.Result, err error) {
	var w *registry.Webhook
	if c.GetCreate() {
		w, err = newWebhook(ctx, c)
	} else {
		w, err = requireWebhook(ctx, c.GetRegistrar(), c.GetName())
	}
	if err != nil {
		return nil, err
	}
	at := ctx.Tx().At()
	w.Revision = registry.EventPlace{Index: at.Index, Count: at.InEntry}
	w.URL = cmp.Or(c.GetUrl(), w.URL)
	if c.GetTypes() != nil {
		w.Types = c.GetTypes().GetTypes()
	}
	if c.Off != nil {
		w.IsOff = c.GetOff()
	}
	if len(c.GetSalt()) > 0 {
		if !c.GetCreate() {
			w.OldSecret, w.OldSecretUntil = w.Secret, ctx.Tx().LeaderNow().Add(registry.OldSecretTime)
		}
		w.Secret = registry.WebhookSecret{Salt: c.GetSalt(), KeyID: c.GetKeyId()}
	}
	if c.GetAfter() != nil {
		if w.After = eventPlace(c.GetAfter()); w.After.Index > at.Index {
			return nil, core.Refuse(registry.CodeParameterRange, "after", fmt.Sprint(w.After.Index), "the cursor lies in the future")
		}
	}
	if !w.IsOff || c.Off != nil {
		w.WebhookProgress = registry.WebhookProgress{After: w.After, Attempts: w.Attempts}
	}
	ctx.Tx().PutWebhook(w)
	return core.OK(), requirePaymentRight(ctx, w)
}

func eventPlace(p *fsmpb.EventPlace) registry.EventPlace {
	return registry.EventPlace{Index: p.GetIndex(), Count: p.GetCount()}
}

// EventPlaceToProto converts a position in the feed of events to its protobuf form.
func EventPlaceToProto(p registry.EventPlace) *fsmpb.EventPlace {
	return &fsmpb.EventPlace{Index: p.Index, Count: p.Count}
}

func webhookRemove(ctx *core.Context, c *fsmpb.WebhookName) (*fsmpb.Result, error) {
	w, err := requireWebhook(ctx, c.GetRegistrar(), c.GetName())
	if err != nil {
		return nil, err
	}
	ctx.Tx().DeleteWebhook(w)
	return core.OK(), nil
}

// webhookTest orders a test event, which the sending node delivers before all others.
func webhookTest(ctx *core.Context, c *fsmpb.WebhookName) (*fsmpb.Result, error) {
	w, err := requireWebhook(ctx, c.GetRegistrar(), c.GetName())
	if err != nil {
		return nil, err
	}
	if owner, found := ctx.Tx().Registrar(w.Registrar); found && owner.State == registry.RegistrarDisabled {
		return nil, core.Refuse(registry.CodeStatusProhibits, "registrar", c.GetRegistrar(), "nothing is sent to a disabled registrar")
	}
	w.TestAsked = ctx.Tx().At().Index
	ctx.Tx().PutWebhook(w)
	return core.OK(), requireSending(ctx)
}

// webhookProgress records how far the sending node has come with each webhook. It skips webhooks
// that were changed or removed meanwhile.
func webhookProgress(ctx *core.Context, c *fsmpb.WebhookProgress) (*fsmpb.Result, error) {
	if err := ctx.RequireLease(&fsmpb.OutboxLease{Job: registry.WebhooksJob, Node: c.GetNode(), Attempt: c.GetAttempt()}); err != nil {
		return nil, err
	}
	for _, report := range c.GetReports() {
		w, found := ctx.Tx().Webhook(registry.RegistrarID(report.GetRegistrar()), report.GetName())
		if !found || w.Revision != eventPlace(report.GetRevision()) {
			continue
		}
		after := eventPlace(report.GetAfter())
		if after.Compare(w.After) < 0 || after.Index > ctx.Tx().At().Index { // an earlier report that comes late
			continue
		}
		w.After, w.Failures, w.Problem = after, report.GetFailures(), registry.WebhookProblem(report.GetProblem())
		w.FailingSince, w.RetryAt = timeOrNever(report.GetFailingSinceMs()), timeOrNever(report.GetRetryAtMs())
		w.IsOff = w.IsOff || report.GetOff()
		if report.GetTested() >= w.TestAsked {
			w.TestAsked = 0
		}
		logAttempts(ctx, w, report.GetAttempts())
		ctx.Tx().PutWebhook(w)
	}
	return core.OK(), nil
}

// logAttempts adds the attempts that the delivery log does not have yet.
func logAttempts(ctx *core.Context, w *registry.Webhook, attempts []*fsmpb.WebhookAttempt) {
	var added []registry.WebhookAttempt
	for _, a := range attempts {
		if a.GetNumber() > w.Attempts {
			w.Attempts = a.GetNumber()
			added = append(added, registry.WebhookAttempt{
				Number: a.GetNumber(), At: timeOrNever(a.GetAtMs()), EventID: a.GetEventId(), EventType: a.GetEventType(),
				Status: a.GetStatus(), Problem: registry.WebhookProblem(a.GetProblem()), Milliseconds: a.GetMilliseconds(),
			})
		}
	}
	if len(added) > 0 {
		ctx.Tx().LogWebhookAttempts(w, added)
	}
}

// timeOrNever returns the zero time for 0.
func timeOrNever(ms int64) time.Time {
	if ms == 0 {
		return time.Time{}
	}
	return time.UnixMilli(ms).UTC()
}
