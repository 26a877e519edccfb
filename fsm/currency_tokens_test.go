package fsm_test

import (
	"crypto/sha256"
	"fmt"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

func TestStoryChangeOfCurrencyReadsBoundedTokens(t *testing.T) {
	s := newScenario(t, "")
	var p registry.TLDPolicy
	s.view(func(tx *store.ReadTx) { p = tx.TLDs()[0].Policy })
	putIn := func(currency string) string {
		p.Currency = currency
		return `operator tld_put {"name": "empty", "roid": "EMPTY", "policy": ` + protojson.MarshalOptions{}.Format(core.PolicyToProto(&p)) + `}`
	}
	s.must(putIn("EUR"))
	s.must(putIn("USD"))
	s.bulk(100_001, func(tx *store.Tx, n int) {
		sum := sha256.Sum256(fmt.Append(nil, n))
		tx.PutAllocationToken(&registry.AllocationToken{SHA256: sum[:], TLD: "example"})
	})
	s.wantAnswer(putIn("EUR"), "more than 100000 allocation tokens")
}
