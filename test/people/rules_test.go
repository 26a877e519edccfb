package people

import (
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// The rules:
//
//	see    Nobody sees a marker that the manual does not allow them.
//	gone   After her erasure a person's markers are only on invoices, and in texts about unrelated objects
//	       that had values which --former or a retention period had removed before.
//	find   A search for her first name finds every contact that still has a marker of hers.
//	copy   The copy of a contact has all its values and the notes that quote it, and no record that is not its person's.
//	spare  An erasure takes nothing from other people's contacts and notes.
//	own    Names have the registrar and the contacts that the acts gave them, and only those control them on the site.

// maxReports is how often a story reports that one rule is broken.
const maxReports = 10

var textPattern = regexp.MustCompile(`File (\d+): [^;\n"]*`)

func (s *story) hold(isTrue bool, rule, format string, args ...any) {
	s.t.Helper()
	if message := rule + ": " + fmt.Sprintf(format, args...); !isTrue && !s.reported[message] {
		s.reported[message] = true
		if s.counts["broken: "+rule]++; s.counts["broken: "+rule] <= maxReports {
			s.t.Error(s.now.Format(time.DateOnly), message, map[bool]string{true: "(after the restore)"}[s.isRestored])
		}
	}
}

// holdNone reports the markers, if there are any, with their owners.
func (s *story) holdNone(wrong []string, rule, format string, args ...any) {
	s.t.Helper()
	for i, m := range wrong {
		wrong[i] = fmt.Sprint(m, " of ", s.owners[m])
	}
	s.hold(len(wrong) == 0, rule, format+": %s", append(args, strings.ReplaceAll(strings.Join(wrong, ", "), "<nil>", "several"))...)
}

func (s *story) lacking(due, present markers) []string {
	return where(slices.Sorted(maps.Keys(due)), func(m string) bool { return !present[m] })
}

func (s *story) ownedBy(p *person, values ...any) markers {
	found := s.markersIn(values...)
	maps.DeleteFunc(found, func(m string, _ bool) bool { return s.owners[m] != p })
	return found
}

func (s *story) textIn(words string) *text {
	found := textPattern.FindStringSubmatch(words)
	if found == nil {
		return nil
	}
	number, _ := strconv.Atoi(found[1]) // the pattern admits only digits
	return s.texts[number]
}

// judge applies see and gone to what somebody has read. Staff may see everybody, and the public has no entry in known.
func (s *story) judge(who, place, content string) {
	s.t.Helper()
	s.counts["answers"]++
	if who != staff {
		s.holdNone(s.lacking(s.markersIn(content), s.known[strings.ToLower(who)]), "see", "%s reads %s", who, place)
	}
	content = textPattern.ReplaceAllStringFunc(content, func(words string) string {
		if s.textIn(words).mayStay {
			return ""
		}
		return words
	})
	left := where(slices.Sorted(maps.Keys(s.markersIn(content))), func(m string) bool {
		p := s.owners[m]
		return p != nil && p.isErased && !(s.isRestored && p.mayReturn) && !(strings.Contains(place, "INV-") && s.markersIn(p.invoiced)[m])
	})
	if len(left) > 0 {
		const around = 200
		at := max(0, strings.Index(strings.ToLower(content), left[0]))
		s.holdNone(left, "gone", "%s reads %q in %s", who, content[max(0, at-around):min(len(content), at+around)], place)
	}
}

// judgeSearch applies find, and returns the markers that the person's contacts still have.
func (s *story) judgeSearch(p *person, found []string) markers {
	stored := markers{}
	for _, c := range where(s.contacts, func(c *contact) bool { return c.wasOf(p) }) {
		hers := s.ownedBy(p, s.judgeCopy(c).Versions)
		s.hold(len(hers) == 0 || slices.Contains(found, c.roid), "find", "no search leads to %v of %v", c, p)
		maps.Copy(stored, hers)
	}
	return stored
}

func (s *story) judgeName(n *name) {
	sponsor, ids := s.readName(n)
	isSame := maps.EqualFunc(ids, n.roles, func(id string, c *contact) bool { return strings.EqualFold(id, c.id) })
	s.hold(sponsor == n.sponsor && isSame, "own", "%s is at %s with %v, and should be at %s with %v", n.text, sponsor, ids, n.sponsor, n.roles)
	for role, id := range ids { // so that the story can go on
		if c := s.liveContact(id); c != nil {
			n.roles[role] = c
		}
	}
}

func (s *story) judgeRecords() {
	for _, n := range s.liveNames() {
		s.judgeName(n)
	}
	for _, c := range s.contacts {
		s.judgeCopy(c)
	}
	s.judgeNotes()
}

// judgeNotes applies spare to the notes about those who have lost nothing.
func (s *story) judgeNotes() {
	histories := map[string]string{}
	for _, t := range where(s.texts, func(t *text) bool { return t.noteOf != "" && t.quoted[0].person.isWhole() }) {
		due := s.markersIn(t.words)
		if slices.ContainsFunc(t.around, hasLostValues) { // the note is that person's too, so what she shared may be gone
			due = s.ownedBy(t.quoted[0].person, t.words)
		}
		if histories[t.noteOf] == "" {
			histories[t.noteOf] = s.MustCLI("history", t.noteOf, "--json")
		}
		shown := where(textPattern.FindAllString(histories[t.noteOf], -1), func(words string) bool { return s.textIn(words) == t })
		s.holdNone(s.lacking(due, s.markersIn(shown)), "spare", "the note %q about %s has lost", t.words, t.noteOf)
		s.counts["notes compared"]++
	}
}

func (p *person) isWhole() bool { return !p.isErased && !p.isCut }

func hasLostValues(c *contact) bool {
	return slices.ContainsFunc(c.versions, func(v version) bool { return !v.person.isWhole() })
}

// judgeCopy returns the copy that it has judged.
func (s *story) judgeCopy(c *contact) personalCopy {
	document := s.export(c.roid)
	for i, v := range c.versions {
		if v.person.isWhole() || (!c.isDeleted && i == len(c.versions)-1) {
			s.holdNone(s.lacking(s.markersIn(v.details), s.markersIn(document.Versions)), "spare", "version %d of %v has lost", i+1, c)
		}
	}
	for _, m := range document.Mentions {
		s.judge(staff, fmt.Sprint("the ", m.Kind, " about ", m.Subject, " in the copy of ", c), strings.Join(m.Texts, "\n"))
	}
	delete(document.parts, "mentions")
	for key, part := range document.parts {
		s.judge(staff, fmt.Sprint(key, " in the copy of ", c), fmt.Sprint(part))
		if key != "looks" && key != "requests" { // these have free text, which may quote others
			strangers := where(slices.Sorted(maps.Keys(s.markersIn(part))), func(m string) bool { return s.owners[m] != nil && !c.wasOf(s.owners[m]) })
			s.holdNone(strangers, "copy", "%s in the copy of %v has", key, c)
		}
	}
	mentioned := map[*text]bool{}
	for _, words := range textPattern.FindAllString(fmt.Sprint(document.Mentions), -1) {
		t := s.textIn(words)
		mentioned[t] = true
		isQuoted := slices.ContainsFunc(t.quoted, func(v version) bool { return c.wasOf(v.person) })
		s.hold(isQuoted || slices.Contains(t.around, c), "copy", "the copy of %v has the stranger's %q", c, words)
	}
	for _, t := range s.texts {
		isDue := t.noteOf != "" && t.source == c && t.quoted[0].person.isWhole()
		s.hold(!isDue || mentioned[t], "copy", "the copy of %v lacks the note %q about %s", c, t.words, t.noteOf)
	}
	return document
}

// judgeRights applies own to the pages on which a visitor could take a name away, or redirect it.
func (s *story) judgeRights(b browser, address string) {
	for _, n := range s.liveNames() {
		isHers := func(c *contact) bool { return n.sponsor == house && strings.EqualFold(c.email, address) }
		for page, mayOpen := range map[string]bool{"code": isHers(n.holder()), "servers": slices.ContainsFunc(n.contacts(), isHers)} {
			if n.sponsor == house || strings.EqualFold(n.holder().email, address) {
				a := b.open("/names/" + n.text + "/" + page)
				s.hold(mayOpen || a.status != http.StatusOK, "own", "%s opens the page %s of %s", address, page, n.text)
				s.hold(a.status != http.StatusTooManyRequests, "own", "the site's limit hides whether %s controls %s", address, n.text)
			}
		}
	}
}
