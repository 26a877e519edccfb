package clustercmd

import (
	"context"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"cadastre/admin/rehearsal"
	"cadastre/backup"
	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/cluster/seed"
	"cadastre/cmd/cadastre/cli"
	"cadastre/internal/devcluster"
	"cadastre/internal/pause"
	"cadastre/internal/sftplogin"
	"cadastre/node"
	"cadastre/raftnode"
)

// certificateNoticeDays is how many days before its expiry a manually renewed certificate needs
// attention.
const certificateNoticeDays = 90

// copyState puts a copy of the state, from a backup or a node, into the job's directory. The
// returned function closes the connection and the log that the rehearsal of an upgrade uses.
func (f *rehearseFlags) copyState(ctx context.Context, a *cli.App, job *rehearsal.Job) (done func(), err error) {
	if f.backup != "" && !f.isUpgrade {
		return func() {}, unpackBackup(f.backup, job)
	}
	if !f.isUpgrade {
		client, err := f.conn.Dial(ctx)
		if err != nil {
			return nil, err
		}
		defer client.Close()
		return func() {}, CopyNode(ctx, client, job)
	}
	running, err := f.dialRunningNode(ctx)
	if err != nil {
		return nil, err
	}
	if err := f.prepareUpgrade(ctx, a, running, job); err != nil {
		running.close()
		return nil, err
	}
	return func() {
		running.close()
		_ = job.Upgrade.Log.Close() // only read
	}, nil
}

func unpackBackup(file string, job *rehearsal.Job) error {
	job.Source = "the backup " + file
	_, err := backup.Unpack(file, job.Dir)
	return err
}

// CopyNode copies the state of the client's node into the job's directory, and adds the
// certificates and disks of all nodes to the job.
func CopyNode(ctx context.Context, client *cli.Client, job *rehearsal.Job) error {
	members, err := askMembers(ctx, client)
	if err != nil {
		return err
	}
	job.Source = "a copy of node " + members.GetAnsweredBy()
	describeMembers(members, job)
	if err := os.Mkdir(job.Dir, 0o700); err != nil {
		return err
	}
	return client.ReadState(ctx, func(archive io.Reader) error {
		return raftnode.UnpackCheckpoint(archive, filepath.Join(job.Dir, seed.StateFolder))
	})
}

func askMembers(ctx context.Context, client *cli.Client) (*clusterpb.MembersResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, cli.AdminTimeout)
	defer cancel()
	members, err := client.Members(ctx, &clusterpb.MembersRequest{})
	if err != nil {
		return nil, cli.UserError(err)
	}
	return members, nil
}

// describeMembers adds to the job the members' disks and certificates, and the client certificates
// that the members have seen.
func describeMembers(members *clusterpb.MembersResponse, job *rehearsal.Job) {
	// The latest expiry for each client: only one node may have seen the renewed certificate.
	clients := map[string]int64{}
	for _, m := range members.GetMembers() {
		if m.GetDiskFreeBytes() > 0 {
			job.Disks = append(job.Disks, rehearsal.Disk{
				Node: m.GetId(), FreeBytes: m.GetDiskFreeBytes(), LowWaterBytes: m.GetDiskLowWaterBytes(), LogRoomBytes: m.GetLogRoomBytes(),
			})
		}
		for _, c := range m.GetCertificates() {
			certificate := rehearsal.Certificate{
				Object: "node " + m.GetId(), ExpiresAt: time.UnixMilli(c.GetExpiresAtMs()), NoticeDays: certificateNoticeDays,
				Fix: "renew it before that day: cadastre ca renew",
			}
			if c.GetExpiresAtMs() == c.GetAuthorityExpiresAtMs() {
				certificate.Fix = "replace the CA before that day: cadastre ca rotate"
			}
			if c.GetService() != "node" {
				certificate.Object = c.GetService() + " of node " + m.GetId()
				certificate.NoticeDays = health.CertificateSoonDays
				certificate.Fix = "renew the files that the node's configuration names before that day"
			}
			job.Certificates = append(job.Certificates, certificate)
		}
		for _, c := range m.GetHealth().GetClients() {
			name := c.GetKind() + " " + c.GetName()
			clients[name] = max(clients[name], c.GetExpiresAtMs())
		}
	}
	for _, name := range slices.Sorted(maps.Keys(clients)) {
		job.Certificates = append(job.Certificates, rehearsal.Certificate{
			Object: name, ExpiresAt: time.UnixMilli(clients[name]), NoticeDays: health.CertificateSoonDays, Fix: "issue a new one before that day: cadastre ca " + name,
		})
	}
}

func readCertificates(files []string) (certificates []rehearsal.Certificate, err error) {
	for _, file := range files {
		text, err := readText(file)
		if err != nil {
			return nil, err
		}
		block, _ := pem.Decode([]byte(text))
		if block == nil || block.Type != "CERTIFICATE" {
			return nil, fmt.Errorf("%s does not begin with a certificate in PEM", file)
		}
		cert, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		certificates = append(certificates,
			rehearsal.Certificate{Object: file, ExpiresAt: cert.NotAfter, NoticeDays: certificateNoticeDays, Fix: "renew it before that day"})
	}
	return certificates, nil
}

