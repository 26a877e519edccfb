package console

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"slices"
	"strings"

	"cadastre/epp/orders"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/argon2id"
	"cadastre/query/disclose"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// eppPasswordChars is the length of a generated EPP password, which is the most that EPP allows.
const eppPasswordChars = 16

func registrarList(req *request) (*list, error) {
	if !req.isStaff() {
		return nil, req.redirect(pathTo("registrars", string(req.Registrar)))
	}
	create := link{Text: "Add a registrar", URL: "/new/registrar", Main: true}
	l := &list{
		Head: head{Title: "Registrars", Actions: []link{create}}, Filters: []field{{Name: "q", Label: "Name or id"}},
		Columns: []column{
			{Name: "id", Label: "Id"}, {Name: "name", Label: "Name"}, {Name: "state", Label: "State"}, {Name: "domains", Label: "Names", Right: true},
			{Name: "messages", Label: "Messages", Right: true}, {Name: "credit_limit", Label: "Credit", Right: true},
			{Name: "balance", Label: "Balance", Right: true}, {Name: "currency", Label: "Currency"},
		},
		Empty: "No such registrar.", First: create,
	}
	search := " " + strings.ToLower(req.value("q"))
	l.IsFiltered = true
	return l, req.view(func(tx *store.ReadTx) error {
		all := tx.Registrars()
		l.Head.Subtitle = counted(len(all), "registrar has", "registrars have") + " an account."
		for _, r := range all {
			if strings.Contains(strings.ToLower(" "+string(r.ID)+" "+r.Name), search) {
				l.Rows = append(l.Rows, registrarRow(tx, r))
			}
		}
		return nil
	})
}

// shortageOf describes the worst shortage of money among a registrar's accounts. It returns "" if
// no account is short of money.
func shortageOf(tx *store.ReadTx, r *registry.Registrar) (shortage string) {
	if r.House {
		return ""
	}
	for _, a := range r.Accounts() {
		in := ""
		if len(r.OtherAccounts) > 0 {
			in = " in " + a.Currency
		}
		if spendable, _ := tx.Spendable(r, a, money.Amount{}); !spendable.IsPositive() {
			return "out of money" + in
		}
		if _, isLow := tx.LowBalance(r, a); isLow {
			shortage = "balance is low" + in
		}
	}
	return shortage
}

func registrarRow(tx *store.ReadTx, r *registry.Registrar) row {
	balance := tx.Balance(r.ID)
	messages := tx.PollQueue(r.ID).Count
	names := uint64(0)
	for _, tld := range tx.TLDs() {
		names += tx.NamesOf(tld.Name, r.ID)
	}
	state := cell{Text: r.State.String(), Value: r.State.String()}
	switch shortage := shortageOf(tx, r); {
	case r.IsAccessHeld():
		state.Text += ", held after a restore"
		state.Class = "st stop"
	case r.State == registry.RegistrarTesting:
		state.Class, state.URL = "st wait", accountPath(r, "onboarding")
	case r.State != registry.RegistrarActive:
		state.Class = "st stop"
	case r.House:
		state.Text = "active, house registrar"
	case shortage != "":
		state.Text = "active, " + shortage
		state.Class = "st warn"
	}
	return row{Cursor: string(r.ID), Cells: []cell{
		{Text: string(r.ID), URL: accountPath(r), Class: "m"}, {Text: r.Name}, state, {Text: formatCount(names), Value: fmt.Sprint(names)},
		{Text: formatCount(messages), Value: fmt.Sprint(messages)},
		priceCell(money.Of(r.CreditLimit), r.Currency), priceCell(balance, r.Currency), {Text: r.Currency},
	}}
}

// registrarSetting is a field of the form that changes a registrar. name is also the name of the
// command-line flag. have is the current value, and into points to the field of the update command
// that takes the new value: it is a **string or a **uint32.
type registrarSetting struct {
	name, label string
	have, into  any
}

func newRegistrarUpdate() *fsmpb.RegistrarUpdate {
	return &fsmpb.RegistrarUpdate{Public: &fsmpb.RegistrarPublic{}}
}

