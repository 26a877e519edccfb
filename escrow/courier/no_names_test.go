package courier_test

import (
	"strings"
	"testing"

	"cadastre/escrow"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

func TestADepositWithoutNamesIsNotSent(t *testing.T) {
	w := newWorld(t)
	check(w.do(&fsmpb.Command{Body: &fsmpb.Command_RegistrarUpdate{RegistrarUpdate: &fsmpb.RegistrarUpdate{Id: "reg-a", IanaId: new(uint32(0))}}}))
	date := w.midnight()
	w.n1.SendNext(t.Context())
	open := w.openDeposits()
	if len(open) != 1 || open[0].Problem != registry.ProblemNoNames || !strings.Contains(escrow.Problem(open[0]), "all_registrars") || len(w.files("*")) > 0 {
		t.Fatalf("open: %+v, files: %q", open, w.files("*"))
	}
	all := w.recipient
	all.AllRegistrars = true
	check(w.policy("example", all))
	w.finish(w.n1)
	if files := w.files("example_" + date + "_full_S1_R0.*"); len(files) != 2 {
		t.Errorf("with all_registrars the recipient has %q", files)
	}
}
