package escrowcmd

import (
	"slices"
	"strings"
	"testing"

	"cadastre/registry"
	"cadastre/zone"
)

// TestImportLeavesTLDsBelowAlone: a zone file of xx delegates com.xx, which is a TLD here, and uses
// name servers there.
func TestImportLeavesTLDsBelowAlone(t *testing.T) {
	contents, err := zone.ReadDelegations(strings.NewReader(`xx. 900 IN SOA a.nic.xx. h.nic.xx. 1 2 3 4 5
com.xx. 900 IN NS a.nic.com.xx.
a.nic.com.xx. 900 IN A 192.0.2.1
user.xx. 900 IN NS ns.shop.com.xx.
user.xx. 900 IN NS ns.lost.xx.
`), "xx")
	if err != nil {
		t.Fatal(err)
	}
	plan := planImport(contents, &registry.TLD{Name: "xx"}, servedTLDs{"com.xx", "xx"}, registry.MaxFeatureLevel)
	if len(plan.notes) != 1 || plan.notes[0].Name != "com.xx" {
		t.Errorf("noted are %v, want com.xx", plan.notes)
	}
	for _, job := range plan.jobs {
		if job.delegation == nil || job.delegation.Name != "user.xx" || !slices.Equal(job.delegation.Servers, []registry.DomainName{"ns.shop.com.xx"}) {
			t.Errorf("imported is %s with %+v, want user.xx with the one name server that has an address", job.name(), job.delegation)
		}
	}
	if len(plan.jobs) == 0 || len(plan.omitted) != 1 {
		t.Errorf("%d jobs, and %v is missing", len(plan.jobs), plan.omitted)
	}
}

func TestImportReplacesNothingWithAPartOfADelegation(t *testing.T) {
	for more, want := range map[string]bool{"": true, "a NS ns.lost\n": false, "a DS 7 13 2 ABCD\n": false} {
		contents, err := zone.ReadDelegations(strings.NewReader("$TTL 60\n@ SOA a h 1 2 3 4 5\na NS ns.b.test.\n"+more), "xx")
		if err != nil {
			t.Fatal(err)
		}
		jobs := planImport(contents, &registry.TLD{Name: "xx"}, servedTLDs{"xx"}, registry.MaxFeatureLevel).jobs
		if got := jobs[len(jobs)-1].command(&importOptions{level: registry.MaxFeatureLevel}).GetDomainImport().GetCorrects(); got != want {
			t.Errorf("with %q the command corrects: %t, want %t", more, got, want)
		}
	}
}

func TestImportOfANameWithOnlyGlue(t *testing.T) {
	contents, err := zone.ReadDelegations(strings.NewReader("$TTL 60\n@ SOA a h 1 2 3 4 5\nblog NS ns.held\nns.held A 192.0.2.1\n"), "xx")
	if err != nil {
		t.Fatal(err)
	}
	tld := &registry.TLD{Name: "xx", Policy: registry.TLDPolicy{HostAttributes: true}}
	for level, isWhole := range map[uint32]bool{registry.LevelImportCorrection: false, registry.LevelWholeCorrections: true} {
		plan := planImport(contents, tld, servedTLDs{"xx"}, level)
		if (len(plan.omitted) == 0) != isWhole {
			t.Errorf("at level %d, %v is missing", level, plan.omitted)
		}
		for _, job := range plan.jobs {
			if got := job.command(&importOptions{level: level}).GetDomainImport().GetUndelegated(); got != (isWhole && job.name() == "held.xx") {
				t.Errorf("at level %d, %s is undelegated: %t", level, job.name(), got)
			}
		}
	}
}
