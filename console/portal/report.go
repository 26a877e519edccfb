package portal

import (
	"errors"
	"strconv"
	"strings"
	"unicode/utf8"

	"cadastre/fsm/fsmpb"
	"cadastre/query/typed"
	"cadastre/registry"
	"cadastre/store"
)

func reportRoutes() []route {
	return []route{{
		Path: "/report", Access: public, Menu: "report.title", Limit: limitReports,
		Show: showReport, Submit: sendReport, Answer: answerReported, Result: showReported,
	}}
}

// reportFields returns the fields of the form.
func (v *visit) reportFields() (name, category, details, reporter field) {
	category = field{Name: "category", Label: v.text("report.category"), IsRequired: true, Options: []option{
		{"", v.text("servers.ds_choose")},
		{"phishing", v.text("report.phishing")}, {"malware", v.text("report.malware")}, {"botnet", v.text("report.botnet")},
		{"pharming", v.text("report.pharming")}, {"spam", v.text("report.spam")}, {"other", v.text("report.other")},
	}}
	return field{Name: "name", Label: v.text("report.name"), Hint: v.text("report.name_hint"), Value: v.value("name"), IsRequired: true}, category,
		field{Name: "details", Label: v.text("report.details"), Hint: v.text("report.details_hint"), Type: "textarea", IsRequired: true},
		field{Name: "reporter", Label: v.text("site.optional", "label", v.text("report.reporter")), Hint: v.text("report.reporter_hint")}
}

func showReport(v *visit) (*page, error) {
	name, category, details, reporter := v.reportFields()
	return &page{Title: v.text("report.title"), Sections: []section{{
		Text: []string{v.text("report.about")}, Form: &form{Button: v.text("report.send"), Fields: []field{name, category, details, reporter}},
	}}}, nil
}

func sendReport(v *visit) error {
	_, category, details, reporter := v.reportFields()
	name, errName := v.reportedName()
	text := registry.PlainLines(typed.Text(v.r.PostFormValue(details.Name)))
	var errText error
	switch {
	case text == "":
		errText = v.invalid(details.Name, "error.missing", "label", details.Label)
	case utf8.RuneCountInString(text) > registry.MaxAbuseDetailsChars || strings.ContainsFunc(strings.ReplaceAll(text, "\n", ""), registry.IsDeceptive):
		errText = v.invalid(details.Name, "report.bad_details", "most", strconv.Itoa(registry.MaxAbuseDetailsChars))
	}
	if err := allWrong(errName, v.checkEntry(category), errText, v.checkEntry(reporter)); err != nil {
		return err
	}
	err := v.propose(&fsmpb.Command{Body: &fsmpb.Command_AbuseReportAdd{AbuseReportAdd: &fsmpb.AbuseReportAdd{
		Name: string(name), Category: v.value(category.Name), Details: text, Reporter: v.value(reporter.Name),
	}}})
	if errors.Is(err, registry.CodeParameterPolicy) {
		return v.invalid("", "report.too_many")
	}
	return err
}

func answerReported(v *visit, result *fsmpb.Result) (*page, error) {
	name, err := v.reportedName()
	return v.result("id", result.GetAbuseReport(), "name", string(name)), err
}

func showReported(v *visit) (*page, error) {
	return v.message("report.done", "report.done_text", "id", v.receipt.Get("id"), "name", v.receipt.Get("name")), nil
}

// reportedName returns the registered domain that the visitor typed, or that the typed name is
// under.
func (v *visit) reportedName() (registered registry.DomainName, err error) {
	name, err := v.nameIn("name", typed.HostIn(v.value("name")))
	if err != nil {
		return "", err
	}
	err = v.view(func(tx *store.ReadTx) error {
		for registered = name; registered != ""; registered = registered.Parent() {
			if tx.HasDomain(registered) {
				return nil
			}
		}
		return v.invalid("name", "report.not_registered", "name", string(name))
	})
	return registered, err
}
