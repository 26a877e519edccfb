package jsondoc

import (
	"cmp"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm/privacy"
)

// Erasure is an erasure that staff has ordered.
type Erasure struct {
	Number       uint64   `json:"number"`
	Kind         string   `json:"kind" doc:"What was erased: contact, abuse_report, portal_request, note, reason or plan_reason."`
	ROID         string   `json:"roid" doc:"Of a contact."`
	Fields       []string `json:"fields" doc:"Of a contact."`
	SomeVersions bool     `json:"some_versions,omitempty" doc:"The contact has versions of other people, which stay."`
	Subject      string   `json:"subject,omitempty" doc:"The reference of a report or a request, what a note is about, or the ROID of the object with the reason."`
	Note         uint64   `json:"note,omitempty" doc:"The number of a note."`
	By           string   `json:"by"`
	At           string   `json:"at"`
	DoneAt       string   `json:"done_at,omitempty"`
	Left         []string `json:"left,omitempty" doc:"The open cases, invoices and waiting bank payments that still quote the contact."`
}

// ErasureOf converts the record of an erasure.
func ErasureOf(r *clusterpb.ErasureRecord) Erasure {
	erasure := privacy.ErasureFromProto(r.GetErasure())
	return Erasure{
		Number: r.GetNumber(), Kind: cmp.Or(string(erasure.Kind), "contact"), ROID: string(erasure.ROID), Fields: erasure.FieldNames(),
		SomeVersions: erasure.IsOfSomeVersions(), Subject: erasure.Subject, Note: erasure.Note,
		By: r.GetBy(), At: Time(r.GetErasure().GetAtMs()), DoneAt: Time(r.GetDoneAtMs()), Left: r.GetLeft(),
	}
}
