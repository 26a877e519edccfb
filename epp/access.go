package epp

import (
	"fmt"
	"slices"
	"strings"

	"cadastre/epp/eppxml"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// standing is what each command of a registrar starts from.
type standing struct {
	Registrar *registry.Registrar // nil if there is none
	Queue     registry.PollQueue
	// TLDs are all TLDs, by name.
	TLDs         []*registry.TLD
	FeatureLevel uint32
	// Index is the place of the log at which this was read.
	Index uint64
}

// tldOf returns the TLD that the name lies below.
func (s *standing) tldOf(name registry.DomainName) (*registry.TLD, bool) {
	for parent := name.Parent(); parent != ""; parent = parent.Parent() {
		at, found := slices.BinarySearchFunc(s.TLDs, parent, func(tld *registry.TLD, name registry.DomainName) int {
			return strings.Compare(string(tld.Name), string(name))
		})
		if found {
			return s.TLDs[at], true
		}
	}
	return nil, false
}

// readStanding reads how a registrar stands as this node has it.
func (s *Server) readStanding(id registry.RegistrarID) (*standing, error) {
	var now standing
	err := s.cfg.Viewer.View(func(tx *store.ReadTx) error {
		now.Queue, now.TLDs, now.FeatureLevel = tx.PollQueue(id), tx.TLDs(), tx.FeatureLevel()
		now.Index, _ = tx.Applied()
		now.Registrar, _ = tx.Registrar(id)
		return nil
	})
	return &now, err
}

// denial says why the registrar's record does not admit the client of this session, "" if it
// does. The password is not looked at.
func (s *session) denial(registrar *registry.Registrar) string {
	switch {
	case registrar == nil:
		return "there is no such registrar"
	case registrar.State == registry.RegistrarDisabled:
		return "the registrar is disabled"
	case registrar.State == registry.RegistrarTesting:
		return "the registrar is not activated yet and may use only its test registry"
	case s.person != nil && (s.person.Staff != "" || s.person.Contact != "") && !registrar.House:
		return "only the house registrar takes orders from staff and registrants"
	case registrar.IsAccessHeld() && (s.person == nil || (s.person.Staff == "" && s.person.Contact == "")):
		return registry.AccessHeldText
	case s.person != nil: // certificates and networks are those of its software
		return ""
	case s.certRegistrar != string(registrar.ID):
		return "the client certificate belongs to another registrar"
	case !s.isPinned(registrar):
		return "the client certificate is not one of the registrar's"
	case !registrar.Admits(s.source):
		return "the address of the client is not one of the registrar's"
	default:
		return ""
	}
}

// isPinned says whether the registrar may use the certificate presented.
func (s *session) isPinned(registrar *registry.Registrar) bool {
	return registrar.HasCertificate(s.fingerprint)
}

// recheck looks anew at what let the client in, before each command: a registrar that was
// disabled, a certificate or network that was taken away ends sessions that are open. It
// goes by what this node has, which is as new as its answers to the public. It returns the
// answer that ends the session, nil if it goes on. It also tells the command how the
// registrar's messages stand, in case it is refused before it looks itself.
func (s *session) recheck(c *call) *commandResult {
	if s.registrar == "" {
		return nil
	}
	now, err := s.server.readStanding(s.registrar)
	if err != nil {
		return c.failure(fmt.Errorf("read the registrar: %w", err))
	}
	s.record, c.queue, c.standing = now.Registrar, now.Queue, now
	reason := s.denial(s.record)
	if reason == "" {
		if reason, err = s.followPassword(now); err != nil {
			return c.failure(fmt.Errorf("read the registrar's history: %w", err))
		}
	}
	if reason != "" {
		c.queue = registry.PollQueue{}
		return c.refused(codeAuthenticationClosing, eppxml.Value{NS: eppxml.NSEPP, Name: "command"}, reason)
	}
	return nil
}

// knownPassword is the hash that the registrar's password had at a place of the log.
type knownPassword struct {
	hash  string
	index uint64
}

// followPassword says why a new password ends the session, "" if it does not. One that a person has set
// is meant to shut somebody out. One that the registrar's software sets at a login leaves its other sessions open.
func (s *session) followPassword(now *standing) (denial string, err error) {
	if s.password.hash == "" {
		return "", nil
	}
	if s.password.hash != now.Registrar.PasswordHash {
		err = s.server.cfg.Viewer.View(func(tx *store.ReadTx) error {
			hash := s.password.hash
			tx.HistoryFrom(now.Registrar.ROID, registry.LogPlace{Index: s.password.index + 1}, func(v *store.Version) bool {
				before := hash
				hash = v.Registrar().PasswordHash
				if hash != before && (fsmpb.ActorKind(v.ActorKind) == fsmpb.ActorKind_ACTOR_KIND_OPERATOR || v.Person != "") {
					denial = "the password has been replaced; log in with the new one"
				}
				return denial == ""
			})
			return nil
		})
	}
	if err == nil && denial == "" {
		s.password = knownPassword{now.Registrar.PasswordHash, now.Index}
	}
	return denial, err
}
