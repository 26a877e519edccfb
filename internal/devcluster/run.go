package devcluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
)

// Result is how a command line ended.
type Result struct {
	Stdout, Stderr string
	Code           int
}

// Run runs the program with the arguments. An error means that it did not run to its end.
func Run(ctx context.Context, binary string, args ...string) (Result, error) {
	command := exec.CommandContext(ctx, binary, args...)
	var stdout, stderr bytes.Buffer
	command.Stdout, command.Stderr = &stdout, &stderr
	err := command.Run()
	if _, ended := errors.AsType[*exec.ExitError](err); ended && ctx.Err() == nil {
		err = nil
	}
	if err != nil {
		return Result{}, fmt.Errorf("run cadastre %q: %w: %s", args, err, stderr.String())
	}
	return Result{Stdout: stdout.String(), Stderr: stderr.String(), Code: command.ProcessState.ExitCode()}, nil
}

// Run runs the program with the arguments and returns its standard output; an exit status
// other than 0 is an error.
func (c *Cluster) Run(ctx context.Context, args ...string) (string, error) {
	r, err := Run(ctx, c.cfg.Binary, args...)
	if err == nil && r.Code != 0 {
		err = fmt.Errorf("cadastre %q: exit status %d: %s%s", args, r.Code, r.Stdout, r.Stderr)
	}
	return r.Stdout, err
}

// BinaryVariable is the environment variable that names the present program, once it is built.
const BinaryVariable = "CADASTRE_TEST_BINARY"

// Build compiles the program into dir and returns its path. The working directory must be
// within the module. The program's version names no commit, as in the manual's examples.
// If BinaryVariable names a program, Build returns that: make builds one for all packages.
func Build(ctx context.Context, dir string) (string, error) {
	if built := os.Getenv(BinaryVariable); built != "" {
		return built, nil
	}
	binary := filepath.Join(dir, "cadastre")
	out, err := exec.CommandContext(ctx, "go", "build", "-buildvcs=false", "-o", binary, "cadastre/cmd/cadastre").CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("build the program: %w: %s", err, out)
	}
	return binary, nil
}

// BuildCommit compiles the program of a commit into dir, and returns its path. The working directory must be within the
// repository. The sources stay in its directory bin, because the build cache knows a package by its path.
func BuildCommit(ctx context.Context, dir, commit string) (string, error) {
	out, err := exec.CommandContext(ctx, "git", "rev-parse", "--show-toplevel", commit+"^{commit}").Output()
	if err != nil {
		return "", fmt.Errorf("find the commit %s: %w", commit, err)
	}
	top, hash, _ := strings.Cut(strings.TrimSpace(string(out)), "\n")
	source, binary := filepath.Join(top, "bin", "commits", hash), filepath.Join(dir, "cadastre-before")
	if err := unpack(ctx, top, hash, source); err != nil {
		return "", fmt.Errorf("unpack commit %s: %w", commit, err)
	}
	toolchain, err := toolchainFor(source, runtime.Version(), os.Getenv("GOTOOLCHAIN"))
	if err != nil {
		return "", fmt.Errorf("choose a Go for commit %s: %w", commit, err)
	}
	build := exec.CommandContext(ctx, "go", "-C", source, "build", "-buildvcs=false", "-o", binary, "./cmd/cadastre")
	build.Env = append(os.Environ(), "GOTOOLCHAIN="+toolchain)
	if out, err := build.CombinedOutput(); err != nil {
		return "", fmt.Errorf("build commit %s: %w: %s", commit, err, out)
	}
	return binary, nil
}

// unpack writes the files of a commit into a directory, unless that exists. Other processes may do the same meanwhile.
func unpack(ctx context.Context, repository, commit, dir string) (err error) {
	if _, err := os.Stat(dir); err == nil {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(dir), 0o750); err != nil {
		return err
	}
	partial, err := os.MkdirTemp(filepath.Dir(dir), ".partial")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(partial)) }()
	archive := filepath.Join(partial, "source.tar")
	for _, step := range [][]string{
		{"git", "-C", repository, "archive", "--prefix", "source/", "--output", archive, commit},
		{"tar", "-xf", archive, "-C", partial},
	} {
		if out, err := exec.CommandContext(ctx, step[0], step[1:]...).CombinedOutput(); err != nil {
			return fmt.Errorf("%s: %w: %s", step[0], err, out)
		}
	}
	if err := os.Rename(filepath.Join(partial, "source"), dir); !errors.Is(err, fs.ErrExist) {
		return err
	}
	return nil
}

// LockedBuffer is a buffer that a process writes while a test reads.
type LockedBuffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (b *LockedBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.b.Write(p)
}

func (b *LockedBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.b.String()
}
