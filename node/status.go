package node

import (
	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
)

// fillStatus adds what this node knows of itself to what it tells operators and other nodes.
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
	status.Certificates = []*clusterpb.ServiceCertificate{{Service: "node", ExpiresAtMs: n.creds.Certificate().NotAfter.UnixMilli()}}
	for _, files := range n.certificates {
		expires, _ := files.state()
		status.Certificates = append(status.Certificates, &clusterpb.ServiceCertificate{Service: files.service, ExpiresAtMs: expires.UnixMilli()})
	}
	status.TurnClaims = n.turnClaims()
	status.DiskLowWaterBytes, status.LogRoomBytes = disk.LowWaterBytes, n.raft.LogRoomBytes()
	status.SendsDeposits = n.cfg.Escrow.PGPKeyFile != ""
	status.Backup, status.BootEpoch = n.backups.state(), n.bootEpoch
	status.RaftAddress, status.GrpcAddress = n.cfg.advertisedRaft(), n.cfg.advertisedGRPC()
	if written := health.ReadHistogram(n.raft.Stats().AppendSeconds); written.GetSampleCount() > 0 {
		status.AppendMicroseconds = uint64(written.GetSampleSum() / float64(written.GetSampleCount()) * 1e6)
	}
}
