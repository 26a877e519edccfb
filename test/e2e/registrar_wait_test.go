package e2e

import (
	"strings"
	"testing"

	"cadastre/internal/devcluster"
	"cadastre/test/devtest"
)

func TestStoryRemedyOfNamesThatWaitForTheirRegistrar(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1", "--clock", "2027-01-04T10:00:00Z")
	r := statusReader{t: t, cli: func(args ...string) devcluster.Result { return c.CLI(args...) }}
	run := func(line string) string { t.Helper(); return c.MustCLI(strings.Fields(line)...) }
	run("tld set example auto_renew=false expiry_grace_days=0 --yes")
	run("epp -r registrar-a create host ns1.host.invalid")
	run("epp -r registrar-a create domain kept.example --ns ns1.host.invalid")
	run("registrar set registrar-a --state suspended --reason unpaid")
	run("clock set 2028-02-04T10:00:00Z")
	requireLines(t, "the name", run("epp -r registrar-b info domain kept.example"), "clID: registrar-a", "status [s=ok]")

	r.run(append(r.remedy("NamesAwaitRegistrar/registrar-a", "REGISTRAR", "registrar-b")[0], "--reason", "closed", "--yes"))
	r.await("NamesAwaitRegistrar/registrar-a", false)
	run("epp -r registrar-b renew domain kept.example")
	run("check")
}
