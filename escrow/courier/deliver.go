package courier

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strconv"
	"strings"
	"time"

	"cadastre/escrow"
	"cadastre/escrow/sealed"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// provisionalEnding is the suffix of a file during its upload. It hides the file from programs that
// look for deposits.
const provisionalEnding = ".part"

// destination is a recipient's directory.
type destination interface {
	// put writes a file, durably where it can.
	put(name string, content io.Reader) error
	stat(name string) (fs.FileInfo, error)
	rename(from, to string) error
	remove(name string) error
	list(ctx context.Context) ([]string, error)
}

// watchdog aborts an attempt if feed is not called within the timeout.
type watchdog struct {
	*time.Timer
	timeout time.Duration
}

func (a *attempt) watch(problem registry.DepositProblem) watchdog {
	timeout := cmp.Or(a.Stall, stallTimeout)
	return watchdog{time.AfterFunc(timeout, func() { a.abort(failed(problem, fmt.Errorf("nothing has moved for %s", timeout))) }), timeout}
}

func (w watchdog) feed() { w.Reset(w.timeout) }

// Write feeds the watchdog and discards p, so that each chunk of an upload counts as progress.
func (w watchdog) Write(p []byte) (int, error) {
	w.feed()
	return len(p), nil
}

// uploader is one attempt's access to the recipient's directory.
type uploader struct {
	*attempt
	dest     destination
	watchdog watchdog
}

// deliver brings a deposit to the stage registry.DepositArrived.
func (a *attempt) deliver(ctx context.Context) error {
	var archive *Archive
	if a.deposit.Stage == registry.DepositWaiting {
		to, err := sealed.ParseRecipient([]byte(a.recipient.PGPKey), "escrow.pgp_key")
		if err != nil {
			return failed(registry.ProblemRecipientKey, err)
		}
		request := a.request()
		// a recipient of differential deposits uses the cache for its full deposits too
		if a.recipient.Type == escrow.Diff {
			request.Cache = &a.cache
		}
		if archive, err = a.Pack(ctx, request, to, a.recipient.PartMB); err != nil {
			return err
		}
		a.log.Info("deposit written", "from_changes", archive.IsFromChanges)
		defer archive.Close()
		// only the code is logged, since the text may contain personal data
		if len(archive.Findings) > 0 && !a.deposit.AllRegistrars {
			a.log.Warn("ICANN's tests would find fault with the deposit; cadastre escrow write and verify say where", "first_code", archive.Findings[0].Code)
		}
	}
	ctx, leave := context.WithCancel(ctx)
	defer leave()
	address, _ := policy.ParseEscrowAddress(a.key.To) // the policy was checked
	u := &uploader{attempt: a, dest: localDir(address.Dir), watchdog: a.watch(registry.ProblemStall)}
	defer u.watchdog.Stop()
	if address.HostPort != "" {
		var err error
		if u.dest, err = dialSFTP(ctx, address, a.recipient.HostKey, a.SSHKeyFile); err != nil {
			return err
		}
	}
	if archive != nil {
		if err := u.upload(ctx, archive); err != nil {
			return err
		}
	}
	if err := u.name(); err != nil {
		return failed(registry.ProblemUpload, err)
	}
	a.log.Info("deposit arrived", "file", a.fileName().String(), "parts", a.deposit.Upload.Parts, "bytes", a.deposit.Upload.Octets)
	if _, err := a.commitStep(ctx, &fsmpb.EscrowStep{Kind: fsmpb.EscrowStep_ARRIVED}); err != nil {
		return err
	}
	return a.load(ctx)
}

func (a *attempt) request() *escrow.Request {
	d := a.deposit
	return &escrow.Request{TLD: d.TLD, Type: d.Type, At: d.Day, AllRegistrars: d.AllRegistrars, Resend: d.Resend}
}

func (a *attempt) fileName() escrow.FileName { return escrow.NewFileName(a.request(), a.key.Day) }

func provisional(name string, attempt uint64) string {
	return fmt.Sprintf("%s.%d%s", name, attempt, provisionalEnding)
}

// upload puts all files into the recipient's directory under provisional names, and then records in
// the log that this upload is the valid one.
func (u *uploader) upload(ctx context.Context, archive *Archive) error {
	u.sweep(ctx, u.number-1)
	step := &fsmpb.EscrowStep{Kind: fsmpb.EscrowStep_UPLOADED, Parts: uint32(len(archive.Files) / 2), Omitted: archive.Omitted}
	for _, file := range archive.Files {
		if err := u.put(ctx, file); err != nil {
			u.sweep(ctx, u.number) // frees the space, in case the disk is full
			return failed(registry.ProblemUpload, fmt.Errorf("upload %s: %w", file.Name, err))
		}
		step.Octets += uint64(file.Size())
	}
	for _, count := range archive.Counts {
		step.Counts = append(step.Counts, &fsmpb.EscrowStep_Count{Uri: count.URI, Objects: count.Objects})
	}
	_, err := u.commitStep(ctx, step)
	u.watchdog.feed()
	// after any other error the step may have been committed, so the files must stay
	if errors.Is(err, errTakenAway) {
		u.sweep(ctx, u.number)
	}
	if err != nil {
		return err
	}
	return u.load(ctx)
}

func (u *uploader) put(ctx context.Context, file sealed.File) error {
	if u.wasSentBefore(file) {
		return failed(registry.ProblemName, fs.ErrExist)
	}
	name := provisional(file.Name, u.number)
	if err := u.dest.put(name, io.TeeReader(endingReader{ctx, file}, u.watchdog)); err != nil {
		return err
	}
	info, err := u.dest.stat(name)
	if err == nil && info.Size() != file.Size() {
		return fmt.Errorf("the recipient has %d of %d bytes", info.Size(), file.Size())
	}
	return err
}

// sweep removes the provisional files that the attempts at this deposit have left behind, up to the
// attempt with the number last. It ignores errors: sweeping is a courtesy, which not every server
// allows.
func (u *uploader) sweep(ctx context.Context, last uint64) {
	names, _ := u.dest.list(ctx)
	own := u.fileName()
	for _, name := range names {
		rest, isProvisional := strings.CutSuffix(name, provisionalEnding)
		attempt, err := strconv.ParseUint(rest[strings.LastIndexByte(rest, '.')+1:], 10, 64)
		if !isProvisional || err != nil || attempt > last {
			continue
		}
		if of, err := escrow.ParseFileName(name); err == nil && of.TLD == own.TLD && of.Date == own.Date && (of.Type == escrow.Thin) == u.key.IsThin {
			_ = u.dest.remove(name)
			u.watchdog.feed()
		}
	}
}

// name renames the uploaded files to their final names, except those that an earlier attempt has
// renamed already.
func (u *uploader) name() error {
	upload := &u.deposit.Upload
	var left []string
	for _, name := range u.fileName().Files(upload.Parts) {
		_, err := u.dest.stat(provisional(name, upload.Attempt))
		if errors.Is(err, fs.ErrNotExist) {
			_, err = u.dest.stat(name)
		} else {
			left = append(left, name)
		}
		if errors.Is(err, fs.ErrNotExist) {
			return failed(registry.ProblemName, fmt.Errorf("%s is gone, and nobody can tell whether the recipient took or lost it", name))
		}
		if err != nil {
			return fmt.Errorf("look for %s: %w", name, err)
		}
		u.watchdog.feed()
	}
	for _, name := range left {
		if err := u.dest.rename(provisional(name, upload.Attempt), name); err != nil {
			return fmt.Errorf("rename the upload to %s: %w", name, err)
		}
		u.watchdog.feed()
	}
	return nil
}
