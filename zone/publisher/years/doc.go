// Package years has random operators and registrars run small zones for decades, by a clock that
// jumps from one event to the next. The state machine, the publisher, the keeper of keys and the
// responder are the real ones. What resolvers may hold of the zones is kept apart and validated
// after the RFCs, without the code that signs.
package years
