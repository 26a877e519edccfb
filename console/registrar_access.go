package console

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"net"
	"net/url"
	"strings"

	"cadastre/epp/orders"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/visible"
	"cadastre/registry"
)

func registrarAccess(req *request) error {
	r, err := req.pathRegistrar()
	if err != nil {
		return err
	}
	page := &accountView{Registrar: r, Home: accountPath(r), MayAccess: req.may(accountPath(r, "access", "networks"))}
	if page.Connection, err = req.connectionOf(r, true); err != nil {
		return err
	}
	h := accountHead(r, "Access", page.Connection.Message+". Certificates and networks hold for EPP, not for this console.",
		link{Text: "New EPP password", URL: accountPath(r, "password")})
	return req.render("registrar_access.html", h, &accessView{accountView: page, EPP: req.eppEndpoint()})
}

// accessView is the data for registrar_access.html.
type accessView struct {
	*accountView
	EPP EPPEndpoint
}

// EPPEndpoint is where registrars' programs connect.
type EPPEndpoint struct {
	// Host is empty if the node does not know its name, and Port if the node has no EPP service.
	Host, Port string
	// CA has the certificates of the registry's CAs in PEM. It is nil if the service has a certificate from elsewhere.
	CA []byte
}

// Address returns the host with the port.
func (e EPPEndpoint) Address() string { return net.JoinHostPort(e.Host, e.Port) }

func (req *request) eppEndpoint() (endpoint EPPEndpoint) {
	if req.server.cfg.EPPEndpoint != nil {
		endpoint = req.server.cfg.EPPEndpoint()
	}
	endpoint.Host = cmp.Or(endpoint.Host, (&url.URL{Host: req.r.Host}).Hostname())
	return endpoint
}

func downloadCA(req *request) error {
	if _, err := req.pathRegistrar(); err != nil {
		return err
	}
	ca := req.eppEndpoint().CA
	if ca == nil {
		return notFound("The certificate of the EPP service is not from the registry's own CA")
	}
	_, err := req.download("ca.crt", "application/x-pem-file").Write(ca)
	return err
}

// registrarPlan returns the plan for one update of a registrar. flags are the equivalent flags of
// "cadastre registrar set".
func registrarPlan(r *registry.Registrar, update *fsmpb.RegistrarUpdate, button, done string, rows []difference, flags ...string) *plan {
	if len(rows) == 0 {
		return &plan{Notes: []string{"Nothing would change."}, NoReason: true}
	}
	update.Id = string(r.ID)
	return &plan{
		Button: button, Done: done, Rows: rows, Lines: []string{commandLine(append([]string{"registrar", "set", update.GetId()}, flags...)...)},
		Commands: []*fsmpb.Command{{Body: &fsmpb.Command_RegistrarUpdate{RegistrarUpdate: update}}},
	}
}

func pinCertificate(req *request, r *registry.Registrar) (*change, error) {
	c := &change{
		Head: accountHead(r, "Pin a certificate",
			"It can come from a public CA, be self-signed, or be issued by the registry. Pin it before your programs use it, and remove the old one afterwards."),
		Fields: []field{{Name: "certificate", Label: "Certificate", Hint: "PEM, without its key.", Kind: fieldFile, Required: true}},
		Back:   accountPath(r, "access"), Subject: r.ROID, Plan: func() (*plan, error) { return req.planPin(r) },
	}
	if r.State == registry.RegistrarTesting {
		c.Back = accountPath(r, "onboarding")
	}
	return c, nil
}

func (req *request) planPin(r *registry.Registrar) (*plan, error) {
	cert, isOwn, err := req.server.cfg.EPPService.Certificate(r.ID, req.file("certificate"))
	if err != nil {
		return nil, invalid("certificate", err.Error())
	}
	isFirst := r.HasCertificate(nil)
	if !isFirst && r.HasCertificate(cert.SHA256) {
		return nil, invalid("certificate", "This certificate is pinned already")
	}
	rows := []difference{{Subject: "Certificate, valid until " + req.zone.day(cert.ExpiresAt), After: hex.EncodeToString(cert.SHA256)}}
	update := &fsmpb.RegistrarUpdate{AddCertificateSha256: [][]byte{cert.SHA256}}
	flag := "--add-epp-cert"
	if isOwn {
		rows = append(rows, difference{Subject: "Its subject", After: cert.Subject})
		update = &fsmpb.RegistrarUpdate{AddOwnCertificates: []*fsmpb.PinnedCertificate{core.CertificateToProto(cert)}}
		flag = "--add-own-cert"
	}
	p := registrarPlan(r, update, "Pin the certificate", "The certificate is pinned.", rows, flag, "FILE")
	if isOwn {
		p.Notes = []string{"The registry did not issue it, so it is accepted for EPP and for nothing else."}
	}
	p.Dangerous = true
	if isFirst && r.State != registry.RegistrarTesting {
		p.Rows = append(p.Rows, difference{Subject: "All other certificates", Before: "Admitted", After: "Refused"})
		p.Warnings = []string{"None is pinned so far. Pin the one that your programs use now first, or their sessions end."}
	}
	return p, req.readVisible(func(v *visible.View) error {
		if !isOwn && v.KeepsReminders() {
			update.IssuedCertificates = []*fsmpb.PinnedCertificate{core.CertificateToProto(cert)}
		}
		return nil
	})
}

