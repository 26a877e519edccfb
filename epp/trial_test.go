package epp

import (
	"bytes"
	"context"
	"io"
	"slices"
	"testing"

	"cadastre/epp/eppxml"
	"cadastre/epp/orders"
	"cadastre/registry"
	"cadastre/registry/policy"
)

func (h *harness) try(t *testing.T, registrar registry.RegistrarID, frames ...[]byte) []orders.Verdict {
	t.Helper()
	verdicts, err := h.server.Try(t.Context(), &Person{Registrar: registrar}, frames)
	if err != nil || len(verdicts) != len(frames) {
		t.Fatalf("%d verdicts on %d frames: %v", len(verdicts), len(frames), err)
	}
	return verdicts
}

func TestFramesShareATrialThatKeepsNothing(t *testing.T) {
	var log bytes.Buffer
	h := newHarness(t, Limits{TransformRate: 1}, &log)
	create := func(name string) []byte {
		return eppxml.AppendCommand(nil, &eppxml.Command{Body: &eppxml.DomainCreate{
			Name: name, Registrant: "con-1", AuthInfo: &eppxml.AuthInfo{Password: rightPassword},
		}})
	}
	frames := [][]byte{create("early.example"), contactFrame("con-1", rightPassword), create("one.example"), create("one.example"), create("two.example")}
	want := []registry.Code{registry.CodeObjectDoesNotExist, registry.CodeOK, registry.CodeOK, registry.CodeObjectExists, registry.CodeOK}
	index := h.registry.index
	for range 3 {
		var got []registry.Code
		for _, verdict := range h.try(t, registrarA, frames...) {
			if verdict.Refusal == nil {
				got = append(got, registry.CodeOK)
			} else {
				got = append(got, verdict.Refusal.Code)
			}
		}
		if !slices.Equal(got, want) {
			t.Fatalf("the verdicts are %v, want %v", got, want)
		}
	}
	h.stop()
	if h.registry.index != index || len(h.server.Activity(registrarA).Refused) > 0 || bytes.Contains(log.Bytes(), []byte("one.example")) {
		t.Errorf("the trials have left a trace: entry %d after %d, %v\n%s", h.registry.index, index, h.server.Activity(registrarA).Refused, &log)
	}
}

func TestTrialTellsNothingAboutATransferCode(t *testing.T) {
	h := newHarness(t, Limits{}, io.Discard)
	_, b := withDomains(t, h, "alpha.example")
	frames := slices.Repeat([][]byte{transferFrame(eppxml.TransferRequest, "a wrong guess", "")}, policy.MaxAuthFailures+1)
	for i, verdict := range h.try(t, registrarB, append(frames, transferFrame(eppxml.TransferRequest, rightPassword, ""))...) {
		if verdict != (orders.Verdict{NeedsCode: true}) {
			t.Errorf("verdict %d is %+v, want it left to the code", i, verdict)
		}
	}
	if verdict := h.try(t, registrarA, transferFrame(eppxml.TransferRequest, "a wrong guess", ""))[0]; verdict.Refusal == nil {
		t.Error("the sponsor may ask for its own name")
	}
	if _, err := h.server.Try(t.Context(), &Person{Registrar: registrarB}, [][]byte{infoFrame("alpha.example", "a wrong guess")}); err == nil {
		t.Error("a query was tried")
	}
	b.want(codeOKPending, transferFrame(eppxml.TransferRequest, rightPassword, ""))
}

func TestTrialWithoutALeaderHasNoVerdict(t *testing.T) {
	h := newHarness(t, Limits{}, io.Discard)
	h.registry.setHook(func(context.Context) error { return registry.CodeUnavailable })
	if verdicts, err := h.server.Try(t.Context(), &Person{Registrar: registrarA}, [][]byte{contactFrame("con-1", rightPassword)}); err == nil || verdicts != nil {
		t.Errorf("got %v and %v, want only an error", verdicts, err)
	}
}
