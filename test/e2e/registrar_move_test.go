package e2e

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"cadastre/epp/eppclient"
	"cadastre/epp/eppxml"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/devtest"
)

const (
	movedNames = 10_000
	// stateEvery is how far apart the names are that are in the same special state.
	stateEvery = 500
)

func movedName(i int) string { return fmt.Sprintf("import-%06d.example", i) }

// TestStoryRegistrarMoves gives ten thousand names of a registrar, some deleted, held, locked or
// asked for, to another one. Meanwhile that one registers names, the former changes its own, and a
// node is killed. No name, message or money is lost, and a second start changes nothing.
func TestStoryRegistrarMoves(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t))
	info := c.Info()
	receiver := *info
	receiver.Registrars = info.Registrars[1:]
	c.MustCLI("epp", "-r", "registrar-a", "create", "contact", "move-1", "--name", "Ann", "--city", "Bern", "--cc", "CH", "--email", "ann@host.invalid")
	c.MustCLIWithin(5*time.Minute, "import", "zone", zoneFile(t, movedNames), "--registrar", "registrar-a", "--registrant", "move-1")
	formerCents, newCents := addedUpCents(t, c, "registrar-a"), addedUpCents(t, c, "registrar-b")
	former := faultSession(t, info, c.Node("n1").EPP)
	giveStates(t, former, faultSession(t, &receiver, c.Node("n2").EPP))
	c.MustCLI("domain", "lock", movedName(3), "--reason", "contract")

	command := exec.Command(program(t), "registrar", "move", "registrar-a", "--to", "registrar-b", "--reason", "sold", "--yes", "--dev", c.Dir, "--node", "n1")
	var out strings.Builder
	command.Stdout, command.Stderr = &out, &out
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	load := startLoad(t, &receiver, "n2")
	var working sync.WaitGroup
	defer working.Wait()
	working.Go(func() { changeUntilMoved(t, former) })
	c.KillNode("n3")
	if err := command.Wait(); err != nil {
		t.Fatalf("the move: %v %s", err, out.String())
	}
	working.Wait()
	created := load.settle(t)
	requireMoved(t, c)
	before := c.MustCLI("domain", "count")
	c.MustCLIWithin(time.Minute, "registrar", "move", "registrar-a", "--to", "registrar-b", "--reason", "again", "--yes")
	if after := c.MustCLI("domain", "count"); after != before {
		t.Errorf("a second start changed something:\n%s\n%s", before, after)
	}
	// A move is free, and what was set aside for transfers between the two goes back: only the new names cost something, 10.00 each.
	for id, want := range map[string]int{"registrar-a": formerCents, "registrar-b": newCents - 1000*len(created)} {
		if got := addedUpCents(t, c, id); got != want {
			t.Errorf("%s has %d cents, want %d", id, got, want)
		}
	}
	requireToldOnce(t, c)
}

// giveStates deletes some names, holds some, and has the receiver ask for some.
func giveStates(t *testing.T, former, receiver *eppclient.Client) {
	t.Helper()
	secret := &eppxml.AuthInfo{Password: "Qw7!xVb2#Lk9$Zp4-Tn6"}
	must := func(client *eppclient.Client, body eppxml.Body) {
		if _, err := client.Must(t.Context(), body, "move-1"); err != nil {
			t.Fatal(err)
		}
	}
	for i := 0; i < movedNames; i += stateEvery {
		must(former, &eppxml.DomainDelete{Name: movedName(i)})
		must(former, &eppxml.DomainUpdate{Name: movedName(i + 1), Add: &eppxml.DomainAddRem{Statuses: []eppxml.Status{{Value: "clientHold"}}}})
		must(former, &eppxml.DomainUpdate{Name: movedName(i + 2), Chg: &eppxml.DomainChg{AuthInfo: secret}})
		must(receiver, &eppxml.DomainTransfer{Op: eppxml.TransferRequest, Name: movedName(i + 2), AuthInfo: secret})
	}
}

// changeUntilMoved has the former registrar change names, the last ones first, until it meets one
// that is no longer its own.
func changeUntilMoved(t *testing.T, former *eppclient.Client) {
	lock := &eppxml.DomainAddRem{Statuses: []eppxml.Status{{Value: "clientDeleteProhibited"}}}
	for i := movedNames - 1; i > 0; i -= 10 {
		response, err := former.Do(t.Context(), &eppxml.DomainUpdate{Name: movedName(i), Add: lock}, "move-2")
		if err != nil || (response.Code() != 1000 && response.Code() != 2201) {
			t.Errorf("update of %s during the move: %+v, %v", movedName(i), response, err)
			return
		}
		if response.Code() == 2201 {
			return
		}
	}
}

// addedUpCents returns the balance of a registrar, which must be the sum of its ledger.
func addedUpCents(t *testing.T, c *devtest.Cluster, id string) int {
	t.Helper()
	var statement struct {
		Entries []struct{ Amount string }
		Balance string `json:"balance_now"`
	}
	if err := json.Unmarshal([]byte(c.MustCLI("registrar", "ledger", id, "--json")), &statement); err != nil {
		t.Fatal(err)
	}
	sum := 0
	for _, entry := range statement.Entries {
		sum += centsOf(t, entry.Amount)
	}
	if sum != centsOf(t, statement.Balance) {
		t.Errorf("the ledger of %s adds up to %d cents, its balance is %s", id, sum, statement.Balance)
	}
	return sum
}

func requireMoved(t *testing.T, c *devtest.Cluster) {
	t.Helper()
	rows, err := csv.NewReader(strings.NewReader(c.MustCLIWithin(time.Minute, "domain", "list", "--csv"))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	moved := 0
	for _, row := range rows[1:] {
		if strings.HasPrefix(row[0], "import-") {
			moved++
			if row[1] != "registrar-b" {
				t.Errorf("%s is with %s", row[0], row[1])
			}
		}
	}
	if moved != movedNames {
		t.Errorf("%d names are left of %d", moved, movedNames)
	}
}

// requireToldOnce stops the cluster and looks for one message about each name in the queues of both
// registrars.
func requireToldOnce(t *testing.T, c *devtest.Cluster) {
	t.Helper()
	data := c.Node("n1").Data
	c.Stop()
	state, err := store.Open(filepath.Join(data, "store"))
	if err != nil {
		t.Fatal(err)
	}
	defer state.Close()
	if err := state.View(func(tx *store.ReadTx) error {
		for _, id := range []registry.RegistrarID{"registrar-a", "registrar-b"} {
			told, queue := map[string]int{}, tx.PollQueue(id)
			for n := range queue.Count {
				if m, _ := tx.PollMessage(id, queue.Head+n); m.Transfer != nil && m.Transfer.Status == registry.TransferServerApproved {
					told[m.Key]++
				}
			}
			for i := range movedNames {
				if times := told[movedName(i)]; times != 1 {
					return fmt.Errorf("%s was told %d times of %s", id, times, movedName(i))
				}
			}
		}
		return nil
	}); err != nil {
		t.Error(err)
	}
}
