package api

import (
	"encoding/json"
	"fmt"
	"io"
	"mime"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"time"

	"cadastre/admin/jsondoc"
	"cadastre/internal/recheck"
)

const jsonType = "application/json"

// File is an answer that is not JSON. Its route gives the content type.
type File struct {
	Name string
	// Write writes the content. If it fails before the first byte, the client still gets a proper
	// error response.
	Write func(io.Writer) error
}

// answer writes what a route's function has returned.
func (c *call) answer(output any) error {
	header := c.w.Header()
	status := c.route.status
	if file, isFile := output.(*File); isFile {
		header.Set("Content-Type", c.route.contentType)
		header.Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": file.Name}))
		return file.Write(recheck.Writer(c.ctx, c.w))
	}
	if has, is := output.(hasOutcome); is && has.outcome().Status != statusDone {
		status = http.StatusAccepted
		if has.outcome().Proposal != 0 {
			header.Set("Location", fmt.Sprint("/v1/approvals/", has.outcome().Proposal))
		}
	}
	fillLists(reflect.ValueOf(output))
	content, err := json.Marshal(output)
	if err != nil {
		return fmt.Errorf("write the answer: %w", err)
	}
	if !c.route.isWrite() {
		tag := entityTag(c.version, content)
		header.Set("ETag", tag)
		if slices.ContainsFunc(entityTags(c.r, "If-None-Match"), func(known string) bool { return known == "*" || strings.TrimPrefix(known, "W/") == tag }) {
			c.w.WriteHeader(http.StatusNotModified)
			return nil
		}
	}
	writeJSON(c.w, status, jsonType, content)
	return nil
}

func writeJSON(w http.ResponseWriter, status int, contentType string, content []byte) {
	w.Header().Set("Content-Type", contentType)
	w.WriteHeader(status)
	_, _ = fmt.Fprintf(w, "%s\n", content) // If the write fails, there is no client left to tell.
}

// fillLists replaces nil slices and maps with empty ones, so that no answer has null for a list.
func fillLists(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		fillLists(v.Elem())
	case reflect.Struct:
		for i := range v.NumField() {
			fillLists(v.Field(i))
		}
	case reflect.Map:
		if v.IsNil() && v.CanSet() {
			v.Set(reflect.MakeMap(v.Type()))
		}
	case reflect.Slice:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			return
		}
		if v.IsNil() && v.CanSet() {
			v.Set(reflect.MakeSlice(v.Type(), 0, 0))
		}
		for i := range v.Len() {
			fillLists(v.Index(i))
		}
	}
}

// timeText writes a time as --json does, and the zero time as "".
func timeText(at time.Time) string {
	if at.IsZero() {
		return ""
	}
	return jsondoc.Time(at.UnixMilli())
}
