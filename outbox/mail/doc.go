// Package mail sends mail through one relay. A Sender turns the notices in the state into mail for
// registrants, registrars and staff. A Reporter mails findings to operators, and needs no leader.
//
// Start with sender.go.
package mail
