package console

import (
	"cmp"
	"errors"
	"html/template"
	"net/http"
	"slices"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// routineReason is the default reason for a registrar's people, so that they need not type a reason
// for each order.
const routineReason = "Ordered in the console"

// change is a form that shows a preview of what it will do, and does it after a confirmation. It
// opens with the preview if it has no fields to fill in first, or if the URL has ?preview=1. The
// URL's query, or a form of another page, fills in the fields of the same names.
type change struct {
	Head   head
	Fields []field
	// Tabs link to other changes of the same things.
	Tabs []link
	// Back is the page to return to when the change is done or cancelled.
	Back string
	// Subject is the object that is changed. For data without a history, BaseVersion is any text
	// that identifies its version. If either has changed since the form was opened, the user is
	// told so.
	Subject     registry.ROID
	BaseVersion string
	// Plan reads the form and the state, and changes nothing. It is called for the preview, and
	// again on confirmation. The change is made only if both calls give the same rows. An error is
	// shown above the form.
	Plan func() (*plan, error)
}

// plan describes the effects of a change before it is made.
type plan struct {
	// Button is the label of the button that confirms, such as "Lock 214 names". If it is empty,
	// there is nothing to do.
	Button string
	Rows   []difference
	// Total sums up the rows, and stands above them.
	Total string
	// AllRows, if Rows has only some, returns all of them for a download.
	AllRows func() *list
	// Links lead to what has to be done elsewhere.
	Links []link
	// StartsUnticked leaves the boxes of the rows empty at first.
	StartsUnticked bool
	// Identity stands for inputs that the rows do not show. Like the rows, it must not change
	// between preview and confirmation.
	Identity string
	// Notes describe who is affected, from when, and what it costs.
	Notes []string
	// Warnings describe possible harm.
	Warnings []string
	// messages are those notes and warnings that are messages of the program; see asMessages.
	messages []string
	// Template, if any, is executed with Data below the rows.
	Template string
	Data     any
	// Rehearse is a policy document that can be tried on a copy first.
	Rehearse string
	// Lines are the command lines that do the same; see commandLine.
	Lines []string
	// Reason is the suggested reason. Everybody must give a reason unless NoReason is set. If
	// Reason is empty, a registrar's people are offered routineReason.
	Reason   string
	NoReason bool
	// Dangerous makes users who own a passkey confirm the change with it.
	Dangerous bool
	// UrgentUnder is the approval rule under which the change may be made at once and confirmed by
	// the second person later. That choice is offered only while the rule is in force.
	UrgentUnder registry.ApprovalGroup
	// Commands are tried for the preview. On confirmation they are executed in order, and then the
	// message Done is shown.
	Commands []*fsmpb.Command
	Done     string
	// Next, if set, is the page to go to afterwards, instead of the change's Back.
	Next string
	// Do, if set, is called instead of executing Commands. The commands that it proposes through
	// the request, one after the other, take effect once however often the form is sent.
	// Do is never called for the preview, so a plan that has it needs Commands or Try as well.
	Do func() (*outcome, error)
	// Try, if set, is called instead of trying Commands. It changes nothing but the plan, whose rows
	// it may give a problem. It returns the refusal of the change as a whole.
	Try func() error
}

// harmfulVerbs are the first words of the buttons of changes that take something away from
// somebody.
var harmfulVerbs = []string{"Delete", "Drop", "Empty", "Erase", "Hold", "Redirect", "Reject", "Remove", "Retire", "Revoke", "Shut", "Suspend"}

// IsHarmful reports whether the preview is shown in the colour of a warning.
func (p *plan) IsHarmful() bool {
	verb, _, _ := strings.Cut(p.Button, " ")
	return len(p.Warnings) > 0 || slices.Contains(harmfulVerbs, verb)
}

// HasTicks reports whether several rows can be unticked.
func (p *plan) HasTicks() bool {
	return len(slices.DeleteFunc(slices.Clone(p.Rows), func(r difference) bool { return r.Key == "" || r.Problem != "" })) > 1
}

// difference is a row of a preview.
type difference struct {
	Subject, Before, After string
	// Key, if set, gives the row a checkbox that can be unticked; see request.isTicked.
	Key string
	// Problem is the reason why this item will be left out.
	Problem string
	// Price and Currency are the row's part of the sum on the button. The script takes an unticked
	// row out of that sum, and out of the button's count of the rows with a checkbox.
	Price, Currency string
}

// outcome is the result of a change. If it has no Secret, Results or Template, its Message is shown
// on the next page. Otherwise it gets a page of its own.
type outcome struct {
	Message string
	// Next, if set, is the page to go to afterwards, instead of the change's Back.
	Next string
	// Secret is shown on this page only, and never again.
	Secret string
	// Results has a row for each object of a change to many objects.
	Results *table
	// Links stand above the results, and lead to the undo, for example.
	Links []link
	// Download, if set, answers with a file instead of a page.
	Download func() error
	// Template, if any, is executed with Data.
	Template string
	Data     any
}

// changePage is the data for change.html.
type changePage struct {
	Action, Back, Problem string
	Early, Late           []field
	Tabs                  []link
	Plan                  *plan
	More                  template.HTML
	// Readings tell what was read differently from how it was typed. Wrong has the fields that are refused.
	Readings []string
	Wrong    []field
	// Version, Entries and Rows are digests of what the viewer is shown: the object's version, the
	// form's values and the preview's rows. Once identifies this attempt.
	Version, Entries, Rows, Once string
	Unticked                     map[string]bool
	// Passkey holds the options for the passkey prompt, if the change must be confirmed with a
	// passkey.
	Passkey string
	// HasForm is set if there are fields to fill in before the preview.
	HasForm, HasFile, MayBeUrgent, IsUrgent bool
	// trialFailed is set if the plan's trial has come to no verdict.
	trialFailed bool
}

// isTicked reports whether the preview's row with this key was left ticked. It is for use within
// plan.Do.
func (req *request) isTicked(key string) bool { return slices.Contains(req.values("_tick"), key) }

// isConfirmed reports whether the button below a preview was pressed.
func (req *request) isConfirmed() bool { return req.r.PostForm.Has("_do") }

// serveChange answers one request of a change's flow. Depending on the request, it shows the form,
// shows the preview, or carries out the confirmed change.
func (req *request) serveChange(describe func(*request) (*change, error)) error {
	if req.isConfirmed() {
		release, err := req.server.attempts.enter(req.ctx, string(req.Registrar)+" "+req.r.URL.RequestURI())
		if err != nil {
			return err
		}
		defer release()
		if err := req.requireSameViewer(); err != nil {
			return err
		}
		if isRepeated, err := req.answerRepeated(); isRepeated || err != nil {
			return err
		}
	}
	c, err := describe(req)
	if err != nil || c == nil {
		return err
	}
	page, conflict, err := req.openChange(c)
	if err != nil {
		return err
	}
	if page.HasForm && ((req.r.Method != http.MethodPost && req.value("preview") == "") || req.bringsOnlyTicks(page)) {
		return req.showChange(c, page, nil)
	}
	err = cmp.Or(req.preview(c, page), conflict)
	if err == nil && page.Plan.AllRows != nil && req.r.PostForm.Has("_all") {
		return req.export(page.Plan.AllRows(), ".csv")
	}
	if err != nil || !req.isConfirmed() {
		return req.showChange(c, page, cmp.Or(conflict, err))
	}
	if err := req.checkConfirmed(page); err != nil {
		return req.showChange(c, page, err)
	}
	done, err := req.carryOut(page.Plan)
	if errors.Is(err, registry.CodeOutcomeUnknown) {
		page.Once = req.value("_once") // so that another click repeats this attempt instead of starting a new one
	}
	if isRefused(err) {
		err = atField(err, slices.Concat(page.Early, page.Late))
	}
	if err != nil {
		return req.showChange(c, page, err)
	}
	done.Next = cmp.Or(done.Next, page.Plan.Next, c.Back, "/")
	return req.showOutcome(c.Head.Crumbs, done)
}

// openChange builds the page of a change and fills in its form. conflict is set if somebody else
// has changed the object since the form was opened.
func (req *request) openChange(c *change) (page *changePage, conflict, err error) {
	isVisible := req.r.PostForm.Has("_version")
	if !isVisible {
		req.prefill(c.Fields)
	}
	query := req.r.URL.Query()
	page = &changePage{Tabs: c.Tabs, Back: cmp.Or(c.Back, "/"), Once: newOnce(), IsUrgent: req.r.PostForm.Has("_urgent")}
	for _, f := range req.filled(c.Fields) {
		query.Del(f.Name) // otherwise the query would tick an unticked box again
		page.HasFile = page.HasFile || f.Kind == fieldFile
		if f.Late {
			page.Late = append(page.Late, f)
		} else {
			page.Early = append(page.Early, f)
			page.HasForm = page.HasForm || f.Kind != fieldHidden
		}
	}
	page.Action = addressWith(req.r.URL.EscapedPath(), query)
	last, err := req.lastChangeOf(c.Subject)
	if err != nil {
		return nil, nil, err
	}
	page.Version = digest(c.BaseVersion, c.Subject, last.Index, last.InEntry)
	if c.Subject != "" && req.hasSessions {
		req.seen = &fsmpb.Seen{Roid: string(c.Subject), Index: last.Index, InEntry: last.InEntry}
	}
	if isVisible && req.value("_version") != page.Version {
		conflict = req.changedMeanwhile(last)
	}
	return page, conflict, nil
}

// preview adds the plan to the page, and tries it.
func (req *request) preview(c *change, page *changePage) error {
	readings, err := req.readFields(page.Early)
	if err != nil {
		return err
	}
	p, err := c.Plan()
	if err != nil {
		return err
	}
	page.Readings = readings
	page.Plan, page.Entries, page.Rows = p, digestOfEntries(page.Early), digest(p.Rows, p.Identity)
	refusal := req.try(page)
	if page.Plan == nil {
		return refusal
	}
	if !p.NoReason && (p.Button != "" || req.reason() != "") {
		reason := field{Name: "reason", Label: "Why", Hint: "It is kept in the log, with your name.", Value: req.reason(), Required: true}
		if !req.isStaff() {
			p.Reason = cmp.Or(p.Reason, routineReason)
		}
		if !req.isConfirmed() {
			reason.Value = cmp.Or(reason.Value, p.Reason)
		}
		page.Late = append(page.Late, reason)
	}
	isShownAgain := req.value("_entries") == page.Entries
	page.Unticked = map[string]bool{}
	for _, r := range p.Rows {
		page.Unticked[r.Key] = isShownAgain || p.StartsUnticked
	}
	if isShownAgain {
		for _, key := range req.values("_tick") {
			delete(page.Unticked, key)
		}
	}
	if page.More, err = req.fragment(cmp.Or(p.Template, "nothing"), p.Data); err != nil || refusal != nil || p.UrgentUnder == 0 {
		return cmp.Or(err, refusal)
	}
	return req.view(func(tx *store.ReadTx) error {
		rules := tx.ApprovalRules()
		page.MayBeUrgent = rules.Asks(p.UrgentUnder)
		return nil
	})
}

// showChange shows the form with all that was typed, and the problem, if there is one.
func (req *request) showChange(c *change, page *changePage, problem error) (err error) {
	if req.needsPasskey(page.Plan) {
		if page.Passkey, err = req.askForPasskey(actionPurpose(page, page.Once), passkeyOwner{req.logins}.descriptors()); err != nil {
			return err
		}
	}
	if page.Plan == nil && req.reason() != "" {
		page.Late = append(page.Late, field{Name: "reason", Label: "Why", Value: req.reason()})
	}
	if problem != nil {
		page.Problem, c.Head.Status = req.explain(problem), httpStatus(problem)
		page.Wrong = req.markWrong(problem, page.Early, page.Late)
	}
	page.useLabels()
	return req.render("change.html", c.Head, page)
}

func (req *request) showOutcome(crumbs []link, done *outcome) error {
	if done.Download != nil {
		return done.Download()
	}
	if done.Secret == "" && done.Results == nil && done.Template == "" {
		req.setFlash(done.Message)
		return req.redirect(done.Next)
	}
	more, err := req.fragment(cmp.Or(done.Template, "nothing"), done.Data)
	if err != nil {
		return err
	}
	return req.render("outcome.html", head{Title: done.Message, Crumbs: crumbs}, struct {
		*outcome
		More template.HTML
	}{done, more})
}

// bringsOnlyTicks reports whether a list has sent its ticked rows to a form that needs further entries.
func (req *request) bringsOnlyTicks(page *changePage) bool {
	sent := req.r.PostForm
	isFromList := !sent.Has("_version") && (sent.Has("key") || sent.Has("filter"))
	return isFromList && slices.ContainsFunc(page.Early, func(f field) bool { return f.Required && f.Value == "" })
}
