package sweep

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/test/bench/bulk"
	"cadastre/test/bench/load"
)

const (
	// The history of every registry ends on lastDay. closedMonth is the last month that is closed, and
	// openMonth the one after it.
	lastDay     = "2026-01-05"
	closedMonth = "2025-11"
	openMonth   = "2025-12"
	// shortHistoryMonths pass for fewestNames if no years are wanted, so that there are invoices and
	// payments to ask for.
	shortHistoryMonths = 3
	// paymentsPerStatement is below what one statement may have.
	paymentsPerStatement = 4000
	// payingPercent of the open payment requests are paid in a month.
	payingPercent = 85
	// balanceFile, in the cluster's folder, has the bank account's balance in cents.
	balanceFile = "bank-balance"
)

// dayBeforeLast returns the time at which the months of the history end.
func dayBeforeLast() time.Time { return time.Date(2026, time.January, 4, 10, 0, 0, 0, time.UTC) }

// fill leaves a stopped cluster in devDir. The import and the changes of contacts are applied
// straight to its state, and the months pass on the running node.
func (s *sweep) fill(ctx context.Context) error {
	months := 12 * s.years
	agedNames := s.size
	if s.years == 0 {
		months = shortHistoryMonths
		agedNames = fewestNames
	}
	begin := dayBeforeLast().AddDate(0, -months, 0)
	if err := s.found(ctx, begin); err != nil {
		return err
	}
	s.log("import")
	if err := s.applyWhileStopped(ctx, newRegister(begin).imports(0, agedNames)); err != nil {
		return err
	}
	for month := 1; month <= months; month++ {
		now := begin.AddDate(0, month, 0)
		s.log(now.Format(time.DateOnly))
		if err := s.passMonth(ctx, now); err != nil {
			return err
		}
		if month%12 != 0 && month != months {
			continue
		}
		r := newRegister(now)
		if err := s.applyWhileStopped(ctx, r.imports(agedNames, s.size), r.contactChanges(s.size, s.changed)); err != nil {
			return err
		}
	}
	// History is compressed after midnight, which changes what it costs to read.
	s.log(lastDay)
	if err := s.do(ctx, "clock advance 1d", "mail drop --all"); err != nil {
		return err
	}
	return errors.Join(load.AwaitPublished(ctx, s.ask), s.settle(ctx), s.stop())
}

// found starts an empty registry that sells through registrars and directly.
func (s *sweep) found(ctx context.Context, now time.Time) error {
	_, err := s.output(ctx, "init", "--out=registry.toml", "--tld=nl", "--currency=EUR", "--time-zone=Europe/Amsterdam", "--name=Example Registry",
		"--address=Quay 1, 6811 AA, Arnhem", "--email=desk@registry.test", "--registration-number=12345678", "--tax-rate=21",
		"--tax-number=NL000099998B57", "--iban=NL91ABNA0417164300", "--price=12.00", "--direct-price=24.20",
		"--nodes=192.0.2.1 198.51.100.1 203.0.113.1", "--relay=smtp.registry.test:587", "--acme=no")
	if err != nil {
		return err
	}
	if err := s.start(ctx, "--clock", now.Format(time.RFC3339), "-f", s.path("registry.toml")); err != nil {
		return err
	}
	if err := errors.Join(s.write("password", "sweep-password-1\n"), s.setBalance(0)); err != nil {
		return err
	}
	lines := []string{"outbox hold --reason filling", "registrar create " + smallRegistrar + " --email small@mail.test --tld nl --password-file password"}
	lines = append(lines, "registrar set "+houseRegistrar+" --iana-id 9000") // a deposit is valid only if each registrar has one
	for i, id := range []string{largeRegistrar, secondRegistrar, smallRegistrar} {
		lines = append(lines, fmt.Sprintf("registrar set %s --credit-limit 900000000.00 --iana-id %d", id, 9001+i),
			"billing details "+id+" --street Kade --city Utrecht --country NL")
	}
	return s.do(ctx, lines...)
}

func (s *sweep) applyWhileStopped(ctx context.Context, all ...iter.Seq[[]*fsmpb.Command]) error {
	if err := s.stop(); err != nil {
		return err
	}
	for _, batches := range all {
		if err := bulk.Apply(ctx, bulk.StoreDirs(s.info)[0], batches); err != nil {
			return err
		}
	}
	return s.start(ctx)
}

// passMonth moves the clock, books what customers have paid and closes the month before. In the last
// month nobody pays and nothing is closed, which leaves that work to be timed.
func (s *sweep) passMonth(ctx context.Context, now time.Time) error {
	if err := s.do(ctx, "clock set "+now.Format(time.RFC3339)); err != nil {
		return err
	}
	month := now.AddDate(0, -1, 0).Format("2006-01")
	if month == openMonth {
		return nil
	}
	requests, err := s.dueRequests(ctx)
	if err != nil {
		return err
	}
	requests = slices.DeleteFunc(requests, func(r paymentRequest) bool {
		alwaysPays := r.Contact == largeCustomer || r.Contact == smallCustomer
		return !alwaysPays && crc32.ChecksumIEEE([]byte(month+r.Contact))%100 >= payingPercent
	})
	for paid := range slices.Chunk(requests, paymentsPerStatement) {
		line, err := s.writeStatement(now.AddDate(0, 0, -1), paid)
		if err != nil {
			return err
		}
		if err := s.do(ctx, line); err != nil {
			return err
		}
	}
	return s.do(ctx, "clock advance 1s", "billing close --month "+month, "mail drop --all")
}

type paymentRequest struct {
	Reference string `json:"reference"`
	Contact   string `json:"contact"`
	Customer  uint64 `json:"customer"`
	Due       string `json:"due"`
}

// dueRequests returns the open payment requests on which something is to be paid.
func (s *sweep) dueRequests(ctx context.Context) (requests []paymentRequest, err error) {
	out, err := s.ask(ctx, "billing", "requests", "--json")
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal([]byte(out), &requests); err != nil {
		return nil, fmt.Errorf("read the payment requests: %w", err)
	}
	return slices.DeleteFunc(requests, func(r paymentRequest) bool { return r.Due == "0.00" }), nil
}

// writeStatement writes a bank statement that pays the requests, and returns the command that imports it.
func (s *sweep) writeStatement(at time.Time, paid []paymentRequest) (line string, err error) {
	stored, err := os.ReadFile(filepath.Join(s.devDir(), balanceFile))
	if err != nil {
		return "", err
	}
	opening, err := strconv.Atoi(string(stored))
	if err != nil {
		return "", err
	}
	day := at.Format(time.DateOnly)
	closing := opening
	rows := []string{"date,amount,text,payer,id"}
	for _, r := range paid {
		cents, err := strconv.Atoi(strings.Replace(r.Due, ".", "", 1))
		if err != nil {
			return "", err
		}
		closing += cents
		rows = append(rows, fmt.Sprintf("%s,%s,%s,A customer,B%d", day, r.Due, r.Reference, closing))
	}
	line = fmt.Sprintf("billing import statement.csv --currency EUR --decimal-mark point --opening %d.%02d --closing %d.%02d --closing-day %s",
		opening/100, opening%100, closing/100, closing%100, day)
	return line, errors.Join(s.write("statement.csv", strings.Join(rows, "\n")+"\n"), s.setBalance(closing))
}

func (s *sweep) setBalance(cents int) error {
	return os.WriteFile(filepath.Join(s.devDir(), balanceFile), []byte(strconv.Itoa(cents)), 0o600)
}
