package api

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"io"
	"slices"

	"google.golang.org/protobuf/proto"

	"cadastre/admin/jsondoc"
	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/argon2id"
	"cadastre/internal/streams"
	"cadastre/query/report"
	"cadastre/registry"
	"cadastre/store"
)

const csvType = "text/csv; charset=utf-8"

func registrarRoutes() []route {
	const kind = registry.KindRegistrar
	money := calls.AccessTo(clusterpb.Admin_Ledger_FullMethodName)
	return []route{
		handle("GET /v1/registrars", "listRegistrars", "List the registrars, by id",
			calls.AccessTo(clusterpb.Admin_ListRegistrars_FullMethodName), listRegistrars),
		handle("POST /v1/registrars", "createRegistrar", "Create a registrar",
			calls.AccessToSend(&fsmpb.RegistrarCreate{}), createRegistrar).created().showsSecret().
			explained("The answer has its EPP password. Its certificates and people are added on the command line or in the console."),
		handle("GET /v1/registrars/{id}", "getRegistrar", "Show a registrar", calls.AccessTo(clusterpb.Admin_GetRegistrar_FullMethodName), getRegistrar),
		handle("PATCH /v1/registrars/{id}", "updateRegistrar", "Change a registrar's details, state or TLDs", access{Staff: registry.PolicyRole}, updateRegistrar).about(kind),
		handle("GET /v1/registrars/{id}/accounts", "listAccounts", "List a registrar's accounts with their balances", money, listAccounts),
		handle("PATCH /v1/registrars/{id}/accounts/{currency}", "updateAccount", "Change the credit limit or the warning level of an account",
			access{Staff: registry.FinanceRole, Registrar: calls.Accountants()},
			updateAccount).about(kind).explained("A registrar's people may change only the warning level."),
		handle("POST /v1/registrars/{id}/payments", "bookPayment", "Book a payment", access{Staff: registry.FinanceRole}, bookPayment).created().
			explained("A reference can be booked only once, ever, in the whole registry. A second booking gets status 409 with the code exists."),
		handle("GET /v1/registrars/{id}/ledger", "listLedger", "List the entries of an account, the oldest first", money, listLedger),
		handle("GET /v1/registrars/{id}/statements/{month}", "getStatement", "Get the statement of a month as CSV",
			calls.AccessTo(clusterpb.Admin_ReportShow_FullMethodName).ForAllTLDs(), getStatement).sends(csvType),
	}
}

type registrarPath struct {
	ID registry.RegistrarID `path:"id" example:"registrar-a"`
}

func listRegistrars(c *call, in *paging) (*Page[jsondoc.Registrar], error) {
	response, err := c.admin().ListRegistrars(c.ctx, &clusterpb.ListRegistrarsRequest{})
	if err != nil {
		return nil, err
	}
	return pageOf(converted(response.GetRegistrars(), jsondoc.RegistrarOf), *in, func(r jsondoc.Registrar) string { return r.ID })
}

// withRegistrar calls fn with the registrar, within a view, and notes its version for the ETag.
func (c *call) withRegistrar(id registry.RegistrarID, fn func(*store.ReadTx, *registry.Registrar)) error {
	return c.view(func(tx *store.ReadTx) error {
		r, found := tx.Registrar(id)
		if !found {
			return notFound("registrar", string(id))
		}
		c.version = versionOf(tx, r.ROID)
		fn(tx, r)
		return nil
	})
}

func getRegistrar(c *call, in *registrarPath) (*jsondoc.Registrar, error) {
	// The version is read before the registrar, so that a change in between makes If-Match fail
	// rather than pass.
	if err := c.withRegistrar(in.ID, func(*store.ReadTx, *registry.Registrar) {}); err != nil {
		return nil, err
	}
	r, err := c.admin().GetRegistrar(c.ctx, &clusterpb.GetRegistrarRequest{Id: string(in.ID)})
	if err != nil {
		return nil, err
	}
	return new(jsondoc.RegistrarOf(r)), nil
}

type createRegistrarInput struct {
	ID       registry.RegistrarID  `json:"id" example:"registrar-c"`
	Name     string                `json:"name" example:"Registrar C"`
	Currency string                `json:"currency,omitempty" pattern:"^[A-Z]{3}$" example:"EUR" doc:"The default is that of its first TLD, or of all TLDs."`
	Email    string                `json:"email,omitempty"`
	URL      string                `json:"url,omitempty"`
	IANAID   uint32                `json:"iana_id,omitempty"`
	TLDs     []registry.DomainName `json:"tlds,omitempty" doc:"The TLDs for which it is accredited."`
	House    bool                  `json:"house,omitempty" doc:"It is the registry's own registrar, and gets no password. This also needs the role finance."`
	Testing  bool                  `json:"testing,omitempty" doc:"It begins in the state testing."`
	Reason   string                `json:"reason,omitempty"`
}

