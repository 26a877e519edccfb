package e2e

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"cadastre/internal/devcluster"
	"cadastre/test/await"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

// TestObserversMonitorIsCalledFor400Days has a healthy registry whose registrar lets one certificate after the other run
// out. Timers do not follow the shifted clock, so each step gives the nodes a new URL, which they call at once.
func TestObserversMonitorIsCalledFor400Days(t *testing.T) {
	// A step falls into the last three days of each certificate.
	const lifetimeDays, renewalDays = 12*stepDays + 2, 16 * stepDays
	var called sync.Map
	monitor := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { called.Store(r.URL.Path, true) }))
	defer monitor.Close()
	u := &unattended{binary: buildShifted(t), clock: newShiftedClock(t)}
	u.offlineCluster = killAll(t, devtest.Start(t, u.binary))
	u.c.LeaveZonesBroken() // the usual program cannot reach these nodes in the end; each step verifies
	u.ca = filepath.Join(u.c.Dir, "ca")
	u.password = clitest.TempFile(t, "password", u.info.Registrars[0].Password)
	for _, n := range u.info.Nodes {
		u.editSettings(n.ID, func(text string) string { return text + "\n[monitor]\nheartbeat_url = ''\n" })
		u.startWith(u.binary, n.ID)
	}
	u.waitVoters("n1", 3)
	for u.day < 400 {
		if u.day%renewalDays == 0 {
			u.operator().run([]string{"ca", "renew"})
			u.equipRegistrar(lifetimeDays * 24 * time.Hour)
			u.epp(u.node("n1"), "check", "domain", "any.example")
		}
		if u.day%renewalDays == lifetimeDays-2 {
			u.operator().await("ClientCertificate/"+u.info.Registrars[0].ID+"/registrar", true)
		}
		for _, n := range u.info.Nodes {
			u.awaitCall(n, monitor.URL, &called)
		}
		noError(t, u.clock.advance(unattendedStep))
		u.day += stepDays
		for _, n := range u.info.Nodes {
			u.eventually(n, "has a zone that lasts until the next step", u.verifyZone)
		}
	}
}

// awaitCall allows for the half minute in which a node's findings may still be those of the jump of the clock.
func (u *unattended) awaitCall(n devcluster.Node, monitor string, called *sync.Map) {
	deadline := time.Now().Add(30 * time.Second)
	for attempt := 0; time.Now().Before(deadline); attempt++ {
		path := fmt.Sprintf("/%s/%d/%d", n.ID, u.day, attempt)
		u.editSettings(n.ID, func(text string) string {
			return regexp.MustCompile(`heartbeat_url = .*`).ReplaceAllString(text, "heartbeat_url = '"+monitor+path+"'")
		})
		noError(u.t, u.servers[n.ID].Process.Signal(syscall.SIGHUP))
		retryAt := time.Now().Add(5 * time.Second)
		isCalled := false
		await.NoError(u.t, time.Minute, "a call or the next attempt", func() error {
			_, isCalled = called.Load(path)
			if !isCalled && time.Now().Before(retryAt) {
				return errors.New("there is none")
			}
			return nil
		})
		if isCalled {
			return
		}
	}
	u.t.Fatalf("day %d: %s does not call the monitor\n%s", u.day, n.ID, strings.TrimSpace(u.operator().cli("status").Stdout))
}
