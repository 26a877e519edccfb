package report

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// activityHeader is the header line of the activity report. After the first two columns, it has one
// for each registry.Activity.
const activityHeader = "operational-registrars,zfa-passwords,whois-43-queries,web-whois-queries,searchable-whois-queries," +
	"dns-udp-queries-received,dns-udp-queries-responded,dns-tcp-queries-received,dns-tcp-queries-responded," +
	"srs-dom-check,srs-dom-create,srs-dom-delete,srs-dom-info,srs-dom-renew,srs-dom-rgp-restore-report,srs-dom-rgp-restore-request," +
	"srs-dom-transfer-approve,srs-dom-transfer-cancel,srs-dom-transfer-query,srs-dom-transfer-reject,srs-dom-transfer-request,srs-dom-update," +
	"srs-host-check,srs-host-create,srs-host-delete,srs-host-info,srs-host-update," +
	"srs-cont-check,srs-cont-create,srs-cont-delete,srs-cont-info," +
	"srs-cont-transfer-approve,srs-cont-transfer-cancel,srs-cont-transfer-query,srs-cont-transfer-reject,srs-cont-transfer-request,srs-cont-update," +
	"rdap-queries\r\n"

func writeActivity(tx *store.ReadTx, r *Request, end time.Time, w io.Writer) error {
	operational := 0
	for _, registrar := range tx.Before(end).Registrars() {
		if registrar.State == registry.RegistrarActive && slices.Contains(registrar.TLDs, r.TLD) {
			operational++
		}
	}
	var counts [registry.LastActivity + 1]uint64
	tx.EachActivity(r.TLD, r.Month.Begin(), func(activity registry.Activity, _ registry.RegistrarID, count uint64) {
		if activity <= registry.LastActivity { // the others are timings
			counts[activity] += count
		}
	})
	// The registry gives out no passwords for its zone files: ICANN's Centralized Zone Data Service does.
	_, err := w.Write(appendCounts(fmt.Appendf(nil, "%s%d,CZDS", activityHeader, operational), counts[1:]))
	return err
}

// appendCounts appends the counts to a CSV line, and ends the line.
func appendCounts(line []byte, counts []uint64) []byte {
	for _, count := range counts {
		line = strconv.AppendUint(append(line, ','), count, 10)
	}
	return append(line, "\r\n"...)
}
