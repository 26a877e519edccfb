package storage

import (
	"context"
	"errors"
	"io/fs"
	"time"

	"cadastre/internal/pause"
)

const (
	// downloadAttempts is how often a download may fail before its object counts as unreadable.
	downloadAttempts = 3
	downloadPause    = time.Second
)

// OpenForRestore is Open for a storage that repeats a failed download over a new connection.
func (c Config) OpenForRestore(ctx context.Context) (Storage, error) {
	opened, err := c.Open(ctx)
	if err != nil {
		return nil, err
	}
	return &retrying{Storage: opened, config: c}, nil
}

type retrying struct {
	Storage
	config Config
}

func (r *retrying) Get(ctx context.Context, object Object) ([]byte, error) {
	for attempt := 1; ; attempt++ {
		content, err := r.Storage.Get(ctx, object)
		if err == nil || errors.Is(err, fs.ErrNotExist) || attempt == downloadAttempts {
			return content, err
		}
		if err := pause.For(ctx, downloadPause); err != nil {
			return nil, err
		}
		if opened, err := r.config.Open(ctx); err == nil { // otherwise the old connection gets another try
			r.Close()
			r.Storage = opened
		}
	}
}
