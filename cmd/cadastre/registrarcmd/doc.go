// Package registrarcmd has the commands for registrars, their accounts and the notices of
// maintenance that they get.
//
// Start with registrar.go.
package registrarcmd
