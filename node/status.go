package node

import (
	"github.com/prometheus/client_golang/prometheus"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
)

// fillStatus adds what this node knows of itself to what it tells operators and other nodes.
func (n *node) fillStatus(status *clusterpb.StatusResponse) {
	disk := n.raft.Disk()
	status.DiskLow, status.DiskShort, status.DiskFreeBytes, status.Unready = disk.IsLow, disk.IsShort, disk.FreeBytes, n.unreadiness()
	status.DiskBytes = disk.SizeBytes
	if n.epp != nil {
		status.EppSessions = uint64(n.epp.Stats().Sessions)
	}
	status.Certificates = []*clusterpb.ServiceCertificate{{Service: "node", ExpiresAtMs: n.creds.Certificate().NotAfter.UnixMilli()}}
	for _, files := range n.certificates {
		expires, _ := files.state()
		status.Certificates = append(status.Certificates, &clusterpb.ServiceCertificate{Service: files.service, ExpiresAtMs: expires.UnixMilli()})
	}
	status.DiskLowWaterBytes, status.LogRoomBytes = disk.LowWaterBytes, n.raft.LogRoomBytes()
	status.SendsDeposits = n.cfg.Escrow.PGPKeyFile != ""
	status.Backup, status.BootEpoch = n.backups.state(), n.bootEpoch
	status.RaftAddress, status.GrpcAddress = n.cfg.advertisedRaft(), n.cfg.advertisedGRPC()
	if written := health.ReadHistogram(n.raft.Stats().AppendSeconds); written.GetSampleCount() > 0 {
		status.AppendMicroseconds = uint64(written.GetSampleSum() / float64(written.GetSampleCount()) * 1e6)
	}
}

// backupDescs describes the numbers about daily backups, which only nodes that make some have.
type backupDescs struct{ last, failed *prometheus.Desc }

func newBackupDescs(desc func(name, help string, labels ...string) *prometheus.Desc) *backupDescs {
	return &backupDescs{
		last:   desc("backup_last_seconds", "Unix time at which this node saved its last daily backup, or 0 if it has none."),
		failed: desc("backup_failed", "1 while the daily backup that is due cannot be saved, else 0."),
	}
}

func (d *backupDescs) collect(out chan<- prometheus.Metric, n *node) {
	state := n.backups.state()
	if state == nil {
		return
	}
	gauge := gauges(out)
	gauge(d.last, float64(state.GetLastAtMs()/1000))
	gauge(d.failed, boolValue(state.GetProblem() != ""))
}
