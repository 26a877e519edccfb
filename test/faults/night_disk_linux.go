package faults

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

// leave fills the file system until only free bytes are left. If free is 0, it fills it to the
// brim.
func (d *disk) leave(free uint64) error {
	f, err := os.OpenFile(d.ballast(), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return err
	}
	var fs unix.Statfs_t
	if err := unix.Statfs(d.mount, &fs); err != nil {
		return errors.Join(err, f.Close())
	}
	if more := int64(fs.Bavail)*fs.Bsize - int64(free); more > 0 { //nolint:gosec // sizes of a small disk
		at, errSeek := f.Seek(0, 2)
		err = errors.Join(errSeek, unix.Fallocate(int(f.Fd()), 0, at, more))
	}
	zeros := make([]byte, fs.Bsize)
	for free == 0 && err == nil { // also fill the space that is reserved for root, and the remainders of blocks
		_, err = f.Write(zeros)
	}
	if errors.Is(err, unix.ENOSPC) {
		err = nil
	}
	return errors.Join(err, f.Close())
}

// relieve frees the space that leave has filled.
func (d *disk) relieve() error { return os.Remove(d.ballast()) }

func (d *disk) ballast() string { return filepath.Join(d.mount, "ballast") }

// fullDisk fills the leader's disk until its free space is below the low-water mark. Another node
// then has to lead, and operators have to see why.
func (n *Night) fullDisk(ctx context.Context) (string, error) {
	leader, err := n.leader(ctx)
	if err != nil {
		return "", err
	}
	const nearlyFull = 40 << 20 // the mark of so small a disk is 64 MiB
	disk := n.Cluster.nodes[leader].disk
	stats, err := n.within(ctx, plannedGap, func(ctx context.Context) error {
		if err := disk.leave(nearlyFull); err != nil {
			return err
		}
		_, err := n.Cluster.Leader(ctx, noticeTimeout, leader)
		return err
	})
	shown := eventually(ctx, noticeTimeout, "members and status name the disk", func(ctx context.Context) error {
		for _, command := range [][]string{{"cluster", "members"}, {"status"}} {
			out, err := n.runStatusCommand(ctx, command...)
			if err != nil {
				return err
			}
			if !strings.Contains(out, "low-water mark") {
				return fmt.Errorf("%s: %s", command, out)
			}
		}
		return nil
	})
	_, back := n.operate(ctx, "cluster", "transfer-leader", leader)
	if back == nil {
		back = errors.New("leadership could be given back to the full disk without a word")
	} else if strings.Contains(back.Error(), "disk") {
		back = nil
	}
	return stats, errors.Join(err, shown, back, disk.relieve(), n.Cluster.WaitReady(ctx, leader))
}

// startOnFullDisk starts a node that cannot write. The node has to say why in one line, and the
// other nodes go on.
func (n *Night) startOnFullDisk(ctx context.Context) (string, error) {
	leader, err := n.leader(ctx)
	if err != nil {
		return "", err
	}
	id := n.Cluster.Others(leader, true)[0]
	disk := n.Cluster.nodes[id].disk
	if err := errors.Join(n.Cluster.Kill(id), disk.leave(0)); err != nil {
		return "", err
	}
	before, err := os.ReadFile(n.Cluster.nodes[id].log)
	if err != nil {
		return "", err
	}
	if err := errors.Join(n.Cluster.StartNode(id), n.Cluster.AwaitEnd(id, noticeTimeout)); err != nil {
		return "", errors.Join(err, disk.relieve())
	}
	after, err := os.ReadFile(n.Cluster.nodes[id].log)
	if err != nil {
		return "", err
	}
	output := strings.TrimSpace(string(after[len(before):]))
	last := output[strings.LastIndex(output, "\n")+1:]
	if !strings.Contains(last, "no space left") || strings.Contains(output, "goroutine ") {
		err = fmt.Errorf("the node says:\n%s", output)
	}
	return fmt.Sprintf("%d lines, the last: %.120s", strings.Count(output, "\n")+1, last),
		errors.Join(err, disk.relieve(), n.Cluster.StartNode(id), n.Cluster.WaitReady(ctx, id))
}
