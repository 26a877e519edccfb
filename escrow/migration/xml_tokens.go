package migration

import (
	"encoding/xml"
	"io"

	"cadastre/escrow/rdecsv"
)

const (
	// A batch of tokens ends at tokenBatchBytes of the document, which makes the cost of handing it
	// over small. Up to tokenBatchesAhead of them wait.
	tokenBatchBytes   = 32 << 10
	tokenBatchesAhead = 8
)

// xmlTokens reads a document on a goroutine of its own, since that takes longer than all that is
// done with the tokens. It must be closed.
type xmlTokens struct {
	batches chan []placedToken
	stop    chan struct{}
	ready   []placedToken
	// line is where the last token ended, and objectBytes what was read since beginObject.
	line, objectBytes int
}

// placedToken is a token, or the error that ends the document.
type placedToken struct {
	token       xml.Token
	err         error
	line, bytes int
}

func readTokens(from io.Reader) *xmlTokens {
	t := &xmlTokens{batches: make(chan []placedToken, tokenBatchesAhead), stop: make(chan struct{})}
	go t.fill(&rdecsv.Bounded{From: from})
	return t
}

func (t *xmlTokens) fill(in *rdecsv.Bounded) {
	defer close(t.batches)
	decoder := xml.NewDecoder(in)
	decoder.CharsetReader = rdecsv.Decoded
	var batch []placedToken
	for next := (placedToken{}); next.err == nil; {
		batch = make([]placedToken, 0, len(batch)+len(batch)/4)
		for bytes := 0; bytes < tokenBatchBytes && next.err == nil; bytes += next.bytes {
			in.Taken = 0
			next.token, next.err = decoder.Token()
			next.token = xml.CopyToken(next.token)
			next.bytes = in.Taken
			next.line, _ = decoder.InputPos()
			batch = append(batch, next)
		}
		select {
		case t.batches <- batch:
		case <-t.stop:
			return
		}
	}
}

// close returns when the document is read no more.
func (t *xmlTokens) close() {
	close(t.stop)
	for range t.batches {
		continue
	}
}

// beginObject starts the count of bytes that bounds one object.
func (t *xmlTokens) beginObject() { t.objectBytes = 0 }

// next returns the next token. An error is final.
func (t *xmlTokens) next() (xml.Token, error) {
	if err := rdecsv.CheckObjectSize(t.objectBytes); err != nil {
		return nil, err
	}
	if len(t.ready) == 0 {
		t.ready = <-t.batches
	}
	next := &t.ready[0]
	t.line = next.line
	if next.err != nil {
		return nil, next.err
	}
	t.ready = t.ready[1:]
	t.objectBytes = t.objectBytes + next.bytes
	return next.token, nil
}

// decode reads the element that has begun into v, as xml.Unmarshal does.
func (t *xmlTokens) decode(v any, start *xml.StartElement) error {
	return xml.NewTokenDecoder(&elementTokens{start: start, rest: t}).Decode(v)
}

// skip reads to the end of the element that has begun.
func (t *xmlTokens) skip(start *xml.StartElement) error { return t.decode(&struct{}{}, start) }

// elementTokens are those of an element whose start has been read.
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
