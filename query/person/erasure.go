package person

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/privacy"
	"cadastre/registry"
	"cadastre/store"
)

// Erasure is a suggested erasure, which staff have to confirm.
type Erasure struct {
	// Command lists the contacts and versions, if the feature level allows that.
	Command *fsmpb.ContactErase
	// Contacts is the plan for each contact. The contact that staff have named comes first, and those
	// that the command need not list come last.
	Contacts []privacy.PlannedErasure
}

// maxListedStrangers keeps a plan readable if the person's contact came from one that thousands share.
const maxListedStrangers = 20

// candidate is a contact that may have versions that describe the person who is to be erased.
type candidate struct {
	roid registry.ROID
	// versions are the contact's versions, the latest first. isComplete is false if older versions
	// were left out.
	versions   []privacy.ContactVersion
	isComplete bool
	// isKept is set if staff have left the contact out of the erasure. isChosen is set if they have
	// said which of its versions to erase.
	isKept, isChosen bool
	// isDone is set for a contact that is erased already, and only leads to further copies.
	isDone bool
	remark string
}

// SuggestErasure plans the erasure of a person from the contact that asked names and from the
// copies of that contact. The person is whoever the contact describes now, or described when it was
// deleted.
//
// Each entry of take replaces the suggestion for a contact, or adds a contact. An entry is an id or
// a ROID, optionally followed by a colon and the numbers of versions, as in "jane-1:2-3".
func SuggestErasure(tx *store.ReadTx, asked *fsmpb.ContactErase, take []string) (*Erasure, error) {
	named, err := privacy.ContactToErase(tx, asked)
	if err != nil {
		return nil, err
	}
	command := &fsmpb.ContactErase{Id: string(named), Former: asked.GetFormer()}
	if tx.FeatureLevel() < registry.LevelConfirmedErasure {
		if len(take) > 0 {
			return nil, core.Refuse(registry.CodeFeatureLevel, "take", take[0],
				"choosing versions needs feature level %d: run cadastre cluster raise-level", registry.LevelConfirmedErasure)
		}
		command.Keep = asked.GetKeep()
		plan, err := privacy.PlanErasure(tx, asked)
		return &Erasure{Command: command, Contacts: plan}, err
	}
	f, err := familyOf(tx, named, asked.GetKeep(), take)
	if err != nil {
		return nil, err
	}
	f.recognise(asked.GetFormer())
	all, err := f.candidates()
	if err != nil {
		return nil, err
	}
	for i, c := range all {
		command.Contacts = append(command.Contacts, c.confirmed(tx, f.person, i == 0, asked.GetFormer()))
	}
	plan, err := privacy.PlanErasure(tx, command)
	for i := range plan {
		plan[i].IsKept, plan[i].Remark = all[i].isKept, all[i].remark
	}
	if err == nil {
		plan = append(plan, f.untouched()...)
		err = privacy.RequireSomethingToErase(asked.GetId(), plan)
	}
	return &Erasure{Command: command, Contacts: plan}, err
}

// choice matches an entry of SuggestErasure's take that has version numbers.
var choice = regexp.MustCompile(`^(.+):(\d{1,9})(?:-(\d{1,9}))?$`)

// familyOf returns the family of the named contact and of the contacts that staff have added with take.
func familyOf(tx *store.ReadTx, named registry.ROID, keep, take []string) (*family, error) {
	f := newFamily(tx)
	f.add(named)
	for _, text := range take {
		parts := choice.FindStringSubmatch(text)
		if parts == nil {
			parts = []string{text, text, "", ""}
		}
		roid, err := privacy.FindContact(tx, "take", parts[1])
		if err == nil {
			err = f.add(roid).choose(text, parts[2], parts[3])
		}
		if err != nil {
			return nil, err
		}
		if f.room < 0 {
			break
		}
	}
	kept, err := privacy.ContactsToKeep(tx, f.all[1:], keep)
	if err != nil {
		return nil, err
	}
	for _, roid := range kept {
		if f.member[roid] != nil { // so far, the members are the named contact and those of take
			return nil, core.Refuse(registry.CodeParameterPolicy, "keep", string(roid), "the contact is both taken and left out: choose one")
		}
		f.kept[roid] = true
	}
	return f, nil
}

