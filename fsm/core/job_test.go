package core

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/registry"
	"cadastre/store"
)

func CheckJobs(t *testing.T, rules *Rules) {
	names, owners := map[string]bool{}, map[store.TaskKind]string{}
	for _, j := range rules.jobs {
		lacks := func(isMissing bool, advice string) {
			if isMissing {
				t.Errorf("job %q: %s", j.Name, advice)
			}
		}
		lacks(!regexp.MustCompile(`^[a-z]+(_[a-z]+)*$`).MatchString(j.Name) || names[j.Name], "give it a name of its own, like host_return")
		lacks(j.Since < registry.MinFeatureLevel, "set Since to its named level in registry, so that old logs replay without it")
		lacks(j.Run == nil, "set Run, with Step, Batch or Exclusive")
		if j.Routine == "" {
			lacks(j.Pending == nil && len(j.Tasks) == 0, "say when work remains with Tasks or Pending, or in Routine why it can wait")
			lacks(!regexp.MustCompile(`^[a-z]+ing .*[^.]$`).MatchString(j.Title), `give it a title that continues "Still working on"`)
		} else {
			lacks(j.Pending != nil || j.Title != "" || j.changesNoAnswer, "a routine job is never pending: remove Routine, or the rest")
		}
		for _, kind := range j.Tasks {
			lacks(owners[kind] != "", "one of its tasks belongs to "+owners[kind]+": declare a new store.TaskKind")
			owners[kind] = j.Name
		}
		names[j.Name] = true
	}
}

// releasedJobs are the jobs of feature level 7 in their order, on which the replay of a log depends.
const releasedJobs = `period_hold thaw direct_sales due republish parking host_return add_grace_months registrar_move tld_removal removed_tld
	followed_objects deposits cases relock variant_keys contact_copies transferred_contacts contact_secrets person_codes
	restored_codes host_adoption host_sponsors host_addresses sponsor_index contact_name_index audit_index locked_names
	extended_periods repair former_use_index erasures kept_texts ledger_text_index retention registrant_counts registrar_index archive
	ds_ttls undone_proposals lapsed_proposals old_applications old_tokens old_releases name_counts verification deadline_index
	direct_invoices month_closing old_mail contact_address_index details_reminders address_keys portal old_results old_join_tokens
	old_auth_failures old_plans plans`

func CheckOrderOfJobs(t *testing.T, rules *Rules) {
	var names []string
	for _, j := range rules.jobs {
		if j.Since <= 7 {
			names = append(names, j.Name)
		}
	}
	if want := strings.Fields(releasedJobs); !slices.Equal(names, want) {
		t.Errorf("the released jobs run as\n%q, want\n%q", names, want)
	}
}

func TestAMisplacedJobOrRowStopsTheProgram(t *testing.T) {
	for what, subject := range map[string]Subject{
		"a job that follows none": {Jobs: []Job{{Name: "lost", After: "nothing"}}},
		"a second row":            {Commands: map[protoreflect.Name]Row{"domain_create": {}}},
	} {
		func() {
			defer func() {
				if recover() == nil {
					t.Errorf("%s was accepted", what)
				}
			}()
			NewRules(subject)
		}()
	}
}
