package portal

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strings"

	"cadastre/registry"
)

// failure is an error in the visitor's language.
type failure struct {
	Status int
	// Field is the name of the form field that the error is about, if any.
	Field, Text string
	// Rule says what a rule of the registry demands.
	Rule string
	// Others are those of the form's other fields.
	Others []*failure
	// isRateLimit is set if the request was not looked at, because its network has sent too many.
	isRateLimit bool
	// isDeadLink is set if a mailed link does not work.
	isDeadLink bool
}

func (f *failure) Error() string { return f.Text }

func (v *visit) fail(status int, key string) error {
	return &failure{Status: status, Text: v.text(key)}
}

func (v *visit) notFound() error { return v.fail(http.StatusNotFound, "error.not_found") }

func (v *visit) deadLink() *failure {
	return &failure{Status: http.StatusNotFound, Text: v.text("error.link"), isDeadLink: true}
}

func (v *visit) later() error { return v.fail(http.StatusServiceUnavailable, "error.later") }

func isOutcomeUnknown(err error) bool {
	return errors.Is(err, registry.CodeOutcomeUnknown) || errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled)
}

// invalid returns the error for a form field with an invalid value. key and pairs select its text,
// as for visit.text.
func (v *visit) invalid(field, key string, pairs ...string) error {
	return &failure{Status: http.StatusUnprocessableEntity, Field: field, Text: v.text(key, pairs...)}
}

// allWrong combines the errors about several fields, so that the visitor can correct all at once. An
// error of any other kind is returned alone.
func allWrong(errs ...error) error {
	var wrong []*failure
	for _, err := range errs {
		if f, is := errors.AsType[*failure](err); is && f.Field != "" {
			wrong = append(wrong, f.All()...)
		} else if err != nil {
			return err
		}
	}
	if len(wrong) == 0 {
		return nil
	}
	first := *wrong[0]
	first.Others = wrong[1:]
	return &first
}

// All returns the failure and its Others.
func (f *failure) All() []*failure { return append([]*failure{f}, f.Others...) }

// failureOf turns an error into what a visitor may be told about it. It does not say why a name is
// locked, because the reason may be a case against its holder.
func (v *visit) failureOf(err error) *failure {
	if f, is := errors.AsType[*failure](err); is {
		return f
	}
	refusal, _ := errors.AsType[*registry.Error](err)
	is := func(codes ...registry.Code) (is bool) {
		for _, code := range codes {
			is = is || errors.Is(err, code)
		}
		return is
	}
	status := http.StatusUnprocessableEntity
	key := "error.refused"
	rule := ""
	switch {
	case is(registry.CodeUnavailable, registry.CodeOverloaded, registry.CodeFeatureLevel):
		status = http.StatusServiceUnavailable
		key = "error.later"
	case isOutcomeUnknown(err):
		status = http.StatusServiceUnavailable
		key = "error.unknown"
	case is(registry.CodeStatusProhibits, registry.CodePendingTransfer, registry.CodeAuthorization, registry.CodeBilling):
		status = http.StatusConflict
		key = "error.locked"
	case refusal == nil || is(registry.CodeInternal):
		v.server.cfg.Logger.Error("a page of the site for registrants has failed", "route", v.r.Pattern, "error", err)
		status = http.StatusInternalServerError
		key = "error.later"
	case refusal.Field == "limit":
		status = http.StatusTooManyRequests
		key = "error.too_many_open"
	case refusal.Field == "link":
		return v.deadLink()
	case refusal.Field == "name" && is(registry.CodeObjectExists):
		key = "error.taken"
	default:
		rule = v.refusedValue(refusal) + v.ruleText(refusal)
	}
	return &failure{Status: status, Text: v.text(key), Rule: rule}
}

func (v *visit) errorPage(err error) *page {
	isPost := v.r.Method == http.MethodPost
	switch {
	case errors.Is(err, errLogIn) && isPost:
		return &page{Title: v.text("login.ended"), Status: http.StatusForbidden, Sections: []section{
			{Text: v.texts("login.ended_form"), Links: []link{{Text: v.text("login.new_tab"), URL: "/login", IsMain: true, OpensTab: true}}},
			{Text: v.texts("login.ended_then"), Form: v.sameForm()},
		}}
	case errors.Is(err, errLogIn):
		v.keepWantedPage()
		return seeOther("/login")
	}
	f := v.failureOf(err)
	p := &page{Title: v.text("error.title"), Status: f.Status, Failure: f}
	if isPost && f.isTemporary() {
		p.Sections = []section{{Text: v.texts("error.kept"), Form: v.sameForm()}}
	} else if f.isDeadLink {
		p.Title = v.text("login.dead")
		p.Sections = []section{{Text: v.texts("error.link_used"), Links: []link{{Text: v.text("names.title"), URL: "/names", IsMain: true}}}}
	} else if v.isOn && v.rdapRoot == "" {
		p.Sections = []section{{Links: []link{{Text: v.text("site.home"), URL: "/"}}}}
	}
	return p
}

// sameForm returns a button that sends the posted form again. It keeps the entries of a form whose own
// page cannot be shown now.
func (v *visit) sameForm() *form {
	same := &form{Action: v.r.URL.RequestURI(), Button: v.text("site.send_again")}
	for _, name := range slices.Sorted(maps.Keys(v.r.PostForm)) {
		for _, value := range v.r.PostForm[name] {
			if name != onceField {
				same.Fields = append(same.Fields, hidden(name, value))
			}
		}
	}
	return same
}

// showFailure puts an error above the page, and the visitor's entries back into its forms.
func (p *page) showFailure(v *visit, f *failure) {
	p.Status = f.Status
	p.Failure = f
	if len(v.savedParts) > 0 {
		p.Sections = slices.Insert(p.Sections, 0, section{Warning: v.text("error.partly") + " " + strings.Join(v.savedParts, " ")})
	}
	for _, s := range p.Sections {
		for i := 0; s.Form != nil && i < len(s.Form.Fields); i++ {
			field := &s.Form.Fields[i]
			if field.Type == "checkbox" {
				field.IsChecked = v.r.PostForm.Get(field.Name) == field.Value
			} else if field.Type != "hidden" && v.r.PostForm.Has(field.Name) {
				field.Value = v.r.PostForm.Get(field.Name)
			}
			if at := slices.IndexFunc(f.All(), func(wrong *failure) bool { return wrong.Field == field.Name }); at >= 0 {
				field.Problem = f.All()[at].Text
			}
		}
	}
}
