package calendar

import (
	_ "embed" // for the templates
	"fmt"
	"html/template"
	"strings"
)

//go:embed page.html
var pageTemplates string

// Page returns the report as an HTML file that needs no other file and has no script.
func (r *Report) Page() (string, error) {
	return r.render("page", func(text string) string { return text })
}

// Fragment returns the report as a part of a console page, whose styles it uses. message renders the
// sentences of findings and tables.
func (r *Report) Fragment(message func(text string) (template.HTML, error)) (template.HTML, error) {
	text, err := r.render("report", message)
	return template.HTML(text), err // html/template has escaped it
}

func (r *Report) render(name string, message any) (string, error) {
	templates, err := template.New("").Funcs(template.FuncMap{"message": message}).Parse(pageTemplates)
	if err != nil {
		return "", fmt.Errorf("read the templates of the report: %w", err)
	}
	var out strings.Builder
	err = templates.ExecuteTemplate(&out, name, struct {
		*Report
		Plots []plot
	}{r, r.plots()})
	return out.String(), err
}
