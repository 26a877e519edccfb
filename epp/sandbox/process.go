package sandbox

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/epp"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// softMemoryBytes is the soft limit of the garbage collector. At maxMemoryBytes the process
	// exits, and its successor starts with empty caches.
	softMemoryBytes, maxMemoryBytes = 128 << 20, 256 << 20
	// maxTicks limits the work of one request to about 100 000 events. The rest is done during
	// later requests.
	maxTicks = 500
	// overviewRows is the number of domains, ledger rows, messages and refusals in an overview.
	overviewRows = 20
)

// process is the state of a test registry inside its child process.
type process struct {
	store    *store.Store
	machine  *fsm.Machine
	epp      *epp.Server
	sessions map[uint64]*epp.Relayed
}

// Serve is the main loop of the child process for the test registry in dir. It answers requests
// from in until in is closed.
func Serve(ctx context.Context, dir string, in io.Reader, out io.Writer) (err error) {
	runtime.GOMAXPROCS(1)
	debug.SetMemoryLimit(softMemoryBytes)
	p := &process{sessions: map[uint64]*epp.Relayed{}}
	if p.store, err = store.Open(dir); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, p.store.Close()) }()
	p.machine = fsm.New(p.store)
	p.epp, err = epp.NewWithoutPort(epp.Config{
		ServerID: "cadastre test registry", NodeID: "test", BootEpoch: uint64(time.Now().UnixNano()),
		Proposer: p, Reader: p, Viewer: p.store, Logger: slog.New(slog.DiscardHandler), Now: p.now,
	})
	if err != nil {
		return err
	}
	requests := json.NewDecoder(in)
	replies := json.NewEncoder(out)
	for usedMemoryBytes() < maxMemoryBytes {
		var req request
		if err := requests.Decode(&req); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		var answer reply
		if err := p.answer(ctx, &req, &answer); err != nil {
			answer.Problem = err.Error()
		}
		if err := replies.Encode(&answer); err != nil {
			return err
		}
	}
	return errors.New("the test registry has used up its memory")
}

func usedMemoryBytes() uint64 {
	samples := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
	metrics.Read(samples)
	return samples[0].Value.Uint64() - samples[1].Value.Uint64()
}

func (p *process) answer(ctx context.Context, req *request, answer *reply) error {
	for _, data := range req.Commands {
		command := &fsmpb.Command{}
		if err := proto.Unmarshal(data, command); err != nil {
			return err
		}
		if err := p.carryOut(ctx, command); err != nil {
			return err
		}
	}
	if len(req.Commands) > 0 { // flushed because the Supervisor records next that the registry exists
		return p.store.Flush()
	}
	if req.Until.After(p.now()) {
		set := &fsmpb.Command_ClockSet{ClockSet: &fsmpb.ClockSet{TimeMs: req.Until.UnixMilli()}}
		if err := p.carryOut(ctx, &fsmpb.Command{Actor: operator(), Body: set}); err != nil {
			return err
		}
	}
	if req.Session != 0 {
		p.relay(ctx, req, answer)
	}
	if err := p.settle(ctx); err != nil || req.Overview == "" {
		return err
	}
	return p.store.View(func(tx *store.ReadTx) (err error) {
		answer.Overview, err = p.overview(tx, req.Overview)
		return err
	})
}

func (p *process) relay(ctx context.Context, req *request, answer *reply) {
	session := p.sessions[req.Session]
	if session == nil {
		session, answer.Frame = p.epp.Relay()
		p.sessions[req.Session] = session
	}
	if len(req.Frame) > 0 {
		answer.Frame, answer.Ends = session.Answer(ctx, req.Frame)
		answer.Passed = passedOperation(req.Frame, answer.Frame)
	}
	if req.Ends {
		session.Close()
		delete(p.sessions, req.Session)
	}
}

// settle applies ticks until no work is due, as a leader's ticker would.
func (p *process) settle(ctx context.Context) error {
	for range maxTicks {
		isDue := false
		err := p.store.View(func(tx *store.ReadTx) error {
			isDue = fsm.Rules().HasWork(tx)
			return nil
		})
		if err != nil || !isDue {
			return err
		}
		if err := p.carryOut(ctx, &fsmpb.Command{Actor: system(), Body: &fsmpb.Command_Tick{Tick: &fsmpb.Tick{}}}); err != nil {
			return err
		}
	}
	return nil
}

func (p *process) carryOut(ctx context.Context, command *fsmpb.Command) error {
	result, err := p.Propose(ctx, command)
	if err != nil {
		return err
	}
	return fsm.ResultError(result)
}

// Propose applies the command at once. It does not wait for the disk, which the real registry
// needs.
func (p *process) Propose(_ context.Context, command *fsmpb.Command) (*fsmpb.Result, error) {
	data, err := proto.Marshal(&fsmpb.Envelope{FormatVersion: fsm.FormatVersion, LeaderTimeMs: time.Now().UnixMilli(), Commands: []*fsmpb.Command{command}})
	if err != nil {
		return nil, err
	}
	var applied uint64
	err = p.store.View(func(tx *store.ReadTx) error {
		applied, _ = tx.Applied()
		return nil
	})
	if err != nil {
		return nil, err
	}
	results, _ := p.machine.Apply([]fsm.Entry{{Index: applied + 1, Term: 1, Data: data}})
	return results[0][0], nil
}

// View reads the only copy of the state.
func (p *process) View(_ context.Context, fn func(*store.ReadTx) error) error {
	return p.store.View(fn)
}

func (p *process) now() (now time.Time) {
	_ = p.store.View(func(tx *store.ReadTx) error { // a store that fails does so at the next command too
		now = tx.Now()
		return nil
	})
	return now
}

func (p *process) overview(tx *store.ReadTx, id registry.RegistrarID) (*Overview, error) {
	o := &Overview{Now: tx.Now(), BalanceMinor: tx.Balance(id).Minor()}
	if r, found := tx.Registrar(id); found {
		o.Currency = r.Currency
	}
	for _, due := range tx.DueUntil(o.Now.AddDate(100, 0, 0), overviewRows) {
		if o.NextEventAt.IsZero() {
			o.NextEventAt = due.At
		}
		if d, found := tx.Domain(due.Domain); found {
			o.Domains = append(o.Domains, d)
		}
	}
	tx.AccountRowsBefore(store.RegistrarAccount(id), ^uint64(0), func(row *store.LedgerRow) bool {
		o.Ledger = append(o.Ledger, *row)
		return len(o.Ledger) < overviewRows
	})
	for _, r := range slices.Backward(p.epp.RelayedRefusals()) {
		if len(o.Refused) < overviewRows {
			o.Refused = append(o.Refused, registry.Note{Name: r.Object, At: r.At, Text: fmt.Sprintf("%d to %s: %s", r.Code, cmp.Or(r.Verb, "a frame"), r.Reason)})
		}
	}
	queue := tx.PollQueue(id)
	for back := range min(queue.Count, overviewRows) {
		m, found := tx.PollMessage(id, queue.Head+queue.Count-1-back)
		if !found {
			break
		}
		text, _, err := p.epp.Message(tx, m)
		if err != nil {
			return nil, err
		}
		o.Messages = append(o.Messages, registry.Note{Name: m.Key, At: m.At, Text: text})
	}
	return o, nil
}
