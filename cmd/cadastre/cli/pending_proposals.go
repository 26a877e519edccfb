package cli

import (
	"errors"
	"strings"

	"cadastre/registry"
)

// PendingProposals collects proposal numbers while a long list is sent in parts, each of which may
// have to wait for a second person.
type PendingProposals []string

// Collect reports whether the error only says that a part waits for a second person. If so, it
// notes the proposal's number, and the caller should send the next part.
func (w *PendingProposals) Collect(err error) bool {
	refused, is := errors.AsType[*registry.Error](err)
	if !is || refused.Code != registry.CodeSecondPerson {
		return false
	}
	*w = append(*w, refused.Value)
	return true
}

// Err returns an error that names all waiting proposals, or nil if there are none.
func (w *PendingProposals) Err() error {
	if len(*w) == 0 {
		return nil
	}
	numbers := strings.Join(*w, " ")
	return &registry.Error{
		Code: registry.CodeSecondPerson, Field: "proposal", Value: numbers, Reason: "this takes a second person: cadastre approval approve " + numbers,
	}
}