func registrarSettings(r *registry.Registrar, u *fsmpb.RegistrarUpdate) []registrarSetting {
	have := &r.Public
	public := u.GetPublic()
	return []registrarSetting{
		{"name", "Name", r.Name, &u.Name}, {"email", "E-mail", r.Email, &u.Email}, {"url", "Web address", r.URL, &u.Url},
		{"iana-id", "IANA id (0: none)", r.IANAID, &u.IanaId},
		{"street", "Street", strings.Join(have.Street, "\n"), &public.Street}, {"city", "City", have.City, &public.City},
		{"state-province", "State or province", have.StateProvince, &public.StateProvince}, {"postal-code", "Postal code", have.PostalCode, &public.PostalCode},
		{"country", "Country", have.CountryCode, &public.CountryCode}, {"phone", "Phone", have.Phone, &public.Phone}, {"fax", "Fax", have.Fax, &public.Fax},
		{"abuse-email", "E-mail for abuse", have.AbuseEmail, &public.AbuseEmail}, {"abuse-phone", "Phone for abuse", have.AbusePhone, &public.AbusePhone},
		{"rdap-url", "RDAP base URL", have.RDAPBaseURL, &public.RdapBaseUrl}, {"whois-server", "WHOIS server", have.WHOISServer, &public.WhoisServer},
		{"query-rate", "Most queries a second (0: the node's limit)", r.QueryRate, &u.QueryRate},
		{"transform-rate", "Most changes a second (0: the node's limit)", r.TransformRate, &u.TransformRate},
		{"change-limit", "Changes an hour before further ones wait for staff (0: no limit)", r.ChangeLimit, &u.ChangeLimit},
	}
}

// registrarSettingKinds are the kinds of the settings that are neither a line of text nor a number.
var registrarSettingKinds = map[string]fieldKind{
	"street": fieldLines, "country": fieldCountry, "email": fieldEmail, "abuse-email": fieldEmail, "phone": fieldPhone, "fax": fieldPhone,
	"abuse-phone": fieldPhone,
}

// accreditable returns form options for all TLDs and for those TLDs that leave the data model to
// the registrar (thin). It also returns the currency of each TLD.
func (req *request) accreditable() (all, thin []option, currencies map[string]string, err error) {
	err = req.view(func(tx *store.ReadTx) error {
		for _, tld := range tx.TLDs() {
			all = append(all, option{Value: string(tld.Name)})
			if tld.Policy.DataModel == registry.DataModelPerRegistrar {
				thin = append(thin, option{Value: string(tld.Name)})
			}
		}
		currencies = core.TLDCurrencies(tx)
		return nil
	})
	return all, thin, currencies, err
}

func registrarChange(req *request, r *registry.Registrar) (*change, error) {
	tlds, thin, _, err := req.accreditable()
	fields := []field{
		{Name: "state", Label: "State", Kind: fieldSelect, Value: r.State.String(), Options: []option{
			{"active", "Active"}, {"testing", "Testing: uses only its test registry"},
			{"suspended", "Suspended: only reads, and answers transfer requests"}, {"disabled", "Disabled: cannot log in"},
		}},
		{Name: "tld", Label: "Accredited for", Kind: fieldTicks, Options: tlds, Values: asTexts(r.TLDs)},
		{Name: "thin-tld", Label: "Without contacts in", Kind: fieldTicks, Options: thin, Values: asTexts(r.ThinTLDs)},
	}
	if len(thin) == 0 {
		fields[2].Kind = fieldHidden
	}
	for _, s := range registrarSettings(r, newRegistrarUpdate()) {
		f := field{Name: s.name, Label: s.label, Value: fmt.Sprint(s.have), Kind: registrarSettingKinds[s.name], CountryField: "country"}
		if _, isNumber := s.into.(**uint32); isNumber {
			f.Kind = fieldNumber
		}
		fields = append(fields, f)
	}
	return &change{
		Head:   accountHead(r, "Change the registrar", "Name, addresses and phones are public in RDAP and WHOIS."),
		Fields: fields, Back: accountPath(r), Subject: r.ROID,
		Plan: func() (*plan, error) { return req.planRegistrarChange(r) },
	}, err
}

