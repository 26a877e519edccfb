package migration_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"cadastre/escrow/migration"
	"cadastre/registry"
)

func TestAnImportCanBeStoppedWhileItsPipeIsSilent(t *testing.T) {
	reader, writer, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = errors.Join(reader.Close(), writer.Close()) }()
	ctx, cancel := context.WithCancel(t.Context())
	go func() {
		defer cancel()
		// This is more than a pipe holds, so the import is reading when the write returns.
		_, _ = writer.WriteString(strings.Repeat("; a comment\n", 100_000))
	}()
	source := &migration.ZoneFile{File: fmt.Sprint("/dev/fd/", reader.Fd()), Registrar: "acme", Years: 1}
	options := &migration.Options{Dir: t.TempDir(), Registrars: map[registry.RegistrarID]*registry.Registrar{"acme": {}}}
	_, err = migration.Run(ctx, source, options)
	if !errors.Is(err, context.Canceled) {
		t.Errorf("the import ended with %v, want a cancellation", err)
	}
}
