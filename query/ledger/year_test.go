package ledger_test

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/query/export"
	"cadastre/query/invoice"
	"cadastre/query/ledger"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/billingtest"
	"cadastre/test/logtest"
)

// country has the levels example and co.example, the registrars reg-a and reg-b, and the direct customer Jane.
type country struct {
	*billingtest.World
	random *rand.Rand
}

func newCountry(t *testing.T) country {
	c := country{billingtest.New(t), rand.New(rand.NewPCG(1, 2))}
	c.Do("system", "cluster_init", `"cluster_id": "cluster-one", "clock_mode": 1, "feature_level": %d,
		"first_node": {"id": "n1"}`, registry.MaxFeatureLevel)
	var p registry.TLDPolicy
	c.View(func(tx *store.ReadTx) { p = tx.TLDs()[0].Policy })
	p.DirectEnabled, p.ExpiryNoticeDays, p.ExpiryGraceDays, p.SacrificialDomain = true, []uint32{30}, 20, ""
	for _, tld := range []string{"example", "co.example"} {
		c.Do("operator", "tld_put", `"name": %q, "roid": "T%d", "policy": %s`, tld, len(tld), protojson.Format(core.PolicyToProto(&p)))
	}
	for _, id := range []string{"reg-a", "reg-b", "house"} {
		c.Do("operator", "registrar_create", `"id": %q, "roid": "R%c", "currency": "EUR", "tlds": ["example", "co.example"], "house": %t`,
			id, id[4], id == "house")
		c.Do("operator", "billing_book", `"registrar": %q, "kind": "payment", "amount_minor": 10000000`, id)
	}
	c.Do("house", "contact_create", `"id": "jane", "roid": "C", "email": "jane@mail.test",
		"postal": [{"type": "loc", "name": "Jane", "city": "Bern", "country_code": "CH"}]`)
	return c
}

// passUntil lets time pass, with a tick whenever something falls due.
func (c country) passUntil(until time.Time) {
	for range 1000 {
		var due []store.Due
		isSettled := false
		c.Do("system", "tick", "")
		c.View(func(tx *store.ReadTx) { due, isSettled = tx.DueUntil(until, 1), fsm.Rules().IsSettled(tx) })
		switch {
		case !isSettled:
		case len(due) > 0:
			c.Now = core.Later(c.Now, due[0].At)
		case c.Now.Before(until):
			c.Now = until
		default:
			return
		}
	}
	c.T.Fatalf("the ticks do not come to an end at %s", c.Now)
}

// buys has Jane order something and pay for it.
func (c country) buys(fields string, args ...any) {
	reference := c.Apply(c.Build("operator", "billing_request", fields, args...))[0].GetPaymentRequest()
	c.View(func(tx *store.ReadTx) {
		if p, found := tx.PaymentRequest(reference); found {
			fields = fmt.Sprintf(`"registrar": %q, "kind": "payment", "amount_minor": %d`, reference, invoice.BillOf(tx, p).Due.Minor())
		}
	})
	_ = c.Send("operator", "billing_book", "%s", fields) // the order may have been refused
}

// act does something at random to a name. It may be refused.
func (c country) act(name string) (err error) {
	var d *registry.Domain
	c.View(func(tx *store.ReadTx) { d, _ = tx.Domain(registry.DomainName(name)) })
	anybody := []string{"reg-a", "reg-b"}[c.random.IntN(2)]
	named := fmt.Sprintf(`"name": %q`, name)
	switch dice := c.random.IntN(10); {
	case d == nil && dice == 0:
		return c.Send("staff", "object_import", `"objects": [{"kind": 1, "key": %q, "sponsor": %q, "expires_at_ms": %d, "domain": {}}]`,
			name, anybody, c.Now.AddDate(0, 5, 0).UnixMilli())
	case d == nil && dice == 1:
		return c.Send("house", "domain_create", `%s, "roid": "D", "registrant": "jane"`, named)
	case d == nil && dice < 4:
		c.buys(`"names": [%q], "registrant": "jane"`, name)
	case d == nil && dice == 4:
		_ = c.Send(anybody, "domain_create", `%s, "roid": "D"`, named)
		c.passUntil(c.Now.Add(time.Hour))
		return c.Send(anybody, "domain_delete", "%s", named)
	case d == nil:
		return c.Send(anybody, "domain_create", `%s, "roid": "D", "period_years": %d`, named, 1+dice%2)
	case d.Sponsor == "house" && dice < 6:
		c.buys(`"names": [%q]`, name)
	case dice < 3:
		return c.Send(string(d.Sponsor), "domain_renew", `%s, "period_years": 1, "current_expiry_date": %q`, named, d.ExpiresAt.Format(time.DateOnly))
	case dice < 5:
		return c.Send("staff", "domain_server_transfer", `%s, "to": %q`, named, anybody)
	case dice < 9:
		return c.Send(string(d.Sponsor), "domain_delete", "%s", named)
	default:
		return c.Send("operator", "billing_book", `"registrar": %q, "kind": "fee", "amount_minor": 250, "text": "lock"`, anybody)
	}
	return nil
}

// exported returns the tables of `cadastre export`, each row by its headings.
func (c country) exported() map[string][]map[string]string {
	files := map[string][]byte{}
	c.Read(func(tx *store.ReadTx) error {
		return export.Write(c.T.Context(), tx, false, func(file string, data []byte, _ uint64) error {
			files[file] = append(files[file], data...)
			return nil
		})
	})
	tables := map[string][]map[string]string{}
	for _, name := range []string{"domains", "events", "ledger"} {
		rows, err := csv.NewReader(bytes.NewReader(files[name+".csv"])).ReadAll()
		logtest.Check(c.T, err)
		tables[name] = byHeadings(rows)
	}
	return tables
}