// NewRegistrar is the answer to creating a registrar. No other answer contains the password.
type NewRegistrar struct {
	Outcome
	Password string `json:"epp_password"`
}

func createRegistrar(c *call, in *createRegistrarInput) (*NewRegistrar, error) {
	const chars = 16 // the longest password of RFC 5730, and 80 bits
	if err := core.ParseRegistrarContacts(&in.Email, nil); err != nil {
		return nil, invalid("email", err.Error())
	}
	if in.Currency == "" {
		if err := c.view(func(tx *store.ReadTx) (err error) {
			in.Currency, err = core.CurrencyOfNewAccount(core.TLDCurrencies(tx), texts(in.TLDs))
			return err
		}); err != nil {
			return nil, err
		}
	}
	password := ""
	hash := ""
	if !in.House {
		password = rand.Text()[:chars]
		hash = c.server.hashPassword(password)
	}
	outcome, err := c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_RegistrarCreate{RegistrarCreate: &fsmpb.RegistrarCreate{
		Id: string(in.ID), Name: in.Name, Currency: in.Currency, Email: in.Email, Url: in.URL, IanaId: in.IANAID, Tlds: texts(in.TLDs),
		PasswordHash: hash, House: in.House, Testing: in.Testing, Roid: rand.Text()[:chars],
	}}})
	if err != nil {
		return nil, err
	}
	return &NewRegistrar{Outcome: *outcome, Password: password}, nil
}

// hashPassword hashes a password. It computes only one hash at a time, since each takes 19 MiB.
func (s *Server) hashPassword(password string) string {
	s.hashing.Lock()
	defer s.hashing.Unlock()
	return argon2id.New(password)
}

type updateRegistrarInput struct {
	registrarPath
	Name       *string               `json:"name,omitempty" example:"Registrar A"`
	Email      *string               `json:"email,omitempty"`
	URL        *string               `json:"url,omitempty"`
	State      string                `json:"state,omitempty" enum:"active,testing,suspended,disabled"`
	AddTLDs    []registry.DomainName `json:"add_tlds,omitempty"`
	RemoveTLDs []registry.DomainName `json:"remove_tlds,omitempty"`
	Reason     string                `json:"reason,omitempty"`
}

func updateRegistrar(c *call, in *updateRegistrarInput) (*Outcome, error) {
	if err := core.ParseRegistrarContacts(in.Email, nil); err != nil {
		return nil, invalid("email", err.Error())
	}
	update := &fsmpb.RegistrarUpdate{
		Id: string(in.ID), Name: in.Name, Email: in.Email, Url: in.URL, AddTlds: texts(in.AddTLDs), RemoveTlds: texts(in.RemoveTLDs), Disable: in.State == "disabled",
	}
	for _, state := range []registry.RegistrarState{registry.RegistrarActive, registry.RegistrarTesting, registry.RegistrarSuspended} {
		if in.State == state.String() {
			update.State = new(uint32(state))
		}
	}
	if proto.Equal(update, &fsmpb.RegistrarUpdate{Id: update.GetId()}) {
		return nil, refuse(registry.CodeParameterMissing, "", "", "give at least one member to change")
	}
	return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_RegistrarUpdate{RegistrarUpdate: update}})
}

// Account is a registrar's money in one currency.
type Account struct {
	Currency    string `json:"currency"`
	Balance     string `json:"balance"`
	CreditLimit string `json:"credit_limit"`
	LowBalance  string `json:"low_balance" doc:"The registrar is warned below this balance. With 0 it is never warned."`
}

// Accounts lists the accounts of one registrar, the main account first.
type Accounts struct {
	Accounts []Account `json:"accounts"`
}

func listAccounts(c *call, in *registrarPath) (*Accounts, error) {
	if err := c.admit(clusterpb.Admin_Ledger_FullMethodName, &clusterpb.LedgerRequest{RegistrarId: string(in.ID)}); err != nil {
		return nil, err
	}
	out := &Accounts{}
	return out, c.withRegistrar(in.ID, func(tx *store.ReadTx, r *registry.Registrar) {
		out.Accounts = converted(r.Accounts(), func(a registry.Account) Account {
			return Account{
				Currency: a.Currency, Balance: tx.AccountBalance(store.RegistrarAccount(r.ID), a.Currency).Format(a.Currency),
				CreditLimit: registry.FormatAmount(a.CreditLimitMinor, a.Currency), LowBalance: registry.FormatAmount(a.LowBalanceMinor, a.Currency),
			}
		})
	})
}

