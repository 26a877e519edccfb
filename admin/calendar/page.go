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
func (r *Report) Page() (string, error) { return r.render("page") }

// Fragment returns the report as a part of a console page, whose styles it uses.
func (r *Report) Fragment() (template.HTML, error) {
	text, err := r.render("report")
	return template.HTML(text), err // html/template has escaped it
}

func (r *Report) render(name string) (string, error) {
	templates, err := template.New("").Parse(pageTemplates)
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
