package rehearsal

import (
	"fmt"
	"slices"
	"time"

	"cadastre/admin/calendar"
	"cadastre/registry/policy"
	"cadastre/store"
)

// The size of the data is measured about sizesOfRun times, because that reads all of it.
const sizesOfRun, minDaysBetweenSizes = 8, 30

// measure notes the size of the data, and how much of each zone is signed.
func (r *run) measure() {
	r.view(func(tx *store.ReadTx) {
		r.report.Sizes = append(r.report.Sizes, calendar.Size{Date: calendar.Date(r.now), Bytes: int64(tx.DataBytes(r.goesOn))})
		for _, z := range r.zones {
			r.survey(tx, z)
		}
	})
}

// countResigning estimates how many signatures of a zone are routinely renewed during span, and how
// many bytes that writes to the log. It adds both to the run's figures.
func (r *run) countResigning(z *zoneWatch, span time.Duration) {
	r.view(func(tx *store.ReadTx) {
		if tld, found := tx.TLD(z.name); found {
			// The signer spreads the expiry of signatures over a further quarter of their validity,
			// which adds an eighth on average.
			interval := policy.SignatureValidity(tld)/8*9 - policy.SignatureRefresh(tld)
			share := float64(span) / float64(interval)
			z.resigned += share * float64(z.signatures)
			z.figures.CountedSignatures = int64(z.resigned)
			r.logBytes += int64(share * float64(z.signedBytes))
		}
	})
}

func (r *run) measureJournals() {
	r.view(func(tx *store.ReadTx) { r.journalBytes = append(r.journalBytes, tx.JournalBytes()) })
}

// checkDisks finds the nodes whose free space falls below their low-water mark. It counts the
// largest size that the journals have had, and assumes that the log is truncated only when it
// reaches its size limit.
func (r *run) checkDisks() {
	if r.err != nil {
		return
	}
	for _, size := range r.report.Sizes[1:] {
		days := slices.Index(r.report.Dates, size.Date) + 1
		data, journals := size.Bytes-r.report.Sizes[0].Bytes, int64(slices.Max(r.journalBytes[:days+1])-r.journalBytes[0])
		var written int64
		for _, bytes := range r.report.LogBytes[:days] {
			written += bytes
		}
		for _, disk := range r.job.Disks {
			grown := data + journals + min(written, int64(disk.LogRoomBytes))
			room := int64(disk.FreeBytes) - int64(disk.LowWaterBytes)
			if grown > room {
				text := fmt.Sprintf("by this day the data, the zones' journals and the log have grown by %s, and the node refuses commands after %s",
					calendar.FormatBytes(max(0, grown)), calendar.FormatBytes(max(0, room)))
				r.find("", size.Date, calendar.KindDisk, "node "+disk.Node, text, "give the node a larger disk")
			}
		}
	}
}
