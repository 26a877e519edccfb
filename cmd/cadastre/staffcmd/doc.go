// Package staffcmd has the commands for people and oversight: roles, approvals, cases, the audit
// log and console logins.
//
// Start with person.go.
package staffcmd
