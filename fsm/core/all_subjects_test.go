package core_test

import (
	"testing"

	"cadastre/fsm"
	"cadastre/fsm/core"
)

// These checks read the inside of the core, which cannot import the subjects that they are about.

func TestTableOfCommands(t *testing.T) { core.CheckTableOfCommands(t, fsm.Rules()) }

func TestRowsFitTheirCommands(t *testing.T) { core.CheckRowsFitTheirCommands(t, fsm.Rules()) }

func TestEveryNameInACommandIsClassified(t *testing.T) {
	core.CheckEveryNameIsClassified(t, fsm.Rules())
}

func TestEveryJobAnswersEveryQuestion(t *testing.T) { core.CheckJobs(t, fsm.Rules()) }

func TestReleasedJobsKeepTheirOrder(t *testing.T) { core.CheckOrderOfJobs(t, fsm.Rules()) }
