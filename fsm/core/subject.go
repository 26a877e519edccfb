package core

import (
	"maps"
	"slices"

	"google.golang.org/protobuf/reflect/protoreflect"
)

// Subject is what a package adds to the core.
type Subject struct {
	// Commands has a row for each field of the body of fsmpb.Command that the package applies.
	Commands map[protoreflect.Name]Row
	// Jobs are the package's jobs. Jobs that follow the same job of the core run in the order of
	// the subjects, and within a subject in the order of this list.
	Jobs  []Job
	Hooks Hooks
}

// Rules are the core together with its subjects. They never change.
type Rules struct {
	rows  map[protoreflect.Name]*Row
	jobs  []Job
	hooks []*Hooks
}

// NewRules combines the core with the subjects. It panics if two rows are for the same command, or
// if a job's After names no job of the core.
func NewRules(subjects ...Subject) *Rules {
	rules := &Rules{rows: map[protoreflect.Name]*Row{}}
	families := slices.Clone(commandFamilies)
	jobs := []Job(nil)
	for _, s := range subjects {
		families = append(families, s.Commands)
		jobs = append(jobs, s.Jobs...)
		rules.hooks = append(rules.hooks, &s.Hooks)
	}
	for _, family := range families {
		for _, verb := range slices.Sorted(maps.Keys(family)) {
			if rules.rows[verb] != nil {
				panic("two rows are for the command " + verb)
			}
			rules.rows[verb] = new(family[verb])
		}
	}
	for _, own := range tickJobs {
		rules.jobs = append(rules.jobs, own)
		for _, j := range jobs {
			if j.After == own.Name {
				rules.jobs = append(rules.jobs, j)
			}
		}
		jobs = slices.DeleteFunc(jobs, func(j Job) bool { return j.After == own.Name })
	}
	if len(jobs) > 0 {
		panic("the job " + jobs[0].Name + " follows no job of the core")
	}
	return rules
}
