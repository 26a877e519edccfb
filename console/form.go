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
)

const (
	// maxUploadBytes is a list of some two hundred thousand labels; longer ones are for the
	// command line.
	maxUploadBytes = 4 << 20
	// maxFormBytes has room for a file that is kept, and the one that takes its place.
	maxFormBytes = 10 << 20
	// maxFormValues is above the rows that a preview has ticks for.
	maxFormValues = 20_000
	// keptFilePrefix is before the name of the value in which a file travels from the preview to
	// the change, to whichever node.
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

// isNoText finds what the log cannot hold, and what ends a part of a key in the store.
func isNoText(value string) bool { return !utf8.ValidString(value) || strings.Contains(value, "\x00") }

// readParts is used in the place of ParseMultipartForm, which takes a thousand values only.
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
