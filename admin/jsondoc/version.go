package jsondoc

import (
	"fmt"
	"strings"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// Version is an object after one change.
type Version struct {
	Kind      string `json:"kind"`
	Name      string `json:"name"`
	ROID      string `json:"roid"`
	At        string `json:"at"`
	Verb      string `json:"verb"`
	ActorKind string `json:"actor_kind"`
	Actor     string `json:"actor"`
	Person    string `json:"person,omitempty"`
	SvTRID    string `json:"svtrid"`
	ClTRID    string `json:"cltrid"`
	Reason    string `json:"reason"`
	Approver  string `json:"approver"`
	Deleted   bool   `json:"deleted"`
	Facts     []Fact `json:"facts"`
	Note      uint64 `json:"note,omitempty" doc:"The number of a note."`
}

// Fact is one property of an object, as a name and a value.
type Fact struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// VersionOf converts a version.
func VersionOf(v *clusterpb.ObjectVersion) Version {
	d := Version{
		Kind: registry.ObjectKind(v.GetKind()).String(), Name: v.GetName(), ROID: v.GetRoid(), At: Time(v.GetAtMs()), Verb: v.GetVerb(),
		Actor: v.GetActor(), Person: v.GetPerson(), SvTRID: fmt.Sprintf("%d-%d-%d", v.GetTerm(), v.GetIndex(), v.GetInEntry()), ClTRID: v.GetCltrid(),
		Reason: v.GetReason(), Approver: v.GetApprover(), Deleted: v.GetDeleted(), Facts: []Fact{}, Note: v.GetNote(),
	}
	d.ActorKind = strings.ToLower(strings.TrimPrefix(fsmpb.ActorKind(v.GetActorKind()).String(), "ACTOR_KIND_"))
	for _, f := range v.GetFacts() {
		d.Facts = append(d.Facts, Fact{Name: f.GetName(), Value: f.GetValue()})
	}
	return d
}
