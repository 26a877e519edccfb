package rdap

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"cadastre/internal/webserver"
	"cadastre/query/disclose"
	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
	"cadastre/store"
)

// failure is an answer other than 200: its status, and for people why.
type failure struct {
	status int
	reason string
}

func (f *failure) Error() string { return f.reason }

func fail(status int, reason string, args ...any) error {
	return &failure{status: status, reason: fmt.Sprintf(reason, args...)}
}

// ServeHTTP answers one request.
func (s *Server) ServeHTTP(rw http.ResponseWriter, r *http.Request) { s.compressing.ServeHTTP(rw, r) }

func (s *Server) serve(rw http.ResponseWriter, r *http.Request) {
	head := rw.Header()
	head.Set("Access-Control-Allow-Origin", "*")
	if s.otherHosts.Refuse(rw, r) {
		return
	}
	switch r.Method {
	case http.MethodGet, http.MethodHead:
	case http.MethodOptions:
		head.Set("Access-Control-Allow-Methods", "GET, HEAD")
		head.Set("Access-Control-Allow-Headers", "Authorization")
		head.Set("Access-Control-Max-Age", "86400")
		rw.WriteHeader(http.StatusNoContent)
		return
	default:
		head.Set("Allow", "GET, HEAD, OPTIONS")
		s.answerFailure(rw, r, fail(http.StatusMethodNotAllowed, "only GET and HEAD are answered (RFC 7480 section 4.1)"))
		return
	}
	if len(r.RequestURI) > maxURLOctets {
		s.answerFailure(rw, r, fail(http.StatusBadRequest, "the address is longer than %d bytes", maxURLOctets))
		return
	}
	path, err := segments(s.pathOf(r))
	if err != nil {
		s.answerFailure(rw, r, err)
		return
	}
	q := s.route(path)
	if q.refusal != nil {
		s.answerFailure(rw, r, q.refusal)
		return
	}
	if ok, wait := s.limiter.Allow(webserver.ClientAddr(r.RemoteAddr), q.cost, s.cfg.Now()); !ok {
		s.counters.limited.Add(1)
		head.Set("Retry-After", strconv.Itoa(int(wait/time.Second)+1))
		if q.page != nil {
			s.cfg.Pages.ServeLimited(rw, r, s.root)
			return
		}
		s.answerFailure(rw, r, fail(http.StatusTooManyRequests, "your network asks too often; try again later"))
		return
	}
	s.countActivity(r, path)
	defer func(began time.Time) { s.cfg.Meter.Time(registry.TimingRDAP, time.Since(began)) }(time.Now())
	if q.counter != nil {
		q.counter.Add(1)
	}
	switch {
	case q.page != nil:
		q.page(rw, r)
	case q.report != nil:
		q.report(rw, r)
	default:
		s.answerQuery(rw, r, &q, path)
	}
}

// segments splits a path at its slashes and then decodes each part, so that an encoded slash is part of
// a name and not of the path.
func segments(escaped string) ([]string, error) {
	parts := strings.Split(escaped, "/")
	if len(parts) > 8 {
		return nil, fail(http.StatusBadRequest, "the path has too many parts")
	}
	for i, part := range parts {
		decoded, err := url.PathUnescape(part)
		if err != nil {
			return nil, fail(http.StatusBadRequest, "the path is not well encoded (RFC 3986 section 2.1)")
		}
		if !isText(decoded) {
			return nil, fail(http.StatusBadRequest, "the path holds what is no text in UTF-8")
		}
		parts[i] = decoded
	}
	if n := len(parts); n > 1 && parts[n-1] == "" { // one slash at the end does no harm
		parts = parts[:n-1]
	}
	return parts, nil
}

// pathOf returns the path of the request below the address of the service, without a slash at its beginning. Where the service is
// not at the root of a host, what leads there stands before it, unless a proxy has taken that away.
func (s *Server) pathOf(r *http.Request) string {
	escaped := r.URL.EscapedPath()
	if rest, isBelow := strings.CutPrefix(escaped, s.root); isBelow {
		return rest
	}
	if escaped+"/" == s.root {
		return ""
	}
	return strings.TrimPrefix(escaped, "/")
}

