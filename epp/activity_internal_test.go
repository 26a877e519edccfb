package epp

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"cadastre/epp/eppxml"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

func TestRefusalsAreBoundedAndCountedByDay(t *testing.T) {
	now := time.Date(2027, 3, 16, 23, 59, 0, 0, time.UTC)
	server := &Server{cfg: Config{Now: func() time.Time { return now }}, slots: newSlots(Limits{})}
	refuse := func(id registry.RegistrarID, clTRID string) {
		c := &call{clTRID: clTRID}
		(&session{server: server, registrar: id}).recordActivity(c, eppxml.VerbCreate, c.refused(codeObjectExists, eppxml.Value{}, strings.Repeat("€", 1000)))
	}
	refuse("quiet", "only")
	for i := range maxRecentRefusals + 5 {
		refuse("loud", strconv.Itoa(i))
	}
	loud := server.Activity("loud")
	if len(loud.Refused) != maxRecentRefusals || loud.Refused[0].ClTRID != "5" || loud.RefusedToday[codeObjectExists] != maxRecentRefusals+5 {
		t.Errorf("%d kept from %s on, counted %v", len(loud.Refused), loud.Refused[0].ClTRID, loud.RefusedToday)
	}
	now = now.Add(time.Minute)
	quiet := server.Activity("quiet")
	if len(quiet.Refused) != 1 || quiet.Refused[0].Reason != strings.Repeat("€", maxStoredTextBytes/3) || len(quiet.RefusedToday) != 0 {
		t.Errorf("the other registrar on the next day: %+v", quiet)
	}
}

func TestWrongGuessesOfAPersonShareNoRequest(t *testing.T) {
	guess := &fsmpb.Command{Actor: &fsmpb.Actor{}, Body: &fsmpb.Command_AuthInfoFailure{AuthInfoFailure: &fsmpb.AuthInfoFailure{}}}
	(&Person{Name: "tom", Request: &fsmpb.RequestID{Counter: 1}}).sign(guess)
	if guess.GetRequestId() != nil {
		t.Error("a form that is sent again and again would count as one guess")
	}
}
