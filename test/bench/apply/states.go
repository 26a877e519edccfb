package apply

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/netip"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"cadastre/admin/labellist"
	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/store"
)

const (
	otherTLDs = 300
	// listedLabels is the number of premium labels, and also the number of reserved labels.
	// foreignLabels of the reserved labels are in another script.
	listedLabels  = 10_000
	foreignLabels = 500
	// loadedLabels and loadedPatterns are on the reserved list of the state with patterns.
	loadedLabels, loadedPatterns = 100_000, 1000
	// stateRounds is the number of times each measurement is made. The states take turns, and the
	// median is reported.
	stateRounds = 9
)

// state is a registry whose policies differ from those of a plain registry, but only in features
// that the measured creates do not use.
type state struct {
	name   string
	change func(*node) error
	node   *node
	// process is the processor time of the whole process, and thread is the processor time of the
	// thread that applies the commands.
	process, thread times
}

// times has, by kind of create, a time for each round.
type times [][]time.Duration

// kind is a command that makes an object.
type kind struct {
	name string
	make func(*node) *fsmpb.Command
}

var kinds = []kind{{"domain", (*node).create}, {"contact", (*node).contact}, {"host", (*node).host}}

// compareStates prints what creates cost in each state, and the ratio to their cost in the plain
// state.
func compareStates(ctx context.Context, dir string, creates int) (err error) {
	states := []*state{{name: "plain"}, {name: fmt.Sprint(otherTLDs, " more TLDs"), change: addTLDs},
		{name: "long lists", change: addLists}, {name: "patterns", change: addPatterns},
		{name: "claims list", change: addClaims}}
	filling, stop := context.WithCancel(ctx)
	defer stop()
	var filled sync.WaitGroup
	for i, s := range states {
		st, err := store.Open(filepath.Join(dir, fmt.Sprint("state-", i)))
		if err != nil {
			return err
		}
		defer func() { err = errors.Join(err, st.Close()) }()
		defer func() { stop(); filled.Wait() }()
		filled.Go(func() { _ = st.FillFilter(filling) }) // ends with its context only
		s.node = newNode(st)
		s.process = make(times, len(kinds))
		s.thread = make(times, len(kinds))
		s.node.setUp()
		if s.change != nil {
			if err := s.change(s.node); err != nil {
				return err
			}
		}
	}
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	batches := creates / stateRounds / (commandsPerEntry * entriesPerBatch)
	for range stateRounds {
		for k, objectKind := range kinds {
			for _, s := range states {
				runtime.GC()
				process := cpuTime()
				thread := threadTime()
				for range batches {
					if ctx.Err() != nil {
						return ctx.Err()
					}
					s.node.applyAll(objectKind.make)
				}
				s.process[k], s.thread[k] = append(s.process[k], cpuTime()-process), append(s.thread[k], threadTime()-thread)
			}
		}
	}
	// The database writes its memory table to disk in the background every few turns. All states
	// write the same rows, but do so in different turns. The first table that is printed counts
	// this work for the turn in which it happens.
	perTurn := batches * commandsPerEntry * entriesPerBatch
	printCosts("CPU of a create", states, perTurn, func(s *state) times { return s.process })
	printCosts("applying alone", states, perTurn, func(s *state) times { return s.thread })
	return nil
}

func printCosts(title string, states []*state, creates int, of func(*state) times) {
	fmt.Printf("%-16s", title)
	for _, k := range kinds {
		fmt.Printf("%18s", k.name)
	}
	fmt.Println()
	for _, s := range states {
		fmt.Printf("%-16s", s.name)
		for k := range kinds {
			own := median(of(s)[k])
			baseline := median(of(states[0])[k])
			fmt.Printf("%9.1f µs %4.2f×", float64(own.Microseconds())/float64(creates), float64(own)/float64(baseline))
		}
		fmt.Println()
	}
}

// threadTime returns the processor time of the calling thread.
func threadTime() time.Duration {
	var used unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &used) // cannot fail for oneself
	return time.Duration(used.Nano())
}

func median(all []time.Duration) time.Duration {
	return slices.Sorted(slices.Values(all))[len(all)/2]
}

// applyAll applies one batch of commands from newCommand, and panics if one is refused.
func (n *node) applyAll(newCommand func(*node) *fsmpb.Command) {
	entries := make([][]*fsmpb.Command, entriesPerBatch)
	for i := range entries {
		for range commandsPerEntry {
			entries[i] = append(entries[i], newCommand(n))
		}
	}
	for _, results := range n.apply(entries) {
		for _, r := range results {
			if err := fsm.ResultError(r); err != nil {
				panic(fmt.Sprintf("a create was refused: %v", err)) // a defect of this program
			}
		}
	}
	if entries[0][0].GetDomainCreate() != nil {
		n.forget(entries)
	}
}