// answerQuery answers one of RDAP's questions.
func (s *Server) answerQuery(rw http.ResponseWriter, r *http.Request, q *query, path []string) {
	w, ok := s.buffers.Get().(*writer)
	if !ok {
		w = &writer{kept: &s.redactions}
	}
	defer func() {
		if cap(w.b) <= maxPooledOctets {
			s.buffers.Put(w)
		}
	}()
	rq := s.request(r, path)
	status := http.StatusOK
	err := s.authenticate(rw, r, rq)
	if err == nil {
		err = s.answer(r, w, rq, q, path)
	} else {
		rq.omitsICANN = s.omitsICANN()
	}
	if failed := (*failure)(nil); errors.As(err, &failed) {
		status = failed.status
		s.failureBody(w, rq, failed)
	} else if err != nil {
		s.cfg.Logger.Error("query failed", "error", err)
		status = http.StatusInternalServerError
		s.failureBody(w, rq, &failure{status: status, reason: "the service has a fault; try another server"})
	}
	s.write(rw, r, w, status, rq.to.IsPublic())
}

// request says where the question came in. Upper and lower case of a name do not matter to what is
// asked, nor to the address of the answer.
func (s *Server) request(r *http.Request, path []string) *request {
	base := s.baseOf(r)
	asked := s.pathOf(r)
	if len(path) == 2 && unicode15.IsASCII(asked) && !strings.Contains(asked, "%") {
		asked = path[0] + "/" + lowerName(path[0], path[1])
	}
	if r.URL.RawQuery != "" && len(path) < 2 || strings.Contains(r.URL.Path, "reverse_search") {
		asked += "?" + r.URL.RawQuery
	}
	return &request{base: base, url: base + asked}
}

// baseOf returns the address of the service, as the client or else the connection knows it.
func (s *Server) baseOf(r *http.Request) string {
	if s.cfg.BaseURL != "" {
		return s.cfg.BaseURL
	}
	host := r.Host
	if local, ok := r.Context().Value(http.LocalAddrContextKey).(net.Addr); ok && host == "" { // HTTP/1.0
		host = local.String()
	}
	return "https://" + host + "/"
}

func lowerName(object, name string) string {
	if object == "domain" || object == "nameserver" {
		return strings.ToLower(name)
	}
	return name
}

// answer writes the answer, after putting on record what is disclosed.
func (s *Server) answer(r *http.Request, w *writer, rq *request, q *query, path []string) error {
	for {
		w.b, w.dataTimeAt = w.b[:0], 0
		var disclosed *registry.Disclosure
		err := s.cfg.Viewer.View(func(tx *store.ReadTx) error {
			if !rq.isUnrecorded {
				rq.to, rq.note = s.audience(tx, r, rq, path)
			}
			rq.fresh = disclose.FreshnessOf(tx, s.cfg.Now())
			rq.omitsICANN = disclose.OmitsICANNAbout(tx, path[len(path)-1])
			c := &call{tx: tx, w: w, rq: rq, fresh: rq.fresh, path: path, query: r.URL, server: s}
			err := q.answer(c)
			disclosed = c.disclosed
			return err
		})
		if disclosed == nil || err != nil && !errors.As(err, new(*failure)) {
			return err
		}
		failed := s.record(r, rq, disclosed)
		if failed == nil {
			return err // that there is nothing tells something too
		}
		s.cfg.Logger.Warn("disclosure not put on record", "grant", disclosed.GrantID, "error", failed)
		rq.isUnrecorded = true
		rq.to = disclose.Audience{Registrar: rq.to.Registrar} // its own objects are no disclosure
		rq.note = "Only public data are shown, because the disclosure of others could not be put on record now; try again later."
	}
}