type updateAccountInput struct {
	registrarPath
	Currency    string  `path:"currency" pattern:"^[A-Z]{3}$" example:"EUR"`
	CreditLimit *amount `json:"credit_limit,omitempty"`
	LowBalance  *amount `json:"low_balance,omitempty" example:"500.00"`
	Reason      string  `json:"reason,omitempty"`
}

func updateAccount(c *call, in *updateAccountInput) (*Outcome, error) {
	if in.CreditLimit == nil && in.LowBalance == nil {
		return nil, refuse(registry.CodeParameterMissing, "", "", "give credit_limit or low_balance")
	}
	limit, badLimit := in.CreditLimit.in("credit_limit", in.Currency)
	threshold, badThreshold := in.LowBalance.in("low_balance", in.Currency)
	if err := cmp.Or(badLimit, badThreshold); err != nil {
		return nil, err
	}
	return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_RegistrarUpdate{RegistrarUpdate: &fsmpb.RegistrarUpdate{
		Id: string(in.ID), AccountCurrency: in.Currency, CreditLimitMinor: limit, LowBalanceMinor: threshold,
	}}})
}

type bookPaymentInput struct {
	registrarPath
	Amount    amount `json:"amount" example:"100.00" doc:"A negative amount is paid out."`
	Currency  string `json:"currency" pattern:"^[A-Z]{3}$" example:"EUR"`
	Reference string `json:"reference" max:"140" example:"R-1" doc:"Such as the bank's id of the transfer."`
	BookedOn  string `json:"booked_on,omitempty" example:"2027-03-01" doc:"The day on which the bank booked it. The default is today."`
	Text      string `json:"text,omitempty" doc:"What statements say about it."`
	Reason    string `json:"reason,omitempty"`

	DiffersFrom uint64 `json:"differs_from,omitempty" doc:"The last of the ledger rows that look like this payment, if none of them is it."`
}

func bookPayment(c *call, in *bookPaymentInput) (*Outcome, error) {
	minor, err := in.Amount.in("amount", in.Currency)
	if err != nil {
		return nil, err
	}
	return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_BillingBook{BillingBook: &fsmpb.BillingBook{
		Registrar: string(in.ID), Kind: "payment", AmountMinor: *minor, Currency: in.Currency, Reference: in.Reference, Text: in.Text,
		BookedOn: in.BookedOn, DiffersFromRow: in.DiffersFrom,
	}}})
}

type accountQuery struct {
	Currency string `query:"currency" pattern:"^[A-Z]{3}$" doc:"The default is that of the main account."`
}

type listLedgerInput struct {
	registrarPath
	accountQuery
	From instant `query:"from" doc:"Only entries from then on."`
	To   instant `query:"to" doc:"Only entries before then."`
	paging
}

// listLedger returns a page of a registrar's ledger. Its cursor holds the balance and the number of
// the last entry, so that a page need not read the pages before it.
func listLedger(c *call, in *listLedgerInput) (*Page[jsondoc.LedgerEntry], error) {
	key, err := in.key()
	var balance int64
	var after uint64
	if _, unread := fmt.Sscan(cmp.Or(key, "0 0"), &balance, &after); err != nil || unread != nil {
		return nil, errCursor()
	}
	stream, err := c.admin().Ledger(c.ctx, &clusterpb.LedgerRequest{
		RegistrarId: string(in.ID), Currency: in.Currency, FromMs: in.From.unixMilli(), ToMs: in.To.unixMilli(), After: after, AfterBalanceMinor: balance,
	})
	if err != nil {
		return nil, err
	}
	page := &pager[jsondoc.LedgerEntry]{size: in.size()}
	return &page.Page, streams.Each(stream, func(chunk *clusterpb.LedgerChunk) bool {
		return !slices.ContainsFunc(chunk.GetEntries(), func(e *clusterpb.LedgerEntry) bool {
			return !page.add(fmt.Sprint(e.GetBalanceMinor(), e.GetNumber()), jsondoc.LedgerEntryOf(e))
		})
	})
}

type getStatementInput struct {
	registrarPath
	Month string `path:"month" pattern:"^[0-9]{4}-[0-9]{2}$" example:"2027-03" doc:"A month that is not over has the entries so far."`
	accountQuery
}

func getStatement(c *call, in *getStatementInput) (*File, error) {
	request := &clusterpb.ReportRequest{Kind: report.AccountStatement.String(), RegistrarId: string(in.ID), Month: in.Month, Currency: in.Currency}
	return &File{Name: fmt.Sprintf("%s-statement-%s.csv", in.ID, in.Month), Write: func(w io.Writer) error {
		_, err := c.writeReport(w, request)
		return err
	}}, nil
}
