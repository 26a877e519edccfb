package rdap

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"time"

	"cadastre/internal/webserver"
	"cadastre/query/listing"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// maxReports limits the reports that are made at once. It is low, because each keeps a
	// processor busy, and above one, so that a registrar that reads slowly does not keep the others
	// waiting.
	maxReports = 2
	// maxReportTime bounds a report: ten million names over 20 Mbit/s take a quarter of it when
	// they are compressed.
	maxReportTime = 10 * time.Minute
	// reportBytes is the size of the pieces in which a report is written. Each piece must be
	// written within writeTimeout.
	reportBytes = 64 << 10
	// reportRetry is the delay after which a waiting client may ask again: a report takes seconds.
	reportRetry = 30 * time.Second
	// domainsReport is the name of the one report that there is.
	domainsReport = "domains.csv"
)

// routeReport finds out which report is asked for.
func (s *Server) routeReport(path []string) query {
	if len(path) != 2 || path[1] != domainsReport {
		return query{refusal: fail(http.StatusNotFound, "there is no such report; registrars find their names at /reports/"+domainsReport)}
	}
	return query{report: s.reportDomains, cost: searchCost}
}

// reportDomains sends a registrar the list of its names. Each registrar may fetch one report at a
// time.
func (s *Server) reportDomains(rw http.ResponseWriter, r *http.Request) {
	var filter *listing.Filter
	var registrar registry.RegistrarID
	err := s.cfg.Viewer.View(func(tx *store.ReadTx) (err error) {
		if registrar, err = s.pinnedRegistrar(tx, r); err == nil {
			filter, err = reportFilter(r, registrar)
		}
		return err
	})
	if err != nil {
		s.reportFailed(rw, r, err)
		return
	}
	if !webserver.KeepPlace(r, true) || !s.reports.Take(registrar) {
		s.counters.limited.Add(1)
		rw.Header().Set("Retry-After", strconv.Itoa(int(reportRetry/time.Second)))
		s.answerFailure(rw, r, fail(http.StatusTooManyRequests, "this node is making another report; try again later, or another node"))
		return
	}
	defer s.reports.Release(registrar)
	out := newReport(rw, r)
	_ = out.control.SetReadDeadline(time.Time{}) // net/http ends the context of a request at the deadline for reading it
	ctx, cancel := context.WithTimeout(r.Context(), maxReportTime)
	defer cancel()
	err = s.cfg.Viewer.LongView(ctx, func(ctx context.Context, tx *store.ReadTx) error { return writeDomains(ctx, tx, filter, out) })
	switch {
	case err == nil:
	case out.begun:
		// cut the answer off, so that the client does not take it for complete
		_ = out.control.SetWriteDeadline(time.Unix(1, 0))
		s.cfg.Logger.Info("report not delivered", "client", r.RemoteAddr, "error", err)
	default:
		s.reportFailed(rw, r, err)
	}
}

func (s *Server) reportFailed(rw http.ResponseWriter, r *http.Request, err error) {
	if refused := (*registry.Error)(nil); errors.As(err, &refused) {
		status := http.StatusBadRequest
		if refused.Code == registry.CodeObjectDoesNotExist {
			status = http.StatusNotFound
		}
		err = fail(status, "%v", refused)
	}
	if !errors.As(err, new(*failure)) {
		s.cfg.Logger.Error("report failed", "error", err)
	}
	s.answerFailure(rw, r, err)
}

func writeDomains(ctx context.Context, tx *store.ReadTx, filter *listing.Filter, out *report) error {
	if out.isHead {
		out.begin()
		return nil
	}
	rows := listing.NewCSV(out.lines)
	failed := rows.Write(listing.Columns(registry.KindDomain))
	err := filter.Each(ctx, tx, func(cells []string) bool {
		failed = rows.Write(cells)
		return failed == nil
	})
	if err = cmp.Or(err, failed); err != nil {
		return err // before anything is sent, if the list did not begin
	}
	return cmp.Or(rows.Flush(), out.close())
}

