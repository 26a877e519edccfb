package fsm

import (
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// fillLeftOut keeps what a policy does not mention, where that matters, from registry.LevelPolicyLeftOut on.
func (r *applier) fillLeftOut(old, next *registry.TLD) {
	if r.has(registry.LevelPolicyLeftOut) {
		policy.FillLeftOut(old, next)
	}
}

// followContacts has the names of earlier transfers get contacts of their own registrar where a policy begins to ask for that.
func (r *applier) followContacts(old, next *registry.TLD) {
	if next.Policy.ContactsAtTransfer == registry.ContactsCopied && old.Policy.ContactsAtTransfer != registry.ContactsCopied {
		r.tx.PutTask(store.TaskContactsCopy, string(next.Name), "")
	}
}
