package fsm

import (
	"regexp"
	"testing"

	"cadastre/registry"
	"cadastre/store"
)

func TestEveryJobAnswersEveryQuestion(t *testing.T) {
	names, owners := map[string]bool{}, map[store.TaskKind]string{}
	for i, j := range tickJobs {
		lacks := func(isMissing bool, advice string) {
			if isMissing {
				t.Errorf("job %d (%q) of tickJobs in fsm/tick_jobs.go: %s", i, j.name, advice)
			}
		}
		lacks(!regexp.MustCompile(`^[a-z]+(_[a-z]+)*$`).MatchString(j.name) || names[j.name], "give it a name of its own, like host_return")
		lacks(j.since < registry.MinFeatureLevel, "set since to its named level in registry, so that old logs replay without it")
		lacks(j.run == nil, "set run, with step, storeStep or batch")
		if j.routine == "" {
			lacks(j.pending == nil && len(j.tasks) == 0, "say when work remains with tasks or pending, or in routine why it can wait")
			lacks(!regexp.MustCompile(`^[a-z]+ing .*[^.]$`).MatchString(j.title), `give it a title that continues "Still working on"`)
		} else {
			lacks(j.pending != nil || j.title != "" || j.changesNoAnswer, "a routine job is never pending: remove routine, or the rest")
		}
		for _, kind := range j.tasks {
			lacks(owners[kind] != "", "one of its tasks belongs to "+owners[kind]+": declare a new store.TaskKind")
			owners[kind] = j.name
		}
		names[j.name] = true
	}
}
