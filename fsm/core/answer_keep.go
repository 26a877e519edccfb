package core

import "cadastre/fsm/fsmpb"

// MaxKeptAnswerBytes limits the size of a stored API answer. It is large enough for a refusal that
// quotes the longest value of a request.
const MaxKeptAnswerBytes = 8 << 10

// answerKeep stores an answer of the HTTP API. It changes no object: it returns the answer as its
// result, which is stored under the request id like any other result.
func (*Context) answerKeep(c *fsmpb.AnswerKeep) (*fsmpb.Result, error) {
	result := &fsmpb.Result{Code: c.GetCode(), IsKeptAnswer: true}
	if c.GetProblem() != "" {
		result.Errors = []*fsmpb.FieldError{{Reason: c.GetProblem()}}
	}
	return result, nil
}

func (k *Checker) answerKeep(c *fsmpb.AnswerKeep) {
	k.Require(len(c.GetProblem()) <= MaxKeptAnswerBytes, "problem", "", "an answer that is kept has at most %d bytes", MaxKeptAnswerBytes)
}
