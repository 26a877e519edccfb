package cli

import (
	"errors"
	"strings"

	"cadastre/registry"
)

// PendingProposals are the numbers of the proposals that the parts of a long list have become.
type PendingProposals []string

// Collect reports whether the error only tells that a part waits for a second person, so that the
// next one is to be sent.
func (w *PendingProposals) Collect(err error) bool {
	refused, is := errors.AsType[*registry.Error](err)
	if !is || refused.Code != registry.CodeSecondPerson {
		return false
	}
	*w = append(*w, refused.Value)
	return true
}

// Err names all that waits, nil if nothing does.
func (w *PendingProposals) Err() error {
	if len(*w) == 0 {
		return nil
	}
	numbers := strings.Join(*w, " ")
	return &registry.Error{
		Code: registry.CodeSecondPerson, Field: "proposal", Value: numbers, Reason: "this takes a second person: cadastre approval approve " + numbers,
	}
}
