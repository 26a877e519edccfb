// Package keptlog writes and reads the logs of a release: the entries that the release's tests
// applied, and the state hash after each. Replaying them shows that a later program arrives at the
// same states.
package keptlog

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
)

// FileName is the name of the log to which tests append.
const FileName = "log.jsonl.gz"

// Pattern matches the logs in the directory of a release.
const Pattern = "*.jsonl.gz"

// fullFileBytes is how far Pack fills a file. Even with the data that the compressor still holds,
// the file stays below 1 MB.
const fullFileBytes = 850 << 10

// maxLineBytes is larger than the line of any entry. The leader packs at most 256 KiB into an
// entry, and base64 adds a third.
const maxLineBytes = 1 << 20

// Entry is one entry of a log.
type Entry struct {
	Index uint64 `json:"i"`
	Data  []byte `json:"data"`
	// Hash is the first HashBytes bytes of the state hash after the entry.
	Hash []byte `json:"hash"`
}

// HashBytes is how much of each state hash is kept. Hashes are cut short because random bytes do
// not compress.
const HashBytes = 8

// History is the log of one state, from its first entry on.
type History struct {
	Name    string  `json:"name"`
	Entries []Entry `json:"-"`
}

// Dir names the directory into which tests write the logs that they apply; `make upgrade-data`
// sets it.
func Dir() string { return os.Getenv("CADASTRE_KEEP_LOG") }

// line is one line of the file: the name of the next history, or an entry.
type line struct {
	Name string `json:"name,omitempty"`
	*Entry
}

// Append adds the history to the log in the directory. Each history is a gzip member of its own and
// is written in a single call, so that tests may append concurrently.
func (h *History) Append(dir string) error {
	if len(h.Entries) < 2 { // a state that only raised its level
		return nil
	}
	packed, err := h.compressed()
	if err != nil {
		return err
	}
	file, err := os.OpenFile(filepath.Join(dir, FileName), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	_, err = file.Write(packed)
	return errors.Join(err, file.Close())
}

func (h *History) compressed() ([]byte, error) {
	var packed bytes.Buffer
	zip, err := gzip.NewWriterLevel(&packed, gzip.BestCompression)
	if err != nil {
		return nil, err
	}
	err = errors.Join(h.write(zip), zip.Close())
	return packed.Bytes(), err
}

func (h *History) write(w io.Writer) error {
	encoder := json.NewEncoder(w)
	err := encoder.Encode(line{Name: h.Name})
	for i := range h.Entries {
		err = errors.Join(err, encoder.Encode(line{Entry: &h.Entries[i]}))
	}
	return err
}

// Pack writes the histories to the files PREFIX-1.jsonl.gz, PREFIX-2.jsonl.gz and so on. They are
// compressed together, which takes half the space of what Append writes.
func Pack(prefix string, histories []*History) error {
	for number := 1; len(histories) > 0; number++ {
		var packed bytes.Buffer
		zip, err := gzip.NewWriterLevel(&packed, gzip.BestCompression)
		if err != nil {
			return err
		}
		for isFirst := true; len(histories) > 0; histories, isFirst = histories[1:], false {
			alone, err := histories[0].compressed()
			if err != nil {
				return err
			}
			if !isFirst && packed.Len()+len(alone) > fullFileBytes {
				break
			}
			if err := histories[0].write(zip); err != nil {
				return err
			}
		}
		if err := zip.Close(); err != nil {
			return err
		}
		if err := os.WriteFile(fmt.Sprintf("%s-%d.jsonl.gz", prefix, number), packed.Bytes(), 0o644); err != nil {
			return err
		}
	}
	return nil
}

// Each calls use for every history of the file.
func Each(path string, use func(*History)) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }() // it was only read
	zip, err := gzip.NewReader(file)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return read(zip, use)
}

func read(from io.Reader, use func(*History)) error {
	var current *History
	scanner := bufio.NewScanner(from)
	scanner.Buffer(nil, maxLineBytes)
	for scanner.Scan() {
		var l line
		if err := json.Unmarshal(scanner.Bytes(), &l); err != nil {
			return err
		}
		switch {
		case l.Name != "":
			if current != nil {
				use(current)
			}
			current = &History{Name: l.Name}
		case current == nil || l.Entry == nil:
			return errors.New("an entry without a history")
		default:
			current.Entries = append(current.Entries, *l.Entry)
		}
	}
	if current != nil {
		use(current)
	}
	return scanner.Err()
}
