package console

import (
	"cmp"
	"errors"
	"net/netip"
	"strconv"
	"strings"
	"time"
	"unicode"

	"cadastre/fsm/fsmpb"
	"cadastre/internal/webserver"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// The rate limit for recording one client's refused logins in the state. All clients together
	// get refusalsOfNode times as many. This keeps strangers from filling the log.
	refusalsPerSecond, refusalsAtOnce, refusalsOfNode = 1.0 / 60, 30, 5
	// maxWhoBytes limits the recorded name, which a stranger can choose.
	maxWhoBytes = 200
)

func loginMethodText(method registry.LoginWay) string {
	return map[registry.LoginWay]string{
		registry.LoginByCertificate: "certificate", registry.LoginByTicket: "command line", registry.LoginByOpenID: "OpenID", registry.LoginByPasskey: "passkey",
		registry.LoginByInvitation: "invitation",
	}[method]
}

// recordRefusal records a login that was refused. It ignores a login that failed because the
// cluster or the provider did not answer.
func (req *request) recordRefusal(method registry.LoginWay, open *fsmpb.SessionOpen, cause error) {
	refused, isRefusal := errors.AsType[*registry.Error](cause)
	if !isRefusal || (refused.Code != registry.CodeAuthentication && refused.Code != registry.CodeAuthorization) {
		return
	}
	s, client := req.server, webserver.ClientAddr(req.r.RemoteAddr)
	who := strings.Join(strings.FieldsFunc(open.GetName(), func(r rune) bool { return !unicode.IsPrint(r) }), " ")
	if open.GetRegistrar() != "" {
		who += ", " + open.GetRegistrar()
	}
	who = strings.ToValidUTF8(who[:min(len(who), maxWhoBytes)], "")
	s.cfg.Logger.Warn("login refused", "who", who, "way", loginMethodText(method), "address", client)
	if isAllowed, _ := s.refusalRate.Allow(client, 1, time.Now()); !isAllowed || req.isReadOnly || !req.hasSessions {
		return
	}
	if isAllowed, _ := s.refusalRate.Allow(netip.IPv4Unspecified(), 1.0/refusalsOfNode, time.Now()); !isAllowed {
		return
	}
	// if this fails, the node's log still has the refusal
	_ = s.keepLogins(req.ctx, &fsmpb.Command{Body: &fsmpb.Command_LoginRefuse{LoginRefuse: &fsmpb.LoginRefuse{
		Who: who, Way: uint32(method), Code: uint32(refused.Code), Address: client.String(), Node: s.cfg.NodeID,
	}}})
}

func refusedLogins(req *request) (*list, error) {
	search := strings.ToLower(req.value("q"))
	return &list{
		Head: head{Title: "Refused logins", Subtitle: "The last 10,000 at the console are kept. During a flood, some are only in the nodes' logs."},
		Tabs: req.peopleTabs(), NewestFirst: true, Empty: "No " + req.such() + "login was refused.", Filters: []field{{Name: "q", Label: "Person or address"}},
		Columns: []column{
			{Name: "at", Label: "Time"}, {Name: "who", Label: "Who"}, {Name: "way", Label: "By"},
			{Name: "reason", Label: "Why"}, {Name: "address", Label: "From"}, {Name: "node", Label: "Node"},
		},
		Each: func(after string, yield func(row) bool) error {
			below, _ := strconv.ParseUint(after, 10, 64) // a cursor that is not a number begins at the newest
			return req.view(func(tx *store.ReadTx) error {
				tx.EachRefusedLogin(below, func(r *registry.RefusedLogin) bool {
					matches := strings.HasPrefix(strings.ToLower(r.Who), search) || strings.HasPrefix(r.Address, search)
					return !matches || yield(refusedLoginRow(req.zone, r))
				})
				return nil
			})
		},
	}, nil
}

func refusedLoginRow(tz timeZone, r *registry.RefusedLogin) row {
	why := "Wrong, used before, run out or revoked"
	if r.Code == registry.CodeAuthorization {
		why = "Has no access"
	}
	return row{Cursor: strconv.FormatUint(r.Number, 10), Cells: []cell{
		tz.minuteCell(r.At), {Text: cmp.Or(r.Who, "unknown"), Blank: r.Who == ""},
		{Text: loginMethodText(r.Way)}, {Text: why}, {Text: r.Address, Class: "m"}, {Text: r.Node},
	}}
}
