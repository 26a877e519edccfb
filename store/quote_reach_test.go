package store

import (
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/registry/money"
)

const (
	quotedROID    = registry.ROID("JANE-TEST")
	quotedAddress = "jane@quorvath.test"
	quotingText   = "ask " + quotedAddress
)

// fill puts quotingText into one field of what its argument points to.
type fill func(row any)

// plain writes a row that a search finds without the help of others.
func plain[T any](k key, list func(*fields, *T)) func(*Tx, fill) {
	return func(tx *Tx, fill fill) {
		var row T
		fill(&row)
		tx.set(k, writeRow(&row, list))
	}
}

// rowsWithText has, for each field list with free text, a function that stores such a row.
func rowsWithText() map[string]func(*Tx, fill) {
	return map[string]func(*Tx, fill){
		"abuseReportFields":   plain(tableAbuseReport.key().tail("1"), abuseReportFields),
		"caseFields":          storeClosedCase,
		"dataRequestFields":   plain(tableDataRequest.key().tail("1"), dataRequestFields),
		"disclosureFields":    storeDisclosure,
		"grantFields":         plain(tableGrant.key().tail("1"), grantFields),
		"invoiceFields":       plain(tableInvoice.key().uint(1), invoiceFields),
		"moveFields":          plain(tableRegistrarMove.key().tail("reg"), moveFields),
		"noteFields":          plain(tableNote.key().str("other.example").uint(1), noteFields),
		"planFields":          plain(tablePlan.key().uint(1), planFields),
		"pollMessageFields":   plain(tablePollMessage.key().str("reg").uint(1), pollMessageFields),
		"portalRequestFields": plain(tablePortalRequest.key().tail("1"), portalRequestFields),
		"proposalFields":      plain(tableProposal.key().uint(1), proposalFields),
		"roleChangeFields":    plain(roleChangesKey("", "ann"), roleChangeFields),
		"applicationFields":   storeApplication,
		"markContentFields": func(tx *Tx, fill fill) {
			storeApplication(tx, func(any) {})
			plain(tableMarkContent.key().tail("A1"), markContentFields)(tx, fill)
		},
		"domainFields": func(tx *Tx, fill fill) {
			d := quotedDomain()
			fill(&d)
			tx.set(tableDomain.key().tail(string(d.Name)), encodeDomain(&d))
		},
		"versionFields": func(tx *Tx, fill fill) {
			v := Version{Kind: registry.KindDomain, Key: "own.example", Deleted: true}
			fill(&v)
			tx.set(tx.versionKey(quotedDomain().ROID), writeRow(&v, versionFields))
		},
		"packedVersionFields": storeFirstVersion,
		"entryChangesFields": func(tx *Tx, fill fill) {
			entry := entryChanges{changes: []Change{{Key: "other", Proposal: 1}}}
			fill(&entry)
			tx.set(tableChanges.key().uint(tx.at.Index), writeRow(&entry, entryChangesFields))
			tx.noteReasons(tx.at.Index, entry.changes)
		},
		"bankPaymentFields": func(tx *Tx, fill fill) {
			payment := BankPayment{Number: 1, State: BankWaiting}
			fill(&payment)
			tx.PutBankPayment(payment)
		},
		"ledgerFields": func(tx *Tx, fill fill) {
			row := creditRow(tx)
			fill(&row)
			tx.PostLedger(row)
		},
		"billingLineFields": func(tx *Tx, fill fill) {
			row := creditRow(tx)
			fill(&row)
			row.Number = tx.PostLedger(row)
			line, _ := tx.LineOf(&row, registry.MonthOf(row.At))
			tx.AddBillingLine(line)
		},
	}
}

func quotedDomain() registry.Domain {
	return registry.Domain{
		Provenance: registry.Provenance{ROID: "OWN-TEST"}, Name: "own.example", Registrant: "jane",
		ClaimsNotices: []registry.ClaimsNotice{{ValidatorID: "custom"}},
	}
}

func creditRow(tx *Tx) LedgerRow {
	return LedgerRow{Kind: LedgerCredit, From: AccountRevenue, To: RegistrarAccount("house"), Amount: money.Of(1), Currency: "EUR", At: tx.Now()}
}

func storeClosedCase(tx *Tx, fill fill) {
	file := CaseFile{CaseFile: registry.CaseFile{ID: "C-1", ClosedAt: tx.Now()}}
	fill(&file)
	tx.PutCaseFile(&file)
}

func storeDisclosure(tx *Tx, fill fill) {
	entry := registry.Disclosure{Via: registry.ViaRequest}
	fill(&entry)
	tx.AddDisclosure(&entry)
}

func storeApplication(tx *Tx, fill fill) {
	a := registry.Application{ID: "A1", Domain: quotedDomain()}
	fill(&a)
	tx.set(tableApplication.key().tail(a.ID), writeRow(&a, applicationFields))
	tx.noteApplied(&a, tx.Now())
}

func storeFirstVersion(tx *Tx, fill fill) {
	roid := registry.ROID("D" + strconv.FormatUint(tx.at.Index, 36) + "_0-TEST") // as placeOf reads it
	v := packedVersion{roid: roid, Version: Version{Index: tx.at.Index, Kind: registry.KindDomain, Key: "first.example", Deleted: true}}
	fill(&v)
	tx.cache.packed.putVersion(&v)
	tx.noteFormerUse(FormerUse{Kind: registry.KindDomain, Name: v.Key, ROID: v.roid, Until: tx.Now()}, []registry.ContactID{"jane"})
}

