// Package streams reads streams of messages, such as those of gRPC.
package streams

import (
	"errors"
	"io"
)

// Each calls fn with each message of a stream, until the stream ends or fn returns false.
func Each[T any](stream interface{ Recv() (*T, error) }, fn func(*T) bool) error {
	for {
		message, err := stream.Recv()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil || !fn(message) {
			return err
		}
	}
}
