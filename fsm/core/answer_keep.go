package core

import "cadastre/fsm/fsmpb"

// MaxKeptAnswerBytes has room for a refusal that quotes the longest value of a request.
const MaxKeptAnswerBytes = 8 << 10

// answerKeep changes nothing. Its result, which is stored like any other, is the answer.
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
