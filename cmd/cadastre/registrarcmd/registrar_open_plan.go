package registrarcmd

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/argon2id"
	"cadastre/internal/rowfile"
	"cadastre/internal/textfile"
	"cadastre/registry"
)

// opening is a checked row of the table of `registrar open`.
type opening struct {
	id, currency string
	balanceMinor int64
	// command is nil if the registrar was opened before.
	command *fsmpb.Command
}

// openingPlan checks the table against the registry.
type openingPlan struct {
	app          *cli.App
	client       *cli.Client
	file, reason string
	registrars   []*clusterpb.Registrar
	// owners maps a certificate's fingerprint to the id of its registrar. lines maps a registrar's
	// id to its line in the table.
	owners map[string]string
	lines  map[string]int
}

// read returns the rows, and an error that names the problems of all of them.
func (p *openingPlan) read(ctx context.Context) (openings []*opening, err error) {
	text, err := textfile.ReadFile(p.file)
	if err != nil {
		return nil, err
	}
	rows, err := rowfile.NewReader(strings.NewReader(text), []rowfile.Column{
		{Name: "id", Others: []string{"registrar"}}, {Name: "balance", IsAmount: true}, {Name: "certificates", Others: []string{"certificate"}},
		{Name: "password_file", Others: []string{"passwordfile"}}, {Name: "credit_limit", Others: []string{"creditlimit"}, IsAmount: true, IsOptional: true},
	})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", p.file, err)
	}
	if err := p.listRegistrars(ctx); err != nil {
		return nil, err
	}
	var problems []error
	for {
		cells, line, err := rows.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, errors.Join(append(problems, fmt.Errorf("%s: %w", p.file, err))...)
		}
		o, err := p.checkRow(ctx, cells, line)
		if err != nil {
			problems = append(problems, fmt.Errorf("%s:%d: %w", p.file, line, err))
		}
		openings = append(openings, o)
	}
	for _, note := range rows.Notes(p.file) {
		p.app.Printf("%s\n", note)
	}
	if len(openings) == 0 {
		return nil, fmt.Errorf("%s has no rows: write one for each registrar", p.file)
	}
	return openings, errors.Join(problems...)
}

func (p *openingPlan) listRegistrars(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, cli.AdminTimeout)
	defer cancel()
	list, err := p.client.ListRegistrars(ctx, &clusterpb.ListRegistrarsRequest{})
	if err != nil {
		return cli.UserError(err)
	}
	p.registrars = list.GetRegistrars()
	for _, r := range p.registrars {
		for _, c := range r.GetOwnCertificates() {
			p.owners[string(c.GetSha256())] = r.GetId()
		}
	}
	return nil
}

func (p *openingPlan) checkRow(ctx context.Context, cells []string, line int) (*opening, error) {
	id := cells[0]
	balance := cells[1]
	certificates := cells[2]
	passwordFile := cells[3]
	credit := cells[4]
	at := slices.IndexFunc(p.registrars, func(r *clusterpb.Registrar) bool { return r.GetId() == id })
	if at < 0 {
		return nil, fmt.Errorf("there is no registrar %q; see: cadastre registrar list", id)
	}
	if first := p.lines[id]; first != 0 {
		return nil, fmt.Errorf("%s is in line %d too: keep one row", id, first)
	}
	p.lines[id] = line
	r := p.registrars[at]
	update := &fsmpb.RegistrarUpdate{Id: id}
	o := &opening{id: id, currency: r.GetCurrency()}
	var err error
	if o.balanceMinor, err = cli.ParseAmount(balance, o.currency); err != nil {
		return nil, fmt.Errorf("balance: %w", err)
	}
	switch isBooked, err := p.isBooked(ctx, o); {
	case err != nil:
		return nil, err
	case isBooked || (o.balanceMinor == 0 && (r.GetWasOpened() || !isDisabled(r))): // zero leaves no row in the ledger
		p.noteSkipped(r, cells[2:], line)
		return o, nil
	case r.GetWasOpened() && isDisabled(r):
		return nil, fmt.Errorf("%s is disabled, but has a password or was active before: remove the row, or first run: cadastre registrar set %[1]s --state active", id)
	}
	if err := errors.Join(p.addCertificates(r, update, certificates), p.addPassword(r, update, passwordFile)); err != nil {
		return nil, err
	}
	if o.balanceMinor != 0 {
		update.DepositMinor, update.DepositReference = &o.balanceMinor, o.reference()
	}
	if credit != "" {
		minor, err := cli.ParseAmount(credit, o.currency)
		if err != nil {
			return nil, fmt.Errorf("credit_limit: %w", err)
		}
		update.CreditLimitMinor = &minor
	}
	if isDisabled(r) {
		update.State = new(uint32(registry.RegistrarActive))
	}
	o.command = &fsmpb.Command{Reason: p.reason, Body: &fsmpb.Command_RegistrarUpdate{RegistrarUpdate: update}}
	return o, fsm.Lookup(o.command).Validate()
}

