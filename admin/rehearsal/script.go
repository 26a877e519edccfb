package rehearsal

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"cadastre/admin/calendar"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/standin"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/registry/policy/document"
	"cadastre/store"
)

const (
	// maxChanges bounds the commands of a script.
	maxChanges = 10_000
	// commandTimeout ends a command that waits for something which never comes. An import of millions
	// of names takes less.
	commandTimeout = 2 * time.Hour
)

// These are the actions that a rehearsal carries out without the command line. It applies the
// policy that comes from --policy or from the console, and it simulates the parents of zones.
const (
	actionPolicy       = "tld apply"
	actionDSGone       = "key ds-gone"
	actionParentStop   = "parent stop"
	actionParentResume = "parent resume"
	actionParentDrop   = "parent drop"
	actionParentSwitch = "parent switch"
)

var parentActions = []string{actionParentStop, actionParentResume, actionParentDrop, actionParentSwitch}

// Commands is the program's command line.
type Commands interface {
	// Check finds those mistakes in a command that can be found without a registry. It returns the
	// command's first argument, if there is one.
	Check(ctx context.Context, args []string) (object string, err error)
	// Run runs a command against the service.
	Run(ctx context.Context, service clusterpb.AdminClient, args []string) error
}

var errNoTLD = errors.New("there is no such TLD")

// Change is something that a rehearsal tries.
type Change struct {
	// At is the time of the change. If it is zero, the change is made AfterDays days after the
	// start.
	At        time.Time
	AfterDays int
	// Text is the command, for the report.
	Text   string
	Action string
	TLD    registry.DomainName
	// Policy is a document in TOML.
	Policy string
	// Args are the words of a command for the job's Commands, and Object is its first argument. Such a
	// change has no Action.
	Args   []string
	Object string
}

// PolicyChange returns the change that applies a policy document at the start. name tells people
// where the document is from.
func PolicyChange(name, text string) (Change, error) {
	file, err := document.Decode(strings.NewReader(text), name)
	if err != nil {
		return Change{}, err
	}
	return Change{Text: fmt.Sprintf("%s -f %s", actionPolicy, name), Action: actionPolicy, TLD: file.TLD, Policy: text}, nil
}

// ParseScript reads a script: on each line a time and a command.
func ParseScript(ctx context.Context, name, text string, commands Commands) (changes []Change, err error) {
	for i, line := range strings.Split(text, "\n") {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		c, err := parseLine(ctx, line, commands)
		if err != nil {
			return nil, fmt.Errorf("%s, line %d: %w", name, i+1, err)
		}
		if changes = append(changes, c); len(changes) > maxChanges {
			return nil, fmt.Errorf("%s: a script has at most %d commands", name, maxChanges)
		}
	}
	if len(changes) == 0 {
		return nil, fmt.Errorf("%s has no command: write a line such as \"+30d key roll example\"", name)
	}
	return changes, nil
}

func parseLine(ctx context.Context, line string, commands Commands) (c Change, err error) {
	words, written, err := splitWords(line)
	if err != nil {
		return c, err
	}
	if err := c.parseTime(words[0]); err != nil {
		return c, err
	}
	first := 1
	if len(words) > 1 && words[1] == "cadastre" {
		first++
	}
	words = words[first:]
	c.Text = strings.Join(written[first:], " ")
	if len(words) == 0 {
		return c, errors.New("a time alone is not a command: write one after it")
	}
	if words[0] != "parent" {
		c.Args = words
		c.Object, err = commands.Check(ctx, words)
		if words[0] == "key" {
			c.TLD, _ = registry.ParseTypedName(c.Object) // the command itself refuses a wrong one
		}
		return c, err
	}
	if len(words) != 3 || !slices.Contains(parentActions, "parent "+words[1]) {
		return c, fmt.Errorf("%q: write one of %s, and then only a TLD", c.Text, strings.Join(parentActions, ", "))
	}
	c.Action = "parent " + words[1]
	c.TLD, err = registry.ParseTypedName(words[2])
	return c, err
}

// splitWords splits a line into words, up to a comment. words has them without their quotes, and
// written has them as they are written. Single or double quotes keep spaces and # within a word.
func splitWords(line string) (words, written []string, err error) {
	var word, raw []rune
	var quote rune
	for _, c := range line + " " {
		switch {
		case quote == 0 && (unicode.IsSpace(c) || (c == '#' && len(raw) == 0)):
			if len(raw) > 0 {
				words = append(words, string(word))
				written = append(written, string(raw))
				word = nil
				raw = nil
			}
			if c == '#' {
				return words, written, nil
			}
			continue
		case quote == 0 && (c == '\'' || c == '"'):
			quote = c
		case quote != 0 && c == quote:
			quote = 0
		default:
			word = append(word, c)
		}
		raw = append(raw, c)
	}
	if quote != 0 {
		return nil, nil, fmt.Errorf("the quote %c is not closed", quote)
	}
	return words, written, nil
}

func (c *Change) parseTime(word string) (err error) {
	if days, isRelative := strings.CutPrefix(word, "+"); isRelative && strings.HasSuffix(days, "d") {
		if c.AfterDays, err = strconv.Atoi(strings.TrimSuffix(days, "d")); err == nil && c.AfterDays >= 0 && c.AfterDays <= MaxDays {
			return nil
		}
	}
	for _, layout := range []string{time.DateOnly, time.RFC3339} {
		if at, err := time.Parse(layout, word); err == nil && at.Unix() > 0 {
			c.At = at.UTC().Truncate(time.Millisecond)
			return nil
		}
	}
	return fmt.Errorf("%q is not a time such as 2027-03-01, 2027-03-01T12:00:00Z or +30d", word)
}

