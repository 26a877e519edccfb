package admin

import (
	"cmp"
	"context"
	"encoding/json"
	"io"
	"slices"
	"strconv"

	"cadastre/cluster/clusterpb"
	"cadastre/query/invoice"
	"cadastre/query/ledger"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/store"
)

// ledgerStepRows bounds the ledger rows that are added up between two checks of the deadline.
const ledgerStepRows = 100_000

// writeBilling writes the answer to a Billing request to w. The registry's payments and revenue are
// for staff only. A registrar's users always send their registrar's id, so a request for those data
// is refused if it has a registrar id.
func (s *Service) writeBilling(ctx context.Context, req *clusterpb.BillingRequest, r *invoice.Request, w io.Writer) error {
	out := json.NewEncoder(w)
	var answer func(tx *store.ReadTx) (any, error)
	switch r.What {
	case invoice.WhatImport:
		answer = func(tx *store.ReadTx) (any, error) { return invoice.PlanImport(tx, req.GetStatement()) }
	case invoice.WhatImported:
		answer = func(tx *store.ReadTx) (any, error) { return invoice.FindImportedRows(tx, req.GetStatement()) }
	case invoice.WhatPayment:
		number, _ := strconv.ParseUint(r.Number, 10, 64) // no payment has the number 0
		answer = func(tx *store.ReadTx) (any, error) { return s.visibleTo(ctx, tx).Payment(number) }
	case invoice.WhatPayments, invoice.WhatWaiting:
		answer = func(tx *store.ReadTx) (any, error) {
			payments := s.visibleTo(ctx, tx).Payments(visible.PaymentFilter{OnlyWaiting: r.What == invoice.WhatWaiting, Month: r.Month})
			return slices.AppendSeq([]invoice.BankPayment{}, payments), ctx.Err()
		}
	case invoice.WhatRequest:
		answer = func(tx *store.ReadTx) (any, error) { return s.visibleTo(ctx, tx).PaymentRequest(r.Number) }
	case invoice.WhatRequests:
		answer = func(tx *store.ReadTx) (any, error) { return s.paymentRequests(ctx, tx, req) }
	case invoice.WhatCustomer:
		number, _ := strconv.ParseUint(r.Number, 10, 64) // no customer has the number 0
		answer = func(tx *store.ReadTx) (any, error) {
			return s.visibleTo(ctx, tx).Customer(number, registry.ContactID(req.GetContact()))
		}
	case invoice.WhatWho:
		number, _ := strconv.ParseUint(r.Number, 10, 64) // no customer has the number 0
		answer = func(tx *store.ReadTx) (any, error) { return s.visibleTo(ctx, tx).CustomerToJoin(number) }
	case invoice.WhatPayee:
		answer = func(tx *store.ReadTx) (any, error) { return s.visibleTo(ctx, tx).Payee(r.Number) }
	case invoice.WhatLayout:
		answer = func(tx *store.ReadTx) (any, error) { return tx.BankLayout(), nil }
	case invoice.WhatRevenue:
		answer = func(tx *store.ReadTx) (any, error) {
			for !s.ledger.ReadOn(tx, ledgerStepRows) && ctx.Err() == nil {
				continue
			}
			if err := s.ledger.Save(ledger.SaveRows); err != nil {
				s.log.Warn("the next start will read more of the ledger", "error", err)
			}
			return s.ledger.Revenue(tx, cmp.Or(r.Month, tx.Calendar().MonthOf(tx.Now()))), ctx.Err()
		}
	case invoice.WhatYear:
		answer = func(tx *store.ReadTx) (any, error) {
			return ledger.Year(ctx, tx, cmp.Or(r.Month, tx.Calendar().MonthOf(tx.Now())))
		}
	default:
		return s.store.LongView(ctx, func(ctx context.Context, tx *store.ReadTx) error {
			r.Read = s.visibleTo(ctx, tx).Invoice
			return invoice.Write(ctx, tx, r, w)
		})
	}
	if r.Registrar != "" {
		return &registry.Error{
			Code: registry.CodeAuthorization, Field: "registrar", Value: string(r.Registrar), Reason: "this is about the whole registry, and for its staff only",
		}
	}
	var value any
	err := s.store.LongView(ctx, func(viewCtx context.Context, tx *store.ReadTx) (err error) {
		ctx = viewCtx
		value, err = answer(tx)
		return err
	})
	if err != nil {
		return err
	}
	return out.Encode(value)
}

func (s *Service) paymentRequests(ctx context.Context, tx *store.ReadTx, req *clusterpb.BillingRequest) ([]invoice.PaymentRequest, error) {
	requests, err := s.visibleTo(ctx, tx).PaymentRequests(visible.RequestFilter{Contact: registry.ContactID(req.GetContact()), Show: req.GetShow()})
	if err != nil {
		return nil, err
	}
	list := []invoice.PaymentRequest{}
	tx.InOrder(func(tx *store.ReadTx) {
		for _, p := range requests {
			list = append(list, invoice.RequestOf(tx, p))
		}
	})
	return list, ctx.Err()
}
