package eppload

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"cadastre/internal/devcluster"
)

// profiler has the nodes record where they spend their CPU time while something is measured.
// The zero value does nothing.
type profiler struct{ dir string }

// start begins the recordings; end waits for them. Each node's becomes a file in the folder,
// named after what is measured, for `go tool pprof`.
func (p profiler) start(ctx context.Context, name string, nodes []devcluster.Node, long time.Duration) (end func() error) {
	if p.dir == "" {
		return func() error { return nil }
	}
	group, ctx := errgroup.WithContext(ctx)
	for _, node := range nodes {
		group.Go(func() error {
			from := fmt.Sprintf("%s/debug/pprof/profile?seconds=%d", strings.TrimSuffix(node.Metrics, "/metrics"), int(long.Seconds()))
			if err := fetch(ctx, from, filepath.Join(p.dir, name+"-"+node.ID+".pprof")); err != nil {
				return fmt.Errorf("profile of %s: %w", node.ID, err)
			}
			return nil
		})
	}
	return group.Wait
}

func fetch(ctx context.Context, from, to string) (err error) {
	if err := os.MkdirAll(filepath.Dir(to), 0o700); err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, from, nil)
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, response.Body.Close()) }()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s answers %s", from, response.Status)
	}
	file, err := os.Create(to)
	if err != nil {
		return err
	}
	_, err = io.Copy(file, response.Body)
	return errors.Join(err, file.Close())
}
