package eppcmd

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"cadastre/internal/durable"
	"cadastre/internal/smallfile"
	"cadastre/query/listing"
)

// resultColumns is the header line of the results file.
const resultColumns = "name,code,message\n"

// maxResultsBytes bounds a file of results. It holds two lines for each name of the longest list.
const maxResultsBytes = 256 << 20

// underWay begins the message of a command that was sent or is about to be sent. Such a line has no
// code. For a renewal, the message also has the expiry date before the renewal, from which a retry
// can tell whether the renewal took effect.
const underWay = "sent"

// manyResult is the result of the command for one domain; its code is 0 while it is unknown.
type manyResult struct {
	code    int
	message string
}

// manyResults is the results file, which records the domains that are done. While commands are
// sent, lines are appended, and the last line for a name counts. At the end the file is rewritten
// with one line for each name.
type manyResults struct {
	path   string
	byName map[string]manyResult
	order  []string
	file   *os.File
}

// readManyResults reads the results file of an earlier run, if there is one. done is the word with
// which this command's success messages begin, such as "renewed". A file with another command's
// successes is refused.
func readManyResults(path, done string) (*manyResults, error) {
	r := &manyResults{path: path, byName: map[string]manyResult{}}
	if path == "" {
		return r, nil
	}
	content, err := smallfile.ReadUpTo(path, maxResultsBytes)
	if errors.Is(err, fs.ErrNotExist) || (err == nil && len(content) == 0) {
		return r, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read what is done: %w", err)
	}
	if !bytes.HasPrefix(content, []byte(resultColumns)) {
		return nil, fmt.Errorf("%s is no file of results: its first line is not %q; name another one", path, strings.TrimSpace(resultColumns))
	}
	data := content[len(resultColumns) : bytes.LastIndexByte(content, '\n')+1] // the last line may be cut off by a crash
	reader := csv.NewReader(bytes.NewReader(data))
	reader.FieldsPerRecord = strings.Count(resultColumns, ",") + 1
	rows, err := reader.ReadAll()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	for _, row := range rows {
		code, err := strconv.Atoi(row[1])
		if err != nil && row[1] != "" {
			return nil, fmt.Errorf("%s: %q is no result", path, strings.Join(row, ","))
		}
		result := manyResult{code: code, message: row[2]}
		if result.isDone() && !strings.HasPrefix(result.message, done) {
			return nil, fmt.Errorf("%s has the results of another command (%s: %s); name another file", path, row[0], result.message)
		}
		r.set(row[0], result)
	}
	return r, nil
}

func (r *manyResults) set(name string, result manyResult) {
	if _, known := r.byName[name]; !known {
		r.order = append(r.order, name)
	}
	r.byName[name] = result
}

func (r manyResult) isDone() bool { return r.code >= 1000 && r.code < 2000 }

func (r *manyResults) isDone(name string) bool { return r.byName[name].isDone() }

// sentFrom reports whether the command may already have been sent without getting an answer. For a
// renewal, it also returns the expiry date that the command gave.
func (r *manyResults) sentFrom(name string) (expires time.Time, isSent bool) {
	result, known := r.byName[name]
	rest, isSent := strings.CutPrefix(result.message, underWay)
	if !known || result.code != 0 || !isSent {
		return time.Time{}, false
	}
	// zero unless the command is a renewal
	expires, _ = time.Parse(time.DateOnly, strings.TrimPrefix(rest, " expires_at "))
	return expires, true
}

// count returns how many of the domains are done.
func (r *manyResults) count(items []manyItem) (done int) {
	for _, i := range items {
		if r.isDone(i.name) {
			done++
		}
	}
	return done
}

// open rewrites the file and opens it for appending.
func (r *manyResults) open(items []manyItem) (err error) {
	if err := r.write(items); err != nil {
		return err
	}
	r.file, err = os.OpenFile(r.path, os.O_WRONLY|os.O_APPEND, 0o600)
	return err
}

// add records a result. A result without a code announces a command that is about to be sent, so it
// is synced to disk before add returns.
func (r *manyResults) add(name string, result manyResult) error {
	r.set(name, result)
	if _, err := r.file.Write(resultLine(name, result)); err != nil {
		return fmt.Errorf("note a result: %w", err)
	}
	if result.code != 0 {
		return nil
	}
	return r.file.Sync()
}

func resultLine(name string, result manyResult) []byte {
	var line bytes.Buffer
	code := ""
	if result.code != 0 {
		code = strconv.Itoa(result.code)
	}
	out := listing.NewCSV(&line)
	_ = out.Write([]string{name, code, strings.Join(strings.Fields(result.message), " ")}) // to memory, which does not fail
	_ = out.Flush()
	return line.Bytes()
}

// close rewrites the file with one line for each name, in the order of items.
func (r *manyResults) close(items []manyItem) error {
	return errors.Join(r.file.Close(), r.write(items))
}

func (r *manyResults) write(items []manyItem) error {
	content := []byte(resultColumns)
	written := make(map[string]bool, len(items))
	add := func(name string) {
		if result, known := r.byName[name]; known && !written[name] {
			content = append(content, resultLine(name, result)...)
			written[name] = true
		}
	}
	for _, i := range items {
		add(i.name)
	}
	for _, name := range r.order {
		add(name)
	}
	dir, name := filepath.Split(r.path)
	if err := durable.WriteFiles(filepath.Clean(dir), []durable.File{{Name: name, Content: content, Mode: 0o600}}); err != nil {
		return fmt.Errorf("write %s: %w", r.path, err)
	}
	return nil
}
