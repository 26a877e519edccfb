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

// notFound returns the error for something that does not exist. It is also used for something that
// exists but that the viewer may not see.
func notFound(message string) error {
	return &registry.Error{Code: registry.CodeObjectDoesNotExist, Reason: message}
}

func forbidden(message string) error {
	return &registry.Error{Code: registry.CodeAuthorization, Reason: message}
}

// invalid returns an error that refuses the value of the named form field.
func invalid(fieldName, message string) error {
	return &registry.Error{Code: registry.CodeParameterSyntax, Field: fieldName, Reason: message}
}

// invalidEntry attributes a parser's refusal (a *registry.Error) to a form field. Any other error
// is returned as it is.
func invalidEntry(fieldName string, err error) error {
	if refused, isRefusal := errors.AsType[*registry.Error](err); isRefusal {
		return &registry.Error{Code: refused.Code, Field: fieldName, Value: refused.Value, Reason: refused.Reason}
	}
	return err
}

// explain turns an error into a sentence for the viewer. An error that is not a refusal (a
// *registry.Error) is logged, and the viewer gets only a general message.
func (req *request) explain(err error) string {
	refused, isRefusal := errors.AsType[*registry.Error](err)
	if !isRefusal {
		if !errors.Is(err, context.Canceled) {
			req.server.cfg.Logger.Error("page failed", "route", req.r.Pattern, "error", err)
		}
		return "Something went wrong on the server. The log of node " + req.server.cfg.NodeID + " has the details."
	}
	text := (&registry.Error{Code: refused.Code, Value: refused.Value, Reason: refused.Reason}).Error()
	if word, _, _ := strings.Cut(text, " "); !strings.ContainsAny(word, ".-_0123456789") { // names keep their case
		first, size := utf8.DecodeRuneInString(text)
		text = string(unicode.ToUpper(first)) + text[size:]
	}
	return strings.TrimSuffix(text, ".") + "."
}

func httpStatus(err error) int {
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
func (req *request) fail(err error) {
	h := head{Title: "This did not work", Subtitle: req.explain(err), IsMessage: true, Status: httpStatus(err)}
	switch h.Status {
	case http.StatusNotFound:
		h.Title = "Not found"
	case http.StatusForbidden:
		h.Title = "Not allowed"
	}
	req.w.Header().Del("Content-Disposition")
	if req.render("error.html", h, nil) != nil {
		http.Error(req.w, h.Subtitle, h.Status)
	}
}
