package invoice_test

import (
	"bytes"
	"compress/zlib"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/query/invoice"
	"cadastre/query/invoice/pdf"
	"cadastre/query/report"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/billingtest"
	"cadastre/test/keptlog"
	"cadastre/test/logtest"
)

// releasedBooks lists the digests of the files that a release's program wrote from the states of its
// kept logs. This test fills an empty one, if it is run in the release's sources with CADASTRE_KEEP_BOOKS=1.
const releasedBooks = "books.txt"

// TestStoryBooksOfReleases wants the invoices, exports and statements of closed months to stay as a
// release wrote them, byte for byte, also after the feature level was raised. PDFs are compared unpacked.
func TestStoryBooksOfReleases(t *testing.T) {
	lists, err := filepath.Glob(filepath.Join("..", "..", "testdata", "upgrade", "*", releasedBooks))
	if logtest.Check(t, err); len(lists) == 0 {
		t.Fatal("no release has a list of its books")
	}
	for _, list := range lists {
		before, after := replayBooks(t, filepath.Dir(list))
		content, err := os.ReadFile(list)
		if logtest.Check(t, err); len(content) == 0 && os.Getenv("CADASTRE_KEEP_BOOKS") != "" {
			content = []byte(strings.Join(before, "\n") + "\n")
			logtest.Check(t, os.WriteFile(list, content, 0o600))
		}
		want := strings.Split(strings.TrimSpace(string(content)), "\n")
		for when, have := range map[string][]string{"at its own level": before, "at the latest level": after} {
			if len(have) != len(want) {
				t.Errorf("%s: %s there are %d files, want %d", list, when, len(have), len(want))
			}
			for _, line := range want {
				if !slices.Contains(have, line) {
					t.Errorf("%s: %s, this file has changed: %s", list, when, line)
				}
			}
		}
	}
}

func closesMonth(e keptlog.Entry) bool {
	var envelope fsmpb.Envelope
	closes := func(c *fsmpb.Command) bool { return c.GetBillingClose() != nil }
	return proto.Unmarshal(e.Data, &envelope) == nil && slices.ContainsFunc(envelope.GetCommands(), closes)
}

// replayBooks returns the digests at the end of each history that closes a month, before and after the level is raised.
func replayBooks(t *testing.T, release string) (before, after []string) {
	files, err := filepath.Glob(filepath.Join(release, keptlog.Pattern))
	logtest.Check(t, err)
	printer := pdf.NewPrinter()
	for _, file := range files {
		logtest.Check(t, keptlog.Each(file, func(h *keptlog.History) {
			if !slices.ContainsFunc(h.Entries, closesMonth) {
				return
			}
			w := &billingtest.World{Registry: logtest.Replay(t, h)}
			defer func() { logtest.Check(t, w.Store.Close()) }()
			exports := releasedExports(w)
			before = append(before, digests(w, h.Name, exports, printer)...)
			logtest.Check(t, w.Store.Update(func(tx *store.Tx) error { // whatever roles the history has left
				if _, hasRoles := tx.StaffPerson("upgrader"); hasRoles {
					tx.PutPerson(&registry.Person{Name: "upgrader", Roles: []registry.PersonRole{registry.KeeperRole}})
				}
				tx.Keep()
				return nil
			}))
			w.RaiseLevel("upgrader")
			after = append(after, digests(w, h.Name, exports, printer)...)
		}))
	}
	return before, after
}

// releasedExports returns the kinds of export that the release of the state's feature level had.
func releasedExports(w *billingtest.World) []string {
	exports := []string{"lines", "balances", "revenue", "rows"}
	w.Read(func(tx *store.ReadTx) error {
		if tx.FeatureLevel() >= registry.LevelDirectSales {
			exports = append(exports, "tax", "direct")
		}
		if tx.FeatureLevel() >= registry.LevelGiftsApart {
			exports = append(exports, "gifts")
		}
		return nil
	})
	return exports
}

// digests has a line for each document, and one for each kind of export over all closed months.
func digests(w *billingtest.World, history string, exports []string, printer *pdf.Printer) (lines []string) {
	add := func(name string, content []byte) {
		digest := sha256.Sum256(content)
		lines = append(lines, fmt.Sprintf("%x %s %s", digest[:8], history, name))
	}
	w.Read(func(tx *store.ReadTx) error {
		for _, what := range exports {
			var out bytes.Buffer
			for _, closed := range tx.ClosedMonths() {
				logtest.Check(w.T, invoice.Export(w.T.Context(), tx, what, closed.Month, "", &out))
			}
			add(what, out.Bytes())
		}
		var statements bytes.Buffer
		for _, closed := range tx.ClosedMonths() {
			tx.EachAccountMonth(closed.Month, func(a *store.AccountMonth) bool {
				if _, found := tx.Registrar(a.Registrar); found {
					request := &report.Request{Kind: report.AccountStatement, Registrar: a.Registrar, Currency: a.Currency, Month: closed.Month}
					logtest.Check(w.T, report.Write(w.T.Context(), tx, request, &statements))
				}
				return true
			})
		}
		add("statements", statements.Bytes())
		tx.InvoicesBack("", func(i *store.Invoice) bool {
			if i.IsRecovered {
				return true
			}
			d, err := invoice.DocumentOf(tx, i)
			logtest.Check(w.T, err)
			add(i.Number+".xml", d.UBL())
			if !bytes.ContainsFunc(d.UBL(), func(r rune) bool { return r > 0x7f }) { // other letters may come from the machine's fonts
				drawn, _, err := printer.Print(d)
				logtest.Check(w.T, err)
				add(i.Number+".pdf", withoutCompression(w.T, drawn))
			}
			return true
		})
		return nil
	})
	return lines
}

// withoutCompression returns a PDF with its streams unpacked, and without their lengths and the table of
// offsets. Each release of Go may pack the same content into other bytes.
func withoutCompression(t testing.TB, document []byte) (plain []byte) {
	t.Helper()
	streamHead := regexp.MustCompile(`/Length (\d+)([^>]*>>\s*stream\n)`)
	for {
		at := streamHead.FindSubmatchIndex(document)
		if at == nil {
			break
		}
		length, err := strconv.Atoi(string(document[at[2]:at[3]]))
		logtest.Check(t, err)
		content := document[at[1] : at[1]+length]
		unpacker, err := zlib.NewReader(bytes.NewReader(content))
		if err == nil { // any other stream is not packed
			content, err = io.ReadAll(unpacker)
			logtest.Check(t, err)
		}
		plain = slices.Concat(plain, document[:at[0]], document[at[4]:at[5]], content)
		document = document[at[1]+length:]
	}
	offsets := regexp.MustCompile(`(?m)^(\d{10} \d{5} [nf] |startxref\n\d+)$`)
	return append(plain, offsets.ReplaceAll(document, nil)...)
}
