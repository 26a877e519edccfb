package e2e

import (
	"testing"

	"cadastre/test/devtest"
)

func TestStoryStreetIsNotSplitAtCommas(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1")
	c.MustCLI("epp", "create", "contact", "ann-1", "--name", "Ann", "--city", "Bern", "--cc", "CH", "--email", "ann@mail.test",
		"--street", "Main Street 1, 2nd floor", "--street", `House "Linde"`)
	requireLines(t, "info", c.MustCLI("epp", "info", "contact", "ann-1"), "street: Main Street 1, 2nd floor", `street: House "Linde"`)
}
