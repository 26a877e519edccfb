package listing

import (
	"cmp"
	"fmt"
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

const (
	// usualNotices is the length of a list for which no limit is given.
	usualNotices = 100
	// MaxNotices keeps an answer within one message.
	MaxNotices = 1000
)

// Notices returns the latest notices, and whether there are more. An empty recipient or state means all
// recipients or states. The state "done" stands for sent and dropped notices.
func Notices(tx *store.ReadTx, recipient, state string, limit int) (notices []*registry.Notice, hasMore bool, err error) {
	queues, err := noticeQueues(state)
	if err != nil {
		return nil, false, err
	}
	limit = cmp.Or(limit, usualNotices)
	if limit > MaxNotices {
		return nil, false, &registry.Error{
			Code: registry.CodeParameterRange, Field: "limit", Value: fmt.Sprint(limit),
			Reason: fmt.Sprintf("want at most %d", MaxNotices),
		}
	}
	if recipient == "" {
		notices = latestNotices(tx, queues, limit+1) // a notice beyond the limit shows that there are more
	} else {
		notices, err = noticesTo(tx, recipient, queues)
		if err != nil {
			return nil, false, err
		}
	}
	slices.SortStableFunc(notices, func(a, b *registry.Notice) int { return b.At.Compare(a.At) })
	return notices[:min(len(notices), limit)], len(notices) > limit, nil
}

// noticeQueues returns the queues that hold the notices in a state.
func noticeQueues(state string) ([]store.NoticeQueue, error) {
	switch state {
	case "":
		return []store.NoticeQueue{store.OpenNotices, store.FailedNotices, store.DoneNotices}, nil
	case "waiting":
		return []store.NoticeQueue{store.OpenNotices}, nil
	case "failed":
		return []store.NoticeQueue{store.FailedNotices}, nil
	case "done":
		return []store.NoticeQueue{store.DoneNotices}, nil
	default:
		return nil, &registry.Error{
			Code: registry.CodeParameterSyntax, Field: "state", Value: state,
			Reason: "want waiting, failed or done",
		}
	}
}

// latestNotices returns up to perQueue of the latest notices of each queue.
func latestNotices(tx *store.ReadTx, queues []store.NoticeQueue, perQueue int) (notices []*registry.Notice) {
	for _, queue := range queues {
		end := len(notices) + perQueue
		tx.EachNoticeBack(queue, func(n *registry.Notice) bool {
			notices = append(notices, n)
			return len(notices) < end
		})
	}
	return notices
}

// noticesTo returns all notices to a recipient that are in the queues.
func noticesTo(tx *store.ReadTx, recipient string, queues []store.NoticeQueue) ([]*registry.Notice, error) {
	to, err := registry.ParseRecipient(recipient)
	if err != nil {
		return nil, err
	}
	var notices []*registry.Notice
	add := func(n *registry.Notice) bool {
		if slices.Contains(queues, store.QueueOfNotice(n)) {
			notices = append(notices, n)
		}
		return true
	}
	tx.EachNoticeOf(to, add)
	if kind, id := to.Parts(); kind == registry.ToContact {
		tx.EachLoginNoticeOf(registry.ContactID(id), add)
	}
	return notices, nil
}