// noteSkipped prints which cells are ignored for a registrar that was opened before. cells are the
// cells after the balance.
func (p *openingPlan) noteSkipped(r *clusterpb.Registrar, cells []string, line int) {
	var ignored []string
	for i, column := range []string{"certificates", "password_file", "credit_limit"} {
		if cells[i] != "" {
			ignored = append(ignored, column)
		}
	}
	if len(ignored) > 0 {
		p.app.Printf("%s:%d: %s is not new, so these cells are ignored: %s. Make changes with: cadastre registrar set\n",
			p.file, line, r.GetId(), strings.Join(ignored, ", "))
	}
	if isDisabled(r) {
		p.app.Printf("%s:%d: %s stays disabled.\n", p.file, line, r.GetId())
	}
}

func isDisabled(r *clusterpb.Registrar) bool {
	return registry.RegistrarState(r.GetState()) == registry.RegistrarDisabled
}

// reference returns the payment reference of the opening balance. The registry books each reference
// only once.
func (o *opening) reference() string { return "opening-balance-" + o.id }

// isBooked reports whether an earlier run booked the balance.
func (p *openingPlan) isBooked(ctx context.Context, o *opening) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, cli.AdminTimeout)
	defer cancel()
	statement, err := readStatement(ctx, p.client, &clusterpb.LedgerRequest{RegistrarId: o.id})
	if err != nil {
		return false, err
	}
	amount := registry.FormatAmount(o.balanceMinor, o.currency)
	for _, e := range statement.Entries {
		switch isOpening := strings.EqualFold(e.Reference, o.reference()); {
		case isOpening && e.Amount == amount:
			return true, nil
		case isOpening:
			return false, fmt.Errorf("%s was opened with %s, not %s: remove the row, and book the difference with: cadastre registrar set --deposit",
				o.id, e.Amount, amount)
		case e.Kind == "deposit" && e.Amount == amount:
			return false, fmt.Errorf("%s has a payment of %s already, in ledger row %d: write 0, and book what is missing with: cadastre registrar set --deposit",
				o.id, amount, e.Number)
		}
	}
	return false, nil
}

func (p *openingPlan) path(cell string) string {
	if cell = strings.TrimSpace(cell); filepath.IsAbs(cell) {
		return cell
	}
	return filepath.Join(filepath.Dir(p.file), cell)
}

func (p *openingPlan) addPassword(r *clusterpb.Registrar, update *fsmpb.RegistrarUpdate, cell string) error {
	if cell == "" {
		if isDisabled(r) && !r.GetHouse() {
			return fmt.Errorf("%s needs a password: name a file under password_file", r.GetId())
		}
		return nil
	}
	password, err := p.app.ReadPassword(p.path(cell))
	if err != nil {
		return err
	}
	update.PasswordHash = new(argon2id.New(password))
	return nil
}

// addCertificates adds to the update the certificates in the cell that the registrar does not have
// yet, whether the registry issued them or not.
func (p *openingPlan) addCertificates(r *clusterpb.Registrar, update *fsmpb.RegistrarUpdate, cell string) error {
	files := strings.FieldsFunc(cell, func(c rune) bool { return c == '|' })
	if len(files)+len(r.GetCertificateSha256()) == 0 && isDisabled(r) && !r.GetHouse() {
		return fmt.Errorf("%s needs a certificate: name a file under certificates", r.GetId())
	}
	has := func(fingerprint []byte) bool {
		return slices.ContainsFunc(r.GetCertificateSha256(), func(other []byte) bool { return bytes.Equal(other, fingerprint) })
	}
	for _, file := range files {
		own, err := readOwnCertificates([]string{p.path(file)})
		if errors.Is(err, identity.ErrIssuedByRegistry) {
			issued, ends, err := readIssuedCertificates([]string{p.path(file)}, r.GetId())
			if err != nil {
				return err
			}
			if !has(issued[0]) {
				update.AddCertificateSha256 = append(update.AddCertificateSha256, issued...)
				update.IssuedCertificates = append(update.IssuedCertificates, ends...)
			}
			continue
		}
		if err != nil {
			return err
		}
		switch owner := p.owners[string(own[0].GetSha256())]; {
		case owner == r.GetId():
		case owner != "":
			return fmt.Errorf("%s is the certificate of %s: each registrar needs its own", file, owner)
		case time.UnixMilli(own[0].GetExpiresAtMs()).Before(time.Now()):
			return fmt.Errorf("%s has expired: ask %s for its present certificate", file, r.GetId())
		default:
			p.owners[string(own[0].GetSha256())] = r.GetId()
			update.AddOwnCertificates = append(update.AddOwnCertificates, own[0])
		}
	}
	return nil
}
