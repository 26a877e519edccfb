package history

import (
	"context"
	"testing"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// proposals keeps the records of looks that are proposed.
type proposals []*fsmpb.DisclosureRecord

func (p *proposals) Propose(_ context.Context, c *fsmpb.Command) (*fsmpb.Result, error) {
	*p = append(*p, c.GetDisclosureRecord())
	return &fsmpb.Result{}, nil
}

func TestTextsThatAreNotComparedAreOnRecord(t *testing.T) {
	st, err := store.Open(store.InMemory)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = st.Close() })
	var records proposals
	texts := (&Reader{Cluster: &records, Staff: "alice", Level: registry.LevelRecordedLooks}).Texts(t.Context())
	err = st.View(func(tx *store.ReadTx) error {
		for shown := 1; shown <= maxComparedTexts+2; shown++ {
			text := texts.Show(tx, registry.KindDomain, "a.example", "renewed")
			if isRecorded := len(records) > 0; text != "renewed" || isRecorded != (shown > maxComparedTexts) {
				t.Fatalf("text %d is %q, with the records %v", shown, text, records)
			}
		}
		return nil
	})
	if err != nil || len(records) != 1 || records[0].GetKind() != 0 || records[0].GetKey() != "" {
		t.Errorf("%v, %v; want one record for all contacts", records, err)
	}
}