// schedule gives each change its time, and refuses those outside the days that are rehearsed.
func (r *run) schedule() {
	from := r.report.From
	until := r.report.Until
	r.changes = slices.Clone(r.job.Changes)
	for i := range r.changes {
		c := &r.changes[i]
		if c.At.IsZero() {
			c.At = from.AddDate(0, 0, c.AfterDays)
		}
		if c.At.Before(from.Truncate(day)) || c.At.After(until) {
			r.fail(fmt.Errorf("%q is for %s, but the rehearsal is from %s to %s: change its date, or --days",
				c.Text, calendar.Date(c.At), calendar.Date(from), calendar.Date(until)))
		}
		c.At = latest(c.At, from)
	}
	slices.SortStableFunc(r.changes, func(a, b Change) int { return a.At.Compare(b.At) })
	for _, c := range r.changes {
		r.report.Changes = append(r.report.Changes, calendar.Date(c.At)+" "+c.Text)
	}
}

// try makes a change. If the registry would refuse it on that day, that is a finding.
func (r *run) try(c *Change) {
	r.countChange(func() {
		var err error
		before := r.logBytes
		switch c.Action {
		case "":
			err = r.runCommand(c)
		case actionPolicy:
			err = r.applyPolicy(c)
		default:
			err = r.steerParent(c)
		}
		if err == nil && c.Action == "" && r.logBytes == before {
			c.Text += " (changes nothing)"
		}
		r.reportChange(c, err)
		r.settle()
	})
	r.addAccounts()
}

func (r *run) runCommand(c *Change) error {
	ctx, cancel := context.WithTimeout(r.ctx, commandTimeout)
	defer cancel()
	err := r.job.Commands.Run(ctx, r.node.Admin(), r.withStandInTag(c))
	if r.goesOn() {
		r.fail(standin.Prepare(r.store, nil)) // the command may have changed roles or the rules of approval
	}
	return err
}

// commit applies a command that the current change sends, and then does the background work that
// the change may wait for.
func (r *run) commit(c *fsmpb.Command) (*fsmpb.Result, error) {
	r.commitMu.Lock()
	defer r.commitMu.Unlock()
	result, refusal := r.apply(c)
	if put := c.GetTldPut(); put != nil {
		tld := registry.DomainName(put.GetName())
		r.changes[0].TLD = tld
		if refusal == nil && r.zone(tld) == nil {
			r.startModel(r.addZone(tld))
		}
	}
	if gone := c.GetZoneDsGone(); gone != nil && refusal == nil {
		r.fail(r.steerParent(&Change{Action: actionDSGone, TLD: registry.DomainName(gone.GetTld())}))
	}
	for _, work := range []func(){r.tick, r.settle} { // some tasks go on only after a publication
		isDue := false
		r.view(func(tx *store.ReadTx) { isDue = fsm.Rules().HasWork(tx) })
		if isDue {
			work()
		}
	}
	return result, r.err
}

func (r *run) reportChange(c *Change, refusal error) {
	object, date := cmp.Or(string(c.TLD), c.Object, "registry"), calendar.Date(r.now)
	if refusal == nil {
		r.event(r.now, calendar.KindChange, object, "%s", c.Text)
		return
	}
	reason := r.withRealTags(c.TLD, strings.ReplaceAll(refusal.Error(), "\n", "; "))
	r.find(date+c.Text, date, calendar.KindChange, object, fmt.Sprintf("%q is refused: %s", c.Text, reason),
		"correct the change, or give it another date; the rehearsal went on without it, but keeps what an import or a list had already changed")
}

// applyPolicy does what "cadastre tld apply" does, so second levels follow a change of the name servers.
func (r *run) applyPolicy(c *Change) error {
	file, err := document.Decode(strings.NewReader(c.Policy), "the policy")
	if err != nil {
		return err
	}
	var old, parent *registry.TLD
	var zones []*registry.TLD
	r.view(func(tx *store.ReadTx) {
		old, _ = tx.TLD(file.TLD)
		parent, _ = tx.TLD(file.TLD.Parent())
		zones = tx.TLDs()
	})
	next, err := file.Policy(old, parent)
	if err != nil {
		return err
	}
	if err := r.putPolicy(old, next); err != nil {
		return err
	}
	if old == nil {
		r.startModel(r.addZone(next.Name))
		return nil
	}
	for _, level := range document.LevelsLeftBehind(old, next, zones, document.Reach{Vital: true}) {
		if level.Misfit != nil {
			return level.Misfit
		}
		if level.Next == nil {
			continue
		}
		if err := r.putPolicy(level.Present, level.Next); err != nil {
			return err
		}
	}
	return nil
}

func (r *run) putPolicy(old, next *registry.TLD) error {
	policy.FillLeftOut(old, next)
	_, err := r.apply(&fsmpb.Command{Body: &fsmpb.Command_TldPut{TldPut: &fsmpb.TLDPut{
		Name: string(next.Name), Roid: fmt.Sprint("REHEARSED", len(r.zones)), Policy: core.PolicyToProto(&next.Policy),
	}}})
	return err
}
