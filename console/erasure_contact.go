package console

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/fsm/privacy"
	"cadastre/query/person"
	"cadastre/registry"
)

// eraseContact returns the form that erases a person. Once the contact is known, the form offers the
// other contacts that may be the person's, to be ticked.
func eraseContact(req *request) (*change, error) {
	c := &change{
		Head: head{Title: "Erase personal data", Crumbs: erasureCrumbs()}, Back: erasuresPath,
		Fields: []field{
			{Name: "contact", Label: "Contact", Hint: "Its id. It may be deleted already.", Required: true, Mono: true},
			{Name: "what", Label: "What to erase", Kind: fieldSelect, Options: []option{
				{"all", "All personal data, and delete the contact"}, {"former", "Only former values, whoever's they were, and keep the contact"},
			}},
		},
		Plan: func() (p *plan, err error) {
			err = req.readForErasure(func(v erasureView) error {
				p, err = req.previewErasure(v)
				return err
			})
			if refused, isRefusal := errors.AsType[*registry.Error](err); isRefusal {
				return nil, &registry.Error{Code: refused.Code, Field: refused.Field, Reason: erasureWords(refused.Reason)}
			}
			return p, err
		},
	}
	err := req.readForErasure(func(v erasureView) error {
		if named, found := v.FindContact(req.value("contact")); found {
			c.Head.Title = "Erase the personal data of " + string(named.ID)
			if string(named.ROID) == req.value("contact") { // it comes from a link
				c.Fields[0].Kind = fieldHidden
			}
			c.Fields = append(c.Fields, req.erasureChoices(v, named.ROID)...)
		}
		return nil
	})
	c.Fields = append(c.Fields, field{Name: "further", Label: "Further contacts of the person", Hint: "Their ids, with spaces between them.", Mono: true})
	return c, err
}

// offeredVersions matches the end of a remark that tells the command line how to take the versions
// of a contact that may be the person's.
var offeredVersions = regexp.MustCompile(`; if it is theirs, add((?: --take \S+)+)`)

// erasureWords rewrites a remark or a refusal of an erasure, so that it names the form's fields
// instead of the command line's flags.
func erasureWords(text string) string {
	if strings.Contains(text, "name one by its ROID") {
		return "Several contacts have had this id. Search for the person, and begin the erasure there"
	}
	const tick = "tick it under “Also erase”"
	return strings.NewReplacer(
		"; to erase only its former values, use --former", ". Until that has changed, you can erase only its former values",
		"erase them with --take or --former", tick, "take the whole contact with --take", tick, "erase them with --former", "erase all former values",
		"leave it out with --keep, or take it whole with --take", "enter it as a further contact to erase all of it",
		": see cadastre search", "", " or ROID", "",
	).Replace(offeredVersions.ReplaceAllString(text, "; if it is theirs, "+tick))
}

// erasureChoices returns the boxes by which staff correct the suggested erasure of a contact.
func (req *request) erasureChoices(v erasureView, named registry.ROID) (fields []field) {
	take := field{Name: "take", Label: "Also erase", Kind: fieldTicks, Hint: "These may be the person's too. Look at them before you tick them."}
	keep := field{Name: "keep", Label: "Leave out", Kind: fieldTicks, Hint: "These are taken for the person's, and are erased unless you tick them."}
	offer := func(f *field, value string) {
		if label := versionsLabel(v, value); label != "" && !slices.ContainsFunc(f.Options, func(o option) bool { return o.Value == value }) {
			f.Options = append(f.Options, option{value, label})
		}
	}
	for _, value := range req.values("take") { // the search has found these
		offer(&take, value)
	}
	suggested := &person.Erasure{}
	if planned, err := v.suggest(&fsmpb.ContactErase{Id: string(named), Former: req.value("what") == "former"}, nil); err == nil {
		suggested = planned
	}
	for i, c := range suggested.Contacts {
		if i > 0 && c.Extent != privacy.ErasesNone {
			offer(&keep, string(c.ROID))
		}
		if match := offeredVersions.FindStringSubmatch(c.Remark); match != nil {
			offer(&take, strings.TrimSpace(strings.ReplaceAll(match[1], " --take", "")))
		} else if c.Extent == privacy.ErasesNone || c.Extent == privacy.ErasesSome {
			offer(&take, string(c.ROID))
		}
	}
	for _, double := range v.doublesLeft(named, suggested) {
		offer(&take, string(double.ROID))
	}
	return slices.DeleteFunc([]field{take, keep}, func(f field) bool { return len(f.Options) == 0 })
}

