package portal

import (
	"crypto/hmac"
	"encoding/hex"

	"cadastre/fsm/fsmpb"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
)

// proofOf returns a value that stems from the link mailed for an application, and that nobody can tell
// from its reference. It returns "" once the state has forgotten the link.
func proofOf(tx *store.ReadTx, application *registry.PortalRequest) string {
	n, found := tx.Notice(application.Recipient(), registry.NoticeApply, "")
	if !found || len(n.Links) == 0 {
		return ""
	}
	return hex.EncodeToString(derive(n.Links[len(n.Links)-1], "confirmed"))
}

// answerConfirmed leads to the details for paying an application. If the same was applied for before,
// the payment request names the earlier application, which has taken the place of the link's.
func answerConfirmed(v *visit, result *fsmpb.Result) (*page, error) {
	id, proof := v.value("id"), ""
	err := v.view(func(tx *store.ReadTx) error {
		if payment, found := tx.PaymentRequest(result.GetPaymentRequest()); found {
			id = payment.Application
		}
		if application, found := tx.PortalRequest(id); found {
			proof = proofOf(tx, application)
		}
		return nil
	})
	return v.result("id", id, "proof", proof), err
}

// showConfirmed shows how the application stands now, so that a reload asks nobody to pay twice.
func showConfirmed(v *visit) (*page, error) {
	title, s := "apply.yours", section{Text: v.texts("apply.see_mail")}
	err := v.view(func(tx *store.ReadTx) error {
		proof := v.receipt.Get("proof")
		r, found := tx.PortalRequest(v.receipt.Get("id"))
		if !found || proof == "" || !hmac.Equal([]byte(proof), []byte(proofOf(tx, r))) {
			return nil
		}
		if r.State == registry.RequestWaiting {
			title = "apply.confirmed"
		}
		if payment, found := tx.PaymentRequest(r.Payment); found {
			bill := invoice.BillOf(tx, payment)
			s = v.billSection(payment, bill)
			if bill.Due.IsPositive() {
				s.Text = append(v.texts("apply.confirmed_text"), s.Text...)
			}
		} else if tld, found := tx.TLDOf(r.Name); found && r.State == registry.RequestWaiting {
			s.Text = v.texts("apply.confirmed_text")
			s.Facts = facts(append(v.applicationFacts(r), v.fact("apply.reference", r.ID), v.fact("apply.payment", tld.Policy.PortalPayment))...)
		}
		return nil
	})
	return &page{Title: v.text(title), Sections: []section{s}}, err
}
