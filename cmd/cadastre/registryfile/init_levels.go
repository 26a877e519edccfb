package registryfile

import (
	"fmt"
	"strings"

	"cadastre/registry"
	"cadastre/registry/policy/document"
)

// The answers to who may buy in a second level.
const (
	anybody  = "anybody"
	reviewed = "review"
)

func words(text string) []string { return strings.Fields(strings.ReplaceAll(text, ",", " ")) }

// levelName returns the whole name of a second level that may be given by its label.
func (w *answers) levelName(word string) string {
	name := strings.Trim(word, ".")
	if !strings.Contains(name, ".") {
		name += "." + strings.TrimPrefix(w.tld, ".")
	}
	return strings.ToLower(name)
}

func (w *answers) levelNames() (names []string) {
	if w.secondLevels == none {
		return nil
	}
	for _, word := range words(w.secondLevels) {
		names = append(names, w.levelName(word))
	}
	return names
}

func usualBuyers(level string) string {
	if document.IsOfficial(registry.DomainName(level)) {
		return reviewed
	}
	return anybody
}

func (w *answers) proposedBuyers() string {
	var parts []string
	for _, level := range w.levelNames() {
		parts = append(parts, registry.DomainName(level).FirstLabel()+"="+usualBuyers(level))
	}
	return strings.Join(parts, " ")
}

// buyersByLevel returns the answer for each second level. One that is not named has its proposal.
func (w *answers) buyersByLevel() (buyers map[string]string, mistake string) {
	buyers = map[string]string{}
	for _, level := range w.levelNames() {
		buyers[level] = usualBuyers(level)
	}
	for _, word := range words(w.buyers) {
		label, who, _ := strings.Cut(word, "=")
		switch level := w.levelName(label); {
		case who != anybody && who != reviewed:
			return buyers, fmt.Sprintf("write LEVEL=%s or LEVEL=%s", anybody, reviewed)
		case buyers[level] == "":
			return buyers, level + " is none of the second levels"
		default:
			buyers[level] = who
		}
	}
	return buyers, ""
}

func (w *answers) writeSecondLevels(p *page) {
	buyers, _ := w.buyersByLevel() // a mistake is reported before the file is written
	for _, name := range w.levelNames() {
		p.line("\n[[second_level]] # a copy of [tld]: add the keys in which it differs")
		p.set("name = %s", name)
		switch {
		case buyers[name] == reviewed:
			p.line("approval.needed_for = ['create', 'registrant'] # staff review who gets a name")
		case usualBuyers(name) == reviewed:
			p.line("approval.needed_for = [] # anybody can buy")
		}
		if w.directPrice != none {
			p.line("# portal.applications = false # the site then does not offer its names")
		}
	}
}
