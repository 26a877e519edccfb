package console

import (
	"slices"
	"strings"

	"cadastre/query/visible"
)

// maxContactsNamed bounds the contacts that stand beside one set of details.
const maxContactsNamed = 5

// detailsSections shows the customer's details, and then those of each group of contacts that differs.
func (p *customerPage) detailsSections() (sections []recordSection) {
	for n, d := range p.details {
		s := recordSection{Title: "Details", Attributes: p.describeDetails(d)}
		if n > 0 {
			correct := correctionLink(string(d.Contacts[0]), d.IsOpen)
			s.Title = "Other details"
			s.Aside = p.allowedLink(correct.Text, correct.URL)
		}
		sections = append(sections, s)
	}
	if !p.hasAllDetails {
		sections[len(sections)-1].Text = phrase{{Text: "Further contacts have yet other details."}}
	}
	return sections
}

func (p *customerPage) describeDetails(d visible.CustomerDetails) []recordAttribute {
	attrs := []recordAttribute{
		textAttribute("Name", d.Name), textAttribute("Address", d.Address), textAttribute("E-mail", d.Email), textAttribute("Telephone", d.Telephone),
	}
	attrs = slices.DeleteFunc(attrs, func(a recordAttribute) bool { return a.Value[0].Text == "" })
	if !d.IsOpen {
		form := withQuery(pathTo("contacts", string(d.Contacts[0]), "disclose"), "then", "customer")
		attrs = append(attrs, recordAttribute{Label: "E-mail and telephone", Value: append(phrase{{Text: "Hidden. "}}, p.offerDisclosure(form)...)})
	}
	if len(p.details) > 1 {
		ids := strings.Join(asTexts(d.Contacts[:min(len(d.Contacts), maxContactsNamed)]), ", ")
		if len(d.Contacts) > maxContactsNamed {
			ids += " and more"
		}
		attrs = append(attrs, textAttribute("Contacts", ids))
	}
	return attrs
}
