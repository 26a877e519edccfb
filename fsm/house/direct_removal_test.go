package house_test

import (
	"fmt"
	"testing"

	"cadastre/registry"
	"cadastre/test/logtest"
)

func TestRemovalOfATLDWaitsForPaidRequests(t *testing.T) {
	s := newShop(t, "paid")
	s.customer("other", "part")
	s.goTo("2026-12-11")
	paid := s.Do("operator", "billing_request", `"names": ["paid.example"]`).GetPaymentRequest()
	part := s.Do("operator", "billing_request", `"names": ["part.example"]`).GetPaymentRequest()
	freeze := func(on bool) { logtest.Check(t, s.staff("freeze", `"tld": "example", "on": %t`, on)) }
	remove := func() error {
		return s.staff("tld_remove", `"tld": "example", "with_all_names_in_deposit": {"id": "1", "watermark_ms": %d, "domains": 2}`, s.Now.UnixMilli())
	}
	s.Do("operator", "approval_rules", `"groups": [%d]`, registry.ApproveTLD)
	s.pays(500, part)
	freeze(true)
	s.pays(1210, paid)
	s.wantIn(fmt.Sprint(remove()), paid+" is paid and not carried out")
	freeze(false)
	s.goTo("2026-12-12")
	s.wantName("paid", "2028")
	freeze(true)
	logtest.Check(t, remove())
	approval := s.Build("operator", "approval_decide", `"number": 1, "approve": true`)
	approval.Actor.Id = "second"
	s.MustApply(approval)
	s.settle()
	s.wantName("part", "free")
	s.wantRequest(part, "void due 0.00 left 5.00")
	if open := s.open(); len(open) > 0 {
		t.Errorf("the requests %v are still open", open)
	}
}
