package api

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"strconv"
	"strings"

	"cadastre/admin/jsondoc"
	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// maxKeyBytes bounds an Idempotency-Key; a UUID has 36.
	maxKeyBytes = 255
	// randomDigestBytes is how many of the eight bytes of a digest are random if the answer has a secret.
	randomDigestBytes = 4
)

// The values of Outcome.Status.
const (
	statusDone    = "done"
	statusPending = "pending"
	statusWaits   = "waits_for_approval"
)

// Outcome is the answer to a change. It is made from the command's result alone, so that any node
// gives a repeated request the same answer.
type Outcome struct {
	Status         string            `json:"status" enum:"done,pending,waits_for_approval" doc:"What is pending completes later, like a transfer. What waits for approval needs a second person."`
	Proposal       uint64            `json:"proposal,omitempty" doc:"The number under which a second person approves or confirms the change."`
	RaftIndex      uint64            `json:"raft_index,omitempty" doc:"The place of the change in the log."`
	ROID           string            `json:"roid,omitempty" doc:"The identifier of a new object."`
	ApplicationID  string            `json:"application_id,omitempty" doc:"The identifier of an application in a launch."`
	ExpiresAt      string            `json:"expires_at,omitempty" format:"date-time"`
	Charged        string            `json:"charged,omitempty" doc:"The amount charged or reserved. A refund is negative."`
	Currency       string            `json:"currency,omitempty"`
	CreditNote     string            `json:"credit_note,omitempty" doc:"The number of the credit note that a booking issued."`
	PaymentRequest string            `json:"payment_request,omitempty" doc:"The reference of the payment request that was made."`
	LedgerRow      uint64            `json:"ledger_row,omitempty" doc:"The number of a booking in the ledger."`
	WaitingPayment uint64            `json:"waiting_payment,omitempty" doc:"The number under which a payment that could not be placed waits for staff."`
	Note           string            `json:"note,omitempty" doc:"It is set if an order of staff gave a billed name time without asking its holder to pay."`
	Balance        string            `json:"balance,omitempty" doc:"The balance after a booking."`
	CheckedFields  []string          `json:"checked_fields,omitempty" doc:"The fields that a check, or a request for one, is about."`
	AbuseReport    string            `json:"abuse_report,omitempty" doc:"The reference of a new abuse report."`
	Plan           uint64            `json:"plan,omitempty" doc:"The number of a plan. Its changes follow within seconds or minutes."`
	LeftOut        []jsondoc.LeftOut `json:"left_out,omitempty" doc:"The names that did not go into a case."`

	ContactsAtOldEmail []string `json:"contacts_at_old_email,omitempty" doc:"If staff changed a contact's e-mail address, these are up to 1000 other contacts whose rights the old one keeps. If that mailbox is lost, change them too."`
}

// hasOutcome is an Outcome, or an answer that embeds one.
type hasOutcome interface{ outcome() *Outcome }

func (o *Outcome) outcome() *Outcome { return o }

// outcomeOf converts a command's result to an Outcome. A refusal is returned as an error.
func (c *call) outcomeOf(result *fsmpb.Result) (*Outcome, error) {
	if err := cmp.Or(fsm.ResultError(result), core.DecisionError(result)); err != nil {
		return nil, err
	}
	out := &Outcome{
		Status: statusDone, RaftIndex: result.GetIndex(), ROID: result.GetRoid(), ApplicationID: result.GetApplicationId(),
		ExpiresAt: jsondoc.Time(result.GetExpiresAtMs()), Currency: result.GetCurrency(), CheckedFields: result.GetCheckedFields(),
	}
	if out.Currency != "" {
		out.Charged = registry.FormatAmount(result.GetChargedMinor(), out.Currency)
	}
	out.CreditNote = result.GetInvoice()
	out.AbuseReport = result.GetAbuseReport()
	out.PaymentRequest = result.GetPaymentRequest()
	out.WaitingPayment = result.GetWaitingPayment()
	if result.GetIsGift() {
		out.Note = core.GiftNote
	}
	if out.LedgerRow = result.GetLedgerRow(); out.LedgerRow != 0 {
		out.Balance = registry.FormatAmount(result.GetAccount().GetBalanceMinor(), result.GetAccount().GetCurrency())
		out.Currency = result.GetAccount().GetCurrency()
	}
	for _, e := range result.GetErrors() {
		out.LeftOut = append(out.LeftOut, jsondoc.LeftOut{Name: e.GetValue(), Message: e.GetReason()})
	}
	if c.isStaff() {
		out.Proposal = result.GetProposal()
		out.Plan = result.GetPlan()
	}
	if result.GetCode() == uint32(registry.CodeOKPending) {
		if out.Proposal != 0 {
			return &Outcome{Status: statusWaits, Proposal: out.Proposal}, nil
		}
		out.Status = statusPending
	}
	return out, nil
}