func byHeadings(rows [][]string) (all []map[string]string) {
	for _, cells := range rows[1:] {
		row := map[string]string{}
		for n, heading := range rows[0] {
			row[heading] = cells[n]
		}
		all = append(all, row)
	}
	return all
}

// figure is a cell of the year's CSV file.
type figure struct{ by, name, column string }

// countYear counts the twelve months from first on in the exported tables. The names at the start
// come from the events before, and those at the end from today's names less the events since.
func countYear(tables map[string][]map[string]string, first registry.Month) map[figure]int64 {
	figures := map[figure]int64{}
	from, to := first.String(), first.Add(11).String()
	add := func(column, tld, registrar string, by int64) {
		if tld == "" {
			tld = "fees and credits"
		}
		figures[figure{"total", "", column}] += by
		figures[figure{"tld", tld, column}] += by
		figures[figure{"registrar", registrar, column}] += by
	}
	addInMonth := func(month, column, tld, registrar string, by int64) {
		if month >= from && month <= to {
			add(column, tld, registrar, by)
			figures[figure{"month", month, column}] += by
		}
	}
	for _, d := range tables["domains"] {
		add("names_at_end", d["tld"], d["registrar"], 1)
	}
	for _, e := range tables["events"] {
		month := e["happened_at"][:len("2027-01")]
		move := func(column, registrar string, by int64) {
			addInMonth(month, column, e["tld"], registrar, 1)
			if month < from {
				add("names_at_start", e["tld"], registrar, by)
			} else if month > to {
				add("names_at_end", e["tld"], registrar, -by)
			}
		}
		switch {
		case e["type"] == "domain.created":
			move("new", e["registrar"], 1)
		case e["type"] == "domain.imported":
			move("imported", e["registrar"], 1)
		case e["type"] == "domain.transferred":
			move("transferred_out", e["from_registrar"], -1)
			move("transferred_in", e["to_registrar"], 1)
		case strings.HasPrefix(e["type"], "domain.") && strings.Contains(e["data"], `"purged":true`):
			move("deleted", e["registrar"], -1)
		}
	}
	for _, row := range tables["ledger"] {
		count := func(column string, by int64) { addInMonth(row["month"], column, row["tld"], row["registrar"], by) }
		amount, _ := strconv.ParseInt(row["amount_hundredths"], 10, 64)
		sign := map[string]int64{row["to_account"]: 1, row["from_account"]: -1}["registry:revenue"]
		if row["registrar"] == "house" && row["request"] == "" {
			count("gifts_eur", sign*amount)
		} else {
			count("revenue_eur", sign*amount)
		}
		if row["operation"] == "renew" || row["operation"] == "auto-renew" {
			count("renewed", sign)
		}
		if row["operation"] == "create" && row["kind"] == "refund" {
			count("deleted_in_add_grace", 1)
		}
	}
	return figures
}

// compareYear requires each cell of the report to be as counted, and each count to be in the report.
func compareYear(t *testing.T, year *ledger.YearReport, counted map[figure]int64) {
	rows := year.Rows()
	before := year.Total.Start
	for _, row := range byHeadings(rows) {
		want := func(column string) int64 { return counted[figure{row["by"], row["name"], column}] }
		if row["by"] == "month" {
			counted[figure{"month", row["name"], "names_at_start"}] = before
			before += want("new") + want("imported") - want("deleted")
			counted[figure{"month", row["name"], "names_at_end"}] = before
		}
		rate := ""
		if renewed := max(0, want("renewed")); renewed+want("deleted") > want("deleted_in_add_grace") {
			rate = fmt.Sprintf("%.1f", 100*float64(renewed)/float64(renewed+want("deleted")-want("deleted_in_add_grace")))
		}
		for _, column := range rows[0][slices.Index(rows[0], "names_at_start"):] {
			text := fmt.Sprint(want(column))
			if column == "renewal_percent" {
				text = rate
			} else if strings.HasSuffix(column, "_eur") {
				text = registry.FormatAmount(want(column), "EUR")
			}
			if row[column] != text {
				t.Errorf("up to %s, %s %s: %s is %s, and the export has %s", year.To, row["by"], row["name"], column, row[column], text)
			}
			delete(counted, figure{row["by"], row["name"], column})
		}
	}
	for f, count := range counted {
		if count != 0 {
			t.Errorf("up to %s, the report lacks %v, which is %d", year.To, f, count)
		}
	}
}

func TestYearEqualsACountFromTheExport(t *testing.T) {
	c := newCountry(t)
	first := registry.MonthOf(c.Now)
	for registry.MonthOf(c.Now) < first.Add(27) {
		c.passUntil(c.Now.Add(time.Duration(1+c.random.IntN(100)) * time.Hour))
		_ = c.act(fmt.Sprintf("n%d.%s", c.random.IntN(45), []string{"example", "co.example"}[c.random.IntN(2)]))
	}
	c.passUntil(c.Now.Add(time.Hour))
	tables := c.exported()
	for _, later := range []int{-3, 0, 7, 12, 20} {
		var year *ledger.YearReport
		c.Read(func(tx *store.ReadTx) (err error) {
			year, err = ledger.Year(t.Context(), tx, first.Add(later+11))
			return err
		})
		compareYear(t, year, countYear(tables, first.Add(later)))
		if total := year.Rows()[1]; later == 12 && (slices.Contains(total, "0") || slices.Contains(total, "0.00")) {
			t.Errorf("something never happened in the second year: %q", total)
		}
	}
}