func (s *Server) record(r *http.Request, rq *request, d *registry.Disclosure) error {
	if s.cfg.Recorder == nil {
		return errors.New("this server keeps no record of disclosures")
	}
	ctx, cancel := context.WithTimeout(r.Context(), recordTimeout)
	defer cancel()
	d.GrantID, d.Requester, d.Address = rq.to.Grant.ID, rq.to.Grant.Requester, webserver.ClientAddr(r.RemoteAddr).String()
	if rq.requester != nil {
		d.QueryPurpose = rq.requester.purpose
	}
	s.counters.disclosed.Add(1)
	return s.cfg.Recorder.Record(ctx, d)
}

func (s *Server) answerFailure(rw http.ResponseWriter, r *http.Request, err error) {
	failed := &failure{status: http.StatusInternalServerError, reason: "the service has a fault"}
	_ = errors.As(err, &failed)
	w := &writer{}
	rq := &request{base: s.baseOf(r), omitsICANN: s.omitsICANN()}
	rq.url = rq.base + s.pathOf(r)
	s.failureBody(w, rq, failed)
	s.write(rw, r, w, failed.status, true)
}

// omitsICANN decides for an answer that reads nothing else of the state.
func (s *Server) omitsICANN() (omits bool) {
	_ = s.cfg.Viewer.View(func(tx *store.ReadTx) error { // the answer is right either way
		omits = disclose.OmitsICANN(tx, "")
		return nil
	})
	return omits
}

// failureBody writes an error (RFC 9083 section 6).
func (s *Server) failureBody(w *writer, rq *request, failed *failure) {
	w.b, w.dataTimeAt, w.root = w.b[:0], 0, ""
	w.begin(rq, "")
	w.notices(rq, rq.fresh, "", false, nil)
	w.number("errorCode", uint64(failed.status))
	w.member("title", http.StatusText(failed.status))
	w.strings("description", failed.reason)
	w.close('}')
	s.counters.failed(failed.status)
}

// write sends the answer.
func (s *Server) write(rw http.ResponseWriter, r *http.Request, w *writer, status int, isPublic bool) {
	head := rw.Header()
	values := make([]string, 0, 8) // one allocation for all: each value is a part of it
	set := func(name, value string) {
		values = append(values, value)
		head[name] = values[len(values)-1 : len(values) : len(values)]
	}
	set("Content-Type", mediaType)
	set("X-Content-Type-Options", "nosniff")
	if !isPublic {
		set("Cache-Control", "no-store")
	}
	if status == http.StatusOK && isPublic {
		set("Cache-Control", "no-cache") // to be asked for again, with the tag
		tag := w.tag()
		set("Etag", tag)
		if match := r.Header["If-None-Match"]; len(match) > 0 && isMatch(match, tag) {
			delete(head, "Content-Type")
			rw.WriteHeader(http.StatusNotModified)
			return
		}
	}
	set("Content-Length", strconv.Itoa(len(w.b)))
	rw.WriteHeader(status)
	if r.Method == http.MethodHead {
		return
	}
	if _, err := rw.Write(w.b); err != nil {
		s.cfg.Logger.Debug("answer not delivered", "error", err)
	}
}

// isMatch says whether a client has what the tag stands for, by weak comparison (RFC 9110 section 13.1.2).
func isMatch(match []string, tag string) bool {
	opaque := strings.TrimPrefix(tag, "W/")
	return slices.ContainsFunc(match, func(value string) bool { return strings.TrimSpace(value) == "*" || strings.Contains(value, opaque) })
}

// tag is the entity tag: length and checksum of all but the time of the data, which passes without
// anything changing.
func (w *writer) tag() string {
	castagnoli := crc32.MakeTable(crc32.Castagnoli)
	before, after := w.b[:w.dataTimeAt], w.b[w.dataTimeAt:]
	if at := bytes.IndexByte(after, '}'); w.dataTimeAt > 0 && at >= 0 {
		after = after[at:]
	}
	sum := crc32.Update(crc32.Checksum(before, castagnoli), castagnoli, after)
	tag := append(make([]byte, 0, 24), `W/"`...)
	tag = append(strconv.AppendInt(tag, int64(len(w.b)), 16), '-')
	return string(append(strconv.AppendUint(tag, uint64(sum), 16), '"'))
}
