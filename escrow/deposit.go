package escrow

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"strconv"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

const (
	// bufferBytes is the size of the output buffer.
	bufferBytes = 64 << 10
	// xmlOpen begins every deposit.
	xmlOpen = `<?xml version="1.0" encoding="UTF-8"?>` + "\n"
)

// Write writes a deposit to out. It stops when ctx ends. Its use of memory does not grow with the
// size of the registry.
func Write(ctx context.Context, tx *store.ReadTx, request *Request, out io.Writer) (*Summary, error) {
	now, err := newContent(ctx, tx, request, request.At)
	if err != nil {
		return nil, err
	}
	defer now.close()
	d := &deposit{out: bufio.NewWriterSize(out, bufferBytes), request: request, content: now}
	if request.isCached() {
		now.timetable = newTimetable(now.watermark)
	}
	write := d.writeAll
	if request.Type == Diff {
		write = d.writeDiff
	}
	summary, err := write()
	if err == nil && request.isCached() {
		request.Cache.put(now)
	}
	return summary, err
}

func (d *deposit) writeAll() (*Summary, error) {
	d.open("")
	for _, k := range d.content.kinds() {
		for _, object := range d.content.objects(k) {
			d.write(object)
		}
	}
	return d.end()
}

// deposit is the state of a deposit while it is being written.
type deposit struct {
	request *Request
	content *content
	out     *bufio.Writer
	w       writer
	// isFromChanges is set if only the objects that changed are read.
	isFromChanges bool
}

func (d *deposit) write(object []byte) {
	_, _ = d.out.Write(object) // Flush reports any error
	_ = d.out.WriteByte('\n')
}

// flush writes the XML that has gathered in d.w, and empties d.w.
func (d *deposit) flush() {
	d.write(d.w.b)
	d.w.b = d.w.b[:0]
}

// open writes all that comes before the objects. For a differential deposit, since is the id of the
// deposit that it builds on; otherwise it is "".
func (d *deposit) open(since string) {
	_, _ = d.out.WriteString(xmlOpen)
	attributes := []string{"type", "FULL", "id", d.request.idOf(d.content.watermark), "prevId", since}
	if since != "" {
		attributes[1] = "DIFF"
	}
	if d.request.Resend > 0 {
		attributes = append(attributes, "resend", strconv.FormatUint(uint64(d.request.Resend), 10))
	}
	for _, prefix := range []string{"rde", "domain", "contact", "secDNS", "epp"} {
		attributes = append(attributes, "xmlns:"+prefix, prefixNamespace(prefix))
	}
	for k := range kinds {
		attributes = append(attributes, "xmlns:"+k.prefix(), k.uri())
	}
	d.w.prefix = "rde"
	d.w.open("deposit", attributes...)
	d.flush()
	d.w.time("watermark", d.content.watermark)
	d.w.open("rdeMenu")
	d.w.leaf("version", "1.0")
	for _, k := range d.content.kinds() {
		d.w.leaf("objURI", k.uri())
	}
	d.w.close("rdeMenu")
	d.flush()
	if since == "" {
		d.w.open("contents")
		d.flush()
	}
}

// end writes the header, which is last because it counts what came before, and ends the deposit.
func (d *deposit) end() (*Summary, error) {
	summary := &Summary{ID: d.request.idOf(d.content.watermark), Type: d.request.Type, Watermark: d.content.watermark, Omitted: d.content.omitted}
	for _, k := range d.content.kinds() {
		summary.Counts = append(summary.Counts, Count{URI: k.uri(), Objects: d.content.written[k]})
	}
	summary.NotHeld = d.content.allNotHeld()
	summary.IsFromChanges = d.isFromChanges
	var only uint32 // the header can name a registrar by its IANA number alone
	if r, found := d.content.registrars[d.request.Registrar]; found {
		only = r.IANAID
	}
	d.w.scope(d.content)
	d.flush()
	d.w.header(d.content.tld.Name, summary.Counts, only)
	d.flush()
	d.w.prefix = "rde"
	d.w.close("contents")
	d.w.close("deposit")
	d.flush()
	if err := cmp.Or(d.content.err, d.content.requireNames(d.content.written[kindDomain])); err != nil {
		return nil, err
	}
	if err := d.out.Flush(); err != nil {
		return nil, fmt.Errorf("write the deposit: %w", err)
	}
	return summary, nil
}

// watermarkAt returns a deposit's watermark: at, or the registry's time if at is zero.
func watermarkAt(tx *store.ReadTx, at time.Time) time.Time {
	if at.IsZero() {
		return tx.Now().UTC()
	}
	return at.UTC()
}

func absent(field, value, reason string) error {
	return &registry.Error{Code: registry.CodeObjectDoesNotExist, Field: field, Value: value, Reason: reason}
}
