package fsm_test

import (
	"testing"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/store"
)

func TestDerivedRequestIDsAreThoseOfThePreviousRelease(t *testing.T) {
	hash := []byte{1, 2, 3, 4, 5, 6, 7, 8, 9}
	for origin, name := range map[fsm.Origin]string{fsm.OriginConsole: "/console", fsm.OriginSite: "/site", fsm.OriginAPI: "/api"} {
		got := fsm.RequestID(&fsmpb.Command{RequestId: fsm.DeriveRequestID(origin, hash, 3, "n1")})
		if want := (store.RequestID{Origin: name, Epoch: 0x0102030405060708, Counter: 3}); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
}
