package admin

import (
	"context"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	"cadastre/cluster"
)

// rowSender sends the rows of a streamed call in chunks that are bounded by their size.
type rowSender[Chunk any] struct {
	ctx    context.Context
	stream grpc.ServerStreamingServer[Chunk]
	// chunk is the chunk being filled. Once it is sent, an empty chunk replaces it.
	chunk *Chunk
	bytes int
	err   error
}

func newRowSender[Chunk any](ctx context.Context, stream grpc.ServerStreamingServer[Chunk]) *rowSender[Chunk] {
	return &rowSender[Chunk]{ctx: ctx, stream: stream, chunk: new(Chunk)}
}

// chunkFor returns the chunk to append the row to. If the current chunk has no room for the row, it
// is sent first.
func (c *rowSender[Chunk]) chunkFor(row proto.Message) *Chunk {
	const framingBytes = 8 // tag and length
	size := proto.Size(row) + framingBytes
	if c.bytes > 0 && c.bytes+size > cluster.PartBytes {
		_ = c.flush() // c.err keeps the error.
	}
	c.bytes += size
	return c.chunk
}

// flush sends the chunk. It returns the first error that sending has met.
func (c *rowSender[Chunk]) flush() error {
	if c.err == nil {
		c.err = sendChunk(c.ctx, c.stream, c.chunk)
	}
	c.chunk = new(Chunk)
	c.bytes = 0
	return c.err
}

// sendChunk sends a chunk unless ctx has ended.
func sendChunk[M any](ctx context.Context, stream grpc.ServerStreamingServer[M], chunk *M) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	return stream.Send(chunk)
}
