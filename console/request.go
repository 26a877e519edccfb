package console

import (
	"context"
	"io"
	"mime"
	"net/http"
	"strings"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/recheck"
	"cadastre/query/typed"
	"cadastre/query/visible"
	"cadastre/store"
)

// request is one HTTP request of a logged-in person.
type request struct {
	*viewer
	server *Server
	w      http.ResponseWriter
	r      *http.Request
	ctx    context.Context
	// admin is the admin API that the command line also calls, with the viewer's rights. Refusals
	// are *registry.Error. Without a leader it reads the node's state.
	admin clusterpb.AdminClient
	// now is the registry's time.
	now time.Time
	// zone is the time zone in which times are shown, and typedZone the one in which times in form
	// fields are read. Both are the registry's time zone, except that an export shows UTC.
	zone, typedZone timeZone
	// isReadOnly is set if no leader has confirmed the node's state.
	isReadOnly bool
	// hasSessions is false below feature level 5, where only certificates let people in.
	hasSessions bool
	// seen is the version of the object that a change builds on.
	seen *fsmpb.Seen
	// authenticatedAt is when an OpenID provider says that whoever is logging in last
	// authenticated.
	authenticatedAt time.Time
	// visibleTo is nil until visibleIn has made it.
	visibleTo *visible.Viewer
	// entries has the values that readFields has read, by the names of their fields.
	entries map[string]string
	// readsManyRows is set by a page that looks up something for each of thousands of rows.
	readsManyRows bool
}

// view runs read in a read transaction on the node's state. read must not call view again, nor
// render, nor any method of req.admin.
func (req *request) view(read func(tx *store.ReadTx) error) error {
	if !req.readsManyRows {
		return req.server.cfg.State.View(read)
	}
	return req.server.cfg.State.View(func(tx *store.ReadTx) (err error) {
		tx.InOrder(func(tx *store.ReadTx) { err = read(tx) })
		return err
	})
}

// path returns what a wildcard of the route has matched.
func (req *request) path(name string) string { return req.r.PathValue(name) }

// value returns a field of the form, or else of the query. Once readFields has run, it is what the
// reader of the field's kind has made of it.
func (req *request) value(name string) string {
	if read, isRead := req.entries[name]; isRead {
		return read
	}
	return req.typedValue(name)
}

// typedValue returns a field as it was typed, without the spaces and invisible marks around it.
func (req *request) typedValue(name string) string {
	if all := req.values(name); len(all) > 0 {
		return strings.ReplaceAll(all[0], "\r\n", "\n")
	}
	return ""
}

// values returns all values of a field that are not empty, without space around them.
func (req *request) values(name string) (all []string) {
	for _, value := range req.r.Form[name] {
		if value = typed.Trim(value); value != "" {
			all = append(all, value)
		}
	}
	return all
}

// namedValues returns the values for a URL parameter, or a single empty value if there are none.
// The empty value lets a URL say that a field is empty: a form fills in its default for any field
// that the URL does not mention.
func namedValues(values []string) []string {
	if len(values) == 0 {
		return []string{""}
	}
	return values
}

// reason is the viewer's reason for the change.
func (req *request) reason() string { return req.value("reason") }

// execute runs the command on behalf of the viewer, with the form's reason unless the command has
// one. It returns an error if the command is refused, and also if it has to wait for a second
// person's approval.
func (req *request) execute(command *fsmpb.Command) (*fsmpb.Result, error) {
	if command.GetReason() == "" {
		command.Reason = req.reason()
	}
	response, err := req.admin.Execute(req.ctx, &clusterpb.ExecuteRequest{Command: command})
	if err != nil {
		return nil, err
	}
	return response.GetResult(), fsm.ResultError(response.GetResult())
}

// redirect sends the browser to another page of the console.
func (req *request) redirect(address string) error {
	http.Redirect(req.w, req.r, ownAddress(address), http.StatusSeeOther)
	return nil
}

// ownAddress returns the address if browsers will read it as a path on this server, and "/"
// otherwise.
func ownAddress(address string) string {
	isOdd := func(r rune) bool { return r == '\\' || r < ' ' || r == 0x7f }
	if !strings.HasPrefix(address, "/") || strings.HasPrefix(address, "//") || strings.ContainsFunc(address, isOdd) {
		return "/"
	}
	return address
}

// download starts a response that the browser saves as a file, and returns the writer for its
// content. name may be any text, since unsafe characters are replaced.
func (req *request) download(name, contentType string) io.Writer {
	name = strings.Map(func(r rune) rune {
		if (r >= 'a' && r <= 'z') || (r >= 'A' && r <= 'Z') || (r >= '0' && r <= '9') || r == '.' || r == '_' {
			return r
		}
		return '-'
	}, name)
	req.w.Header().Set("Content-Type", contentType)
	req.w.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": strings.TrimLeft(name, ".-")}))
	return recheck.Writer(req.ctx, req.w)
}
