package courier

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"syscall"

	"cadastre/escrow"
	"cadastre/escrow/sealed"
	"cadastre/internal/evenwrite"
	"cadastre/registry"
	"cadastre/store"
)

// diskCheckBytes is the number of bytes written between two checks of the free disk space.
const diskCheckBytes = 8 << 20

// Packer makes the files of deposits on a node.
type Packer struct {
	Store *store.Store
	// Services describes the services of the EPP server.
	Services escrow.Services
	// Dir holds a deposit while it is made, and FreeBytes returns how many more bytes fit there.
	Dir       string
	FreeBytes func() (uint64, error)
	// PGPKeyFile has the key that signs.
	PGPKeyFile string
}

// Archive is a deposit, checked and packed. It takes room on the disk until it is closed.
type Archive struct {
	*escrow.Summary
	Files []sealed.File
	// Findings are the findings of the check that do not stop the deposit from being sent. They
	// reflect the registry's real state, such as a name in its expiry grace period.
	Findings []escrow.Finding
	message  *scratch
}

// Close frees the archive's disk space.
func (ar *Archive) Close() { ar.message.close() }

// Pack writes a deposit, checks what is on the disk, encrypts it and signs its parts.
func (p *Packer) Pack(ctx context.Context, request *escrow.Request, to sealed.Keys, partMB uint32) (_ *Archive, err error) {
	defer func() {
		if errors.Is(err, syscall.ENOSPC) {
			err = failed(registry.ProblemRoom, err)
		}
		err = failed(registry.ProblemWrite, err)
	}()
	by, err := sealed.ReadSigner(p.PGPKeyFile)
	if err != nil {
		return nil, failed(registry.ProblemOwnKey, err)
	}
	plain, err := p.newScratch(ctx)
	if err != nil {
		return nil, err
	}
	defer plain.close()
	archive := &Archive{}
	request.EPP = p.Services
	request.Dir = p.Dir
	if err := p.Store.LongView(ctx, func(ctx context.Context, tx *store.ReadTx) (err error) {
		archive.Summary, err = escrow.Write(ctx, tx, request, plain)
		if errors.Is(err, escrow.ErrNoNames) && tx.FeatureLevel() >= registry.LevelWholeDeposits {
			return failed(registry.ProblemNoNames, err)
		}
		return err
	}); err != nil {
		return nil, err
	}
	name := escrow.NewFileName(request, archive.Watermark)
	report, err := escrow.Verify(endingReader{ctx, io.NewSectionReader(plain.file, 0, plain.written)}, name, p.Dir)
	if err != nil {
		return nil, err
	}
	if report.Broken != nil {
		return nil, failed(registry.ProblemCheck, fmt.Errorf("%s: %s", report.Broken.Code, report.Broken.Text))
	}
	archive.Findings = report.Findings
	if archive.message, err = p.newScratch(ctx); err != nil {
		return nil, err
	}
	if err = sealed.Seal(archive.message, plain.file, name.String()+".xml", archive.Watermark, to); err == nil {
		archive.Files, err = sealed.Split(archive.message.file, partMB, name.Files, by)
	}
	if err != nil {
		archive.Close()
		return nil, err
	}
	return archive, nil
}

// scratch is a temporary file that is unlinked as soon as it is created, so that a node that is
// killed leaves no personal data behind. Its Write fails before the disk gets full.
type scratch struct {
	ctx    context.Context
	packer *Packer
	file   *os.File
	out    io.Writer
	// written is the number of bytes written. allowed is the size up to which the last check found
	// room.
	written, allowed int64
}

func (p *Packer) newScratch(ctx context.Context) (*scratch, error) {
	if err := os.MkdirAll(p.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("create the directory for deposits: %w", err)
	}
	file, err := os.CreateTemp(p.Dir, ".deposit-*")
	if err != nil {
		return nil, fmt.Errorf("write the deposit: %w", err)
	}
	if err := os.Remove(file.Name()); err != nil {
		return nil, errors.Join(fmt.Errorf("write the deposit: %w", err), file.Close())
	}
	return &scratch{ctx: ctx, packer: p, file: file, out: evenwrite.New(file, 0)}, nil
}

func (s *scratch) close() { _ = s.file.Close() } // the content is discarded, so an error does not matter

func (s *scratch) Write(p []byte) (int, error) {
	if err := s.ctx.Err(); err != nil {
		return 0, err
	}
	if s.written >= s.allowed {
		free, err := s.packer.FreeBytes()
		if err != nil {
			return 0, err
		}
		// Half of the size written so far is kept free for the temporary files in which the writer
		// and the check sort.
		if free < uint64(diskCheckBytes+s.written/2) {
			return 0, fmt.Errorf("%s has %d MiB above the low-water mark after %d MiB of the deposit: %w", s.packer.Dir, free>>20, s.written>>20, syscall.ENOSPC)
		}
		s.allowed = s.written + diskCheckBytes
	}
	n, err := s.out.Write(p)
	s.written += int64(n)
	return n, err
}

// endingReader fails once its context has ended.
type endingReader struct {
	ctx context.Context
	r   io.Reader
}

func (r endingReader) Read(p []byte) (int, error) {
	if err := r.ctx.Err(); err != nil {
		return 0, err
	}
	return r.r.Read(p)
}
