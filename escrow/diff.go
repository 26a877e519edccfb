package escrow

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"iter"
	"os"
)

// writeDiff writes a differential deposit: the differences between the content at the previous
// midnight and the content at the watermark. Deletions come first in a deposit, so the changed
// objects wait in a temporary file. The header's counts are those of the whole content, not of the
// differences.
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
	defer func() { _ = rest.Close() }()            // the file has been read by then, so an error does not matter
	if err := os.Remove(rest.Name()); err != nil { // the file lasts only as long as it is open
		return nil, fmt.Errorf("write the deposit: %w", err)
	}
	changed := bufio.NewWriterSize(rest, bufferBytes)
	d.open(d.request.idOf(before.watermark))
	d.w.open("deletes")
	d.flush()
	for k := range kindHeader { // all kinds, since a change of the policy may have added or removed one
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

// compare compares the objects of a kind with those in before. It writes a deletion to the deposit
// for each object that is gone, and writes each new or changed object to changed.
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
		// An object without a key cannot be listed as deleted. It is therefore repeated in each
		// deposit, so that the last deposit tells what is in force.
		isSame := more && oldKey == key && bytes.Equal(old, object) && k.keyElement() != ""
		if more && oldKey == key {
			// the same id in a different letter case
			if !isSame && newFileName(k, key, old) != newFileName(k, key, object) {
				gone()
			}
			oldKey, old, more = nextOld()
		}
		if !isSame {
			_, _ = changed.Write(object) // Flush reports any error
			_ = changed.WriteByte('\n')
		}
	}
	for ; more; oldKey, old, more = nextOld() {
		gone()
	}
}

// newFileName returns the name or id of an object as it is written in the object's XML. That can
// differ from key, because the key of a contact ignores letter case.
func newFileName(k kind, key string, object []byte) string {
	tag := k.prefix() + ":" + k.keyElement() + ">"
	if _, rest, found := bytes.Cut(object, []byte("<"+tag)); found {
		name, _, _ := bytes.Cut(rest, []byte("</"+tag))
		return string(name)
	}
	return key
}
