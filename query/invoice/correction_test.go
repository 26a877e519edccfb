package invoice_test

import (
	"errors"
	"strings"
	"testing"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/house"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
	"cadastre/test/logtest"
)

func (d desk) readRequest(reference string) (r invoice.PaymentRequest) {
	d.View(func(tx *store.ReadTx) {
		p, _ := tx.PaymentRequest(reference)
		r = invoice.RequestOf(tx, p)
	})
	return r
}

// planCorrection plans and checks the correction of a request's first payment.
func (d desk) planCorrection(reference string, right int64) (*invoice.Correction, error) {
	r := d.readRequest(reference)
	c, err := r.PlanCorrection(r.Payments[0].Row, money.Of(right), "Mistyped")
	if err != nil {
		return nil, err
	}
	for _, command := range c.Commands() {
		command.Actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: "operator"}
	}
	var tried []*fsmpb.Result
	d.View(func(tx *store.ReadTx) { tried, err = fsm.DryRun(tx, c.Commands(), d.T.Context().Err) })
	logtest.Check(d.T, err)
	return c, c.Check(tried)
}

// Jane has two requests of 12.10, and has paid the first.
func TestCorrectionLeavesNeitherDebtNorCredit(t *testing.T) {
	for _, wrong := range []int64{1210_00, 21_10, 1_21} {
		for _, hasTickBetween := range []bool{false, true} {
			d := newDesk(t)
			one, two := d.asks("one"), d.asks("two")
			d.pays(one, wrong)
			paidOn := d.readRequest(one).Payments[0].Day
			d.Now = d.Now.AddDate(0, 0, 2)
			d.settle()
			c, err := d.planCorrection(one, 12_10)
			logtest.Check(t, err)
			_, err = c.Send(func(command *fsmpb.Command) (*fsmpb.Result, error) {
				result := d.Apply(command)[0]
				if hasTickBetween {
					d.settle()
				}
				return result, fsm.ResultError(result)
			})
			logtest.Check(t, err)
			d.settle()

			paid, other := d.readRequest(one), d.readRequest(two)
			if paid.State != invoice.RequestDone || paid.Payments[2].Day != paidOn || len(paid.Invoices) != 1 || other.Due != "12.10" {
				t.Errorf("after a slip of %d:\n%+v\n%+v", wrong, paid, other)
			}
			d.View(func(tx *store.ReadTx) {
				p, _ := tx.PaymentRequest(one)
				if spare := house.SpareCredit(tx, p); !spare.IsZero() || p.DebtMinor != 0 {
					t.Errorf("after a slip of %d, the credit is %s and the debt %d", wrong, spare.Format("EUR"), p.DebtMinor)
				}
			})
		}
	}
}

func TestCorrectionThatWouldStopHalfwayIsRefused(t *testing.T) {
	d := newDesk(t)
	one := d.asks("one")
	d.pays(one, 1210_00)
	d.pays(one, 12_10)
	for right, want := range map[int64]string{12_10: "would wait for a decision", 1210_00: "is booked already", 0: "above zero", -5: "above zero"} {
		if _, err := d.planCorrection(one, right); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%d: got %v, want a refusal with %q", right, err, want)
		}
	}
	proposed := &fsmpb.Result{Code: uint32(registry.CodeOKPending), Proposal: 1}
	if err := new(invoice.Correction).Check([]*fsmpb.Result{proposed}); err == nil || !strings.Contains(err.Error(), "second person") {
		t.Errorf("with a proposal: %v", err)
	}
}

func TestCorrectionSaysWhatIsLeftToDo(t *testing.T) {
	d := newDesk(t)
	one := d.asks("one")
	d.pays(one, 1210_00)
	c, err := d.planCorrection(one, 12_10)
	logtest.Check(t, err)
	_, err = c.Send(func(command *fsmpb.Command) (*fsmpb.Result, error) {
		if command == c.Payment {
			return nil, errors.New("no leader")
		}
		return d.Apply(command)[0], nil
	})
	if err == nil || !strings.Contains(err.Error(), "1210.00 EUR are taken back, but booking 12.10 EUR has failed (no leader)") {
		t.Errorf("got %v", err)
	}
	d.settle()
	d.pays(one, 12_10)
	if r := d.readRequest(one); r.State != invoice.RequestDone || r.Balance != "0.00" {
		t.Errorf("after the second step by hand: %+v", r)
	}
}
