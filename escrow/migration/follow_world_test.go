package migration_test

import (
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"cadastre/escrow/migration"
	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/check"
	"cadastre/query/followed"
	"cadastre/query/history"
	"cadastre/registry"
	"cadastre/store"
)

func (w *world) List(_ context.Context, request *followed.Request) (page *followed.Page, err error) {
	w.View(func(tx *store.ReadTx) { page, err = followed.Read(tx, request) })
	return page, err
}

func (w *world) Record(_ context.Context, run *fsmpb.ImportRun) error {
	c := command("operator", "import_run", "")
	c.Body = &fsmpb.Command_ImportRun{ImportRun: run}
	return fsm.ResultError(w.Apply(c)[0])
}

func (w *world) Confirm(question string) error {
	if w.saysYes {
		return nil
	}
	return errors.New(question)
}

func newFollower(t testing.TB, now time.Time) *world {
	w := newWorld(t, now)
	w.do("operator", "import_follow", `"tld": "example"`)
	return w
}

func (w *world) finish() error {
	var run uint64
	w.View(func(tx *store.ReadTx) { run = must(core.MirrorTLD(tx, "example")).Following.Run })
	return fsm.ResultError(w.Apply(command("operator", "import_finish", `"tld": "example", "run": %d`, run))[0])
}

func (w *world) wantRefusal(text, actor, verb, fields string, args ...any) {
	w.T.Helper()
	wantAll(w.T, fmt.Sprint(verb, ": ", fsm.ResultError(w.Apply(command(actor, verb, fields, args...))[0])), text)
}

func (w *world) wantSound() {
	w.T.Helper()
	w.View(func(tx *store.ReadTx) {
		if err := check.Run(w.T.Context(), tx, check.Options{}, func(p check.Problem) { w.T.Errorf("%+v", p) }); err != nil {
			w.T.Error(err)
		}
	})
}

// wantQuiet checks that no registrar has been told anything, and returns the length of the ledger.
func (w *world) wantQuiet() (rows uint64) {
	w.T.Helper()
	w.View(func(tx *store.ReadTx) {
		for _, r := range tx.Registrars() {
			want(w.T, "0", tx.PollQueue(r.ID).Count)
		}
		rows = tx.LedgerLength()
	})
	return rows
}

// export is a table while it is written.
type export struct {
	rows [][]string
}

func newExport(headings string) *export {
	return &export{rows: [][]string{strings.Fields(headings + " roid sponsor creator created_at updater updated_at transferred_at statuses")}}
}

// add takes the values that are given, and the others from what `cadastre show` says of the object.
func (e *export) add(tx *store.ReadTx, p *registry.Provenance, transfer *registry.Transfer, ttls registry.TTLs, values map[string]any) bool {
	values["roid"], values["created_at"], values["updated_at"], values["transferred_at"] = p.ROID, p.CreatedAt, p.UpdatedAt, p.TransferredAt
	if transfer != nil {
		values["transfer_requested_at"], values["transfer_act_at"], values["transfer_expires_at"] = transfer.RequestedAt, transfer.ActAt, transfer.ExpiresAt
	}
	for _, ttl := range ttls {
		values["ttl_"+strings.ToLower(string(ttl.Type))] = ttl.Seconds
	}
	for _, fact := range history.FactsOf(tx.LastVersionOf(p.ROID), p.ROID, history.Look{}) {
		if values[fact.Name] == nil {
			values[fact.Name] = fact.Value
		}
	}
	row := make([]string, len(e.rows[0]))
	for i, heading := range e.rows[0] {
		if at, isTime := values[heading].(time.Time); isTime && !at.IsZero() {
			row[i] = at.Format(time.RFC3339Nano)
		} else if !isTime && values[heading] != nil {
			row[i] = fmt.Sprint(values[heading])
		}
	}
	e.rows = append(e.rows, row)
	return true
}

func (e *export) file(t testing.TB) string {
	var b strings.Builder
	if err := csv.NewWriter(&b).WriteAll(e.rows); err != nil {
		t.Fatal(err)
	}
	return writeFile(t, "table.csv", b.String())
}

// tables exports all that a life gives its objects.
func (w *world) tables() *migration.Tables {
	const transfer = " transfer transfer_requested_at transfer_act_at"
	domains := newExport("name expires_at registrant contact_tech contact_admin name_servers ds max_sig_life_seconds idn ttl_ns grace deletion_phase " +
		"phase_ends_at restore_requested_at redemption_ends_at paused_at has_registry_lock transfer_expires_at" + transfer)
	hosts := newExport("name addresses ttl_a former_name")
	contacts := newExport("id email additional_email primary_email voice voice_extension fax disclosed not_disclosed kind identity name_int organization_int " +
		"city_int state_province_int country_code_int name_loc street_loc city_loc postal_code_loc country_code_loc" + transfer)
	w.View(func(tx *store.ReadTx) {
		tx.EachDomain(func(d *registry.Domain) bool {
			graces := ""
			for _, p := range d.RGPPeriods(tx.Now()) {
				if d.Phase == registry.PhaseNone {
					graces += fmt.Sprintf("%s until %s;", p.Status, p.EndsAt.Format(time.RFC3339Nano))
				}
			}
			return domains.add(tx, &d.Provenance, d.Transfer, d.TTLs, map[string]any{
				"name": d.Name, "expires_at": d.ExpiresAt, "grace": graces, "phase_ends_at": d.PhaseEndsAt, "paused_at": d.PausedAt,
				"restore_requested_at": d.RestoreRequestedAt, "redemption_ends_at": d.RedemptionEndsAt,
			})
		})
		tx.EachHost(func(h *registry.Host) bool {
			return hosts.add(tx, &h.Provenance, nil, h.TTLs, map[string]any{"name": h.Name})
		})
		tx.EachContactFrom("", "", func(c *registry.Contact) bool {
			return contacts.add(tx, &c.Provenance, c.Transfer, nil, contactValues(c))
		})
	})
	return &migration.Tables{Domains: domains.file(w.T), Hosts: hosts.file(w.T), Contacts: contacts.file(w.T)}
}

func contactValues(c *registry.Contact) map[string]any {
	values := map[string]any{
		"id": c.ID, "email": c.Email, "voice": c.Voice.Number, "voice_extension": c.Voice.Extension, "fax": c.Fax.Number, "kind": c.Kind,
		"primary_email": c.AdditionalEmail.Address,
	}
	if id := c.Identity; id.Number != "" {
		values["identity"] = fmt.Sprintf("%s:%s:%s", id.Type, id.Country, id.Number)
	}
	if c.Disclose != nil {
		values[map[bool]string{true: "disclosed", false: "not_disclosed"}[c.Disclose.Flag]] = c.Disclose.Fields
	}
	for _, p := range c.Postal {
		for field, value := range map[string]string{
			"name": p.Name, "organization": p.Organization, "street": strings.Join(p.Street, "\n"), "city": p.City,
			"state_province": p.StateProvince, "postal_code": p.PostalCode, "country_code": p.CountryCode,
		} {
			values[fmt.Sprintf("%s_%s", field, p.Type)] = value
		}
	}
	return values
}
