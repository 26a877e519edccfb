package meter

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"google.golang.org/protobuf/encoding/protodelim"

	"cadastre/fsm/fsmpb"
	"cadastre/internal/durable"
	"cadastre/query/report"
	"cadastre/registry"
)

// fileName is the name of the meter's file. It holds two batches: the batch that is on offer to the
// state machine, and the counts that are in no batch yet.
const fileName = "activity"

// IsEmpty reports whether the meter has no counts or uptimes to offer to the state machine.
func (m *Meter) IsEmpty() bool {
	m.drain()
	m.saving.Lock()
	defer m.saving.Unlock()
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.open)+len(m.uptimes) == 0 && isEmpty(m.batch)
}

func isEmpty(batch *fsmpb.ActivityBatch) bool {
	return len(batch.GetCounts())+len(batch.GetUptimes()) == 0
}

// Batch returns the counts that are to go into the state next, or nil if there are none. hasMore
// reports whether further counts wait behind them. taken is the number of this node's last batch
// that the newest state has taken in.
func (m *Meter) Batch(taken uint64) (batch *fsmpb.ActivityBatch, hasMore bool, err error) {
	m.saving.Lock()
	defer m.saving.Unlock()
	m.mu.Lock()
	if m.batch.GetNumber() <= taken || isEmpty(m.batch) {
		// taken may be out of date: of two callers, the later one may have read the state earlier.
		m.batch = &fsmpb.ActivityBatch{NodeId: m.cfg.NodeID, Number: max(taken, m.batch.GetNumber()) + 1}
		m.isUnsaved = true
		for s, count := range m.open {
			if len(m.batch.GetCounts()) == registry.MaxActivityCounts {
				break
			}
			m.batch.Counts = append(m.batch.Counts, s.message(count))
			delete(m.open, s)
		}
		count := min(len(m.uptimes), registry.MaxUptimes)
		m.batch.Uptimes, m.uptimes = slices.Clone(m.uptimes[:count]), m.uptimes[count:]
	}
	hasMore = len(m.open)+len(m.uptimes) > 0
	m.mu.Unlock()
	if err := m.save(); err != nil || isEmpty(m.batch) {
		return nil, false, err
	}
	return m.batch, hasMore, nil
}

func (s subject) message(count uint64) *fsmpb.ActivityCount {
	return &fsmpb.ActivityCount{MonthMs: s.month.Begin().UnixMilli(), Tld: string(s.tld), Activity: uint32(s.activity), Registrar: string(s.by), Count: count}
}

// save writes the file if anything changed. The caller holds m.saving.
func (m *Meter) save() error {
	m.mu.Lock()
	if !m.isUnsaved {
		m.mu.Unlock()
		return nil
	}
	open := &fsmpb.ActivityBatch{NodeId: m.cfg.NodeID, Uptimes: slices.Clone(m.uptimes)}
	for s, count := range m.open {
		open.Counts = append(open.Counts, s.message(count))
	}
	m.isUnsaved = false
	m.mu.Unlock()
	err := m.write(m.batch, open)
	if err != nil {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.isUnsaved = true
		return fmt.Errorf("save the counts of queries and commands: %w", err)
	}
	return nil
}

func (m *Meter) write(batches ...*fsmpb.ActivityBatch) error {
	var content bytes.Buffer
	for _, batch := range batches {
		if _, err := protodelim.MarshalTo(&content, batch); err != nil {
			return err
		}
	}
	return durable.WriteFiles(m.cfg.Dir, []durable.File{{Name: fileName, Content: content.Bytes(), Mode: 0o600}})
}

func (m *Meter) load() error {
	path := filepath.Join(m.cfg.Dir, fileName)
	content, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	var offered, open fsmpb.ActivityBatch
	in := bytes.NewReader(content)
	options := protodelim.UnmarshalOptions{MaxSize: int64(len(content))}
	if err := errors.Join(options.UnmarshalFrom(in, &offered), options.UnmarshalFrom(in, &open)); err != nil {
		return fmt.Errorf("read %s: %w", path, err)
	}
	if open.GetNodeId() != m.cfg.NodeID { // the directory was copied from another node
		return nil
	}
	m.batch = &offered
	m.uptimes = open.GetUptimes()
	for _, c := range open.GetCounts() {
		month := report.MonthOf(time.UnixMilli(c.GetMonthMs()))
		m.open[subject{month, registry.DomainName(c.GetTld()), registry.Activity(c.GetActivity()), registry.RegistrarID(c.GetRegistrar())}] += c.GetCount()
	}
	return nil
}
