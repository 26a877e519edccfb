package raftnode

import (
	"bufio"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/hashicorp/go-msgpack/v2/codec"
	"github.com/hashicorp/raft"
)

const (
	// appendEntriesType is the byte with which raft's network transport begins an AppendEntries
	// message.
	appendEntriesType = 0
	// pipelineBufferBytes holds a usual message, so that it leaves in one write.
	pipelineBufferBytes = 64 << 10
)

var errPeerRefused = errors.New("the peer refused a message")

// pipeline sends messages to one peer without waiting for the answers to those before. It speaks
// the protocol of raft's network transport, so the peer may run any version of the program.
//
// Why it is safe: the peer handles the messages of a connection one after another, and checks and
// stores each as it does one that comes alone. The nth answer belongs to the nth message, and raft
// counts entries as stored only when it is handed the answer to the message that held them. After
// the first refusal or error nothing more is sent or handed on; raft then sends single messages
// from the last acknowledged entry on. Messages that still arrive over the old connection are
// duplicates, which Raft bears, and fit keeps them from committing more than they prove.
//
// Why it cannot hang as raft's own pipeline does (raft#612), whose sender waits for a reader that
// has left after a refusal: the reader here ends the pipeline before it hands on a refusal, every
// wait of the sender ends with the pipeline, and every answer has a deadline.
type pipeline struct {
	transport *peerTransport
	id        raft.ServerID
	target    raft.ServerAddress
	conn      net.Conn

	// These belong to the goroutine that sends.
	out        *bufio.Writer
	encoder    *codec.Encoder
	lastSent   time.Time
	lastCommit uint64

	window   window
	sent     chan *pipelined // unanswered, oldest first
	room     chan struct{}   // a signal that a message was answered
	answered chan raft.AppendFuture

	endOnce sync.Once
	ended   chan struct{} // closed when nothing more is sent; cause says why
	cause   error

	closeOnce sync.Once
	closed    chan struct{}
	reading   sync.WaitGroup
}

// pipelined is a message and its answer. It is a raft.AppendFuture, which raft gets only after the
// answer has arrived.
type pipelined struct {
	args  *raft.AppendEntriesRequest
	resp  *raft.AppendEntriesResponse
	start time.Time
	bytes int // of its entries
}

func (m *pipelined) Error() error                          { return nil }
func (m *pipelined) Start() time.Time                      { return m.start }
func (m *pipelined) Request() *raft.AppendEntriesRequest   { return m.args }
func (m *pipelined) Response() *raft.AppendEntriesResponse { return m.resp }

func newPipeline(t *peerTransport, id raft.ServerID, target raft.ServerAddress, conn net.Conn) *pipeline {
	p := &pipeline{
		transport: t, id: id, target: target, conn: conn,
		out:      bufio.NewWriterSize(conn, pipelineBufferBytes),
		sent:     make(chan *pipelined, maxPipelinedMessages),
		room:     make(chan struct{}, 1),
		answered: make(chan raft.AppendFuture),
		ended:    make(chan struct{}),
		closed:   make(chan struct{}),
	}
	p.encoder = codec.NewEncoder(p.out, &codec.MsgpackHandle{})
	p.reading.Go(p.read)
	return p
}

// AppendEntries sends as many of the entries as fit into a message, and leaves only those in args,
// from which raft learns where to go on. It returns no future: raft takes the futures from
// Consumer.
//
// It waits for room in the window after it has sent, not before. raft then builds the next message
// from all entries that have come meanwhile, so that a full window makes messages larger.
func (p *pipeline) AppendEntries(args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	if now := p.transport.dialer.addressOf(p.id); now != "" && now != p.target {
		p.end(fmt.Errorf("the peer has moved to %s", now))
	}
	select {
	case <-p.ended:
		return nil, p.cause
	default:
	}
	if err := p.transport.fit(args); err != nil {
		return nil, err
	}
	if len(args.Entries) == 0 && args.LeaderCommitIndex == p.lastCommit && time.Since(p.lastSent) < idleRepeat {
		return nil, nil
	}
	m := &pipelined{args: args, resp: resp, start: time.Now()}
	for _, entry := range args.Entries {
		m.bytes += len(entry.Data) + entryOverheadBytes
	}
	p.lastSent = m.start
	p.lastCommit = args.LeaderCommitIndex
	p.window.add(m)
	// cannot block, because the window had room; from here on the reader's deadline also bounds the
	// write
	p.sent <- m
	if err := p.write(args); err != nil {
		p.end(err)
		return nil, p.cause
	}
	for p.window.isFull(p.transport.trips.to(p.id)) {
		select {
		case <-p.room:
		case <-p.ended:
			return nil, p.cause
		}
	}
	return nil, nil
}

func (p *pipeline) write(args *raft.AppendEntriesRequest) error {
	if err := p.out.WriteByte(appendEntriesType); err != nil {
		return err
	}
	if err := p.encoder.Encode(args); err != nil {
		return err
	}
	return p.out.Flush()
}

// read hands the answers to raft, in the order of the messages. A message that failed is not handed
// on at all, because raft does not look at a future's error.
func (p *pipeline) read() {
	decoder := codec.NewDecoder(bufio.NewReader(p.conn), &codec.MsgpackHandle{})
	for {
		var m *pipelined
		select {
		case m = <-p.sent:
		case <-p.ended:
			return
		}
		err := p.readAnswer(decoder, m)
		p.transport.noteContact(p.id, m.args, m.resp, err)
		if err != nil {
			p.end(err)
			return
		}
		isRefused := !m.resp.Success
		if isRefused {
			p.end(errPeerRefused)
		}
		p.window.remove(m, time.Now(), p.transport.trips.to(p.id))
		signal(p.room)
		select {
		case p.answered <- m:
		case <-p.closed:
			return
		}
		if isRefused {
			return
		}
	}
}

// readAnswer reads the answer to m. It allows as much time as for a message that is sent alone,
// because the messages before m have already arrived.
func (p *pipeline) readAnswer(decoder *codec.Decoder, m *pipelined) error {
	allowed := rpcTimeout + time.Duration(m.bytes)*time.Second/slowestLineBytesPerSecond
	if err := p.conn.SetReadDeadline(time.Now().Add(allowed)); err != nil {
		return err
	}
	var problem string
	if err := decoder.Decode(&problem); err != nil {
		return err
	}
	if problem != "" {
		return errors.New(problem)
	}
	return decoder.Decode(m.resp)
}

// end stops all sending, and cuts short a read or write that is under way.
func (p *pipeline) end(cause error) {
	p.endOnce.Do(func() {
		p.cause = cause
		close(p.ended)
		_ = p.conn.Close() // the cause says it all
	})
}

// Consumer returns the answered messages.
func (p *pipeline) Consumer() <-chan raft.AppendFuture { return p.answered }

// Close gives up the messages that are not answered.
func (p *pipeline) Close() error {
	p.end(raft.ErrPipelineShutdown)
	p.closeOnce.Do(func() { close(p.closed) })
	p.reading.Wait()
	return nil
}
