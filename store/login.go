package store

import "cadastre/registry"

const (
	tableLogins       table = 0xcc // handle of a person → sessions and passkeys
	tableRefusedLogin table = 0xcd // number, counted down → refused login
	tableChallengeKey table = 0xce
)

// Logins returns the sessions and passkeys of the person with the handle; there may be none.
func (tx *ReadTx) Logins(handle []byte) *registry.Logins {
	l := &registry.Logins{}
	if value, found := tx.get(tableLogins.key().tail(string(handle))); found {
		readRow("logins", value, l, loginsFields)
	}
	return l
}

// LoginsOf is Logins for a person who is known by name.
func (tx *ReadTx) LoginsOf(registrar registry.RegistrarID, name string) *registry.Logins {
	l := tx.Logins(registry.LoginHandle(registrar, name))
	l.Registrar = registrar
	l.Name = name
	return l
}

// EachLogins calls fn for everybody who has sessions or passkeys.
func (tx *ReadTx) EachLogins(fn func(*registry.Logins)) {
	tx.scan(tableLogins.key(), nil, func(_, value []byte) bool {
		l := &registry.Logins{}
		readRow("logins", value, l, loginsFields)
		fn(l)
		return true
	})
}

// PutLogins writes a person's sessions and passkeys.
func (tx *Tx) PutLogins(l *registry.Logins) {
	k := tableLogins.key().tail(string(registry.LoginHandle(l.Registrar, l.Name)))
	if len(l.Sessions) > 0 || len(l.Passkeys) > 0 || len(l.APITokens) > 0 || l.IsRevoked || l.Invitation != nil {
		tx.set(k, writeRow(l, loginsFields))
	} else if tx.has(k) {
		tx.del(k)
	}
}

// ConsolePerson returns the person, with the roles that they have in the console. The boolean is
// false if they may not use the console. registrar is empty for staff.
func (tx *ReadTx) ConsolePerson(registrar registry.RegistrarID, name string) (*registry.Person, bool) {
	if registrar != "" {
		employer, found := tx.Registrar(registrar)
		if !found || employer.IsShutOut() {
			return nil, false
		}
		return tx.Person(registrar, name)
	}
	if person, found := tx.Person("", name); found {
		return person, name != registry.Others && len(person.Roles) > 0
	}
	person := &registry.Person{Name: name, Roles: registry.StaffRoles()}
	if others, found := tx.Person("", registry.Others); found {
		person.Roles = others.Roles
		person.TLDs = others.TLDs
	}
	return person, name != registry.Others && len(person.Roles) > 0
}

// ChallengeKey returns the key that makes challenges for passkeys unpredictable, and lets every
// node recognise the challenges of the other nodes. Knowing the key does not let anybody log in.
func (tx *ReadTx) ChallengeKey() []byte {
	value, _ := tx.get(tableChallengeKey.key())
	return append([]byte(nil), value...)
}

// PutChallengeKey writes the key that ChallengeKey returns.
func (tx *Tx) PutChallengeKey(value []byte) { tx.set(tableChallengeKey.key(), value) }

// EachRefusedLogin calls fn for the refused logins whose number is less than below, the newest
// first, until fn returns false. If below is 0, all refused logins are visited.
func (tx *ReadTx) EachRefusedLogin(below uint64, fn func(*registry.RefusedLogin) bool) {
	tx.scan(tableRefusedLogin.key(), tableRefusedLogin.key().uint(^(below - 1)), func(_, value []byte) bool {
		r := &registry.RefusedLogin{}
		readRow("refused login", value, r, refusedLoginFields)
		return fn(r)
	})
}

// AddRefusedLogin gives r the next number and stores it. Once there are more than limit refused
// logins, it deletes the oldest.
func (tx *Tx) AddRefusedLogin(r *registry.RefusedLogin, limit uint64) {
	r.Number = 1
	tx.EachRefusedLogin(0, func(last *registry.RefusedLogin) bool {
		r.Number += last.Number
		return false
	})
	tx.set(tableRefusedLogin.key().uint(^r.Number), writeRow(r, refusedLoginFields))
	if r.Number > limit {
		tx.del(tableRefusedLogin.key().uint(^(r.Number - limit)))
	}
}

func loginsFields(f *fields, l *registry.Logins) {
	text(f, 1, &l.Registrar)
	text(f, 2, &l.Name)
	messages(f, 3, &l.Sessions, sessionFields)
	messages(f, 4, &l.Passkeys, passkeyFields)
	f.flag(5, &l.IsRevoked)
	messages(f, 760, &l.APITokens, apiTokenFields)
	optional(f, 950, &l.Invitation, invitationFields)
}

func invitationFields(f *fields, i *registry.Invitation) {
	text(f, 1, &i.Email)
	text(f, 2, &i.NoticeKey)
	f.bytes(3, &i.LinkSHA256)
	f.time(4, &i.ExpiresAt)
	text(f, 5, &i.CreatedBy)
	f.flag(6, &i.IsByStaff)
}

func apiTokenFields(f *fields, t *registry.APIToken) {
	f.bytes(1, &t.SHA256)
	text(f, 2, &t.Label)
	texts(f, 3, &t.Networks)
	f.flag(4, &t.IsReadOnly)
	f.flag(5, &t.IsSuspended)
	text(f, 6, &t.CreatedBy)
	f.time(7, &t.CreatedAt)
	f.time(8, &t.ExpiresAt)
	f.flag(9, &t.IsByStaff)
	f.time(10, &t.UsedAt)
}

func sessionFields(f *fields, s *registry.Session) {
	f.bytes(1, &s.TokenSHA256)
	f.flag(2, &s.IsTicket)
	number(f, 3, &s.Way)
	f.bytes(4, &s.PasskeyID)
	text(f, 5, &s.Address)
	f.time(6, &s.BeganAt)
	f.time(7, &s.UsedAt)
}

func passkeyFields(f *fields, p *registry.Passkey) {
	f.bytes(1, &p.ID)
	f.bytes(2, &p.PublicKey)
	text(f, 3, &p.Label)
	f.flag(4, &p.IsBackupEligible)
	number(f, 5, &p.SignCount)
	f.time(6, &p.AddedAt)
	f.time(7, &p.ChallengedAt)
}

func refusedLoginFields(f *fields, r *registry.RefusedLogin) {
	number(f, 1, &r.Number)
	f.time(2, &r.At)
	number(f, 3, &r.Way)
	number(f, 4, &r.Code)
	text(f, 5, &r.Who)
	text(f, 6, &r.Address)
	text(f, 7, &r.Node)
}
