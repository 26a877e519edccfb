package rehearsal

import (
	"fmt"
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

// countResigning counts the routine renewals of signatures in a span, and what they write to the log.
func (r *run) countResigning(z *zoneWatch, span time.Duration) {
	r.view(func(tx *store.ReadTx) {
		if tld, found := tx.TLD(z.name); found {
			// The signer spreads the ends of signatures over a further quarter of their validity.
			interval := policy.SignatureValidity(tld)/8*9 - policy.SignatureRefresh(tld)
			share := float64(span) / float64(interval)
			z.resigned += share * float64(z.signatures)
			z.figures.CountedSignatures = int64(z.resigned)
			r.logBytes += int64(share * float64(z.signedBytes))
		}
	})
}

// checkDisks finds the nodes whose free space the data outgrows.
func (r *run) checkDisks() {
	for _, disk := range r.job.Disks {
		for _, size := range r.report.Sizes {
			if grown := size.Bytes - r.report.Sizes[0].Bytes; grown > disk.FreeBytes {
				r.find("", size.Date, calendar.KindDisk, "node "+disk.Node,
					fmt.Sprintf("by this day the data has grown by %s, and the disk has %s free", calendar.FormatBytes(grown), calendar.FormatBytes(disk.FreeBytes)),
					"give the node a larger disk")
			}
		}
	}
}
