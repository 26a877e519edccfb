package migration

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"cadastre/internal/textfile"
	"cadastre/registry"
	"cadastre/zone"
)

// The parser of a zone file runs concurrently with the sorting of its records. It sends batches of
// zoneBatchRecords records and may be up to zoneBatchesAhead batches ahead.
const (
	zoneBatchRecords = 1000
	zoneBatchesAhead = 32
)

// zoneBatch holds consecutive records of a file and the error, if any, that came after them. After
// the last record the error is io.EOF.
type zoneBatch struct {
	records []*zone.Record
	err     error
}

// scanZone calls fn for each record of a file.
func (m *importer) scanZone(file string, origin registry.DomainName, fn func(*zone.Record) error) error {
	f, err := os.Open(file)
	if err != nil {
		return fmt.Errorf("read the zone file: %w", err)
	}
	defer func() { _ = f.Close() }() // only read
	ctx, cancel := context.WithCancel(m.ctx)
	defer cancel()
	batches := make(chan zoneBatch, zoneBatchesAhead)
	m.callers.Go(func() { parseZone(ctx, zone.NewScanner(textfile.Reader(f), origin), batches) })
	for m.failed() == nil {
		var batch zoneBatch
		select {
		case batch = <-batches:
		case <-ctx.Done(): // the parser may be blocked on a pipe until the file is closed
		}
		for _, record := range batch.records {
			err := fn(record)
			if err != nil {
				return fmt.Errorf("%s: %w", file, err)
			}
		}
		if errors.Is(batch.err, io.EOF) {
			break
		}
		if batch.err != nil {
			return fmt.Errorf("%s: %w", file, batch.err)
		}
	}
	return m.failed()
}

// parseZone sends batches until one has an error or ctx is done.
func parseZone(ctx context.Context, scanner *zone.Scanner, batches chan<- zoneBatch) {
	for {
		batch := nextZoneBatch(scanner)
		select {
		case batches <- batch:
		case <-ctx.Done():
			return
		}
		if batch.err != nil {
			return
		}
	}
}

func nextZoneBatch(scanner *zone.Scanner) zoneBatch {
	records := make([]*zone.Record, 0, zoneBatchRecords)
	for len(records) < zoneBatchRecords {
		record, err := scanner.Next()
		if err != nil {
			return zoneBatch{records: records, err: err}
		}
		records = append(records, record)
	}
	return zoneBatch{records: records}
}
