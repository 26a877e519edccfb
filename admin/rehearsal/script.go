package rehearsal

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"cadastre/admin/calendar"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/registry/policy/document"
	"cadastre/store"
)

// maxChanges bounds the commands of a script.
const maxChanges = 10_000

// What a script can do. All but the parent's are spelled as on the command line.
const (
	actionPolicy       = "tld apply"
	actionRoll         = "key roll"
	actionDSGone       = "key ds-gone"
	actionRegistrar    = "registrar set"
	actionParentStop   = "parent stop"
	actionParentResume = "parent resume"
	actionParentDrop   = "parent drop"
	actionParentSwitch = "parent switch"
)

var actions = []string{actionPolicy, actionRoll, actionDSGone, actionRegistrar, actionParentStop, actionParentResume, actionParentDrop, actionParentSwitch}

var errNoTLD = errors.New("there is no such TLD")

// Change is something that a rehearsal tries.
type Change struct {
	// At is when; if it is zero, AfterDays after the start.
	At        time.Time
	AfterDays int
	// Text is the command, for the report.
	Text   string
	Action string
	TLD    registry.DomainName
	// Policy is a document in TOML.
	Policy string
	// Of a rollover.
	Role        registry.KeyRole
	Algorithm   uint8
	IsEmergency bool
	// Of a registrar's account.
	Registrar                      string
	DepositMinor, CreditLimitMinor *int64
}

// PolicyChange returns the change that applies a policy document at the start. name says for people
// where the document is from.
func PolicyChange(name, text string) (Change, error) {
	tld, err := document.Read(strings.NewReader(text), name)
	if err != nil {
		return Change{}, err
	}
	return Change{Text: fmt.Sprintf("%s -f %s", actionPolicy, name), Action: actionPolicy, TLD: tld.Name, Policy: text}, nil
}

