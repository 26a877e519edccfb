package fsm_test

import "testing"

// createRows is how many rows applying the create of a domain writes, with a contact and two name
// servers, next to what its entry writes once. Each further row makes all creates dearer.
const createRows = 20

func TestCreateWritesFewRows(t *testing.T) {
	w := registryWith(t, "tld.json")
	w.must(`reg-a host_create {"name": "ns1.elsewhere.test"}`)
	w.must(`reg-a host_create {"name": "ns2.elsewhere.test"}`)
	create := func(name string) uint64 {
		before := w.store.Work()
		w.must(`reg-a domain_create {"name": "` + name + `.example", "registrant": "c-one", "name_servers": ["ns1.elsewhere.test", "ns2.elsewhere.test"], "auth_info": $AUTH}`)
		return w.store.Work().Written - before.Written
	}
	create("one")
	if rows := create("two"); rows != createRows {
		t.Errorf("a create writes %d rows, want %d", rows, createRows)
	}
}
