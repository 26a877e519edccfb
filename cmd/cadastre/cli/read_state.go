package cli

import (
	"cmp"
	"context"
	"errors"
	"io"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
)

// ReadState fetches an archive of the node's state and passes it to read. If the node refuses or
// breaks off, ReadState returns the node's error rather than read's, which would only report a
// damaged archive.
func (c *Client) ReadState(ctx context.Context, read func(archive io.Reader) error) error {
	stream, err := c.Backup(ctx, &clusterpb.BackupRequest{})
	if err != nil {
		return UserError(err)
	}
	var refusal error
	err = read(cluster.NewChunkReader(func() (*clusterpb.CheckpointChunk, error) {
		chunk, err := stream.Recv()
		if err != nil && !errors.Is(err, io.EOF) {
			refusal = UserError(err)
		}
		return chunk, err
	}))
	return cmp.Or(refusal, err)
}