func unpinCertificate(req *request, r *registry.Registrar) (*change, error) {
	return &change{
		Head:   accountHead(r, "Remove a certificate", "Sessions that were opened with it end at their next command."),
		Fields: []field{{Name: "sha256", Kind: fieldHidden}}, Back: accountPath(r, "access"), Subject: r.ROID,
		Plan: func() (*plan, error) {
			text := req.value("sha256")
			sum, err := hex.DecodeString(text)
			if err != nil || len(r.CertificateSHA256) == 0 || !r.HasCertificate(sum) {
				return nil, notFound("No such certificate is pinned")
			}
			update := &fsmpb.RegistrarUpdate{RemoveCertificateSha256: [][]byte{sum}}
			p := registrarPlan(r, update, "Remove the certificate", "The certificate is removed.",
				[]difference{{Subject: "Certificate", Before: text}}, "--remove-epp-cert", text)
			p.Dangerous = true
			if len(r.CertificateSHA256) == 1 {
				p.Warnings = []string{"It is the last one: no program can log in until another is pinned."}
			}
			return p, nil
		},
	}, nil
}

func networkTexts(r *registry.Registrar) []string { return asTexts(r.Sources) }

// anyNetwork stands in the place of the networks of a registrar that may log in from every address.
const anyNetwork = "anywhere"

func registrarNetworks(req *request, r *registry.Registrar) (*change, error) {
	have := networkTexts(r)
	return &change{
		Head: accountHead(r, "Change networks", "Programs may log in from these only. Sessions from elsewhere end at their next command."),
		Fields: []field{{
			Name: "networks", Label: "Networks", Hint: "Such as 192.0.2.0/24 2001:db8::/48. To admit every address, write: anywhere", Value: strings.Join(have, " "), Mono: true,
		}},
		Back: accountPath(r, "access"), Subject: r.ROID,
		Plan: func() (*plan, error) {
			want := splitWords(req.value("networks"))
			isAnywhere := len(want) == 1 && strings.EqualFold(want[0], anyNetwork)
			if isAnywhere {
				want = nil
			} else if len(want) == 0 && len(have) > 0 {
				return nil, invalid("networks", "Give a network, or write “anywhere” to admit every address")
			}
			for i, text := range want {
				network, err := core.ParseSource(text)
				if err != nil {
					return nil, invalid("networks", req.explain(err))
				}
				want[i] = network.String()
			}
			update := &fsmpb.RegistrarUpdate{AddSources: orders.Missing(have, want), RemoveSources: orders.Missing(want, have)}
			flags := append(flagEach("--source", update.AddSources), flagEach("--remove-source", update.RemoveSources)...)
			if isAnywhere && len(have) > 0 {
				update, flags = &fsmpb.RegistrarUpdate{FromAnywhere: true}, []string{"--anywhere"}
			}
			var rows []difference
			if len(flags) > 0 {
				rows = []difference{{Subject: "Logins from", Before: cmp.Or(strings.Join(have, ", "), "Anywhere"), After: cmp.Or(strings.Join(want, ", "), "Anywhere")}}
			}
			p := registrarPlan(r, update, "Change the networks", "The networks are changed.", rows, flags...)
			p.Dangerous = true
			return p, nil
		},
	}, nil
}

// splitWords splits a field at white space and commas.
func splitWords(text string) []string { return strings.Fields(strings.ReplaceAll(text, ",", " ")) }

// splitLines returns the lines of a field that are not empty.
func splitLines(text string) (lines []string) {
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line != "" {
			lines = append(lines, line)
		}
	}
	return lines
}

func asTexts[T any](values []T) (texts []string) {
	for _, value := range values {
		texts = append(texts, fmt.Sprint(value))
	}
	return texts
}

// flagEach repeats a flag for each value that is not empty.
func flagEach(flag string, values []string) (arguments []string) {
	for _, value := range values {
		if value != "" {
			arguments = append(arguments, flag, value)
		}
	}
	return arguments
}