// prepareUpgrade gives the job an earlier state of the node on this machine, and the log since then.
func (f *rehearseFlags) prepareUpgrade(ctx context.Context, a *cli.App, running *runningNode, job *rehearsal.Job) error {
	members := running.members
	cfg, err := f.nodeConfig(members.GetAnsweredBy())
	if err != nil {
		return err
	}
	backup, err := f.chooseBackup(cfg, members.GetClusterId())
	if err != nil {
		return err
	}
	if backup != "" {
		describeMembers(members, job)
		err = unpackBackup(backup, job)
	} else if err = running.copyState(ctx, job); err == nil {
		a.Printf("The log reaches back to no backup of the node, so only what happens in the next %s is replayed. See --backup and --follow.\n", f.follow)
		err = pause.For(ctx, f.follow)
	}
	if err != nil {
		return err
	}
	hashAt := func(ctx context.Context, index uint64) (*clusterpb.StateHashResponse, error) {
		ctx, cancel := context.WithTimeout(ctx, cli.AdminTimeout)
		defer cancel()
		answer, err := running.stateHash(ctx, index)
		if err != nil {
			return nil, cli.UserError(err)
		}
		return answer, nil
	}
	// Ask before opening the log, so that the log contains the entry at this index.
	applied, err := hashAt(ctx, 0)
	if err != nil {
		return err
	}
	log, err := raftnode.OpenLogReader(cfg.LogDir())
	if err != nil {
		return err
	}
	job.Upgrade = &rehearsal.Upgrade{Log: log, Until: applied.GetIndex(), Hash: applied.GetHash(), Before: a.BeforeCommand}
	job.Upgrade.Supported = running.supported
	job.Upgrade.DSALogins = cfg.DSALogins()
	job.Upgrade.IsDSAHostKey = sftplogin.HasOnlyDSA
	job.Upgrade.HashAt = func(ctx context.Context, index uint64) ([]byte, error) {
		answer, err := hashAt(ctx, index)
		if answer.GetIndex() != index {
			return nil, err
		}
		return answer.GetHash(), nil
	}
	return nil
}

// nodeConfig reads the configuration of the node that answers, which must be the one on this machine.
func (f *rehearseFlags) nodeConfig(answeredBy string) (*node.Config, error) {
	file := f.config
	if file == "" {
		info, err := devcluster.ReadInfo(f.conn.Dev)
		if err != nil {
			return nil, err
		}
		for _, n := range info.Nodes {
			if n.ID == answeredBy {
				file = n.Config
			}
		}
	}
	cfg, err := node.LoadConfig(file)
	if err == nil && cfg.NodeID != answeredBy {
		err = fmt.Errorf("%s is of node %s, but node %s answers: connect to %s with --addr", file, cfg.NodeID, answeredBy, cfg.NodeID)
	}
	return cfg, err
}

// chooseBackup returns the backup on which to replay the log: the file of --backup, or else the
// oldest of the node's daily backups that the log reaches back to. It returns "" if there is none.
func (f *rehearseFlags) chooseBackup(cfg *node.Config, clusterID string) (file string, err error) {
	log, err := raftnode.OpenLogReader(cfg.LogDir())
	if err != nil {
		return "", fmt.Errorf("%w; run this on the node's machine, as the node's user", err)
	}
	defer func() { err = errors.Join(err, log.Close()) }()
	// indexOf returns a backup's applied index, or an error if the log cannot be replayed on it.
	indexOf := func(file string) (uint64, error) {
		info, err := backup.ReadInfo(file)
		switch {
		case err != nil:
			return 0, err
		case info.ClusterID != clusterID:
			return 0, fmt.Errorf("%s is of cluster %s, but the node is of %s", file, info.ClusterID, clusterID)
		case info.AppliedIndex+1 < log.First || info.AppliedIndex > log.Last:
			return 0, fmt.Errorf("%s is at index %d, but the node's log has the entries %d to %d: give a newer backup, or none",
				file, info.AppliedIndex, log.First, log.Last)
		}
		return info.AppliedIndex, nil
	}
	if f.backup != "" {
		_, err := indexOf(f.backup)
		return f.backup, err
	}
	if cfg.Backup.Folder == "" {
		return "", nil
	}
	entries, err := os.ReadDir(cfg.Backup.Folder)
	oldest := log.Last + 1
	for _, entry := range entries {
		if path := filepath.Join(cfg.Backup.Folder, entry.Name()); filepath.Ext(path) == ".backup" {
			if index, err := indexOf(path); err == nil && index < oldest {
				file = path
				oldest = index
			}
		}
	}
	return file, err
}