// versionsLabel describes a contact, or some of its versions, that is written as for
// person.SuggestErasure. It returns "" if there is no such contact.
func versionsLabel(v erasureView, choice string) string {
	var roid string
	var ranges []string
	for entry := range strings.FieldsSeq(choice) {
		var numbers string
		if roid, numbers, _ = strings.Cut(entry, ":"); numbers != "" {
			ranges = append(ranges, strings.ReplaceAll(numbers, "-", " to "))
		}
	}
	contact, found := v.FindContact(roid)
	if !found {
		return ""
	}
	label := "Contact " + string(contact.ID) + " of " + v.NameOfRegistrar(contact.Sponsor)
	if ranges == nil {
		return label
	}
	return label + ": only version " + strings.Join(ranges, " and ") + " of its history"
}

func (req *request) previewErasure(v erasureView) (*plan, error) {
	erase := &fsmpb.ContactErase{Id: req.value("contact"), Former: req.value("what") == "former", Keep: strings.Fields(strings.Join(req.values("keep"), " "))}
	take := strings.Fields(strings.Join(append(req.values("take"), req.value("further")), " "))
	planned, err := v.suggest(erase, take)
	if errors.Is(err, registry.CodeAssociationForbids) {
		if p := planReplacements(v, erase.GetId()); p != nil {
			return p, nil
		}
	}
	if err != nil {
		return nil, err
	}
	p := req.planErasure(erase, take, planned)
	if count := v.countUnrelatedQuotes(planned); count > 0 {
		p.Warnings = append(p.Warnings,
			counted(int(count), "note, reason or case about another object also loses", "notes, reasons and cases about other objects also lose")+
				" this person's name, address or number. The copy for the person shows them.")
	}
	for _, double := range v.doublesLeft(planned.Contacts[0].ROID, planned) {
		p.Warnings = append(p.Warnings, fmt.Sprintf("The contact %s of %s has the same name and address, and is not erased. "+
			"If it is this person's, tick it under “Also erase”.",
			double.ID, v.NameOfRegistrar(double.Sponsor)))
	}
	return p, addErasedContacts(v, p, planned)
}

// planReplacements says in which names a contact has to be replaced before it can be erased. It
// returns nil if no name uses the contact.
func planReplacements(v erasureView, contact string) *plan {
	ref, _ := v.FindContact(contact) // the refusal was about this contact
	id := ref.ID
	p := &plan{Warnings: []string{"Nothing can be erased yet, except former values. Replace the contact in its names first, and then come back."}}
	for _, d := range v.UsersOfContact(id, maxUsersListed) {
		p.Notes = append(p.Notes, string(d.Name)+" uses the contact as "+rolesOfContact(d, id)+".")
		p.Links = append(p.Links, link{Text: "Replace it in " + string(d.Name), URL: pathTo("domains", string(d.Name), "set")})
	}
	if len(p.Links) == 0 {
		return nil
	}
	p.Links = append(p.Links, link{Text: "All its names, as a list", URL: withQuery("/domains", "contact", string(id))})
	return p
}

func (req *request) planErasure(erase *fsmpb.ContactErase, take []string, planned *person.Erasure) *plan {
	var flags []string
	if erase.GetFormer() {
		flags = []string{"--former"}
	}
	for _, kept := range erase.GetKeep() {
		flags = append(flags, "--keep="+kept)
	}
	for _, taken := range take {
		flags = append(flags, "--take="+taken)
	}
	var roids []string
	for _, c := range planned.Contacts {
		roids = append(roids, string(c.ROID))
	}
	return &plan{
		Button: "Erase for good", Done: "The erasure has begun. The data leaves the files of all nodes within a week.", Dangerous: true,
		Identity: strings.Join(roids, " "), // an id can pass to somebody else
		Warnings: []string{"Nobody can undo this, not even by restoring a backup."},
		Notes: []string{"The values are also removed from the notes, reasons, reports and messages that quote them. Who changed what and when remains.",
			"Open cases, issued invoices and waiting bank payments keep their texts, and the list of erasures names them. Closing a case erases its texts.",
			"The registrar of a contact that is deleted gets a message, without your name and reason."},
		Lines:    []string{req.lineAbout([]string{"contact", "erase"}, flags, planned.Command.GetId())},
		Commands: []*fsmpb.Command{{Body: &fsmpb.Command_ContactErase{ContactErase: planned.Command}}},
	}
}

// addErasedContacts adds a row for each contact whose data is erased, and a warning if the person
// has money left.
func addErasedContacts(v erasureView, p *plan, planned *person.Erasure) error {
	for _, c := range planned.Contacts {
		who, err := v.WhoIsErased(&c)
		if err != nil {
			return err
		}
		change := difference{Subject: "Contact " + string(c.ID), Before: "Deleted, with its history", After: "Erased: " + erasureWords(c.Summary())}
		if c.IsDeleted || c.Stays {
			change.Before = "Held by " + v.NameOfRegistrar(c.Sponsor)
		}
		change.Before = strings.TrimSpace(who + "\n" + change.Before)
		p.Rows = append(p.Rows, change)
		if warning := v.MoneyOfErased(&c); warning != "" && !slices.Contains(p.Warnings, warning) {
			p.Warnings = append(p.Warnings, p.asMessages(warning)...)
		}
	}
	return nil
}
