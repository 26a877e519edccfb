// Package simulation sends every command of the log to the real state machine, from every kind
// of sender, with the clock moving, and checks invariants that are written from the manual's promises.
//
// A run is a series of small worlds, each made from the seed and its number. A world switches on a
// random subset of features, with random policies for three TLDs and random approval rules. Few
// names are in use, so that commands meet.
//
// What is checked when:
//
//   - After every command: the invariants over changes and time, which books_test.go lists. They look
//     at what the command touched, directly or through a host or contact.
//   - Every 200 steps: the real publisher brings the zones up to date, without signatures; they are
//     parsed, and `cadastre check` tests references, reserved money, indexes, counters and zones.
//   - At the end of a world, after 1000 steps: also the whole ledger, the state hash, the history,
//     and a full deposit of each TLD. A registry that is rebuilt from these must give the same answers
//     to check, info and DNS.
//   - With -thorough, in TestEveryCommandStrictly, and to find the command at which a failure
//     begins: `cadastre check` after every command.
//
// An exception to an invariant is a call of allowed, with the sentence of the manual that allows it.
// A test fails when that sentence has left its page.
//
// A failure is shrunk to a short script, and says how to run its world again:
//
//	go test ./fsm/simulation -run TestSimulation -seed 7 -commands 1000000
//	go test ./fsm/simulation -run TestSimulation -level 5 -breaches locks -commands 50000
//
// A new command needs a row in a table of generators, and a new setting a line in policyChanges.
// The worlds are too small for bounds that take thousands of objects.
package simulation
