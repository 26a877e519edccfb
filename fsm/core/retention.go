package core

import (
	"cadastre/registry"
	"cadastre/registry/policy"
)

// tickRetentionLimit bounds the applications, and the tokens, that one tick looks at; each is
// looked at once a day.
const tickRetentionLimit = 500

// forgetApplications takes decided applications out of the state some time after, by the policy of
// their TLDs. What was applied for stays in the history.
func (r *Context) forgetApplications() (more bool) {
	return r.tx.WalkApplications(r.now, tickRetentionLimit, func(a *registry.Application) {
		if tld, found := r.tx.TLD(a.Domain.TLD); !found || policy.ForgetsApplication(tld, a, r.now) {
			r.putApplication(a, nil)
		}
	})
}

// forgetTokens does the same for allocation tokens that can no longer be used.
func (r *Context) forgetTokens() (more bool) {
	return r.tx.WalkAllocationTokens(r.now, tickRetentionLimit, func(t *registry.AllocationToken) {
		tld, found := r.tx.TLD(t.TLD)
		if t.Name != "" {
			tld, found = r.tx.TLDOf(t.Name)
		}
		if !found || policy.ForgetsToken(tld, r.tx.WithPresentEnd(t), r.tx.ValidityTime()) {
			r.tx.DeleteAllocationToken(t)
		}
	})
}
