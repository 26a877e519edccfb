package console

import (
	"cmp"
	"slices"
	"strings"

	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/history"
	"cadastre/query/listing"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

func verificationRoutes() []route {
	return []route{
		{Path: "/verification", Access: recordKinds[0].readers(), List: listDeadlines},
		{Path: "/contacts/{name}/export", Access: calls.AccessTo(clusterpb.Admin_ExportContact_FullMethodName), Change: exportContact},
		{Path: "/contacts/{name}/verify", Access: calls.AccessToSend(&fsmpb.ContactVerify{}), Change: checking(verifyContact)},
		{Path: "/contacts/{name}/request-verification", Access: calls.AccessToSend(&fsmpb.ContactVerificationRequest{}), Change: checking(requestVerification)},
		{
			Path: "/contacts/{name}/withdraw-verification", Access: calls.AccessToSend(&fsmpb.ContactVerificationRequest{}),
			Change: checking(withdrawVerification),
		},
	}
}

func checkedFieldLabel(field registry.CheckedField) string {
	return map[registry.CheckedField]string{
		registry.CheckedName: "Name", registry.CheckedAddress: "Address", registry.CheckedEmail: "E-mail", registry.CheckedPhone: "Telephone",
	}[field]
}

func checkedFieldsText(fields []registry.CheckedField) string {
	var labels []string
	for _, field := range fields {
		labels = append(labels, strings.ToLower(checkedFieldLabel(field)))
	}
	return strings.Join(labels, ", ")
}

func checkMethodLabel(method string) string {
	return map[string]string{
		"electronic_id": "Electronic identity", "document": "Document", "register": "Official register", "reachability": "Answer to a message, call or letter",
		"payment": "Payment", "in_person": "In person", "other": "Other",
	}[method]
}

func checkStateText(check registry.ContactCheck) string {
	if check.State == "" || check.State == registry.CheckEnded {
		return "Not verified"
	}
	return keyText(string(check.State))
}

// listDeadlines shows the names whose registrant has to be verified.
func listDeadlines(req *request) (*list, error) {
	return &list{
		Head:  head{Title: "Verification", Subtitle: "These names go on hold, and may be deleted, unless their registrant is verified."},
		Empty: "No " + req.such() + "name waits for a check of its registrant.",
		Filters: []field{
			{Name: "q", Label: "Name begins with"}, {Name: "contact", Label: "Registrant"},
			{Name: "verification", Label: "State", Kind: fieldSelect, Options: []option{{"", "Any"}, {"held", "On hold"}}},
		},
		Columns: []column{
			{Name: "name", Label: "Name"}, {Name: "sponsor", Label: "Registrar"}, {Name: "registrant", Label: "Registrant"}, {Name: "verify", Label: "To verify"},
			{Name: "state", Label: "State"}, {Name: "hold_at", Label: "On hold from"}, {Name: "delete_at", Label: "Deleted on"}, {Label: "Next step"},
		},
		Each: req.eachDeadline, IsByName: true,
	}, nil
}

func (req *request) eachDeadline(after string, yield func(row) bool) error {
	filter, part, err := recordKinds[0].selection(req, func(name string) string {
		if name == "verification" {
			return cmp.Or(req.value(name), "due")
		}
		return req.value(name)
	})
	if err != nil {
		return err
	}
	part.After = after
	return req.view(func(tx *store.ReadTx) error {
		stoppedAt, err := filter.EachIn(req.ctx, tx, part, func(found *listing.Row) bool {
			d := found.Domain
			state := cell{Text: "Requested", Value: "requested", Class: "st wait"}
			if d.Verification.IsHeld {
				state = cell{Text: "On hold", Value: "held", Class: "st stop nw"}
			}
			return yield(row{Cursor: found.Place, Cells: []cell{
				objectCell(registry.KindDomain, string(d.Name)), {Text: sponsorName(tx, d.Sponsor), Value: string(d.Sponsor)}, {Text: string(d.Registrant), Class: "m"},
				{Text: checkedFieldsText(d.Verification.Fields), Value: strings.Join(asTexts(d.Verification.Fields), " ")},
				state, req.zone.minuteCell(d.Verification.HoldAt), req.zone.minuteCell(d.Verification.DeleteAt), linkCell(req.reportingLink(tx, d)),
			}})
		})
		if err != nil || stoppedAt == "" {
			return err
		}
		return &scanStop{Cursor: stoppedAt, Message: "Read " + formatCount(maxScannedRows) + " names."}
	})
}

// reportingLink returns a link to the form in which the viewer reports a check of a domain's
// registrant. If the viewer cannot use that form, it returns a text that says what can be done
// instead.
func (req *request) reportingLink(tx *store.ReadTx, d *registry.Domain) link {
	contact, found := tx.Contact(d.Registrant)
	if !found || d.Verification == nil {
		return link{}
	}
	address := pathTo("contacts", string(contact.ID), "verify") + "?"
	if !req.isStaff() {
		address = withQuery("/do/contact/verify", "name", string(contact.ID)) + "&"
	}
	address += "fields=" + strings.Join(asTexts(d.Verification.Fields), "&fields=")
	switch {
	case !req.seesRegistrar(contact.Sponsor):
		return link{Text: "Give the name a registrant of your own, and report its check"}
	case !req.may(address):
		return link{Text: "Its registrar or the support role can report a check"}
	default:
		return link{Text: "Report a check", URL: address}
	}
}

// deadlineAttributes returns the attribute of a domain's page that says which data of the
// registrant must be verified, and by when.
func (p *recordPage) deadlineAttributes() []recordAttribute {
	d := p.r.Domain
	if d.Verification == nil {
		address := pathTo("contacts", string(d.Registrant), "request-verification")
		if !p.isPresent || d.Registrant == "" || !p.v.may(address) {
			return nil
		}
		return []recordAttribute{{Label: verificationLabel, Value: phrase{{Text: "Nothing is due. "}, {Text: "Request it", URL: address}}}}
	}
	text := "The registrant's " + checkedFieldsText(d.Verification.Fields) + " must be verified by " + p.v.zone.minute(d.Verification.HoldAt) + ". "
	if d.Verification.HoldAt.IsZero() {
		text = "The registrant's " + checkedFieldsText(d.Verification.Fields) + " must be verified. No date is set. "
	}
	if d.Verification.IsHeld {
		text = "On hold until the registrant's " + checkedFieldsText(d.Verification.Fields) + " are verified. "
	}
	value := phrase{{Text: text}}
	if p.isPresent {
		value = append(value, p.v.reportingLink(p.tx, d))
	}
	return []recordAttribute{{Label: verificationLabel, Value: value}}
}

func (f *forecast) addDeadline(v *registry.VerificationDeadline) {
	if v == nil || v.DeletionWaits {
		return
	}
	if !v.IsHeld {
		f.add(v.HoldAt, "Goes on hold, unless its registrant is verified.")
	}
	f.add(v.DeleteAt, "Is deleted, unless its registrant is verified or a case or lock protects it.")
}

// addChecks shows on the page of a contact how far each field is verified.
func (p *recordPage) addChecks() {
	c := p.r.Contact()
	checks := table{
		Label: "Checks", Columns: []column{{Label: "Field"}, {Label: "State"}, {Label: "Since"}, {Label: "By"}, {Label: "Method"}, {Label: "Reference"}},
	}
	for _, check := range history.ChecksOf(c, p.look) {
		state := cell{Text: checkStateText(check), Class: "st nw"}
		by := cmp.Or(check.By, "the registry")
		if check.State != registry.CheckVerified {
			state.Class += " warn"
		}
		if !p.v.isStaff() && by != string(p.v.Registrar) {
			by = "another party"
		}
		checks.Rows = append(checks.Rows, row{Cells: []cell{
			{Text: checkedFieldLabel(check.Field)}, state, p.v.zone.minuteCell(check.At),
			{Text: by}, {Text: checkMethodLabel(check.Method)}, {Text: check.Reference, Class: "brk"},
		}})
	}
	section := recordSection{Title: "Verification", Text: phrase{{Text: "Nothing is verified or requested."}}}
	if len(checks.Rows) > 0 {
		section.Tables = []table{checks}
		section.Text = nil
	}
	if p.isPresent {
		links := []link{
			{Text: "Record a check", URL: p.Address + "/verify"}, {Text: "Report a check", URL: p.registrarForm("verify")},
			{Text: "Request verification", URL: p.Address + "/request-verification"},
		}
		if len(core.WithdrawableFields(p.tx, c)) > 0 {
			links = append(links, link{Text: "Withdraw the request", URL: p.Address + "/withdraw-verification"})
			section.Aside = link{Text: "Deadlines of its names", URL: withQuery("/verification", "contact", p.r.Key)}
		}
		section.Links = p.v.allowedOrExplained(links)
	}
	p.Sections = append(p.Sections, section)
}

// checking is like recordKind.changing, for the forms about the verification of a contact. Unlike
// changing, it also lets staff who are limited to some TLDs reach the contacts of the domains in
// those TLDs.
func checking(describe func(*request, *registry.Contact) *change) func(*request) (*change, error) {
	return func(req *request) (*change, error) {
		var contact *registry.Contact
		err := req.view(func(tx *store.ReadTx) error {
			id := registry.ContactID(req.path("name"))
			if isOwn, _ := core.ContactReach(tx, id, req.TLDs); isOwn || req.seesEverything() {
				contact, _ = tx.Contact(id)
			}
			if contact == nil {
				return notFound("There is no such contact among those that you may see")
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
		c := describe(req, contact)
		c.Subject = contact.ROID
		c.Back = "/verification"
		c.Head.Crumbs = []link{{Text: "Verification", URL: c.Back}}
		if req.seesEverything() {
			c.Back = objectAddress(registry.KindContact, string(contact.ID))
			c.Head.Crumbs = []link{{Text: "Contacts", URL: "/contacts"}, {Text: string(contact.ID), URL: c.Back}}
		}
		return c, nil
	}
}

func checkedFieldsField(label string, ticked []registry.CheckedField) field {
	f := field{Name: "fields", Label: label, Kind: fieldTicks, Values: asTexts(ticked)}
	for _, name := range registry.CheckedFields() {
		f.Options = append(f.Options, option{string(name), checkedFieldLabel(name)})
	}
	return f
}

// withoutFailedEmail returns the fields to tick by default. It leaves out the e-mail address if its
// check has failed, so that no form clears that failure unless somebody ticks the field on purpose.
func withoutFailedEmail(c *registry.Contact, fields []registry.CheckedField) []registry.CheckedField {
	return slices.DeleteFunc(slices.Clone(fields), func(f registry.CheckedField) bool {
		return f == registry.CheckedEmail && c.Checks.Of(f).State == registry.CheckFailed
	})
}

// wrongEmailNotes returns a note for the preview if staff have found the contact's e-mail address
// to be wrong. The note says whether a check or a withdrawal of the given fields ends that finding.
func (req *request) wrongEmailNotes(c *registry.Contact, fields []string) (notes []string, err error) {
	err = req.view(func(tx *store.ReadTx) error {
		switch {
		case !core.HasWrongEmail(tx, c):
		case slices.Contains(fields, string(registry.CheckedEmail)):
			notes = []string{"Staff found this e-mail address wrong. That finding ends, and whoever reads its mail gets the contact's data again."}
		default:
			notes = []string{"The finding that the e-mail address is wrong stays."}
		}
		return nil
	})
	return notes, err
}

// checkFormFields returns the fields of the form in which staff or a registrar report a check of a
// contact.
func checkFormFields(c *registry.Contact) []field {
	open, _ := c.Checks.Open()
	methods := []option{{"", "Choose"}}
	for _, method := range registry.CheckMethods() {
		methods = append(methods, option{method, checkMethodLabel(method)})
	}
	return []field{
		checkedFieldsField("What was checked", withoutFailedEmail(c, open)),
		{Name: "result", Label: "Result", Kind: fieldSelect, Options: []option{{"verified", "Verified"}, {"failed", "Failed: the data are wrong"}}},
		{Name: "method", Label: "How", Kind: fieldSelect, Options: methods},
		{Name: "reference", Label: "Reference", Hint: "Where you keep the evidence, such as a file number. The registry does not store the evidence."},
	}
}

func (req *request) tickedFields() ([]registry.CheckedField, error) {
	fields := slices.DeleteFunc(registry.CheckedFields(), func(f registry.CheckedField) bool { return !slices.Contains(req.values("fields"), string(f)) })
	if len(fields) == 0 {
		return nil, invalid("fields", "Tick at least one field")
	}
	return fields, nil
}

// checkReport reads the form that checkFormFields made. It returns the report, and for each checked
// field a preview row that shows the value which was checked.
func (req *request) checkReport(c *registry.Contact, look history.Look) (*fsmpb.CheckReport, []difference, error) {
	fields, err := req.tickedFields()
	if err != nil {
		return nil, nil, err
	}
	report := &fsmpb.CheckReport{Fields: asTexts(fields), Failed: req.value("result") == "failed", Method: req.value("method"), Reference: req.value("reference")}
	if checkMethodLabel(report.GetMethod()) == "" {
		return nil, nil, invalid("method", "Choose how it was checked")
	}
	after := "Verified"
	if report.GetFailed() {
		after = "Failed"
	}
	var rows []difference
	for _, f := range fields {
		subject := checkedFieldLabel(f) + ": " + cmp.Or(history.CheckedValue(c, f, look), "none")
		rows = append(rows, difference{
			Subject: subject, Before: checkStateText(c.Checks.Of(f)), After: after + " (" + strings.ToLower(checkMethodLabel(report.GetMethod())) + ")",
		})
	}
	return report, rows, nil
}

func verifyContact(req *request, c *registry.Contact) *change {
	others, choice, err := req.unconfirmedLike(c)
	return &change{
		Head:   head{Title: "Record a check of " + string(c.ID), Subtitle: "The next step shows the data that you confirm, which is put on record."},
		Fields: append(checkFormFields(c), choice...),
		Plan: func() (*plan, error) {
			if err != nil {
				return nil, err
			}
			return req.planCheck(append([]*registry.Contact{c}, req.chosenAmong(others)...))
		},
	}
}

// planCheck plans one check of all the contacts, which have the same e-mail address.
func (req *request) planCheck(contacts []*registry.Contact) (*plan, error) {
	report, _, err := req.checkReport(contacts[0], history.Look{})
	if err != nil {
		return nil, err
	}
	notes, err := req.wrongEmailNotes(contacts[0], report.GetFields())
	if err != nil {
		return nil, err
	}
	p := &plan{
		Button: "Record the check", Done: "The check is recorded.",
		Notes: append(notes, "Once all that was requested is verified, its names lose their deadline and their hold."),
	}
	arguments := []string{"contact", "verify"}
	for _, c := range contacts {
		look, err := req.openContact(c.ID, registry.ViaStatus)
		if err != nil {
			return nil, err
		}
		_, rows, err := req.checkReport(c, look)
		if err != nil {
			return nil, err
		}
		for _, row := range rows {
			if len(contacts) > 1 {
				row.Subject = string(c.ID) + ", " + row.Subject
			}
			p.Rows = append(p.Rows, row)
		}
		arguments = append(arguments, string(c.ID))
		verify := &fsmpb.ContactVerify{Id: string(c.ID), Check: report}
		p.Commands = append(p.Commands, &fsmpb.Command{Body: &fsmpb.Command_ContactVerify{ContactVerify: verify}})
	}
	arguments = append(arguments, "--fields", strings.Join(report.GetFields(), ","), "--method", report.GetMethod())
	if report.GetReference() != "" {
		arguments = append(arguments, "--reference", report.GetReference())
	}
	isAnyUnconfirmed := slices.ContainsFunc(contacts, func(c *registry.Contact) bool { return c.HasUnconfirmedEmail })
	if isAnyUnconfirmed && slices.Contains(report.GetFields(), string(registry.CheckedEmail)) {
		p.Notes = append(p.Notes, "Another registrar set this e-mail address. Whoever reads its mail can then manage the contact's names on the site.")
	}
	if report.GetFailed() {
		arguments = append(arguments, "--failed")
		p.Notes, err = req.deadlineNotes()
	}
	p.Lines = []string{req.reasoned(arguments...)}
	return p, err
}

// unconfirmedLike returns the other unconfirmed contacts with the holder and the e-mail address of c,
// and the field in which staff choose among them, if there are any.
func (req *request) unconfirmedLike(c *registry.Contact) (others []visible.UnconfirmedContact, choice []field, err error) {
	hasMore := false
	err = req.view(func(tx *store.ReadTx) error {
		others, hasMore = req.visibleIn(tx).UnconfirmedLike(c.ID)
		return nil
	})
	if len(others) == 0 {
		return nil, nil, err
	}
	f := field{
		Name: "also", Label: "Record the same check for", Kind: fieldTicks,
		Hint: "These contacts have the same holder and e-mail address, and are not confirmed. Tick only those whose names are this customer's.",
	}
	if hasMore {
		f.Hint += " There are more, which are listed once these are confirmed."
	}
	for _, other := range others {
		f.Options = append(f.Options, option{string(other.Contact.ID), string(other.Contact.ID) + ": " + other.NamesText()})
	}
	return others, []field{f}, err
}

// chosenAmong returns the contacts that are ticked in the field of unconfirmedLike.
func (req *request) chosenAmong(others []visible.UnconfirmedContact) (chosen []*registry.Contact) {
	for _, other := range others {
		if slices.Contains(req.values("also"), string(other.Contact.ID)) {
			chosen = append(chosen, other.Contact)
		}
	}
	return chosen
}

// deadlineNotes returns notes that say, for each TLD that the viewer may see, when a request for
// verification would put the contact's domains on hold or delete them.
func (req *request) deadlineNotes() (notes []string, err error) {
	err = req.view(func(tx *store.ReadTx) error {
		for _, tld := range tx.TLDs() {
			if !req.seesTLD(tld.Name) {
				continue
			}
			note := "Its names under ." + string(tld.Name) + " go on hold on " + req.zone.day(policy.AddDays(req.now, tld.Policy.VerifyHoldAfterDays.Days()))
			if days := tld.Policy.VerifyDeleteAfterDays; days != 0 {
				note += " and are deleted on " + req.zone.day(policy.AddDays(req.now, days))
			}
			notes = append(notes, note+", unless it is verified.")
		}
		return nil
	})
	return append(notes, "A deadline that is already running keeps its dates.", registrarIsNotified), err
}

func requestVerification(req *request, c *registry.Contact) *change {
	id := string(c.ID)
	return &change{
		Head: head{Title: "Request verification of " + id}, Fields: []field{checkedFieldsField("What is to be checked", c.FilledFields())},
		Plan: func() (*plan, error) {
			fields, err := req.tickedFields()
			if err != nil {
				return nil, err
			}
			request := &fsmpb.ContactVerificationRequest{Id: id, Fields: asTexts(fields)}
			p := &plan{
				Button: "Request verification", Done: "Verification of " + id + " is requested.", Dangerous: true,
				Lines:    []string{req.reasoned("contact", "request-verification", id, "--fields", strings.Join(request.GetFields(), ","))},
				Commands: []*fsmpb.Command{{Body: &fsmpb.Command_ContactVerificationRequest{ContactVerificationRequest: request}}},
			}
			for _, f := range fields {
				p.Rows = append(p.Rows, difference{Subject: checkedFieldLabel(f), Before: checkStateText(c.Checks.Of(f)), After: "Requested"})
			}
			p.Notes, err = req.deadlineNotes()
			return p, err
		},
	}
}

func withdrawVerification(req *request, c *registry.Contact) *change {
	var due, open []registry.CheckedField
	err := req.view(func(tx *store.ReadTx) error {
		due, open = core.DueFields(tx, c), core.WithdrawableFields(tx, c)
		return nil
	})
	withdrawal := &change{Head: head{Title: "Withdraw the request for verification of " + string(c.ID)}}
	if err != nil || len(open) == 0 {
		withdrawal.Plan = func() (*plan, error) { return &plan{Notes: []string{"Nothing is requested."}}, err }
		return withdrawal
	}
	choice := checkedFieldsField("What is withdrawn", withoutFailedEmail(c, open))
	choice.Options = nil
	for _, f := range open {
		choice.Options = append(choice.Options, option{string(f), checkedFieldLabel(f)})
	}
	withdrawal.Fields, withdrawal.Plan = []field{choice}, func() (*plan, error) { return req.planWithdrawal(c, due) }
	return withdrawal
}

func (req *request) planWithdrawal(c *registry.Contact, due []registry.CheckedField) (*plan, error) {
	fields, err := req.tickedFields()
	if err != nil {
		return nil, err
	}
	request := &fsmpb.ContactVerificationRequest{Id: string(c.ID), Fields: asTexts(fields), Withdraw: true}
	p := &plan{
		Button: "Withdraw the request", Done: "The request is withdrawn.",
		Lines:    []string{req.reasoned("contact", "request-verification", request.GetId(), "--withdraw", "--fields", strings.Join(request.GetFields(), ","))},
		Commands: []*fsmpb.Command{{Body: &fsmpb.Command_ContactVerificationRequest{ContactVerificationRequest: request}}},
	}
	for _, f := range due {
		if slices.Contains(fields, f) {
			p.Rows = append(p.Rows, difference{Subject: checkedFieldLabel(f), Before: checkStateText(c.Checks.Of(f)), After: "Not verified"})
		}
	}
	p.Notes, err = req.wrongEmailNotes(c, request.GetFields())
	if len(p.Rows) == len(due) {
		p.Notes = append(p.Notes, "Its names lose their deadline and their hold.")
	}
	if slices.ContainsFunc(c.WrongValues, func(wrong registry.WrongValue) bool { return slices.Contains(fields, wrong.Field) }) {
		p.Notes = append(p.Notes, "The contact may again get the former values that staff found wrong.")
	}
	p.Notes = append(p.Notes, registrarIsNotified)
	return p, err
}
