package faults

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// disk is a file system in a sparse file, which lies on a memory file system of its own so
// that the blocks behind it can run out: the writes of pages that the kernel had accepted
// fail then, as on a dying disk.
type disk struct {
	mount, backing string
	bytes          int64
	frozen         bool
}

// newDisk mounts an ext4 file system of the size at the folder, which must be there.
func newDisk(mount string, bytes int64) (_ *disk, err error) {
	if err := requireTools("mkfs.ext4", "mount", "umount", "fsfreeze"); err != nil {
		return nil, err
	}
	d := &disk{mount: mount, backing: mount + ".backing", bytes: bytes}
	if err := os.Mkdir(d.backing, 0o700); err != nil {
		return nil, err
	}
	if err := d.mountBacking(); err != nil {
		return nil, fmt.Errorf("%w: no memory file system: %w", ErrNoMeans, err)
	}
	image := d.image()
	err = errors.Join(os.WriteFile(image, nil, 0o600), os.Truncate(image, bytes))
	if err == nil {
		err = tool("mkfs.ext4", "-q", "-F", "-E", "lazy_itable_init=1", image)
	}
	if err == nil {
		err = tool("mount", "-o", "loop", image, mount)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("%w: no disk of its own: %w", ErrNoMeans, err), d.close())
	}
	return d, nil
}

// freeze makes every write hang until thaw.
func (d *disk) freeze() error {
	err := tool("fsfreeze", "-f", d.mount)
	d.frozen = d.frozen || err == nil
	return err
}

func (d *disk) thaw() error {
	if !d.frozen {
		return nil
	}
	err := tool("fsfreeze", "-u", d.mount)
	d.frozen = d.frozen && err != nil
	return err
}

// exhaust takes the blocks behind the file system away: what it has not written before cannot
// be written any more, though it says that it has room.
func (d *disk) exhaust() error {
	f, err := os.OpenFile(d.filler(), os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	zeros := make([]byte, 1<<20)
	for err == nil {
		_, err = f.Write(zeros)
	}
	if err := errors.Join(f.Close()); err != nil {
		return err
	}
	if !errors.Is(err, unix.ENOSPC) {
		return err
	}
	return nil
}

// losePower stops the file system at once, so that what was not synced never reaches the disk.
func (d *disk) losePower() error {
	// EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH: neither data nor the journal is written.
	const shutdown, withoutFlush = 0x8004587d, 2
	root, err := os.Open(d.mount)
	if err != nil {
		return err
	}
	return errors.Join(unix.IoctlSetPointerInt(int(root.Fd()), shutdown, withoutFlush), root.Close(), d.thaw())
}

// remount brings the file system back after losePower, when nothing uses it any more.
func (d *disk) remount() error {
	// A child of this process that is just being started may still have the root open.
	err := eventually(context.Background(), commandTimeout, "unmount "+d.mount, func(context.Context) error { return tool("umount", d.mount) })
	if err != nil {
		return err
	}
	if err := d.copyImage(); err != nil {
		return err
	}
	return tool("mount", "-o", "loop", d.image(), d.mount)
}

// copyImage replaces the image by a copy on a new memory file system. A mount namespace that any
// program made meanwhile keeps the stopped file system alive, and mounting the same image again would
// bring that one back, with an error for every access.
func (d *disk) copyImage() (err error) {
	old, err := os.Open(d.image())
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, old.Close()) }()
	if err := errors.Join(unix.Unmount(d.backing, unix.MNT_DETACH), d.mountBacking()); err != nil {
		return err
	}
	return tool("cp", fmt.Sprintf("/proc/%d/fd/%d", os.Getpid(), old.Fd()), d.image())
}

func (d *disk) mountBacking() error {
	return unix.Mount("tmpfs", d.backing, "tmpfs", 0, fmt.Sprintf("size=%d,mode=0700", d.bytes))
}

func (d *disk) image() string { return filepath.Join(d.backing, "image") }

func (d *disk) filler() string { return filepath.Join(d.backing, "filler") }

func (d *disk) close() error {
	err := d.thaw()
	_ = tool("umount", "-l", d.mount) // it may not have been mounted
	return errors.Join(err, unix.Unmount(d.backing, unix.MNT_DETACH))
}
