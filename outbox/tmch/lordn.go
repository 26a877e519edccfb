package tmch

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/outbox"
	"cadastre/registry"
	"cadastre/store"
)

// maxLogBytes is more than the log of a full file has, and far more than any other answer.
const maxLogBytes = 512 << 10

// reporter tells the clearinghouse of registrations.
type reporter struct {
	*Client
	sender *outbox.Sender
}

// ReportJob returns the job that sends LORDN files and fetches their logs.
func (c *Client) ReportJob(sender *outbox.Sender) outbox.Job {
	return job("lordn", sender, func(tx *store.ReadTx) bool { return dueSeries(tx) != nil }, (&reporter{c, sender}).step)
}

// dueSeries returns the series of reports whose next step is due, or nil. If several are due, it
// prefers the one with the fewest failures, and then the one that has waited longest.
func dueSeries(tx *store.ReadTx) *registry.LordnSeries {
	due := slices.DeleteFunc(tx.AllLordnSeries(), func(s *registry.LordnSeries) bool { return !s.IsDue(tx.Now()) })
	if len(due) == 0 {
		return nil
	}
	return slices.MinFunc(due, func(a, b *registry.LordnSeries) int {
		return cmp.Or(cmp.Compare(a.Failures, b.Failures), a.NextAt.Compare(b.NextAt))
	})
}

func (r *reporter) step(ctx context.Context, turn *outbox.Turn) error {
	var s *registry.LordnSeries
	var lines []*registry.LordnLine
	err := r.sender.Store.View(func(tx *store.ReadTx) error {
		if s = dueSeries(tx); s != nil && s.LogPath == "" {
			lines = tx.LordnLines(s, registry.LordnInFile, core.MaxLordnLines)
		}
		return nil
	})
	if err != nil || s == nil {
		return err
	}
	step := &fsmpb.LordnStep{Step: fsmpb.LordnStep_OPEN}
	log := r.sender.Log.With("tld", string(s.TLD), "kind", string(s.Kind))
	if s.LogPath != "" {
		step, err = r.fetchLog(ctx, s)
	} else if s.InFile > 0 {
		step, err = r.upload(ctx, s, lordnFile(s, lines))
	}
	if fault, isFault := errors.AsType[*failure](err); isFault && ctx.Err() == nil {
		log.Error("report to the clearinghouse failed", "error", err)
		step = &fsmpb.LordnStep{Step: fsmpb.LordnStep_FAILED, Problem: uint32(fault.problem)}
		err = nil
	}
	if err != nil {
		return err
	}
	if step.GetStep() == fsmpb.LordnStep_ACCEPTED || step.GetStep() == fsmpb.LordnStep_REJECTED {
		log.Info("the clearinghouse has judged a report", "file", formatTime(s.FileAt),
			"result", step.GetStep().String(), "lines", s.InFile, "remarks", len(step.GetResults()))
	}
	step.Tld, step.Kind, step.FileAtMs, step.Lease = string(s.TLD), string(s.Kind), s.FileAt.UnixMilli(), turn.Lease()
	_, err = r.sender.Commit(ctx, &fsmpb.Command{Body: &fsmpb.Command_LordnStep{LordnStep: step}})
	return err
}

// upload sends a LORDN file as a multipart form. The boundary is derived from the file, so that a
// retry has the same bytes.
func (r *reporter) upload(ctx context.Context, s *registry.LordnSeries, file []byte) (*fsmpb.LordnStep, error) {
	as, err := r.login(s.TLD)
	if err != nil {
		return nil, err
	}
	boundary := fmt.Sprintf("%x", sha256.Sum256(file))
	name, _, _ := strings.Cut(string(s.Kind), "/")
	body := fmt.Appendf(nil,
		"--%s\r\nContent-Disposition: form-data; name=\"file\"; filename=\"%s.csv\"\r\nContent-Type: text/csv; charset=utf-8\r\n\r\n%s\r\n--%[1]s--\r\n",
		boundary, name, file)
	a, err := r.exchange(ctx, &request{
		address: r.address(fmt.Sprintf("/LORDN/%s/%s", s.TLD, s.Kind)), login: as, body: body,
		contentType: "multipart/form-data; boundary=" + boundary, maxBytes: maxLogBytes,
	})
	if err != nil {
		return nil, err
	}
	if a.status != http.StatusAccepted {
		return nil, a.unexpected()
	}
	// Only the path counts: the login goes to no other server than the configured one.
	location, err := url.Parse(a.location)
	if err != nil || !strings.HasPrefix(location.Path, "/") || len(location.RequestURI()) > core.MaxLogPathBytes {
		return nil, &failure{registry.ClearinghouseAnswer, fmt.Errorf("the answer has no usable address of the log: %.200q", a.location)}
	}
	return &fsmpb.LordnStep{Step: fsmpb.LordnStep_SENT, LogPath: location.RequestURI()}, nil
}

func (r *reporter) fetchLog(ctx context.Context, s *registry.LordnSeries) (*fsmpb.LordnStep, error) {
	as, err := r.login(s.TLD)
	if err != nil {
		return nil, err
	}
	server, err := url.Parse(r.URL)
	if err != nil {
		return nil, &failure{registry.ClearinghouseUnreachable, err}
	}
	a, err := r.exchange(ctx, &request{address: server.Scheme + "://" + server.Host + s.LogPath, login: as, maxBytes: maxLogBytes})
	switch {
	case err != nil:
		return nil, err
	case a.status == http.StatusNoContent:
		return &fsmpb.LordnStep{Step: fsmpb.LordnStep_NO_LOG}, nil
	case a.status == http.StatusNotFound:
		return nil, &failure{registry.ClearinghouseLostFile, errors.New("there is no log at the address that it gave; the file will be sent again")}
	case a.status != http.StatusOK:
		return nil, a.unexpected()
	}
	step, err := parseLog(a.body, s.FileAt)
	if err != nil {
		return nil, &failure{registry.ClearinghouseBroken, fmt.Errorf("read the log: %w", err)}
	}
	return step, nil
}
