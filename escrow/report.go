package escrow

import (
	"strconv"

	"cadastre/registry"
)

// ICANNReport returns the report that tells ICANN of a deposit that was uploaded, and the id of the
// deposit.
func ICANNReport(d *registry.Deposit) (id string, report []byte) {
	id = depositID(d.Day)
	w := writer{b: []byte(xmlOpen), prefix: "rdeReport"}
	w.open("report", "xmlns:rdeReport", namespaceStart+"rdeReport-1.0", "xmlns:"+kindHeader.prefix(), kindHeader.uri())
	w.leaf("id", id)
	w.leaf("version", "1")
	w.leaf("rydeSpecEscrow", "RFC8909")
	w.leaf("rydeSpecMapping", "RFC9022")
	w.number("resend", uint64(d.Resend))
	w.time("crDate", d.Upload.At)
	if d.Type == Diff {
		w.leaf("kind", "DIFF")
	} else {
		w.leaf("kind", "FULL")
	}
	w.time("watermark", d.Day)
	w.header(d.TLD, d.Upload.Counts, 0)
	w.close("rdeReport:report")
	return id, append(w.b, '\n')
}

// header writes the header with the counts of objects, which is the same in a deposit and in its
// report. If only one registrar's names are counted, registrar is its IANA number; otherwise it is
// 0.
func (w *writer) header(tld registry.DomainName, counts []Count, registrar uint32) {
	w.prefix = kindHeader.prefix()
	w.open("header")
	w.leaf("tld", string(tld))
	for _, count := range counts {
		only := ""
		if registrar != 0 && count.URI == kindDomain.uri() {
			only = strconv.FormatUint(uint64(registrar), 10)
		}
		w.leaf("count", strconv.FormatUint(count.Objects, 10), "uri", count.URI, "registrarId", only)
	}
	w.close("header")
}