// ParseScript reads a script: on each line a time and a command. readFile gives the policy files that
// it names.
func ParseScript(name, text string, readFile func(name string) (string, error)) (changes []Change, err error) {
	for i, line := range strings.Split(text, "\n") {
		line, _, _ = strings.Cut(line, "#")
		words := strings.Fields(line)
		if len(words) == 0 {
			continue
		}
		c, err := parseLine(words, readFile)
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

func parseLine(words []string, readFile func(string) (string, error)) (c Change, err error) {
	if err := c.parseTime(words[0]); err != nil {
		return c, err
	}
	if words = words[1:]; len(words) > 0 && words[0] == "cadastre" {
		words = words[1:]
	}
	c.Text, c.Action = strings.Join(words, " "), strings.Join(words[:min(2, len(words))], " ")
	if !slices.Contains(actions, c.Action) {
		return c, fmt.Errorf("%q is not a command of scripts, which are: %s", c.Action, strings.Join(actions, ", "))
	}
	var file, role, deposit, limit string
	flags := pflag.NewFlagSet(c.Action, pflag.ContinueOnError)
	flags.SetOutput(io.Discard)
	switch c.Action {
	case actionPolicy:
		flags.StringVarP(&file, "file", "f", "", "")
	case actionRoll:
		flags.StringVar(&role, "role", "", "")
		flags.Uint8Var(&c.Algorithm, "algorithm", 0, "")
		flags.BoolVar(&c.IsEmergency, "emergency", false, "")
	case actionRegistrar:
		flags.StringVar(&deposit, "deposit", "", "")
		flags.StringVar(&limit, "credit-limit", "", "")
	}
	if err := flags.Parse(words[2:]); err != nil {
		return c, fmt.Errorf("%s: %w", c.Action, err)
	}
	switch {
	case c.Action == actionPolicy && (file == "" || flags.NArg() > 0):
		return c, fmt.Errorf("%s takes -f FILE and nothing else", c.Action)
	case c.Action == actionPolicy:
		return c, c.readPolicy(file, readFile)
	case flags.NArg() != 1:
		return c, fmt.Errorf("%s takes one name, not %d", c.Action, flags.NArg())
	case c.Action == actionRegistrar:
		c.Registrar = flags.Arg(0)
		return c, c.parseAmounts(deposit, limit)
	}
	if c.TLD, err = document.ParseDomainName(flags.Arg(0)); err != nil {
		return c, err
	}
	return c, c.parseKey(role)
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

func (c *Change) readPolicy(file string, readFile func(string) (string, error)) error {
	text, err := readFile(file)
	if err != nil {
		return err
	}
	read, err := PolicyChange(file, text)
	c.TLD, c.Policy = read.TLD, read.Policy
	return err
}

func (c *Change) parseKey(role string) error {
	for _, known := range []registry.KeyRole{registry.KeyKSK, registry.KeyZSK, registry.KeyCSK} {
		if strings.EqualFold(role, known.String()) {
			c.Role = known
		}
	}
	if role != "" && c.Role == 0 {
		return fmt.Errorf("--role %q is none of ksk, zsk and csk", role)
	}
	if c.Algorithm != 0 && !policy.IsZoneAlgorithm(c.Algorithm) {
		return fmt.Errorf("--algorithm %d is none of 8, 13 and 15", c.Algorithm)
	}
	return nil
}

func (c *Change) parseAmounts(deposit, limit string) (err error) {
	if deposit == "" && limit == "" {
		return fmt.Errorf("%s needs --deposit or --credit-limit", c.Action)
	}
	parse := func(flag, text string) *int64 {
		if text == "" {
			return nil
		}
		minor, wrong := document.ParseAmount(text)
		if wrong != nil {
			err = fmt.Errorf("--%s: %w", flag, wrong)
		}
		return &minor
	}
	c.DepositMinor, c.CreditLimitMinor = parse("deposit", deposit), parse("credit-limit", limit)
	return err
}

// schedule gives each change its time, and refuses those outside the days that are rehearsed.
func (r *run) schedule() {
	from, until := r.report.From, r.report.Until
	r.changes = slices.Clone(r.job.Changes)
	for i := range r.changes {
		c := &r.changes[i]
		if c.At.IsZero() {
			c.At = from.AddDate(0, 0, c.AfterDays)
		}
		if c.At.Before(from.Truncate(day)) || c.At.After(until) {
			r.fail(fmt.Errorf("%q is for %s, but the rehearsal is from %s to %s: change its date, or --days", c.Text, calendar.Date(c.At), calendar.Date(from), calendar.Date(until)))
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
	var err error
	switch c.Action {
	case actionPolicy:
		err = r.applyPolicy(c)
	case actionRoll:
		err = r.roll(c)
	case actionRegistrar:
		_, err = r.apply(&fsmpb.Command{Body: &fsmpb.Command_RegistrarUpdate{RegistrarUpdate: &fsmpb.RegistrarUpdate{
			Id: c.Registrar, DepositMinor: c.DepositMinor, CreditLimitMinor: c.CreditLimitMinor,
		}}})
	case actionDSGone:
		if _, err = r.apply(&fsmpb.Command{Body: &fsmpb.Command_ZoneDsGone{ZoneDsGone: &fsmpb.ZoneDSGone{Tld: string(c.TLD)}}}); err == nil {
			err = r.steerParent(c)
		}
	default:
		err = r.steerParent(c)
	}
	object, date := string(c.TLD)+c.Registrar, calendar.Date(r.now)
	if err == nil {
		r.event(r.now, calendar.KindChange, object, "%s", c.Text)
		return
	}
	reason := err.Error()
	if r.zone(c.TLD) != nil {
		reason = r.withRealTags(c.TLD, reason)
	}
	r.find(date+c.Text, date, calendar.KindChange, object, fmt.Sprintf("%q is refused: %s", c.Text, reason), "correct the change, or give it another date; the rehearsal went on without it")
}

func (r *run) applyPolicy(c *Change) error {
	next, err := document.Read(strings.NewReader(c.Policy), "the policy")
	if err != nil {
		return err
	}
	var old *registry.TLD
	r.view(func(tx *store.ReadTx) { old, _ = tx.TLD(next.Name) })
	policy.FillLeftOut(old, next)
	_, err = r.apply(&fsmpb.Command{Body: &fsmpb.Command_TldPut{TldPut: &fsmpb.TLDPut{
		Name: string(next.Name), Roid: fmt.Sprint("REHEARSED", len(r.zones)), Policy: fsm.PolicyToProto(&next.Policy),
	}}})
	if err == nil && old == nil {
		r.startModel(r.addZone(next.Name))
	}
	return err
}
