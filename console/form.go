package console

import (
	"encoding/base64"
	"errors"
	"io"
	"maps"
	"mime/multipart"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"unicode/utf8"

	"cadastre/internal/webserver"
)

const (
	// maxUploadBytes is the size limit of an uploaded file, enough for a list of some two hundred
	// thousand labels. Longer lists need the command line.
	maxUploadBytes = 4 << 20
	// maxFormBytes has room for two files: one that is carried over from the preview, and a new
	// upload that replaces it.
	maxFormBytes = 10 << 20
	// maxFormValues is larger than the number of rows with a checkbox that a preview can have.
	maxFormValues = 20_000
	// keptFilePrefix begins the name of the form value that carries an uploaded file from the
	// preview to the confirmation, which may reach any node.
	keptFilePrefix = "_file_"
)

func errTooLarge() error {
	return invalid("", "The form is too large. A file has at most 4 MiB; the command line takes larger ones")
}

// readForm reads query and body. An uploaded file becomes a value, in base64.
func (req *request) readForm(maxBytes int64) error {
	req.r.Body = http.MaxBytesReader(req.w, req.r.Body, maxBytes)
	err := req.r.ParseForm()
	files := url.Values{}
	if parts, notMultipart := req.r.MultipartReader(); err == nil && notMultipart == nil && req.r.Method == http.MethodPost {
		err = readParts(parts, req.r.PostForm, files)
	}
	if _, isTooLarge := errors.AsType[*http.MaxBytesError](err); isTooLarge {
		return errTooLarge()
	}
	if errors.Is(err, webserver.ErrTooManyForms) {
		return errTooManyPages()
	}
	if err != nil {
		return invalid("", "The address or the form cannot be read")
	}
	for name, values := range req.r.PostForm {
		if name, isKept := strings.CutPrefix(name, keptFilePrefix); isKept && !files.Has(name) {
			files[name] = values
		}
	}
	maps.Copy(req.r.PostForm, files)
	maps.Copy(req.r.Form, req.r.PostForm)
	for _, values := range req.r.Form {
		if slices.ContainsFunc(values, isNoText) {
			return invalid("", "The address or the form holds something that is not UTF-8 text")
		}
	}
	if isNoText(req.r.URL.Path) {
		return notFound("The console has no page at this address")
	}
	return nil
}

// isNoText reports whether a value has invalid UTF-8, which the log cannot hold, or a NUL byte,
// which ends a part of a key in the store.
func isNoText(value string) bool { return !utf8.ValidString(value) || strings.Contains(value, "\x00") }

// readParts reads a multipart form. It replaces ParseMultipartForm, which accepts only a thousand
// values.
func readParts(parts *multipart.Reader, values, files url.Values) error {
	for range maxFormValues {
		part, err := parts.NextRawPart()
		if err == io.EOF { //nolint:errorlint // a wrapped one says that the form was cut off
			return nil
		}
		if err != nil {
			return err
		}
		content, err := io.ReadAll(part)
		switch {
		case err != nil:
			return err
		case part.FileName() == "":
			values.Add(part.FormName(), string(content))
		case len(content) > maxUploadBytes:
			return &http.MaxBytesError{Limit: maxUploadBytes}
		default:
			files.Set(part.FormName(), base64.RawURLEncoding.EncodeToString(content))
		}
	}
	return &http.MaxBytesError{Limit: maxFormValues}
}

// file returns the content of an uploaded file, nothing if there is none.
func (req *request) file(name string) []byte {
	content, err := base64.RawURLEncoding.DecodeString(req.value(name))
	if err != nil {
		return nil
	}
	return content
}
