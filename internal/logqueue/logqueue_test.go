package logqueue

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"testing"
	"testing/synctest"
	"time"
)

func TestAStalledReaderCostsOnlyTheLinesThatDoNotFit(t *testing.T) {
	const lineBytes, extra = 1024, 7
	reader, writer := io.Pipe()
	q := New(writer)
	var want bytes.Buffer
	for i := range maxWaitingBytes/lineBytes + extra {
		line := fmt.Sprintf("%0*d\n", lineBytes-1, i)
		_, _ = fmt.Fprint(q, line)
		want.WriteString(line)
	}
	if q.Dropped() != extra {
		t.Errorf("%d lines were dropped, want %d", q.Dropped(), extra)
	}
	got := make([]byte, maxWaitingBytes)
	if _, err := io.ReadFull(reader, got); err != nil || !bytes.HasPrefix(want.Bytes(), got) {
		t.Fatalf("the reader does not get the first lines in their order: %v", err)
	}
	_, _ = fmt.Fprint(q, "later")
	if _, err := io.ReadFull(reader, got[:5]); err != nil || string(got[:5]) != "later" {
		t.Errorf("afterwards it gets %q: %v", got[:5], err)
	}
	q.Close()
}

func TestLinesForAClosedPipeAreCounted(t *testing.T) {
	reader, writer, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer writer.Close()
	reader.Close()
	q := New(writer)
	_, _ = fmt.Fprintln(q, "one")
	_, _ = fmt.Fprintln(q, "two")
	q.Close()
	<-q.done
	if q.Dropped() != 2 {
		t.Errorf("%d lines were dropped, want 2", q.Dropped())
	}
}

func TestCloseWaitsForTheLastLinesForTwoSeconds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log bytes.Buffer
		q := New(&log)
		_, _ = fmt.Fprint(q, "last words")
		q.Close()
		if log.String() != "last words" {
			t.Errorf("the log has %q", log.String())
		}

		reader, writer := io.Pipe()
		defer reader.Close()
		q = New(writer)
		_, _ = fmt.Fprint(q, "unread")
		began := time.Now()
		q.Close()
		if took := time.Since(began); took != 2*time.Second {
			t.Errorf("closing took %s", took)
		}
	})
}