// reportFilter reads the parameters of the request. A registrar sees its own names only.
func reportFilter(r *http.Request, registrar registry.RegistrarID) (*listing.Filter, error) {
	filter, err := listing.NewFilter(registry.KindDomain)
	if err != nil {
		return nil, err
	}
	for name, values := range r.URL.Query() {
		if len(values) > 1 {
			return nil, fail(http.StatusBadRequest, "the parameter %s is given twice", name)
		}
		if err := filter.Set(name, values[0]); err != nil {
			return nil, fail(http.StatusBadRequest, "%v", err)
		}
		if name == "registrar" && values[0] != "" && values[0] != string(registrar) {
			return nil, fail(http.StatusForbidden, "a registrar sees its own names only")
		}
	}
	return filter, filter.Set("registrar", string(registrar))
}

// pinnedRegistrar returns the registrar that makes the request. There is no password here, so a
// client certificate identifies a registrar only if it is pinned in the registrar's record.
func (s *Server) pinnedRegistrar(tx *store.ReadTx, r *http.Request) (registry.RegistrarID, error) {
	const rule = "this list is for registrars, who are known here by a certificate that is pinned in their record: ask the registry to pin yours; "
	if r.TLS == nil || len(r.TLS.PeerCertificates) == 0 || s.cfg.Identify == nil {
		return "", fail(http.StatusForbidden, rule+"you showed none")
	}
	if s.cfg.Now().After(r.TLS.PeerCertificates[0].NotAfter) {
		return "", fail(http.StatusForbidden, rule+"the one that you showed has expired")
	}
	id, fingerprint := s.cfg.Identify(*r.TLS)
	registrar, found := tx.Registrar(registry.RegistrarID(id))
	isPinned := found && slices.ContainsFunc(registrar.CertificateSHA256, func(own []byte) bool { return bytes.Equal(own, fingerprint) })
	switch {
	case !isPinned:
		return "", fail(http.StatusForbidden, rule+"the one that you showed is not pinned")
	case registrar.State == registry.RegistrarDisabled:
		return "", fail(http.StatusForbidden, "the registrar is disabled")
	case registrar.IsAccessHeld():
		return "", fail(http.StatusForbidden, registry.AccessHeldText)
	case registrar.State == registry.RegistrarTesting:
		return "", fail(http.StatusForbidden, "the registrar is not activated yet and may use only its test registry")
	case !registrar.Admits(webserver.ClientAddr(r.RemoteAddr)):
		return "", fail(http.StatusForbidden, "this address is not among the registrar's allowed networks")
	}
	return registrar.ID, nil
}

// report writes an HTTP answer that may take longer than others: only each piece of it has to be
// written within writeTimeout.
type report struct {
	rw      http.ResponseWriter
	control *http.ResponseController
	isHead  bool // the request is a HEAD request
	begun   bool
	lines   *bufio.Writer
}

func newReport(rw http.ResponseWriter, r *http.Request) *report {
	out := &report{rw: rw, control: http.NewResponseController(rw), isHead: r.Method == http.MethodHead}
	out.lines = bufio.NewWriterSize(out, reportBytes)
	return out
}

func (o *report) begin() {
	o.begun = true
	head := o.rw.Header()
	head.Set("Content-Type", "text/csv; charset=utf-8; header=present")
	head.Set("Content-Disposition", `attachment; filename="`+domainsReport+`"`)
	head.Set("Cache-Control", "no-store")
	head.Set("X-Content-Type-Options", "nosniff")
	o.rw.WriteHeader(http.StatusOK)
}

// Write sends a piece, after the head of the answer if it is the first.
func (o *report) Write(p []byte) (int, error) {
	if !o.begun {
		o.begin()
	}
	_ = o.control.SetWriteDeadline(time.Now().Add(writeTimeout)) // an error means that the connection has ended
	return o.rw.Write(p)
}

// close sends the rest.
func (o *report) close() error {
	err := o.lines.Flush()
	_ = o.control.SetWriteDeadline(time.Now().Add(writeTimeout)) // for what is left to compress and send after the handler
	return err
}
