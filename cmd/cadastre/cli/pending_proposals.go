package cli

import (
	"context"
	"errors"
	"strconv"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// PendingProposals collects proposal numbers while several commands are sent, each of which may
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

// ListSender sends the parts of one list, so that a second person decides on them together.
type ListSender struct {
	Client *Client
	// Parts is the number of parts that are still to be sent.
	Parts int
	// Waiting gets the number of the proposal, if the list has to wait.
	Waiting *PendingProposals

	first uint64
	// isUnmarked is set once the cluster's feature level has turned out to be too low for the mark
	// of a part. Each part then waits by itself.
	isUnmarked bool
}

// Commit sends the next part. It returns no result and no error if the part waits.
func (s *ListSender) Commit(ctx context.Context, command *fsmpb.Command) (*fsmpb.Result, error) {
	s.Parts--
	if !s.isUnmarked && (s.Parts > 0 || s.first != 0) {
		command.ListPart = &fsmpb.ListPart{FirstProposal: s.first, PartsLeft: uint32(s.Parts)}
	}
	result, err := s.Client.Commit(ctx, command)
	if command.GetListPart() != nil && errors.Is(err, registry.CodeFeatureLevel) {
		command.ListPart, s.isUnmarked = nil, true
		result, err = s.Client.Commit(ctx, command)
	}
	switch {
	case s.first != 0 && errors.Is(err, registry.CodeSecondPerson):
	case !s.Waiting.Collect(err):
		return result, err
	case command.GetListPart() != nil:
		s.first, _ = strconv.ParseUint((*s.Waiting)[len(*s.Waiting)-1], 10, 64) // without a number, the next part begins a list
	}
	return nil, nil
}
