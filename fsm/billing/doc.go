// Package billing keeps the books: payments, bank statements, the closing of months, tax and
// invoices.
//
// The core charges for names and posts the charges to the ledger. This package owns all else about
// money:
//
//   - book.go: what staff book by hand, which is a payment, a fee, a credit or a reversal.
//     by_hand.go compares a booking with what statements have brought, and by_hand_queue.go lets a
//     customer's doubtful payment wait.
//   - bank.go: the import of a statement, and the payments that wait for a person. bank_twins.go
//     finds a payment that may be booked already, and statements.go how far the statements reach.
//     statement_account.go finds the account of a statement, and mistyped.go the reference that a
//     payer may have meant. bank_rows.go tells the reader of a CSV file what is stored of its days.
//     bank_decide.go has what a person does with a payment, and bank_shares.go divides a payment.
//     bank_surplus.go decides on what a customer has paid beyond the requests that they quote.
//   - close.go: the closing of a month, which is this package's job. tax.go works out its tax.
//   - invoice.go: numbers, credit notes, and the documents that a restore has lost.
//   - settings.go and calendar.go: the registry's own details, and the days and months of the
//     books.
//
// Tax belongs to the sale. A closing records what is left of a month's sales at each rate, and an
// undoing takes the difference of the rounded tax on what is left, so the parts add up exactly. The
// books have their own calendar: its offsets come with the settings, and a change of the time zone
// moves no past instant.
//
// The package uses three hooks. RegistrarChanged books a deposit that comes with a registrar's
// details, and lets a closing go on that waits for the details. Restored stops invoices until staff
// have confirmed their numbers. LevelRaised adapts the books to a new feature level. Whatever
// concerns a direct customer is left to [Customers] (payer.go).
//
// To add a rule, find the command's row in commands.go. The first function there checks what can be
// said without the state, and the second applies the command and returns core.Refuse to refuse it.
// Old logs must replay as they did, so give the rule a constant of the next feature level, and
// apply it only if ctx.Has that level. The tests send commands through the whole machine: add yours
// here, with the registry of test/billingtest. Tests that use scripts are in fsm/billing_test.go.
//
// Start with book.go.
package billing
