package node

import (
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/cluster/identity"
)

// fillStatus adds this node's own data to the status that it reports to operators and other nodes.
func (n *node) fillStatus(status *clusterpb.StatusResponse) {
	disk := n.raft.Disk()
	status.DiskLow, status.DiskShort, status.DiskFreeBytes, status.Unready = disk.IsLow, disk.IsShort, disk.FreeBytes, n.unreadiness()
	status.DiskBytes = disk.SizeBytes
	status.Failed, status.NoDns = n.failure() != nil, !n.answersDNS() || n.isDrained.Load()
	stall, _ := n.raft.Stall()
	status.Stalled, status.Validators = stall != "", n.validators()
	if n.epp != nil {
		status.EppSessions = uint64(n.epp.Stats().Sessions)
	}
	status.Certificates = n.certificateMessages()
	status.TurnClaims = n.turnClaims()
	status.DiskLowWaterBytes, status.LogRoomBytes = disk.LowWaterBytes, n.raft.LogRoomBytes()
	status.SendsDeposits = n.cfg.Escrow.PGPKeyFile != ""
	status.Backup = n.backups.state()
	status.BootEpoch = n.bootEpoch
	status.Offsite = n.offsite.state()
	status.RaftAddress, status.GrpcAddress = n.cfg.advertisedRaft(), n.cfg.advertisedGRPC()
	if written := health.ReadHistogram(n.raft.Stats().AppendSeconds); written.GetSampleCount() > 0 {
		status.AppendMicroseconds = uint64(written.GetSampleSum() / float64(written.GetSampleCount()) * 1e6)
	}
}

func (n *node) certificateMessages() []*clusterpb.ServiceCertificate {
	own := n.creds.Certificate()
	all := []*clusterpb.ServiceCertificate{{
		Service: "node", ValidFromMs: own.NotBefore.UnixMilli(), ExpiresAtMs: own.NotAfter.UnixMilli(),
		Hosts: identity.Hosts(own),
	}}
	if _, issuer := n.creds.Authorities(); issuer != nil {
		all[0].AuthorityExpiresAtMs = issuer.NotAfter.UnixMilli()
	}
	for _, files := range n.certificates {
		expires, _ := files.state()
		all = append(all, &clusterpb.ServiceCertificate{
			Service: files.service, ValidFromMs: files.validFrom().UnixMilli(), ExpiresAtMs: expires.UnixMilli(),
		})
	}
	return all
}

// fillHealth adds to h the facts that only this node knows, and that any node needs to make the
// list of findings.
func (n *node) fillHealth(h *clusterpb.NodeHealth) {
	h.Findings = n.watch.Findings()
	h.ComingFindings = n.watch.Coming()
	h.Secondaries = health.SecondariesToTell(n.secondaries(), time.Now())
	h.ClockJumpMs = clockJump(n.startedAt).Milliseconds()
	h.HeartbeatProblem = n.heartbeat.problem()
	h.MailsFindings = n.mailer != nil && len(n.reloadedConfig().Mail.Operators) > 0
	h.ExpectsOffsite = !n.reloadedConfig().Backup.DestinationRemoved
	if progress := n.mailProgress.Load(); progress != nil {
		h.MailedFindings = progress.Mailed
		h.UndeliveredAlarm = progress.Undelivered
	}
}
