package jsondoc

import (
	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
)

// Erasure is an erasure that staff has ordered.
type Erasure struct {
	Number uint64   `json:"number"`
	ROID   string   `json:"roid"`
	Fields []string `json:"fields"`
	By     string   `json:"by"`
	At     string   `json:"at"`
	DoneAt string   `json:"done_at,omitempty"`
}

// ErasureOf converts the record of an erasure.
func ErasureOf(r *clusterpb.ErasureRecord) Erasure {
	e := Erasure{Number: r.GetNumber(), ROID: r.GetErasure().GetRoid(), By: r.GetBy(), At: Time(r.GetErasure().GetAtMs()), DoneAt: Time(r.GetDoneAtMs())}
	for _, f := range fsm.ErasureFromProto(r.GetErasure()).Fields {
		e.Fields = append(e.Fields, string(f.Field))
	}
	return e
}
