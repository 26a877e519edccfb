package console

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"unicode"
	"unicode/utf8"

	"cadastre/registry"
)

// notFound is also the answer for what exists and is not the viewer's to see.
func notFound(sentence string) error {
	return &registry.Error{Code: registry.CodeObjectDoesNotExist, Reason: sentence}
}

func forbidden(sentence string) error {
	return &registry.Error{Code: registry.CodeAuthorization, Reason: sentence}
}

// invalid refuses what was typed into the field of that name.
func invalid(fieldName, sentence string) error {
	return &registry.Error{Code: registry.CodeParameterSyntax, Field: fieldName, Reason: sentence}
}

// explain puts an error into a sentence. Of one that is not a refusal only the log learns more.
func (v *visit) explain(err error) string {
	refused, isRefusal := errors.AsType[*registry.Error](err)
	if !isRefusal {
		if !errors.Is(err, context.Canceled) {
			v.server.cfg.Logger.Error("page failed", "route", v.r.Pattern, "error", err)
		}
		return "Something went wrong on the server. The log of node " + v.server.cfg.NodeID + " has the details."
	}
	text := (&registry.Error{Code: refused.Code, Value: refused.Value, Reason: refused.Reason}).Error()
	if word, _, _ := strings.Cut(text, " "); !strings.ContainsAny(word, ".-_0123456789") { // names keep their case
		first, size := utf8.DecodeRuneInString(text)
		text = string(unicode.ToUpper(first)) + text[size:]
	}
	return strings.TrimSuffix(text, ".") + "."
}

func httpStatusOf(err error) int {
	refused, isRefusal := errors.AsType[*registry.Error](err)
	if !isRefusal {
		return http.StatusInternalServerError
	}
	switch refused.Code {
	case registry.CodeObjectDoesNotExist:
		return http.StatusNotFound
	case registry.CodeAuthorization, registry.CodeAuthentication:
		return http.StatusForbidden
	case registry.CodeConflict:
		return http.StatusConflict
	case registry.CodeUnavailable, registry.CodeOutcomeUnknown, registry.CodeOverloaded:
		return http.StatusServiceUnavailable
	case registry.CodeInternal:
		return http.StatusInternalServerError
	default:
		return http.StatusUnprocessableEntity
	}
}

// fail answers with the page of an error.
func (v *visit) fail(err error) {
	h := head{Title: "This did not work", How: v.explain(err), Status: httpStatusOf(err)}
	switch h.Status {
	case http.StatusNotFound:
		h.Title = "Not found"
	case http.StatusForbidden:
		h.Title = "Not allowed"
	}
	v.w.Header().Del("Content-Disposition")
	if v.render("error.html", h, nil) != nil {
		http.Error(v.w, h.How, h.Status)
	}
}
