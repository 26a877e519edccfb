package core

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// A restore of an older copy compares it with the newest one (node/lost_time.go). A registrar whose access differs is
// shut out until staff admit it. A name that only the newest copy has is kept until its registrar registers it
// again, or staff release it.

// MaxLostTimeRows bounds the registrars, and the names, of one LostTimeHold.
const MaxLostTimeRows = 500

func (k *Checker) lostTimeHold(c *fsmpb.LostTimeHold) {
	k.Count("registrars", len(c.GetRegistrars()), MaxLostTimeRows)
	k.Count("sales", len(c.GetSales()), MaxLostTimeRows)
	for _, access := range c.GetRegistrars() {
		k.registrarOfLostTime(access.GetRegistrar())
		k.Require(len(access.GetChanges()) > 0, "changes", "", "say what has changed")
		k.Count("changes", len(access.GetChanges()), len(registry.AccessChanges()))
		for _, change := range access.GetChanges() {
			k.Require(slices.Contains(registry.AccessChanges(), registry.AccessChange(change)), "changes", change, "there is no such part of an access")
		}
	}
	for _, sale := range c.GetSales() {
		k.Name("name", sale.GetName())
		k.registrarOfLostTime(sale.GetRegistrar())
	}
}

func (k *Checker) registrarOfLostTime(id string) {
	_, err := registry.ParseRegistrarID(id)
	k.Accept(err)
}

// lostTimeHold only takes rights away. The registrar or the TLD of a sale may itself have been lost.
func (r *Context) lostTimeHold(c *fsmpb.LostTimeHold) (*fsmpb.Result, error) {
	var held []registry.RegistrarID
	for _, access := range c.GetRegistrars() {
		old, found := r.tx.Registrar(registry.RegistrarID(access.GetRegistrar()))
		if !found || r.HasVersion(old.ROID) {
			return nil, Refuse(registry.CodeObjectDoesNotExist, "registrar", access.GetRegistrar(), "there is no such registrar, or it is given twice")
		}
		changes := slices.DeleteFunc(registry.AccessChanges(), func(change registry.AccessChange) bool {
			return !slices.Contains(access.GetChanges(), string(change)) && !slices.Contains(old.LostAccessChanges, change)
		})
		r.putLostAccessChanges(old, changes)
		held = append(held, old.ID)
	}
	r.endSecretsOfRegistrars(held...)
	for _, sale := range c.GetSales() {
		name := registry.DomainName(sale.GetName())
		r.tx.PutLostSale(registry.LostSale{Name: name, Registrar: registry.RegistrarID(sale.GetRegistrar()), VariantKey: findVariantKey(&r.tx.ReadTx, name)})
	}
	return OK(), nil
}

func findVariantKey(tx *store.ReadTx, name registry.DomainName) string {
	if tld, found := tx.TLD(name.Parent()); found {
		return policy.VariantKeyOf(tld, name)
	}
	return name.FirstLabel()
}

func (r *Context) putLostAccessChanges(old *registry.Registrar, changes []registry.AccessChange) {
	next := *old
	next.LostAccessChanges = changes
	next.UpdatedAt = r.now
	r.tx.PutRegistrar(&next)
}

func subjectOfLostTime(c *fsmpb.LostTimeRelease) string {
	return cmp.Or(c.GetAdmittedRegistrar(), c.GetName(), c.GetNamesOfRegistrar())
}

func (k *Checker) lostTimeRelease(c *fsmpb.LostTimeRelease) {
	given := slices.DeleteFunc([]string{c.GetAdmittedRegistrar(), c.GetName(), c.GetNamesOfRegistrar()}, func(text string) bool { return text == "" })
	k.Require(len(given) == 1, "name", "", "give one of these: a registrar to admit, a name to release, or a registrar whose names to release")
	if c.GetName() != "" {
		k.Name("name", c.GetName())
	} else {
		k.registrarOfLostTime(subjectOfLostTime(c))
	}
	k.Require(k.Reason != "", "reason", "", "give a reason; it is recorded in the history")
}

func (r *Context) lostTimeRelease(c *fsmpb.LostTimeRelease) (*fsmpb.Result, error) {
	if id := c.GetAdmittedRegistrar(); id != "" {
		old, found := r.tx.Registrar(registry.RegistrarID(id))
		if !found || !old.IsAccessHeld() {
			return nil, Refuse(registry.CodeObjectDoesNotExist, "registrar", id, "no restore holds the access of such a registrar; see: cadastre lost list")
		}
		r.putLostAccessChanges(old, nil)
		return OK(), nil
	}
	released := slices.DeleteFunc(r.tx.LostSales(), func(sale registry.LostSale) bool {
		return string(sale.Name) != c.GetName() && string(sale.Registrar) != c.GetNamesOfRegistrar()
	})
	if len(released) == 0 {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "name", subjectOfLostTime(c), "no such name is kept after a restore; see: cadastre lost list")
	}
	r.tx.DeleteLostSales(released)
	return OK(), nil
}

// requireAccessUnheld refuses the commands of a registrar that waits to be admitted. What staff and registrants order
// through the house registrar does not use its access.
func (r *Context) requireAccessUnheld() error {
	if registrar, found := r.tx.Registrar(r.RegistrarID()); found && registrar.IsAccessHeld() && agentOf(r.actor).IsZero() {
		return Refuse(registry.CodeAuthorization, "clID", string(registrar.ID), registry.AccessHeldText)
	}
	return nil
}

// IsLostSale reports whether a name, or a variant of it, is kept after a restore.
func IsLostSale(tx *store.ReadTx, name registry.DomainName) bool {
	return tx.HasLostSales() && len(tx.LostSalesOfVariants(name.Parent(), findVariantKey(tx, name))) > 0
}

// WarnOfLostSale returns what staff have to know before they approve a command, or "" unless it registers a kept name.
func WarnOfLostSale(tx *store.ReadTx, body proto.Message) string {
	create, isCreate := body.(*fsmpb.DomainCreate)
	if !isCreate || !IsLostSale(tx, registry.DomainName(create.GetName())) {
		return ""
	}
	return "This name was sold in the time that a restore has dropped. Approve the order only if this customer had bought it. " +
		"Ask for their invoice or confirmation mail, or find their payment on your bank statement."
}

// needsStaffForLostSale reports whether a registration by the house registrar waits for staff. Anybody can order through
// the house, so only staff can tell whether the order is that of the lost sale's customer.
func (r *Context) needsStaffForLostSale(o *offer) bool {
	return o.registrar.House && !r.isApproved && IsLostSale(&r.tx.ReadTx, o.domain.Name)
}

// endLostSale stops keeping a name once it is granted. Either version may be nil.
func (r *Context) endLostSale(old, next *registry.Domain) {
	isGranted := next != nil && next.WasRegistered() && (old == nil || !old.WasRegistered())
	if !isGranted || !r.tx.HasLostSales() {
		return
	}
	sales := r.tx.LostSalesOfVariants(next.TLD, findVariantKey(&r.tx.ReadTx, next.Name))
	r.tx.DeleteLostSales(slices.DeleteFunc(sales, func(sale registry.LostSale) bool { return sale.Name != next.Name }))
}
