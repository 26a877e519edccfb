package migration

import (
	"encoding/xml"
	"errors"
	"fmt"
	"io"

	"cadastre/escrow/rdecsv"
	"cadastre/internal/xmlbound"
)

const (
	// A batch of tokens ends after tokenBatchBytes of the document, which keeps the cost of passing
	// tokens between goroutines small. Up to tokenBatchesAhead batches wait in the channel.
	tokenBatchBytes   = 32 << 10
	tokenBatchesAhead = 8
	// maxObjectBytes limits an object, and any token. It is a hundred times the size of the largest
	// object that EPP can create.
	maxObjectBytes = 1 << 20
	// readAheadBytes are allowed beyond that, since a conversion to UTF-8 reads ahead of the tokens.
	readAheadBytes = 32 << 10
)

// xmlTokens splits an XML document into tokens on a goroutine of its own, because that takes longer
// than all further processing of the tokens. It must be closed.
type xmlTokens struct {
	batches chan []placedToken
	stop    chan struct{}
	ready   []placedToken
	// line is the line on which the last token ended. objectBytes counts the bytes read since
	// beginObject.
	line, objectBytes int
}

// placedToken is a token with its line and its size in bytes, or the error that ends the document.
type placedToken struct {
	token       xml.Token
	err         error
	line, bytes int
}

func readTokens(from io.Reader) *xmlTokens {
	t := &xmlTokens{batches: make(chan []placedToken, tokenBatchesAhead), stop: make(chan struct{})}
	go t.fill(xmlbound.NewReader(from, xmlbound.Limits{PieceBytes: maxObjectBytes + readAheadBytes}, rdecsv.Decoded))
	return t
}

func (t *xmlTokens) fill(in *xmlbound.Reader) {
	defer close(t.batches)
	var batch []placedToken
	for next := (placedToken{}); next.err == nil; {
		batch = make([]placedToken, 0, len(batch)+len(batch)/4)
		for bytes := 0; bytes < tokenBatchBytes && next.err == nil; bytes += next.bytes {
			start := in.Offset()
			next.token, next.err = in.Token()
			next.token = xml.CopyToken(next.token)
			next.bytes = int(in.Offset() - start)
			next.line = in.Line()
			batch = append(batch, next)
		}
		select {
		case t.batches <- batch:
		case <-t.stop:
			return
		}
	}
}

// close stops the reading goroutine and waits until it has ended.
func (t *xmlTokens) close() {
	close(t.stop)
	for range t.batches {
		continue
	}
}

// beginObject resets the byte count by which next limits the size of one object.
func (t *xmlTokens) beginObject() { t.objectBytes = 0 }

// next returns the next token. An error is final.
func (t *xmlTokens) next() (xml.Token, error) {
	if t.objectBytes > maxObjectBytes+readAheadBytes {
		return nil, errTooLarge()
	}
	if len(t.ready) == 0 {
		t.ready = <-t.batches
	}
	next := &t.ready[0]
	t.line = next.line
	if _, isLimit := errors.AsType[*xmlbound.LimitError](next.err); isLimit {
		return nil, errTooLarge()
	}
	if next.err != nil {
		return nil, next.err
	}
	t.ready = t.ready[1:]
	t.objectBytes = t.objectBytes + next.bytes
	return next.token, nil
}

func errTooLarge() error { return fmt.Errorf("an object has more than %d octets", maxObjectBytes) }

// decode reads the element that start has opened into v, as xml.Unmarshal does.
func (t *xmlTokens) decode(v any, start *xml.StartElement) error {
	return xml.NewTokenDecoder(&elementTokens{start: start, rest: t}).Decode(v)
}

// skip reads to the end of the element that start has opened.
func (t *xmlTokens) skip(start *xml.StartElement) error { return t.decode(&struct{}{}, start) }

// elementTokens yields the tokens of an element whose start tag has already been read: first the
// start tag again, then the rest.
type elementTokens struct {
	start *xml.StartElement
	rest  *xmlTokens
}

// Token implements xml.TokenReader.
func (e *elementTokens) Token() (xml.Token, error) {
	if start := e.start; start != nil {
		e.start = nil
		return *start, nil
	}
	return e.rest.next()
}
