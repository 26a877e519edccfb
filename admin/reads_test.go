package admin

import (
	"errors"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/testing/protocmp"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
	"cadastre/test/clustertest"
)

func TestAdminReads(t *testing.T) {
	c := startServing(t, "n1", "n1", "n2")
	created := time.UnixMilli(1_000_000_123).UTC()
	clustertest.Update(t, c.nodes["n2"].store, func(tx *store.Tx) {
		tx.SetClockMode(registry.ClockManual)
		tx.SetNow(created)
		tx.PutTLD(&registry.TLD{Name: "example", ROID: "T1-REG", CreatedAt: created, Policy: registry.TLDPolicy{
			ROIDSuffix: "EX", Currency: "EUR", CreatePriceMinor: 1000, MaxPeriodYears: 10, AutoRenew: true,
			ReservedLabels: []string{"nic"}, SOAMName: "a.nic.example",
			ApexServers: []registry.ApexServer{{Name: "a.nic.example", Addresses: []netip.Addr{netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("2001:db8::1")}}},
		}})
		tx.PutRegistrar(&registry.Registrar{ID: "reg-a", ROID: "R1-REG", Name: "A", State: registry.RegistrarActive,
			PasswordHash: "secret", TLDs: []registry.DomainName{"example"}, Currency: "EUR", CreditLimit: 5, CreatedAt: created})
		tx.PostLedger(store.LedgerRow{Kind: store.LedgerDeposit, From: store.AccountBank, To: store.RegistrarAccount("reg-a"),
			Amount: money.Of(77), Currency: "EUR", At: created})
	})
	admin, ctx := c.dial(t, "n2"), clustertest.Context(t)

	tld, err := admin.GetTLD(ctx, &clusterpb.GetTLDRequest{Name: "EXAMPLE."})
	wantTLD := &clusterpb.TLD{Name: "example", Roid: "T1-REG", CreatedAtMs: 1_000_000_123, Policy: &fsmpb.TLDPolicy{
		RoidSuffix: "EX", Currency: "EUR", CreatePriceMinor: 1000, MaxPeriodYears: 10, AutoRenew: true,
		ReservedLabels: []string{"nic"}, SoaMname: "a.nic.example",
		ApexServers: []*fsmpb.ApexServer{{Name: "a.nic.example", Addresses: [][]byte{
			{192, 0, 2, 1}, {0x20, 0x01, 0x0d, 0xb8, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1}}}},
	}}
	if diff := cmp.Diff(wantTLD, tld, protocmp.Transform()); diff != "" || err != nil {
		t.Errorf("TLD (-want +got):\n%s%v", diff, err)
	}
	tlds, err := admin.ListTLDs(ctx, &clusterpb.ListTLDsRequest{})
	if err != nil || len(tlds.Tlds) != 1 {
		t.Errorf("TLDs %v, %v", tlds, err)
	}
	registrars, err := admin.ListRegistrars(ctx, &clusterpb.ListRegistrarsRequest{})
	want := &clusterpb.ListRegistrarsResponse{Registrars: []*clusterpb.Registrar{{
		Id: "reg-a", Roid: "R1-REG", Name: "A", State: uint32(registry.RegistrarActive), Tlds: []string{"example"},
		Currency: "EUR", CreditLimitMinor: 5, BalanceMinor: 77, CreatedAtMs: 1_000_000_123, WasOpened: true,
	}}}
	if diff := cmp.Diff(want, registrars, protocmp.Transform()); diff != "" || err != nil {
		t.Errorf("registrars (-want +got):\n%s%v", diff, err)
	}
	clock, err := admin.ClockGet(ctx, &clusterpb.ClockGetRequest{})
	if err != nil || clock.Mode != uint32(registry.ClockManual) || clock.TimeMs != 1_000_000_123 {
		t.Errorf("clock %v, %v", clock, err)
	}
	for label, call := range map[string]func() error{
		"TLD": func() error { _, err := admin.GetTLD(ctx, &clusterpb.GetTLDRequest{Name: "test"}); return err },
		"registrar": func() error {
			_, err := admin.GetRegistrar(ctx, &clusterpb.GetRegistrarRequest{Id: "reg-b"})
			return err
		},
	} {
		if err := clusterpb.ErrorFromStatus(call()); !errors.Is(err, registry.CodeObjectDoesNotExist) {
			t.Errorf("unknown %s: %v", label, err)
		}
	}
}

func TestWaitSettledWaitsForPublication(t *testing.T) {
	c := startServing(t, "n1", "n1")
	n := c.nodes["n1"]
	clustertest.Update(t, n.store, func(tx *store.Tx) {
		tx.PutTLD(&registry.TLD{Name: "example"})
		tx.MarkDirty("example", "a.example")
	})
	done := make(chan error, 1)
	go func() {
		_, err := c.dial(t, "n1").WaitSettled(clustertest.Context(t), &clusterpb.WaitSettledRequest{})
		done <- err
	}()
	select {
	case err := <-done:
		t.Fatalf("settled with a dirty name: %v", err)
	case <-time.After(100 * time.Millisecond): // it is to be seen waiting
	}
	clustertest.Update(t, n.store, func(tx *store.Tx) { tx.Clean("example", "a.example", 1<<40) })
	if err := <-done; err != nil {
		t.Error(err)
	}
}

// TestWaitSettledLeavesTheArchive: compressing the history of a large import takes longer than the wait may, and changes no answer.
func TestWaitSettledLeavesTheArchive(t *testing.T) {
	c := startServing(t, "n1", "n1")
	n, now := c.nodes["n1"], time.UnixMilli(1_000_000_000).UTC()
	clustertest.Update(t, n.store, func(tx *store.Tx) {
		tx.SetFeatureLevel(registry.LevelArchive)
		tx.SetNow(now)
	})
	for range 8 { // more than one step takes
		clustertest.Update(t, n.store, func(tx *store.Tx) {
			tx.PostLedger(store.LedgerRow{Kind: store.LedgerDeposit, From: store.AccountBank, To: store.RegistrarAccount("reg-a"),
				Amount: money.Of(1), Currency: "EUR", At: now, Text: strings.Repeat("x", 100_000)})
		})
	}
	clustertest.Update(t, n.store, func(tx *store.Tx) {
		if tx.ContinueArchive(); !tx.IsArchiving() || !fsm.Rules().HasWork(&tx.ReadTx) {
			t.Error("no pass is left to the next ticks")
		}
	})
	if _, err := c.dial(t, "n1").WaitSettled(clustertest.Context(t), &clusterpb.WaitSettledRequest{}); err != nil {
		t.Error(err)
	}
}
