package api

import (
	"context"
	"net/netip"
	"strings"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/internal/webserver"
	"cadastre/registry"
	"cadastre/store"
)

func callerRoutes() []route {
	everybody := access{Staff: registry.ViewerRole, Scoped: true, Registrar: registry.RegistrarRoles()}
	return []route{handle("GET /v1/me", "getCaller", "Show who is calling, and with which roles", everybody, getCaller)}
}

// Caller is the person behind a request.
type Caller struct {
	Name      string   `json:"name"`
	Registrar string   `json:"registrar,omitempty" doc:"Staff have none."`
	Roles     []string `json:"roles"`
	TLDs      []string `json:"tlds" doc:"The TLDs to which the roles are limited. The list is empty if they are not."`
	Token     string   `json:"token_id,omitempty" doc:"The id of the token, unless a certificate was used."`
	ExpiresAt string   `json:"token_expires_at,omitempty" format:"date-time"`
	ReadOnly  bool     `json:"read_only"`
}

func getCaller(c *call, _ *struct{}) (*Caller, error) {
	out := &Caller{Name: c.person.Name, Registrar: string(c.person.Registrar), Roles: texts(c.person.Roles), TLDs: texts(c.person.TLDs)}
	if c.token != nil {
		out.Token, out.ExpiresAt, out.ReadOnly = c.token.ID(), timeText(c.token.ExpiresAt), c.token.IsReadOnly
	}
	return out, nil
}

// authenticate finds out who the caller is. It first waits until the node's state has all that was
// acknowledged anywhere, so that a revocation takes effect at once on every node. That wait
// involves the leader, so callers without valid credentials are rate-limited before it.
func (c *call) authenticate() error {
	if c.identify() != nil {
		if err := c.server.limits.admitStranger(c.r); err != nil {
			return err
		}
	}
	if c.r.Header.Get("Authorization") != "" || len(c.r.TLS.PeerCertificates) > 0 {
		ctx, cancel := context.WithTimeout(c.ctx, leaderTimeout)
		defer cancel()
		if c.server.cfg.Cluster.CatchUp(ctx) != nil {
			return refuse(registry.CodeUnavailable, "", "", "this node cannot reach a leader, and has done nothing; try again, or ask another node")
		}
	}
	return c.identify()
}

// identify sets c.person from the bearer token if the request has one, and otherwise from the
// client certificate.
func (c *call) identify() error {
	var holder *fsmpb.SessionOpen
	header := c.r.Header.Get("Authorization")
	if header == "" {
		if len(c.r.TLS.PeerCertificates) == 0 {
			return unauthenticated(`send a token as "Authorization: Bearer TOKEN", or a client certificate; see: cadastre api token create`)
		}
		var err error
		if holder, err = c.server.cfg.Cluster.Identify(c.ctx, c.r.TLS.PeerCertificates[0]); err != nil {
			return unauthenticated(problemOf(err).Detail)
		}
	}
	return c.view(func(tx *store.ReadTx) (err error) {
		if tx.FeatureLevel() < registry.LevelAPI {
			return refuse(registry.CodeFeatureLevel, "", "", "the API needs feature level 6; see: cadastre cluster raise-level")
		}
		owner := &registry.Logins{Registrar: registry.RegistrarID(holder.GetRegistrar()), Name: holder.GetName()}
		if holder == nil {
			if owner, c.token, err = findToken(tx, header, webserver.ClientAddr(c.r.RemoteAddr)); err != nil {
				return err
			}
		}
		var found bool
		if c.person, found = tx.ConsolePerson(owner.Registrar, owner.Name); !found {
			return unauthenticated("the registrar is disabled, or waits for the registry's staff to admit it after a restore")
		}
		return nil
	})
}

func findToken(tx *store.ReadTx, header string, client netip.Addr) (*registry.Logins, *registry.APIToken, error) {
	scheme, text, _ := strings.Cut(header, " ")
	handle, sum, isToken := registry.ParseAPIToken(strings.TrimSpace(text))
	if !strings.EqualFold(scheme, "Bearer") || !isToken {
		return nil, nil, unauthenticated(`want "Authorization: Bearer TOKEN", with a token from: cadastre api token create`)
	}
	owner := tx.Logins(handle)
	switch token := owner.APIToken(sum); {
	case token == nil:
		return nil, nil, unauthenticated("the token is unknown: it was revoked, has ended, or still waits for a second person")
	case !time.Now().Before(token.ExpiresAt):
		return nil, nil, unauthenticated("the token expired at " + timeText(token.ExpiresAt))
	case token.IsSuspended:
		return nil, nil, unauthenticated("the registry was restored from a backup, and its operator has not yet confirmed the tokens; see: cadastre api token resume")
	case !token.Admits(client):
		return nil, nil, unauthenticated("the token may not be used from " + client.String())
	default:
		return owner, token, nil
	}
}

func unauthenticated(reason string) error { return refuse(registry.CodeAuthentication, "", "", reason) }

// authorize refuses a route that is not for the caller, and another registrar's resources.
func (c *call) authorize() error {
	if err := checkAccess(c.route.access, c.person); err != nil {
		return err
	}
	if c.route.isWrite() && c.token != nil && c.token.IsReadOnly {
		return forbidden("the token is read-only")
	}
	if id := c.r.PathValue("id"); !c.isStaff() && strings.HasPrefix(c.route.path, "/v1/registrars/{id}") && id != string(c.person.Registrar) {
		return forbidden("you may see only the data of " + string(c.person.Registrar))
	}
	return c.findRegistrar()
}
