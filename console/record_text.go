package console

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/query/namestate"
	"cadastre/registry"
	"cadastre/store"
)

// lockDescription describes the effect of a status that can be set, and returns "" for the others.
func lockDescription(status registry.Status) string {
	switch kind := lockKind(status); kind {
	case "Hold":
		return "Taken out of the DNS"
	case "TransferProhibited":
		return "Cannot change registrar"
	case "UpdateProhibited", "DeleteProhibited", "RenewProhibited", "LinkProhibited":
		return "Cannot be " + barredActions[kind]
	case string(registry.StatusHold):
		return "On hold"
	case string(registry.StatusTerminated):
		return "Terminated"
	default:
		return ""
	}
}

// statusText describes any status.
func statusText(status string) string {
	waits := map[registry.Status]string{
		registry.StatusPendingDelete: "Being deleted", registry.StatusPendingTransfer: "Transfer pending",
		registry.StatusPendingCreate: "Waits for the registry", registry.StatusPendingUpdate: "A change waits for the registry",
		registry.StatusInactive: "No name servers", registry.StatusOK: noLocks,
	}
	return cmp.Or(lockDescription(registry.Status(status)), waits[registry.Status(status)], keyText(status))
}

// explainedStatuses describes each status and who set it.
func explainedStatuses(statuses []string) (explained []string) {
	for _, status := range statuses {
		text := statusText(status)
		if strings.HasPrefix(status, "client") {
			text += " (registrar)"
		} else if strings.HasPrefix(status, "server") {
			text += " (registry)"
		}
		explained = append(explained, text)
	}
	return explained
}

const noLocks = "No locks"

// overEPP is appended to a registrar's name when a change was made by its program rather than by a
// person.
const overEPP = " over EPP"

// barredActions maps each kind of lock that forbids something to the words that follow "Cannot be".
var barredActions = map[string]string{
	"TransferProhibited": "transferred",
	"UpdateProhibited":   "changed",
	"DeleteProhibited":   "deleted",
	"RenewProhibited":    "renewed",
	"LinkProhibited":     "linked to",
}

// lockKind returns a status without the prefix that says who set it.
func lockKind(status registry.Status) string {
	return strings.TrimPrefix(strings.TrimPrefix(string(status), "client"), "server")
}

// locksText sums up statuses: "Cannot be changed, deleted or transferred".
func locksText[S ~string](statuses []S) string {
	var all, barred []string
	for _, status := range statuses {
		text := lockDescription(registry.Status(status))
		if what, isBarred := barredActions[lockKind(registry.Status(status))]; isBarred {
			barred = append(barred, what)
		} else if text != "" && !slices.Contains(all, text) {
			all = append(all, text)
		}
	}
	slices.Sort(barred)
	switch barred = slices.Compact(barred); {
	case len(barred) > 1:
		all = append(all, "Cannot be "+strings.Join(barred[:len(barred)-1], ", ")+" or "+barred[len(barred)-1])
	case slices.Contains(barred, barredActions["TransferProhibited"]):
		all = append(all, lockDescription(registry.StatusServerTransferProhibited))
	case len(barred) == 1:
		all = append(all, "Cannot be "+barred[0])
	}
	return cmp.Or(strings.Join(all, ". "), noLocks)
}

// serverLocks returns the server statuses among statuses, which are those that staff set and lift.
func serverLocks(kind registry.ObjectKind, statuses registry.Statuses) (locks []string) {
	for _, status := range statuses {
		if registry.IsServerStatus(kind, status) {
			locks = append(locks, string(status))
		}
	}
	return locks
}

// hasOnlyRegistryLock reports whether a domain is under registry lock and has no server statuses
// beyond those of that lock. The registrant has ordered this protection, so these statuses are no
// reason for alarm.
func hasOnlyRegistryLock(d *registry.Domain) bool {
	isOther := func(status string) bool { return !registry.CaseLocks().Has(registry.Status(status)) }
	return d.IsLocked() && d.UnlockedUntil.IsZero() && !slices.ContainsFunc(serverLocks(registry.KindDomain, d.Statuses), isOther)
}

// stateClasses are the CSS classes that give each state of a name its colour.
var stateClasses = map[namestate.Kind]string{
	namestate.Restorable: "st warn", namestate.Expired: "st warn", namestate.Deleted: "st stop", namestate.Hold: "st stop",
	namestate.Review: "st wait", namestate.ChangeWaits: "st wait", namestate.Transfer: "st wait", namestate.Inactive: "st wait",
}

// domainState returns a cell with the most important state of a domain. If the domain is in no
// special state, the cell describes its locks.
func domainState(tz timeZone, tx *store.ReadTx, d *registry.Domain, now time.Time) cell {
	first := namestate.InZone(tx, d, tz.get())[0]
	state := cell{Text: first.ForStaff, Class: stateClasses[first.Kind], IsMessage: true}
	switch d = d.Shown(); {
	case first.Kind != namestate.Active && first.Kind != namestate.Inactive:
		return state
	case hasOnlyRegistryLock(d) && d.HasNameServers():
		return cell{Text: "Active, under registry lock"}
	case len(serverLocks(registry.KindDomain, d.Statuses)) > 0 && !hasOnlyRegistryLock(d):
		return cell{Text: locksText(d.Statuses), Class: "st stop"}
	case first.Kind == namestate.Inactive:
		return state
	}
	if periods := d.RGPPeriods(now); len(d.Statuses) == 0 && len(periods) > 0 && periods[0].Status == registry.RGPAddPeriod {
		return cell{Text: "New; refunded if deleted by " + tz.day(periods[0].EndsAt)}
	}
	if locks := locksText(d.Statuses); locks != noLocks {
		return cell{Text: locks}
	}
	return state
}

func sponsorName(tx *store.ReadTx, id registry.RegistrarID) string {
	if registrar, found := tx.Registrar(id); found && registrar.Name != "" {
		return registrar.Name
	}
	return string(id)
}

// doerOf returns the name to show as the author of a change. A registrar is told neither which
// staff user made a change nor which other registrar did.
func (w *viewer) doerOf(tx *store.ReadTx, c *store.Cause) string {
	kind := fsmpb.ActorKind(c.ActorKind)
	id := registry.RegistrarID(c.Actor)
	switch {
	case kind == fsmpb.ActorKind_ACTOR_KIND_OPERATOR && w.isStaff():
		return c.Actor
	case kind != fsmpb.ActorKind_ACTOR_KIND_REGISTRAR:
		return "Registry"
	case !w.seesRegistrar(id):
		return "Another registrar"
	case registry.ParseAgent(c.Person).Staff != "":
		return registry.ParseAgent(c.Person).Staff + " (staff), for " + sponsorName(tx, id)
	case registry.ParseAgent(c.Person).Contact != "":
		return "Contact " + string(registry.ParseAgent(c.Person).Contact) + ", for " + sponsorName(tx, id)
	case c.Person != "":
		return c.Person + ", " + sponsorName(tx, id)
	case registry.IsRequestReference(c.Reason):
		return sponsorName(tx, id) + ", on a customer's payment"
	default:
		return sponsorName(tx, id) + overEPP
	}
}

// keyText turns "name_servers" into "Name servers".
func keyText(key string) string { return upperFirst(strings.ReplaceAll(key, "_", " ")) }
