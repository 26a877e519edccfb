// Package years has random operators and registrars run small zones for decades, by a clock that
// jumps from one event to the next. The state machine, the publisher, the keeper of keys and the
// responder are the real ones. What resolvers may hold of the zones is modelled separately and
// validated according to the RFCs, without using the code that signs.
package years