func (n *node) contact() *fsmpb.Command {
	n.counter++
	return &fsmpb.Command{Actor: actor(), RequestId: n.requestID(), Body: &fsmpb.Command_ContactCreate{ContactCreate: &fsmpb.ContactCreate{
		Id: fmt.Sprint("c-", n.counter), Roid: fmt.Sprint("C", n.counter), Email: "a@load.test",
		AuthInfo: &fsmpb.AuthInfo{Salt: make([]byte, 16), Hash: make([]byte, 32), Expires: true},
		Postal:   []*fsmpb.PostalInfo{{Type: "int", Name: "A Registrant", City: "Bern", CountryCode: "CH"}},
	}}}
}

func (n *node) host() *fsmpb.Command {
	n.counter++
	return &fsmpb.Command{Actor: actor(), RequestId: n.requestID(), Body: &fsmpb.Command_HostCreate{HostCreate: &fsmpb.HostCreate{
		Name: fmt.Sprintf("ns%d.more.test", n.counter), Roid: fmt.Sprint("M", n.counter),
	}}}
}

func (n *node) requestID() *fsmpb.RequestID {
	return &fsmpb.RequestID{OriginNode: "n1", BootEpoch: 1_800_000_000_000_000_000, Counter: n.counter}
}

func addTLDs(n *node) error {
	for i := range otherTLDs {
		name := fmt.Sprint("other", i)
		n.putTLD(name, fmt.Sprint("O", i), defaultPolicy(name))
	}
	return nil
}

func addLists(n *node) error {
	p := defaultPolicy(tld)
	p.IDNTables = []string{"ru"}
	for i := range listedLabels {
		p.PremiumNames = append(p.PremiumNames, registry.PremiumName{Label: fmt.Sprint("gold", i), Class: "tier", CreatePriceMinor: 9000, RenewPriceMinor: 9000})
		label := fmt.Sprint("taken", i)
		if i < foreignLabels {
			var err error
			if label, err = idn.ALabel(fmt.Sprint("страна", i)); err != nil {
				return err
			}
		}
		p.ReservedLabels = append(p.ReservedLabels, label)
	}
	n.putTLD(tld, "T1", p)
	return nil
}

// addPatterns loads a reserved list of labels and of prefixes, suffixes and words, and sets rules
// on labels. The entries sort among the names that are created, and match none of them.
func addPatterns(n *node) error {
	p := defaultPolicy(tld)
	p.MinLabelLength = 3
	p.MaxLabelLength = 40
	p.RefuseDigitsOnly = true
	n.putTLD(tld, "T1", p)
	entries := []string{"??"}
	for i := range loadedPatterns - 1 {
		word := sha256.Sum256([]byte(fmt.Sprint(i)))
		entries = append(entries, fmt.Sprintf([]string{"%xz*", "*%xz", "*%xz*"}[i%3], word[:3]))
	}
	for i := range loadedLabels {
		word := sha256.Sum256([]byte(fmt.Sprint(i)))
		entries = append(entries, fmt.Sprintf("load-%xz", word[:6]))
	}
	for labels := range slices.Chunk(entries, labellist.Batch) {
		n.must(&fsmpb.Command{Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: "operator"},
			Body: &fsmpb.Command_ReservedLoad{ReservedLoad: &fsmpb.ReservedLoad{Tld: tld, Labels: labels}}})
	}
	return nil
}

func (n *node) putTLD(name, roid string, p *registry.TLDPolicy) {
	n.must(&fsmpb.Command{Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: "operator"},
		Body: &fsmpb.Command_TldPut{TldPut: &fsmpb.TLDPut{Name: name, Roid: roid, Policy: core.PolicyToProto(p)}}})
}

func defaultPolicy(name string) *registry.TLDPolicy {
	server := registry.DomainName("a.nic." + name)
	return &registry.TLDPolicy{
		ROIDSuffix: "EX", Currency: "EUR", CreatePriceMinor: 1000, RenewPriceMinor: 1000, RestorePriceMinor: 4000, MinPeriodYears: 1, MaxPeriodYears: 10,
		AutoRenew: true, AddGraceDays: 5, RedemptionDays: 30, PendingDeleteDays: 5, MaxNameServers: 13, MaxContacts: 10,
		ApexServers: []registry.ApexServer{{Name: server, Addresses: []netip.Addr{netip.MustParseAddr("192.0.2.1")}}},
		SOAMName:    server, SOARName: "hostmaster.nic." + registry.DomainName(name),
		SOARefreshSeconds: 1, SOARetrySeconds: 1, SOAExpireSeconds: 1, SOAMinimumSeconds: 1,
		ApexTTLSeconds: 1, DelegationTTLSeconds: 1,
	}
}