// candidates returns the members that the command has to list, or why one command cannot cover them.
func (f *family) candidates() (all []*candidate, err error) {
	if f.room < 0 {
		return nil, core.Refuse(registry.CodeParameterPolicy, "id", string(f.all[0]),
			"the person has more than %d copies and further contacts, which is more than one erasure covers: set a retention period instead",
			store.MaxRelatedContacts(f.tx.FeatureLevel()))
	}
	for i, c := range f.members {
		if c.isDone {
			continue
		}
		if !c.isComplete && !c.isKept && !c.isChosen && i > 0 {
			return nil, core.Refuse(registry.CodeParameterPolicy, "keep", string(c.roid),
				"this related contact has more than %d versions, which is more than one erasure compares: leave it out with --keep, or take it whole with --take",
				len(c.versions))
		}
		all = append(all, c)
	}
	return all, nil
}

// untouched returns the plan for the other contacts of the family: all that staff have left out, and the
// first of the rest, beginning with those that staff may want to take.
func (f *family) untouched() (plan []privacy.PlannedErasure) {
	others := slices.DeleteFunc(slices.Clone(f.all), func(roid registry.ROID) bool { return f.member[roid] != nil })
	listed := 0
	for _, wantsNamesakes := range []bool{true, false} {
		for _, roid := range others {
			remark, isNamesake := f.namesakes[roid]
			if isNamesake != wantsNamesakes || (!f.kept[roid] && (listed == maxListedStrangers || f.tx.IsErased(roid))) {
				continue
			}
			planned := privacy.PlanNothing(f.tx, roid)
			planned.IsKept = f.kept[roid]
			if !planned.IsKept {
				planned.Remark = remark
				listed++
			}
			if more := len(f.namesakes) - listed; !planned.IsKept && listed == maxListedStrangers && more > 0 {
				planned.Remark += fmt.Sprintf("; up to %d more have this name: see cadastre search", more)
			}
			plan = append(plan, planned)
		}
	}
	return plan
}

// choose marks the versions with the numbers from first to last as the person's own, or all
// versions if first is empty. The oldest version has the number 1. text is the whole entry of take,
// for errors.
func (c *candidate) choose(text, first, last string) error {
	from := 1
	to := len(c.versions)
	if first != "" {
		from, _ = strconv.Atoi(first) // the pattern admits only numbers
		to = from
		if last != "" {
			to, _ = strconv.Atoi(last)
		}
		if !c.isComplete {
			return core.Refuse(registry.CodeParameterPolicy, "take", text, "a contact with more than %d versions can only be taken whole", len(c.versions))
		}
	}
	if from < 1 || to < from || to > len(c.versions) {
		return core.Refuse(registry.CodeParameterRange, "take", text,
			"the contact has the versions 1 to %d, the oldest first; see: cadastre history %s", len(c.versions), c.roid)
	}
	c.isChosen = true
	// include the nameless versions just before, which no search can find
	for from > 1 && c.versions[len(c.versions)-from+1].Contact.IsNameless() {
		from--
	}
	for n := from; n <= to; n++ {
		c.versions[len(c.versions)-n].IsOwn = true
	}
	c.remark = c.doubtAboutChoice()
	return nil
}

// doubtAboutChoice returns a remark that names the chosen versions that do not look like the same
// person as the later chosen ones, or "" if there are none.
func (c *candidate) doubtAboutChoice() string {
	person := &Person{}
	var numbers []int
	for i, v := range c.versions {
		switch {
		case !v.IsOwn || v.Contact.IsNameless():
		case person.known == nil || person.Compare(v.Contact).MayBeSame():
			person.Add(v.Contact)
		default:
			numbers = append(numbers, len(c.versions)-i)
		}
	}
	slices.Reverse(numbers)
	if len(numbers) == 0 {
		return ""
	}
	return "your choice may have two people: " + privacy.NameVersions(numbers) + " and the later ones do not look alike"
}

