package zone_test

import (
	"fmt"
	"strings"
	"testing"

	"cadastre/zone"
)

func TestFileWithTwoLevels(t *testing.T) {
	const file = "shop NS ns.shop.co\nshop.co NS ns.shop.co\nns.shop.co A 192.0.2.1\norg NS ns.test.\nhidden.org NS ns.test.\n"
	first, err := zone.ReadDelegations(strings.NewReader(file), "xx")
	if err != nil || fmt.Sprint(first.Inner) != "[co.xx]" || len(first.Undelegated) != 0 {
		t.Fatalf("%+v, %v; want co.xx as the only inner zone, since org.xx is delegated, and not as a name to register", first, err)
	}
	second, err := zone.ReadDelegations(strings.NewReader(file), "xx", first.Inner...)
	if err != nil {
		t.Fatal(err)
	}
	got := ""
	for _, d := range second.Delegations {
		got += fmt.Sprint(d.Name, d.Hosts, " ")
	}
	if want := "org.xx[] shop.co.xx[{ns.shop.co.xx [192.0.2.1]}] shop.xx[] "; got != want || len(second.Undelegated) != 0 || len(second.Skipped) != 1 {
		t.Errorf("%s, skipped %v; want %s", got, second.Skipped, want)
	}
}
