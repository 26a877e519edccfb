package rdap

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"net/http"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/klauspost/compress/gzhttp"
	"golang.org/x/net/http/httpguts"

	"cadastre/query/disclose"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

const (
	// dropListReuse says how long a list is served again although the state has changed: this many
	// times as long as it took to make the list. However many clients ask, a list then takes about
	// 2 % of a processor.
	dropListReuse = 50
	// maxDropListTime limits the time to make a list. The longest list takes less than half of it.
	maxDropListTime = 2 * time.Minute
	// dropTimeLayout has milliseconds, because a name is free at that very instant.
	dropTimeLayout = "2006-01-02T15:04:05.000Z"
)

// dropLists keeps the latest file of each TLD and format that somebody has asked for.
type dropLists struct {
	// mu is held while a file is made, so that those who ask meanwhile share it.
	mu    sync.Mutex
	files map[string]*dropFile // by file name; guarded by mu
}

// dropFile is a drop list as it is sent. It is never changed.
type dropFile struct {
	plain, zipped []byte
	tag           string
	// index is the last entry of the log that the list reflects.
	index      uint64
	reuseUntil time.Time
}

// routeDrops finds out which drop list is asked for.
func (s *Server) routeDrops(parts []string) query {
	format := path.Ext(parts[len(parts)-1])
	if len(parts) != 2 || (format != ".csv" && format != ".json") {
		return query{refusal: fail(http.StatusNotFound, "a drop list is at /drops/TLD.csv or /drops/TLD.json")}
	}
	tld, err := domainName(strings.TrimSuffix(parts[1], format))
	if err != nil {
		return query{refusal: err}
	}
	return query{cost: searchCost, report: func(rw http.ResponseWriter, r *http.Request) {
		file, err := s.dropFile(r.Context(), tld, format)
		if refused, is := errors.AsType[*registry.Error](err); is && refused.Code == registry.CodeUnavailable {
			err = fail(http.StatusServiceUnavailable, "%s", refused.Reason)
		}
		if err == nil {
			s.sendDropFile(rw, r, file, format)
		} else if r.Context().Err() == nil {
			s.reportFailed(rw, r, err)
		}
	}}
}

// dropFile returns the TLD's drop list in the format. It makes the list anew unless the cached one
// is recent enough.
func (s *Server) dropFile(ctx context.Context, name registry.DomainName, format string) (*dropFile, error) {
	s.drops.mu.Lock()
	defer s.drops.mu.Unlock()
	// A client that hangs up does not stop the work. Otherwise it could make the server begin again
	// and again.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), maxDropListTime)
	defer cancel()
	key := string(name) + format
	began := time.Now()
	err := s.cfg.Viewer.LongView(ctx, func(ctx context.Context, tx *store.ReadTx) error {
		tld, found := tx.TLD(name)
		if !found || !tld.Policy.DropList {
			delete(s.drops.files, key)
			return fail(http.StatusNotFound, "this registry publishes no drop list for .%s", name)
		}
		index, _ := tx.Applied()
		if kept := s.drops.files[key]; kept != nil && (kept.index == index || began.Before(kept.reuseUntil)) {
			return nil
		}
		drops, err := disclose.Drops(ctx, tx, tld)
		if err != nil {
			return err
		}
		file, err := newDropFile(name, drops, format)
		if err != nil {
			return err
		}
		file.index = index
		if len(drops) > shortDropList {
			file.reuseUntil = began.Add(dropListReuse * time.Since(began))
		}
		if s.drops.files == nil {
			s.drops.files = map[string]*dropFile{}
		}
		s.drops.files[key] = file
		return nil
	})
	return s.drops.files[key], err
}

// shortDropList is the length up to which a list costs no more than a search, and so is always made
// from the present state.
const shortDropList = 100

// dropRow is a line of the list.
type dropRow struct {
	Name       string `json:"name"`
	FreeAt     string `json:"free_at"`
	Restorable bool   `json:"restorable"`
	AuctionAt  string `json:"auction_at,omitempty"`
}

func newDropFile(tld registry.DomainName, drops []policy.Drop, format string) (*dropFile, error) {
	rows := make([]dropRow, len(drops))
	for i, d := range drops {
		rows[i] = dropRow{Name: string(d.Name), FreeAt: d.FreeAt.UTC().Format(dropTimeLayout), Restorable: d.IsRestorable}
		if !d.AuctionAt.IsZero() {
			rows[i].AuctionAt = d.AuctionAt.UTC().Format(dropTimeLayout)
		}
	}
	var plain, zipped bytes.Buffer
	if format == ".csv" { // no cell needs quotes or begins like a formula: names are in their ASCII form
		plain.WriteString("name,free_at,restorable,auction_at\n")
		for _, row := range rows {
			fmt.Fprintf(&plain, "%s,%s,%t,%s\n", row.Name, row.FreeAt, row.Restorable, row.AuctionAt)
		}
	} else if err := json.NewEncoder(&plain).Encode(struct {
		TLD   registry.DomainName `json:"tld"`
		Names []dropRow           `json:"names"`
	}{tld, rows}); err != nil {
		return nil, fmt.Errorf("encode the drop list: %w", err)
	}
	z := gzip.NewWriter(&zipped)
	_, err := z.Write(plain.Bytes())
	if err = errors.Join(err, z.Close()); err != nil {
		return nil, fmt.Errorf("compress the drop list: %w", err)
	}
	return &dropFile{plain: plain.Bytes(), zipped: zipped.Bytes(), tag: fmt.Sprintf(`W/"%x-%x"`, plain.Len(), crc32.ChecksumIEEE(plain.Bytes()))}, nil
}

func (s *Server) sendDropFile(rw http.ResponseWriter, r *http.Request, file *dropFile, format string) {
	head := rw.Header()
	head.Set("Cache-Control", "no-cache") // clients are to ask again each time, with the ETag
	head.Set("Etag", file.tag)
	if isMatch(r.Header["If-None-Match"], file.tag) {
		rw.WriteHeader(http.StatusNotModified)
		return
	}
	head.Set("Content-Type", map[string]string{".csv": "text/csv; charset=utf-8; header=present", ".json": "application/json"}[format])
	head.Set("X-Content-Type-Options", "nosniff")
	head.Set(gzhttp.HeaderNoCompression, "1") // a long list is too costly to compress for each client
	body := file.plain
	if httpguts.HeaderValuesContainsToken(r.Header["Accept-Encoding"], "gzip") {
		body = file.zipped
		head.Set("Content-Encoding", "gzip")
	}
	head.Set("Content-Length", strconv.Itoa(len(body)))
	if r.Method == http.MethodHead {
		return
	}
	control := http.NewResponseController(rw)
	end := time.Now().Add(maxReportTime)
	for piece := range slices.Chunk(body, reportBytes) {
		// an error means that the connection has ended
		_ = control.SetWriteDeadline(time.Now().Add(min(writeTimeout, time.Until(end))))
		if _, err := rw.Write(piece); err != nil {
			s.cfg.Logger.Debug("drop list not delivered", "error", err)
			return
		}
	}
}
