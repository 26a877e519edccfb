// Package house serves the customers of the house registrar, which is the registry's own.
//
// It owns two things. The files named portal and site are the site for registrants: logins,
// applications, handovers, and what each contact may order. The files named direct are sales to
// those customers: payment requests, their money, and their invoices. Whatever a customer gets is
// an order of the house registrar, so all rules for registrars apply to it.
//
// A payment comes before any expiry. Booking a customer's money only marks her request
// (direct_payment.go). A job then orders what is paid, in batches and before anything else falls
// due (direct_sale.go), so a crash or a restore between the two loses nothing. direct_deadline.go
// keeps a name that her money covers, or for which she was not asked in time, and
// direct_paid_in_time.go restores one whose money was booked late.
//
// It uses most hooks, which subject.go lists with its jobs. KeepName decides at a name's deadline,
// and ContactOrder what a contact may do. TLDChanging and RegistrarChanging refuse what would leave
// a sale without its invoice or its name. It imports billing, mail and privacy, and [Customers]
// does for them what they cannot know.
//
// Start with portal_request.go for the site, and direct_request.go for sales.
package house
