// Package core has the rules of the state machine that every registry needs. It knows none of the
// subjects, the packages such as fsm/billing that build on these rules.
//
// It owns domains, hosts, contacts, organisations, TLDs, registrars with their accounts and
// charges, and the gate with people, approvals and cases. It queues poll messages and notices.
// Launches, plans with undo, and imports are here too, because they use most of the rest.
//
// A subject gives the core its commands, jobs and hooks as data (subject.go, hooks.go). Its
// functions get a [Context], which has the transaction, the time, the actor and the methods that
// write through the gate. The following holds for the core and for all subjects:
//   - A command has one [Row], which says who may send it and whether it waits for a second person
//     (commands.go). The row's check function validates the shape of the command, and its apply
//     function works on the state.
//   - To refuse, return the error of [Refuse]. All that the command has written is dropped then.
//   - Every write of a domain, host, contact, organisation or launch application passes the gate
//     (gate.go). The gate compares the old and the new version, and applies locks, freezes, labels,
//     checks of registrants, manual review, change limits and the two-person rule to the effects,
//     whichever command caused them.
//   - Work of unbounded size is a [Job]. Each tick does one bounded step of it (job.go,
//     tick_jobs.go).
//   - A log must replay to the same state, refusals included. So a changed rule applies from a
//     named feature level on, which [Context.Has] tests. An older rule that is longer than a line
//     is kept in a file whose name begins with legacy.
//
// The core itself keeps these promises:
//   - A command that waits is bound to the objects that it names. A proposal, review, order,
//     application or offer stores the identity and version of each object that its command refers
//     to (binding.go), and passes all rules again when it takes effect.
//   - A plan does no more than its preview showed. Both run the same code for each object
//     (plan_item.go), and the command that starts the plan names the digest of its items. Ticks
//     keep or drop the writes of each item separately. The items of an undo point to versions and
//     hold no values (undo.go).
//   - Only imports change a TLD that mirrors another registry (gate_mirror.go), and only in such a
//     TLD do imports delete objects (mirror.go). The importer first checks each object on a view of
//     the state, which also compares it with what the TLD's policy would have done
//     (mirror_policy.go). It sends only the objects that differ.
//   - An e-mail address gives control of names only for a contact of the house registrar. An
//     address that another registrar set gives none, and is marked until the house registrar or
//     staff confirm or replace it (contact_email.go).
//   - A secret is deleted when its maker, holder or object changes (secret_life.go,
//     gate_secrets.go).
//   - The IDN variants of a name are found through a key that they share, and are never enumerated.
//     Ticks write the keys again when the tables of a TLD change (variant_keys.go), and the gate
//     keeps each set of variants with one registrant (gate_variants.go).
//
// The beginning of a file's name tells its family:
//   - context, command, authorize, validate, subject, hooks: how a command is checked and applied.
//   - domain, host, contact, org, transfer: the objects of registrars.
//   - tld, premium, reserved, idn, variant: TLDs and the names that they offer.
//   - registrar, money, price, currency: accounts and charges.
//   - gate, effect, freeze, case, verification: what protects an object from a change.
//   - approval, proposal, review, binding: commands that wait for a person.
//   - person, roles, passkey, api, secret: people and their credentials.
//   - tick, job, walk, due, expiry, period, purge: what happens as time passes.
//   - delegation, ds, servers: tests of name servers, and what a domain's own zone asks for.
//   - launch, allocation, trademark, lordn: launches.
//   - plan, undo: changes to many names.
//   - object_import, mirror: imports, and TLDs that follow another registry.
//   - cluster, node, join, clock, lease: the cluster itself.
//   - legacy: rules that only older feature levels reach.
//
// Start with context.go, and then follow domain_create.go into gate.go.
package core