// setText sets the field at the path, and makes the parts that lead to it.
func setText(v reflect.Value, path []string) {
	switch {
	case v.Kind() == reflect.String:
		v.SetString(quotingText)
	case v.Type() == reflect.TypeFor[[]byte]():
		v.SetBytes([]byte(quotingText))
	case v.Kind() == reflect.Pointer:
		if v.IsNil() {
			v.Set(reflect.New(v.Type().Elem()))
		}
		setText(v.Elem(), path)
	case v.Kind() == reflect.Slice:
		if v.Len() == 0 {
			v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		}
		setText(v.Index(0), path)
	default:
		field := v.FieldByName(path[0])
		setText(reflect.NewAt(field.Type(), field.Addr().UnsafePointer()), path[1:]) // also if it is not exported
	}
}

// quoteWorld is a state in which a contact has had quotedAddress.
type quoteWorld struct {
	t     *testing.T
	store *Store
	index uint64
}

func (w *quoteWorld) entry(fn func(*Tx)) {
	w.t.Helper()
	w.index++
	err := w.store.Update(func(tx *Tx) error {
		now := time.Date(2027, 3, 4, 5, 6, 7, 0, time.UTC)
		tx.BeginEntry(w.index, 1)
		tx.BeginCommand(0)
		tx.SetNow(now)
		tx.SetCauseTime(now)
		fn(tx)
		tx.Keep()
		tx.EndEntry()
		return nil
	})
	if err != nil {
		w.t.Fatal(err)
	}
}

func newQuoteWorld(t *testing.T) *quoteWorld {
	st, err := Open(InMemory)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := st.Close(); err != nil {
			t.Error(err)
		}
	})
	w, domain := &quoteWorld{t: t, store: st}, quotedDomain()
	before := registry.Contact{Provenance: registry.Provenance{ROID: quotedROID}, ID: "jane", Email: quotedAddress}
	after := before
	after.Email = "present@host.test"
	w.entry(func(tx *Tx) { tx.SetFeatureLevel(registry.MaxFeatureLevel) })
	w.entry(func(tx *Tx) { tx.PutContact(nil, &before); tx.PutDomain(nil, &domain) })
	w.entry(func(tx *Tx) { tx.PutContact(&before, &after) })
	return w
}

// look returns the tables that have the quoted address in quotingText, and whether an export finds it.
func (w *quoteWorld) look() (tables []table, isExported bool) {
	err := w.store.View(func(tx *ReadTx) error {
		tx.EachStoredRow(func(k, value []byte) bool {
			if strings.Contains(string(k)+string(value), quotingText) {
				tables = append(tables, table(k[0]))
			}
			return true
		})
		tx.EachQuote(quotedROID, func(registry.ContactID) bool { return false }, redactCommand, func(q *Quote) bool {
			isExported = isExported || slices.Contains(q.Texts, quotingText)
			return true
		})
		return nil
	})
	if err != nil {
		w.t.Fatal(err)
	}
	return tables, isExported
}

// erase erases the former address, and returns what the erasure says that it has left.
func (w *quoteWorld) erase() (left []string) {
	w.entry(func(tx *Tx) {
		tx.BeginErasure(&registry.Erasure{ROID: quotedROID, At: tx.Now(), Fields: tx.FormerFields(quotedROID, tx.LastVersionOf(quotedROID))}, "ann")
	})
	w.entry(func(tx *Tx) {
		tx.ContinueErasures(1_000_000, redactCommand)
		left = tx.LeftOf(quotedROID)
	})
	return left
}

// redactCommand takes a command for one text. Package fsm tests the real ones.
func redactCommand(p *registry.Proposal, r *Redaction) string {
	command := string(p.Command)
	r.Words(&command)
	p.Command = []byte(command)
	return ""
}

// TestErasureAndExportReachEveryText quotes a person in each field that is classified as free text.
func TestErasureAndExportReachEveryText(t *testing.T) {
	s, all, rows := readSchema(t), readClasses(t), rowsWithText()
	hasText := map[table]bool{}
	for _, list := range slices.Sorted(maps.Keys(s.lists)) {
		texts := all.textsOf(s, list)
		if len(texts) == 0 || !s.rows[list] {
			continue
		}
		if rows[list] == nil {
			t.Errorf("%s has free text: search its table in textTables (store/quote_tables.go), and store such a row in rowsWithText", list)
			continue
		}
		for path, class := range texts {
			t.Run(list+"/"+path, func(t *testing.T) {
				w := newQuoteWorld(t)
				w.entry(func(tx *Tx) {
					rows[list](tx, func(row any) { setText(reflect.ValueOf(row), strings.Split(path, ".")) })
				})
				before, isExported := w.look()
				for _, found := range before {
					hasText[found] = true
				}
				left := w.erase()
				after, _ := w.look()
				if !isExported || (class == classText && len(after)+len(left) > 0) {
					t.Errorf("exported: %t; left in the tables %#x: redact the field in the search of its table in textTables", isExported, after)
				}
				if class == classKept && (!slices.Equal(before, after) || len(left) != 1) {
					t.Errorf("the text must stay, and the erasure say so; it is in the tables %#x, and the erasure lists %q", after, left)
				}
			})
		}
	}
	for name, number := range s.tables {
		if class := all["table "+name]; hasText[number] != (class == classText || class == classKept) {
			t.Errorf("%s is classified as %q, and a row of rowsWithText has put free text into it: %t; correct one of the two", name, class, hasText[number])
		}
	}
}
