package fsm

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// ResultError returns the refusal in the result as an error, or nil if the result is a success.
func ResultError(result *fsmpb.Result) error {
	code := registry.Code(result.GetCode())
	if code.IsSuccess() {
		return nil
	}
	e := &registry.Error{Code: code}
	if list := result.GetErrors(); len(list) > 0 {
		e.Field, e.Value, e.Reason = list[0].GetField(), list[0].GetValue(), list[0].GetReason()
		if rule := list[0].GetRule(); len(rule) > 0 {
			e.Rule = registry.NewRule(rule[0], rule[1:]...)
		}
	}
	return e
}