func (req *request) planRegistrarChange(r *registry.Registrar) (*plan, error) {
	u := newRegistrarUpdate()
	var rows []difference
	var flags []string
	for _, state := range []registry.RegistrarState{registry.RegistrarActive, registry.RegistrarTesting, registry.RegistrarSuspended, registry.RegistrarDisabled} {
		if state != r.State && state.String() == req.value("state") {
			if u.Disable = state == registry.RegistrarDisabled; !u.Disable {
				u.State = new(uint32(state))
			}
			rows, flags = append(rows, difference{Subject: "State", Before: r.State.String(), After: state.String()}), append(flags, "--state", state.String())
		}
	}
	compare := func(name, label string, have []string) (added, removed []string) {
		want := req.values(name)
		if added, removed = orders.Missing(have, want), orders.Missing(want, have); len(added)+len(removed) > 0 {
			rows = append(rows, difference{Subject: label, Before: strings.Join(have, ", "), After: strings.Join(want, ", ")})
			flags = slices.Concat(flags, flagEach("--add-"+name, added), flagEach("--remove-"+name, removed))
		}
		return added, removed
	}
	u.AddTlds, u.RemoveTlds = compare("tld", "Accredited for", asTexts(r.TLDs))
	u.AddThinTlds, u.RemoveThinTlds = compare("thin-tld", "Without contacts in", asTexts(r.ThinTLDs))
	for _, s := range registrarSettings(r, u) {
		have := fmt.Sprint(s.have)
		want := req.value(s.name)
		if have == want {
			continue
		}
		switch into := s.into.(type) {
		case **string:
			*into = &want
		case **uint32:
			if want == "" {
				return nil, invalid(s.name, "Fill in “"+s.label+"”")
			}
			*into = new(req.number32(s.name))
		}
		rows = append(rows, difference{Subject: s.label, Before: have, After: want})
		for line := range strings.SplitSeq(want, "\n") {
			flags = append(flags, "--"+s.name, line)
		}
	}
	if u.GetUrl() != "" && disclose.WebAddress(u.GetUrl()) == "" {
		return nil, invalid("url", "A web address is written as https://www.example.com")
	}
	p := registrarPlan(r, u, "Change the registrar", "The registrar is changed.", rows, flags...)
	p.Dangerous = u.State != nil || u.GetDisable() || len(u.GetRemoveTlds()) > 0
	return p, nil
}

// setsNewPassword makes the plan generate an EPP password, store its hash in *hash, which is a field
// of the command, execute the command and show the password. The command is tried with a stand-in,
// since a real hash takes long to make.
func (req *request) setsNewPassword(p *plan, command *fsmpb.Command, hash *string, next string) {
	*hash = argon2id.Decoy()
	p.Commands = []*fsmpb.Command{command}
	p.Do = func() (*outcome, error) {
		done := &outcome{Message: "Done. Give this EPP password to the registrar", Secret: rand.Text()[:eppPasswordChars], Next: next}
		*hash = argon2id.New(done.Secret)
		_, err := req.execute(command)
		return done, err
	}
}

func registrarPassword(req *request, r *registry.Registrar) (*change, error) {
	return &change{
		Head: accountHead(r, "New EPP password", "The registrar's programs cannot log in until they have it."), Back: accountPath(r, "access"), Subject: r.ROID,
		Plan: func() (*plan, error) {
			update := &fsmpb.RegistrarUpdate{PasswordHash: new("")}
			p := registrarPlan(r, update, "Replace the password", "",
				[]difference{{Subject: "EPP password", Before: "The present one", After: "A random one, shown once"}}, "--password")
			p.Dangerous = true
			req.setsNewPassword(p, p.Commands[0], update.PasswordHash, "")
			return p, nil
		},
	}, nil
}

