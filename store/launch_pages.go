package store

import (
	"strings"

	"cadastre/registry"
)

// EachApplicationByName calls fn for the applications for names that begin with prefix, until fn
// returns false. Applications for the same name come one after the other. If after is not empty,
// the walk begins behind the application with the name after and the id afterID.
func (tx *ReadTx) EachApplicationByName(prefix, after, afterID string, fn func(*registry.Application) bool) {
	var start key
	if after != "" && strings.HasPrefix(after, prefix) {
		start = append(tableApplicationName.key().str(after).tail(afterID), 0)
	}
	tx.scan(tableApplicationName.key().tail(prefix), start, func(rest, _ []byte) bool {
		_, id := cutKey("application by name", append([]byte(prefix), rest...))
		a, found := tx.Application(id)
		return !found || fn(a)
	})
}

// CountAppliedFor counts, up to limit, the names under the TLD for which an application is not
// decided.
func (tx *ReadTx) CountAppliedFor(tld registry.DomainName, limit int) (count int) {
	tx.scan(appliedIDNsKey(tld), append(appliedIDNsKey(tld), 0), func(_, _ []byte) bool {
		count++
		return count < limit
	})
	return count
}

// EachAllocationTokenAfter is like EachAllocationToken, but begins after the token with the given
// hash.
func (tx *ReadTx) EachAllocationTokenAfter(sha256 []byte, fn func(*registry.AllocationToken) bool) {
	tx.scan(tableAllocationToken.key(), append(tableAllocationToken.key().bytes(sha256), 0), func(rest, value []byte) bool {
		return fn(decodeAllocationToken(rest, value))
	})
}
