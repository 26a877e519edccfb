// Package openid finds out who somebody is by a token of an OpenID provider that the operator trusts. It asks
// providers seldom, for a bounded time and a bounded answer: what clients send cannot make it ask more.
//
// Start with providers.go.
package openid
