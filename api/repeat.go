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

// A repeated request gets the stored result of its first command. Some answers come from no
// command, such as "nothing to change" or "there is no such domain". Those are written to the log
// by an AnswerKeep command, so that a repeated request gets them too.

// keepAnswer stores the answer to a write, if necessary, so that a repeated request gets the same
// answer. If another request with the same Idempotency-Key has come first meanwhile, keepAnswer
// returns that request's answer.
func (c *call) keepAnswer(output any, failure error) (any, error) {
	keep := answerToKeep(output, failure)
	if keep == nil || c.r.Header.Get("Idempotency-Key") == "" {
		return output, failure
	}
	if first, err := c.firstResult(); err == nil && first != nil && failure != nil && !isSuccess(first) {
		return output, failure // A command was refused, and the log has that result already.
	}
	first, err := c.server.cfg.Cluster.Propose(c.ctx, &fsmpb.Command{
		Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "api"}, RequestId: c.requestID,
		Body: &fsmpb.Command_AnswerKeep{AnswerKeep: keep},
	})
	switch {
	case errors.Is(err, registry.CodeFeatureLevel): // The cluster's feature level does not have AnswerKeep yet.
		return output, failure
	case err != nil:
		return nil, err
	case first.GetRequestDigest() != c.requestID.GetDigest():
		return nil, c.errKeyUsed()
	case first.GetIsKeptAnswer() || (c.answersWithOutcome() && (failure == nil || isSuccess(first))):
		return c.repeat(first)
	default:
		return output, failure
	}
}

func isSuccess(result *fsmpb.Result) bool { return fsm.ResultError(result) == nil }

// answerToKeep returns the command body that stores an answer. It returns nil for a success that
// came from a command, and for a failure after which the caller should try again with the same key.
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
	// A node that got its state as a copy may lack the text of the error.
	return nil, &registry.Error{Code: registry.Code(first.GetCode())}
}
