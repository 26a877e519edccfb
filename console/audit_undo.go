package console

import (
	"cmp"
	"fmt"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"cadastre/fsm"
	"cadastre/history"
	"cadastre/registry"
	"cadastre/store"
)

// wayBack is how a change is undone: by whom, and on which page. The zero value says that nobody can.
type wayBack struct {
	role    registry.PersonRole
	address string
	// form is the page whose rights count, where address is only the list that leads to it.
	form string
}

// undoCell leads from a row of the audit log to where its change is undone, or says who can do that. Records, cases and policies have
// their own past on their pages.
func (v *visit) undoCell(c *store.Change, way wayBack) cell {
	switch {
	case c.Proposal != 0 && v.isStaff():
		return cell{Text: "See its page", URL: proposalAddress(c.Proposal), Class: "nw"}
	case way.role == 0 && c.Kind != registry.KindRegistrar && objectAddress(c.Kind, c.Key) != "":
		return cell{Text: "See its page", URL: objectAddress(c.Kind, c.Key), Class: "nw"}
	case way.role == 0:
		return cell{Text: "Nobody can", Class: "soft nw"}
	case way.address != "" && v.may(cmp.Or(way.form, way.address)):
		return cell{Text: "Undo it", URL: way.address, Class: "nw"}
	case !v.isStaff():
		return cell{Text: "The registry can", Class: "soft nw"}
	case way.address == "":
		return cell{Text: "A " + way.role.String() + " can, by command line", Class: "soft"}
	default:
		return cell{Text: "The " + way.role.String() + " role can", Class: "soft nw"}
	}
}

// wayBackByCommand is for changes of what has no page with its own past.
func wayBackByCommand(c *store.Change) wayBack {
	switch verb := fsm.VerbOf(&c.Cause); verb {
	case "person_set":
		return wayBack{registry.KeeperRole, withQuery("/people", "q", c.Key), "/people/set"}
	case "person_remove":
		return wayBack{role: registry.KeeperRole, address: withQuery("/people/set", "name", c.Key)}
	case "passkey_add":
		return wayBack{registry.KeeperRole, withQuery("/people", "q", c.Key), "/people/end"}
	case "premium_load", "premium_remove", "reserved_load", "reserved_remove":
		labels, _, _ := strings.Cut(verb, "_")
		return wayBack{registry.PolicyRole, pathTo("tlds", c.Key, labels), pathTo("tlds", c.Key, labels, "load")}
	case "allocation_token_create":
		return wayBack{registry.PolicyRole, "/tokens", "/tokens/revoke"}
	case "maintenance_create", "maintenance_update":
		return wayBack{registry.KeeperRole, "/maintenance", "/maintenance/new"}
	case "launch_application_create", "launch_application_update":
		return wayBack{registry.PolicyRole, pathTo("launch", c.Key), "/launch/decide/reject"}
	case "zone_key_add":
		return wayBack{registry.KeeperRole, pathTo("tlds", c.Key, "keys"), pathTo("tlds", c.Key, "keys", "roll")}
	case "leader_transfer":
		return wayBack{role: registry.KeeperRole, address: "/cluster/leader"}
	case "approval_rules", "freeze", "disclosure_grant", "disclosure_revoke", "node_join", "node_update", "node_role", "trust_put":
		return wayBack{role: registry.KeeperRole}
	default:
		return wayBack{}
	}
}

// registrarDeed says what a change did to a registrar, "" where its command says enough, and how it is undone.
func registrarDeed(tx *store.ReadTx, c *store.Change) (deed string, way wayBack) {
	if c.Content == nil || c.Deleted {
		return "", wayBack{}
	}
	r := c.Content.Registrar()
	form := func(role registry.PersonRole, page string, pairs ...string) wayBack {
		return wayBack{role: role, address: withQuery(accountPath(r, strings.Split(page, "/")...), pairs...)}
	}
	before := history.Before(tx, c.ROID, c.Index, c.InEntry)
	if before == nil {
		return "", form(registry.PolicyRole, "change", "state", registry.RegistrarDisabled.String())
	}
	switch old, back := before.Registrar(), formerSettings(before.Registrar(), r); {
	case len(back) > 0:
		back.Set("preview", "1")
		return "", wayBack{role: registry.PolicyRole, address: addressWith(accountPath(r, "change"), back)}
	case old.PasswordHash != r.PasswordHash:
		return "Password changed", form(registry.PolicyRole, "password")
	case old.CreditLimit != r.CreditLimit:
		return "Credit limit changed", form(registry.FinanceRole, "credit", "amount", registry.FormatMinorUnits(old.CreditLimit), "preview", "1")
	case old.LowBalanceMinor != r.LowBalanceMinor:
		return "Warning changed", form(registry.FinanceRole, "warning", "amount", registry.FormatMinorUnits(old.LowBalanceMinor), "preview", "1")
	case !slices.Equal(old.Sources, r.Sources):
		way := form(registry.PolicyRole, "access/networks")
		way.address = addressWith(way.address, url.Values{"networks": {strings.Join(networksOf(old), " ")}, "preview": {"1"}})
		return "Networks changed", way
	case !reflect.DeepEqual(old.CertificateSHA256, r.CertificateSHA256):
		return "Certificates changed", wayBack{registry.PolicyRole, accountPath(r, "access"), accountPath(r, "access", "certificate")}
	}
	switch paid := paymentsOf(tx, r, c.Index); len(paid) {
	case 0:
		return "", wayBack{}
	case 1:
		return "Payment booked", form(registry.FinanceRole, "deposit", "amount", registry.FormatMinorUnits(-paid[0]), "preview", "1")
	default: // the ledger does not say which command of an entry made a row
		return "Payment booked", form(registry.FinanceRole, "deposit")
	}
}

// formerSettings returns the fields of the registrar's form in which old differs from r, with the values of old.
func formerSettings(old, r *registry.Registrar) url.Values {
	back, now := url.Values{}, registrarFormValues(r)
	for name, values := range registrarFormValues(old) {
		if !slices.Equal(values, now[name]) {
			back[name] = values
		}
	}
	return back
}

// registrarFormValues ends lists with "", so that an address can name an empty one: the form fills in what is not named.
func registrarFormValues(r *registry.Registrar) url.Values {
	values := url.Values{"state": {r.State.String()}, "tld": append(asTexts(r.TLDs), ""), "thin-tld": append(asTexts(r.ThinTLDs), "")}
	for _, s := range registrarSettings(r, newRegistrarUpdate()) {
		values.Set(s.name, fmt.Sprint(s.have))
	}
	return values
}

// paymentsOf returns what an entry of the log paid into the registrar's account; a correction is negative.
func paymentsOf(tx *store.ReadTx, r *registry.Registrar, index uint64) (amountsMinor []int64) {
	for _, row := range tx.PostingsOf(index) {
		switch account := store.RegistrarAccount(r.ID); {
		case row.Kind != store.LedgerDeposit:
		case row.To == account:
			amountsMinor = append(amountsMinor, row.AmountMinor)
		case row.From == account:
			amountsMinor = append(amountsMinor, -row.AmountMinor)
		}
	}
	return amountsMinor
}