// write carries out a change, once for each Idempotency-Key.
func (c *call) write(input any, body map[string]any) (output any, err error) {
	if c.requestID, err = c.newRequestID(body); err != nil {
		return nil, err
	}
	first, err := c.firstResult()
	switch {
	case err != nil:
		return nil, err
	case first == nil:
		if err = c.checkIfMatch(); err == nil {
			output, err = c.route.run(c, input)
		}
		return c.keepAnswer(c.settle(output, err))
	case !c.isRepeatOf(first):
		return nil, c.errKeyUsed()
	}
	c.w.Header().Set("Idempotent-Replayed", "true")
	if c.answersWithOutcome() || c.route.hasSecret || first.GetIsKeptAnswer() {
		return c.settle(c.repeat(first))
	}
	// The commands have the same request ids again, so they get their first results.
	return c.settle(c.route.run(c, input))
}

func (c *call) answersWithOutcome() bool { return c.route.output == reflect.TypeFor[Outcome]() }

// isRepeatOf reports whether this request is the same as the request that got the result first, and
// may get that result again. For a route whose answer has a secret, only a refusal can be repeated,
// because the random bytes of the digest are ignored only then.
func (c *call) isRepeatOf(first *fsmpb.Result) bool {
	differs := first.GetRequestDigest() ^ c.requestID.GetDigest()
	if c.route.hasSecret && !isSuccess(first) {
		differs >>= 8 * randomDigestBytes
	}
	return differs == 0
}

// settle converts the refusals that are about the handling of the request, rather than its content:
// the wait for a second person, a reused Idempotency-Key, and a failed If-Match. It passes all else
// through.
func (c *call) settle(output any, err error) (any, error) {
	refused, isRefusal := errors.AsType[*registry.Error](err)
	switch {
	case !isRefusal:
		return output, err
	case refused.Code == registry.CodeSecondPerson:
		number, err := strconv.ParseUint(refused.Value, 10, 64)
		return &Outcome{Status: statusWaits, Proposal: number}, err
	case refused.Code == registry.CodeConflict && refused.Field == "request_id":
		return nil, c.errKeyUsed()
	case refused.Code == registry.CodeConflict && refused.Field == "seen" && c.r.Header.Get("If-Match") != "":
		return nil, errChanged()
	default:
		return nil, err
	}
}

// newRequestID returns the id of the request's first command. Every node computes the same id for
// the same person and Idempotency-Key. The id's digest is a hash of the method, the URI and the
// body. An answer with a secret is never the same twice, so for such a route the end of the digest
// is random.
func (c *call) newRequestID(body map[string]any) (*fsmpb.RequestID, error) {
	key := rand.Text()
	if given := c.r.Header.Values("Idempotency-Key"); len(given) > 0 {
		if key = strings.Trim(given[0], `"`); len(given) > 1 || key == "" || len(key) > maxKeyBytes {
			return nil, invalid("Idempotency-Key", fmt.Sprintf("give one key of 1 to %d bytes, such as a UUID", maxKeyBytes))
		}
	}
	asked, err := json.Marshal([]any{c.r.Method, c.r.URL.RequestURI(), body}) // sorts the members
	hash := sha256.Sum256(append(registry.LoginHandle(c.person.Registrar, c.person.Name), key...))
	digest := sha256.Sum256(asked)
	if c.route.hasSecret {
		_, _ = rand.Read(digest[8-randomDigestBytes : 8]) // never fails: crypto/rand ends the process instead
	}
	id := fsm.DeriveRequestID(fsm.OriginAPI, hash[:], 1, c.server.cfg.NodeID)
	id.Digest = binary.BigEndian.Uint64(digest[:])
	return id, err
}

// firstResult returns the stored result of the request's first command, or nil if the request is
// new.
func (c *call) firstResult() (result *fsmpb.Result, err error) {
	err = c.view(func(tx *store.ReadTx) (err error) {
		result, err = fsm.FindResult(tx, c.requestID)
		return err
	})
	return result, err
}

func (c *call) errKeyUsed() error {
	if c.route.hasSecret {
		return &Problem{
			Status: http.StatusConflict, Code: "secret_shown", Field: "Idempotency-Key",
			Detail: "this key was used before, and a secret is shown only in the first answer; to make another, use a new key",
		}
	}
	return &Problem{
		Status: http.StatusUnprocessableEntity, Code: "key_reused", Field: "Idempotency-Key", Detail: "this key was used for a different request; use a new key",
	}
}
