package console

import (
	"strconv"

	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// proposedPolicy returns the TLD that the command makes of old, which is nil for a new TLD.
func proposedPolicy(old *registry.TLD, c *fsmpb.TLDPut) *registry.TLD {
	next := &registry.TLD{Name: registry.DomainName(c.GetName()), Policy: core.PolicyFromProto(c.GetPolicy())}
	policy.FillLeftOut(old, next)
	return next
}

// proposePolicyAgain returns the form that makes the changes of an earlier proposal to the present policy.
func proposePolicyAgain(req *request) (*change, error) {
	number, _ := strconv.ParseUint(req.value("proposal"), 10, 64) // no proposal has the number 0
	var before, proposed *registry.TLD
	tld, err := req.viewTLD(nil)
	if err != nil {
		return nil, err
	}
	err = req.readVisible(func(v *visible.View) error {
		if p, found := v.Proposal(number); found {
			_, body := p.Outline()
			if put, _ := body.(*fsmpb.TLDPut); put.GetName() == string(tld.Name) {
				before = v.PolicyBefore(p.Proposal)
				proposed = proposedPolicy(before, put)
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	h := head{
		Title: "Propose a policy again", Crumbs: tldCrumbs(tld),
		Subtitle: "The settings that the proposal changed get its values. All others stay as they are now.",
	}
	return &change{Head: h, Back: tldPath(tld), Subject: tld.ROID, Plan: func() (*plan, error) {
		if before == nil {
			return &plan{Notes: []string{"Nothing: this is no proposal to change this TLD. Choose one under Approvals."}}, nil
		}
		next := core.PolicyToProto(&tld.Policy)
		takeChanges(next.ProtoReflect(), core.PolicyToProto(&before.Policy).ProtoReflect(), core.PolicyToProto(&proposed.Policy).ProtoReflect())
		return req.planPolicy(tld, proposedPolicy(tld, &fsmpb.TLDPut{Name: string(tld.Name), Policy: next}))
	}}, nil
}

// takeChanges gives into the values in which after differs from before. A list counts as one value.
func takeChanges(into, before, after protoreflect.Message) {
	for i, fields := 0, into.Descriptor().Fields(); i < fields.Len(); i++ {
		switch f := fields.Get(i); {
		case before.Has(f) == after.Has(f) && before.Get(f).Equal(after.Get(f)):
		case !after.Has(f):
			into.Clear(f)
		case f.Message() != nil && !f.IsList():
			takeChanges(into.Mutable(f).Message(), before.Get(f).Message(), after.Get(f).Message())
		default:
			into.Set(f, after.Get(f))
		}
	}
}
