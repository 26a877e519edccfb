package escrow

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"iter"
	"os"
)

// writeDiff writes what makes the content of the deposit out of that of the midnight before.
// Deletions come first in a deposit, and counts are those of the whole.
func (d *deposit) writeDiff() (*Summary, error) {
	now := d.content
	before, err := newContent(now.ctx, now.tx, d.request, previous(now.watermark))
	if err != nil {
		return nil, err
	}
	defer before.close()
	d.isFromChanges = d.request.isCached() && narrow(d.request.Cache.get(now), before, now)
	rest, err := os.CreateTemp(d.request.Dir, ".deposit-*")
	if err != nil {
		return nil, fmt.Errorf("write the deposit: %w", err)
	}
	defer func() { _ = rest.Close() }()            // what matters was read
	if err := os.Remove(rest.Name()); err != nil { // it stays for who has it open, and no longer
		return nil, fmt.Errorf("write the deposit: %w", err)
	}
	changed := bufio.NewWriterSize(rest, bufferBytes)
	d.open(d.request.idOf(before.watermark))
	d.w.open("deletes")
	d.flush()
	for k := range kindHeader { // a kind may have come or gone with the policy
		d.compare(k, before, changed)
	}
	d.w.prefix = "rde"
	d.w.close("deletes")
	d.w.open("contents")
	d.flush()
	if err := changed.Flush(); err != nil {
		return nil, fmt.Errorf("write the deposit: %w", err)
	}
	if _, err := rest.Seek(0, io.SeekStart); err != nil {
		return nil, fmt.Errorf("write the deposit: %w", err)
	}
	if _, err := io.Copy(d.out, rest); err != nil {
		return nil, fmt.Errorf("write the deposit: %w", err)
	}
	if before.err != nil {
		return nil, before.err
	}
	return d.end()
}

// compare writes the objects of a kind that are gone as deletions, and to changed those that are
// new or other than before.
func (d *deposit) compare(k kind, before *content, changed *bufio.Writer) {
	nextOld, stop := iter.Pull2(before.objects(k))
	defer stop()
	oldKey, old, more := nextOld()
	gone := func() {
		if k.keyElement() == "" {
			return
		}
		d.w.prefix = k.prefix()
		d.w.open("delete")
		d.w.open(k.keyElement())
		d.w.b = append(d.w.b, newFileName(k, oldKey, old)...)
		d.w.close(k.keyElement())
		d.w.close("delete")
		d.flush()
	}
	for key, object := range d.content.objects(k) {
		for ; more && oldKey < key; oldKey, old, more = nextOld() {
			gone()
		}
		// What cannot be deleted stands in each deposit, so that the last one tells what holds.
		isSame := more && oldKey == key && bytes.Equal(old, object) && k.keyElement() != ""
		if more && oldKey == key {
			if !isSame && newFileName(k, key, old) != newFileName(k, key, object) { // an id in other letters
				gone()
			}
			oldKey, old, more = nextOld()
		}
		if !isSame {
			_, _ = changed.Write(object) // Flush says what failed
			_ = changed.WriteByte('\n')
		}
	}
	for ; more; oldKey, old, more = nextOld() {
		gone()
	}
}

// newFileName returns what the object of the key is called, as XML: ids of contacts are sorted
// without their case.
func newFileName(k kind, key string, object []byte) string {
	tag := k.prefix() + ":" + k.keyElement() + ">"
	if _, rest, found := bytes.Cut(object, []byte("<"+tag)); found {
		name, _, _ := bytes.Cut(rest, []byte("</"+tag))
		return string(name)
	}
	return key
}