// recognise finds the members, and marks their versions that describe the person. Each marked version
// adds traits by which more versions and contacts may be recognised, so it repeats until it finds no more.
func (f *family) recognise(onlyFormer bool) {
	named := f.members[0]
	if !named.isChosen && len(named.versions) > 0 && !f.tx.IsErased(named.roid) {
		named.versions[0].IsOwn = true
	}
	for _, spared := range f.tx.SparedVersions(named.roid) { // what an earlier erasure has left of the person
		if v := f.tx.VersionMadeAt(spared.ROID, spared.Place); v != nil && !onlyFormer && !named.isChosen {
			f.person.Add(v.Contact())
		}
	}
	for _, c := range f.members {
		for _, v := range c.versions {
			if v.IsOwn {
				f.person.Add(v.Contact)
			}
		}
	}
	for hasLearnt := true; hasLearnt && f.room >= 0; {
		hasLearnt = false
		for _, c := range f.members {
			if !c.isKept && !c.isChosen && !c.isDone && c.recognise(f.person) {
				hasLearnt = true
			}
		}
		hasLearnt = hasLearnt || f.grow()
	}
}

// recognise marks further versions of the candidate that may be the person's, and reports whether
// it has marked any. A version whose name is erased has only values that the next version has too,
// so it is marked together with that version.
func (c *candidate) recognise(person *Person) (hasMarked bool) {
	if !slices.ContainsFunc(c.versions, func(v privacy.ContactVersion) bool { return !v.IsOwn }) {
		return false // or each of thousands of copies would compare all those before it again
	}
	namesake := &Person{}
	for _, v := range c.versions {
		if l := person.Compare(v.Contact); !v.IsOwn && l.Sign != "" && l.HasOtherNumber {
			namesake.Add(v.Contact)
			if c.remark == "" {
				c.remark = otherNumberRemark(l)
			}
		}
	}
	for i := range c.versions {
		v := &c.versions[i]
		l := person.Compare(v.Contact)
		switch {
		case v.IsOwn:
			continue
		case l.MayBeSame() && (l.Sign == number || !namesake.Compare(v.Contact).MayBeSame()):
			if !slices.ContainsFunc(c.versions, isOwn) {
				c.remark = "recognised by the " + l.Sign
			}
		case i == 0 || !c.versions[i-1].IsOwn || !v.Contact.IsNameless():
			continue
		}
		v.IsOwn = true
		hasMarked = true
		person.Add(v.Contact)
	}
	return hasMarked
}

func otherNumberRemark(l Likeness) string {
	return "the " + l.Sign + " is the same, but the identity number differs"
}

func isOwn(v privacy.ContactVersion) bool { return v.IsOwn }

// confirmed returns the candidate's entry for the ContactErase command, and may set c.remark.
// isNamed is set for the contact that staff have named.
func (c *candidate) confirmed(tx *store.ReadTx, person *Person, isNamed, onlyFormer bool) *fsmpb.ConfirmedContact {
	out := &fsmpb.ConfirmedContact{Roid: string(c.roid), LastIndex: tx.LastVersionOf(c.roid).Index}
	others := 0
	for i, v := range slices.Backward(c.versions) {
		n := uint32(len(c.versions) - i)
		switch {
		case v.IsOwn:
			out.Versions = append(out.Versions, n)
		case c.isKept && person.Compare(v.Contact).MayBeSame():
			out.Spared = append(out.Spared, n)
		case v.Contact.HasValuesIn(registry.AllFields):
			others++
		}
	}
	out.IsWhole = len(out.GetVersions()) > 0 && others == 0 && (c.isComplete || c.isChosen)
	switch {
	case !isNamed || c.isChosen:
	case onlyFormer && others > 0: // the other versions are erased too, whoever they describe
		out.IsWhole, c.remark = true, fmt.Sprintf("this includes versions that may be another person's, %d of %d", others, len(c.versions))
	case onlyFormer, out.GetIsWhole(), tx.IsErased(c.roid):
		out.IsWhole = true
		c.remark = ""
	default:
		c.remark = "the other versions may be another person's, and stay unless you erase them with --take or --former"
	}
	if !c.isComplete && !out.GetIsWhole() && !c.isKept {
		c.remark = fmt.Sprintf("only the latest %d versions are compared, and the others stay unless you take the whole contact with --take", len(c.versions))
	}
	if out.GetIsWhole() {
		out.Versions = nil
	}
	return out
}
