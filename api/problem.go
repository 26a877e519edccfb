package api

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"

	"cadastre/registry"
)

const problemType = "application/problem+json"

// Problem is an error in the form of RFC 9457.
type Problem struct {
	Type    string `json:"type" doc:"A URI that ends with the code."`
	Title   string `json:"title"`
	Status  int    `json:"status"`
	Detail  string `json:"detail" doc:"What is wrong, for people. The wording may change."`
	Code    string `json:"code" doc:"What is wrong, for programs. Codes are kept, and new ones may be added."`
	Field   string `json:"field,omitempty" doc:"The member, parameter or header at fault."`
	Value   string `json:"value,omitempty"`
	EPPCode int    `json:"epp_code,omitempty" doc:"The result code of RFC 5730 for a registrar's order."`

	// cause is the refusal that the problem stands for, if any.
	cause error
}

// Error returns the detail.
func (p *Problem) Error() string { return p.Detail }

// Unwrap returns the refusal that the problem stands for.
func (p *Problem) Unwrap() error { return p.cause }

type problemKind struct {
	status int
	code   string
}

// problemKinds gives the HTTP status and the problem code for each kind of refusal. Any other
// refusal gets the code "refused" and status 422.
var problemKinds = map[registry.Code]problemKind{
	registry.CodeParameterSyntax:    {http.StatusBadRequest, "invalid"},
	registry.CodeParameterRange:     {http.StatusBadRequest, "invalid"},
	registry.CodeParameterMissing:   {http.StatusBadRequest, "missing"},
	registry.CodeAuthentication:     {http.StatusUnauthorized, "unauthenticated"},
	registry.CodeBilling:            {http.StatusPaymentRequired, "insufficient_funds"},
	registry.CodeAuthorization:      {http.StatusForbidden, "forbidden"},
	registry.CodeObjectDoesNotExist: {http.StatusNotFound, "not_found"},
	registry.CodeObjectExists:       {http.StatusConflict, "exists"},
	registry.CodeStatusProhibits:    {http.StatusConflict, "status_prohibits"},
	registry.CodeAssociationForbids: {http.StatusConflict, "in_use"},
	registry.CodeNotRenewable:       {http.StatusConflict, "not_renewable"},
	registry.CodeNotTransferable:    {http.StatusConflict, "not_transferable"},
	registry.CodePendingTransfer:    {http.StatusConflict, "transfer_pending"},
	registry.CodeNotPendingTransfer: {http.StatusConflict, "no_transfer_pending"},
	registry.CodeConflict:           {http.StatusConflict, "conflict"},
	registry.CodeInvalidAuthInfo:    {http.StatusUnprocessableEntity, "wrong_transfer_code"},
	registry.CodeInternal:           {http.StatusInternalServerError, "internal"},
	registry.CodeEntrySkipped:       {http.StatusInternalServerError, "internal"},
	registry.CodeUnavailable:        {http.StatusServiceUnavailable, "unavailable"},
	registry.CodeOverloaded:         {http.StatusServiceUnavailable, "unavailable"},
	registry.CodeFeatureLevel:       {http.StatusServiceUnavailable, "feature_level"},
	registry.CodeOutcomeUnknown:     {http.StatusServiceUnavailable, "outcome_unknown"},
}

// problemOf converts an error to a Problem. If the error is not a refusal, the Problem has only a
// general text, and the details go only to the node's log.
func problemOf(err error) *Problem {
	if problem, is := errors.AsType[*Problem](err); is {
		return problem
	}
	refused, isRefusal := errors.AsType[*registry.Error](err)
	switch {
	case isRefusal:
	case errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled):
		refused = &registry.Error{Code: registry.CodeUnavailable, Reason: "the request took too long"}
	default:
		refused = &registry.Error{Code: registry.CodeInternal, Reason: "something went wrong on the server; the node's log has the details"}
	}
	kind := cmp.Or(problemKinds[refused.Code], problemKind{http.StatusUnprocessableEntity, "refused"})
	// The account in that currency is missing, so paying would not help.
	if refused.Code == registry.CodeBilling && refused.Field == "currency" {
		kind = problemKind{http.StatusUnprocessableEntity, "no_account"}
	}
	p := &Problem{
		Status: kind.status, Code: kind.code, Detail: cmp.Or(refused.Reason, refused.Code.String()), Field: refused.Field, Value: refused.Value, cause: err,
	}
	if refused.Code == registry.CodeOutcomeUnknown {
		p.Detail += "; it is safe to repeat the request with the same Idempotency-Key"
	}
	return p
}

// fail answers with a problem.
func (s *Server) fail(w http.ResponseWriter, r *http.Request, err error) {
	p := problemOf(err)
	p.Type, p.Title = "urn:cadastre:problem:"+p.Code, http.StatusText(p.Status)
	switch p.Status {
	case http.StatusUnauthorized:
		w.Header().Set("WWW-Authenticate", `Bearer realm="cadastre"`)
	case http.StatusTooManyRequests, http.StatusServiceUnavailable:
		w.Header().Set("Retry-After", "1")
	case http.StatusInternalServerError:
		if r.Context().Err() == nil {
			s.cfg.Logger.Error("request failed", "route", r.Pattern, "error", err)
		}
	}
	w.Header().Del("Content-Disposition")
	content, _ := json.Marshal(p) // it has only strings and numbers
	writeJSON(w, p.Status, problemType, content)
}

func refuse(code registry.Code, field, value, reason string) error {
	return &registry.Error{Code: code, Field: field, Value: value, Reason: reason}
}

func invalid(field, reason string) error {
	return refuse(registry.CodeParameterSyntax, field, "", reason)
}

func forbidden(reason string) error { return refuse(registry.CodeAuthorization, "", "", reason) }

// notFound returns the error for a missing object. It is also the answer for an object that exists
// but that the caller may not see.
func notFound(what, key string) error {
	return refuse(registry.CodeObjectDoesNotExist, what, key, "there is no such "+what)
}
