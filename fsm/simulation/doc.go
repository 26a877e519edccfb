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
//   - After that, from level 6 on: a backup is restored and its erasures are repeated, all cases are
//     closed, and every living name is renewed, transferred and corrected (possible_test.go).
//   - After a refusal: that the state is unchanged, and that the reason is true (refusals_test.go).
//   - With -thorough, in TestEveryCommandStrictly, and to find the command at which a failure
//     begins: `cadastre check` after every command.
//
// The exceptions to the invariants are listed in exceptions_test.go, each with its reason and the
// section of the manual that allows it. A check names one in a call of allowed. A test fails for
// an exception that no check uses, or whose section has left its page. When a new seed fails, ask
// what a user would expect, and correct the product or the invariant before you add to that list.
//
// A failure is shrunk to a short script, and says how to run its world again:
//
//	go test ./fsm/simulation -run TestSimulation -seed 7 -commands 1000000
//	go test ./fsm/simulation -run TestSimulation -level 5 -breaches locks -commands 50000
//
// A new command needs a row in a table of generators, and a new setting a line in policyChanges.
//
// TestHostileParties has worlds of its own, in which a registrar and a clerk try to get the names of
// registrants who use the site (hostile_test.go, control_test.go, warnings_test.go).
//
// TestLastDays has worlds in which transfers, statuses and payments meet the ends of names
// (last_days_test.go). expiry_test.go has the checks, which hold in all worlds. In those of
// TestMovesAtTheLastDays, such names change their registrar in every way (week_test.go).
//
// In every second world, contacts are persons whose values have a marker, and free text quotes them.
// The bytes of the store are searched for the markers before and after erasures (persons_test.go).
// In half of the worlds, the bounds on the work of one command or tick are lowered to 2 or 3.
package simulation
