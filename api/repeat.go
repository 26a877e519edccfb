package api

import (
	"encoding/json"
	"errors"
	"net/http"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// A repeated request gets the stored result of its first command. An answer that no command has given,
// such as "nothing to change" or "there is no such domain", is put into the log for that purpose.

// keepAnswer makes sure that a repeat gets the answer too. If another request with the same key has
// come first meanwhile, it returns the answer of that one.
func (c *call) keepAnswer(output any, failure error) (any, error) {
	keep := answerToKeep(output, failure)
	if keep == nil || c.r.Header.Get("Idempotency-Key") == "" {
		return output, failure
	}
	if first, err := c.firstResult(); err == nil && first != nil && failure != nil && !isSuccess(first) {
		return output, failure // it is the refusal of a command
	}
	first, err := c.server.cfg.Cluster.Propose(c.ctx, &fsmpb.Command{
		Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "api"}, RequestId: c.requestID,
		Body: &fsmpb.Command_AnswerKeep{AnswerKeep: keep},
	})
	switch {
	case errors.Is(err, registry.CodeFeatureLevel): // the log has no such command yet
		return output, failure
	case err != nil:
		return nil, err
	case first.GetRequestDigest() != c.requestID.GetDigest():
		return nil, c.errKeyUsed()
	case first.GetIsKeptAnswer() || c.answersWithOutcome() && (failure == nil || isSuccess(first)):
		return c.repeat(first)
	default:
		return output, failure
	}
}

func isSuccess(result *fsmpb.Result) bool { return fsm.ResultError(result) == nil }

// answerToKeep returns nil for a success that a command has given, and for a failure after which the
// caller is to try again with the same key.
func answerToKeep(output any, failure error) *fsmpb.AnswerKeep {
	if failure == nil {
		if o, isOutcome := output.(*Outcome); isOutcome && o.Status == statusDone && o.RaftIndex == 0 {
			return &fsmpb.AnswerKeep{Code: uint32(registry.CodeOK)}
		}
		return nil
	}
	p := *problemOf(failure)
	if p.Status >= http.StatusInternalServerError || p.Status == http.StatusTooManyRequests || p.Status == http.StatusUnauthorized {
		return nil
	}
	keep := &fsmpb.AnswerKeep{Code: uint32(registry.CodeParameterPolicy)}
	if refused, isRefusal := errors.AsType[*registry.Error](failure); isRefusal {
		keep.Code = uint32(refused.Code)
	}
	content, _ := json.Marshal(&p) // it has only strings and numbers
	if len(content) > core.MaxKeptAnswerBytes {
		p.Detail = "the request was refused, with a reason that is too long to keep"
		p.Field = ""
		p.Value = ""
		content, _ = json.Marshal(&p)
	}
	keep.Problem = string(content)
	return keep
}

// repeat returns the answer that a request got the first time.
func (c *call) repeat(first *fsmpb.Result) (*Outcome, error) {
	if first.GetIsKeptAnswer() {
		return keptAnswer(first)
	}
	outcome, err := c.outcomeOf(first)
	if isOrder := c.route.access.Staff == 0 || c.route.access.House; err != nil && isOrder {
		p := problemOf(err)
		p.EPPCode = c.server.cfg.EPP.ResultCode(registry.Code(first.GetCode()))
		return nil, p
	}
	return outcome, err
}

func keptAnswer(first *fsmpb.Result) (*Outcome, error) {
	if isSuccess(first) {
		return unchanged(), nil
	}
	if p, words := new(Problem), first.GetErrors(); len(words) > 0 && json.Unmarshal([]byte(words[0].GetReason()), p) == nil {
		return nil, p
	}
	return nil, &registry.Error{Code: registry.Code(first.GetCode())} // a node that got its state by a copy may lack the words
}
