// Package house serves the customers of the house registrar, which is the registry's own.
//
// It owns two things. The files named portal and site are the site for registrants: logins,
// applications, handovers, and what each contact may order. The files named direct are sales to
// the customers. Whatever a customer gets is an order of the house registrar, so all rules for
// registrars apply to the order.
//
//   - Each contact belongs to a stored customer (direct_customer.go).
//   - A request lists names and prices (direct_request.go), and each name that is due has a request
//     (direct_ask.go). A customer has one open order for a name (direct_order.go).
//   - A payment goes to the customer's account and marks names as wanted (direct_account.go). One function
//     decides what the account buys (direct_spend.go). Money that covers only some names waits for the
//     holder's choice (direct_choice.go), and a surplus that leaves a choice of names waits for staff
//     (direct_surplus.go). What a wrong assignment has bought is a debt of its request alone
//     (direct_debt.go).
//   - A job orders the paid names, in batches and before anything else falls due (direct_sale.go), so a
//     crash or a restore after a payment loses nothing. The invoice follows (direct_invoice.go).
//   - An unpaid name goes only when the books show that it is unpaid (direct_deadline.go,
//     direct_wait.go), and a payment that is booked late counts from the bank's day (direct_bank_day.go).
//     Who has paid in time what was asked owes no restore fee (direct_paid_as_asked.go).
//   - A name without a holder waits for staff (direct_no_holder.go).
//
// The files named legacy hold the rules of earlier feature levels, which old logs still need.
//
// The package uses most hooks, and subject.go lists them with the jobs. KeepName decides what happens
// at a name's deadline, and ContactOrder decides what a contact may do. TLDChanging and RegistrarChanging
// refuse changes that would leave a sale without its invoice or its name. The package imports billing, mail
// and privacy, which call back through [Customers] for whatever concerns customers.
//
// Start with portal_request.go for the site, and direct_spend.go for sales.
package house