// newRegistrarKinds returns the options for the kind of a new registrar. Each value except "active"
// is also a flag of "cadastre registrar create".
func (req *request) newRegistrarKinds() (kinds []option, err error) {
	kinds = []option{{"active", "A registrar that is active at once"}}
	err = req.view(func(tx *store.ReadTx) error {
		if tx.FeatureLevel() >= registry.LevelOnboarding {
			kinds = slices.Insert(kinds, 0, option{"testing", "A registrar that is activated after its onboarding"})
		}
		if tx.FeatureLevel() >= registry.LevelHouse && req.house == "" && req.has(registry.FinanceRole) {
			kinds = append(kinds, option{"house", "The registry's own registrar, for which staff register names"})
		}
		return nil
	})
	return kinds, err
}

func registrarCreation(req *request) (*change, error) {
	tlds, _, currencies, errTLDs := req.accreditable()
	kinds, errKinds := req.newRegistrarKinds()
	c := &change{
		Head: head{
			Title: "Add a registrar", Subtitle: "A checklist then leads through its deposit, certificate, first user and technical test.",
			Crumbs: []link{{Text: "Registrars", URL: "/registrars"}},
		},
		Fields: []field{
			{Name: "id", Label: "Id", Hint: "3 to 16 characters. It cannot be changed.", Required: true, Mono: true},
			{Name: "name", Label: "Name", Required: true}, {Name: "email", Label: "E-mail", Kind: fieldEmail},
			{Name: "currency", Label: "Currency", Hint: "Empty for that of its first TLD."}, {Name: "tld", Label: "Accredited for", Kind: fieldTicks, Options: tlds},
			{Name: "kind", Label: "Kind", Kind: fieldSelect, Options: kinds},
		},
		Back: "/registrars",
	}
	c.Plan = func() (*plan, error) {
		kind := slices.IndexFunc(kinds, func(o option) bool { return o.Value == req.value("kind") })
		if kind < 0 {
			return nil, invalid("kind", "Choose one of the kinds")
		}
		currency, err := core.CurrencyOfNewAccount(currencies, req.values("tld"))
		if currency = cmp.Or(strings.ToUpper(req.value("currency")), currency); currency == "" {
			return nil, err
		}
		create := &fsmpb.RegistrarCreate{
			Id: req.value("id"), Name: req.value("name"), Email: req.value("email"), Currency: currency, Tlds: req.values("tld"), Roid: randomROIDPart(),
			Testing: kinds[kind].Value == "testing", House: kinds[kind].Value == "house",
		}
		command, next := &fsmpb.Command{Body: &fsmpb.Command_RegistrarCreate{RegistrarCreate: create}}, pathTo("registrars", create.GetId(), "onboarding")
		p := &plan{Button: "Add " + create.GetName(), Commands: []*fsmpb.Command{command}, Dangerous: create.GetHouse()}
		if create.GetHouse() {
			p.Do = func() (*outcome, error) {
				_, err := req.execute(command)
				return &outcome{Message: "Staff with the role support can now register names, under Orders.", Next: next}, err
			}
		} else {
			req.setsNewPassword(p, command, &create.PasswordHash, next)
		}
		arguments := []string{"registrar", "create", create.GetId()}
		for i, f := range c.Fields[:len(c.Fields)-1] {
			values := req.linesOf(f.Name)
			switch f.Name {
			case "currency":
				values = []string{currency}
			case "tld":
				values = create.GetTlds()
			}
			p.Rows = append(p.Rows, difference{Subject: f.Label, After: strings.Join(values, ", ")})
			if i > 0 {
				arguments = append(arguments, flagEach("--"+f.Name, values)...)
			}
		}
		p.Rows = append(p.Rows, difference{Subject: "Kind", After: kinds[kind].Label})
		if kinds[kind].Value != "active" {
			arguments = append(arguments, "--"+kinds[kind].Value)
		}
		p.Lines = []string{commandLine(arguments...)}
		return p, nil
	}
	return c, cmp.Or(errTLDs, errKinds)
}
