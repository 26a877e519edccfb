package api

import (
	"cmp"
	"math"
	"strconv"

	"cadastre/cluster/calls"
	"cadastre/epp/eppxml"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

func messageRoutes() []route {
	return []route{
		handle("GET /v1/registrars/{id}/messages", "listMessages", "List the messages that wait for a registrar",
			access{Staff: registry.ViewerRole, Registrar: calls.Technicians()}, listMessages).
			explained("This is the queue that EPP polls."),
		handle("DELETE /v1/registrars/{id}/messages/{number}", "acknowledgeMessage",
			"Acknowledge the first message, or all up to one", access{Registrar: calls.Technicians()}, acknowledgeMessage).
			explained("It is then gone for EPP too."),
	}
}

// Message is an entry of a registrar's queue.
type Message struct {
	Number uint64 `json:"number"`
	At     string `json:"at" format:"date-time"`
	Object string `json:"object,omitempty" doc:"The name or id of what it is about."`
	Text   string `json:"text"`
	XML    string `json:"xml,omitempty" doc:"The frame that an EPP poll would bring. Staff do not get it, since it may have personal data."`
}

type listMessagesInput struct {
	registrarPath
	Order string `query:"order" enum:"oldest,newest" doc:"Which come first. The default is the oldest."`
	paging
}

func listMessages(c *call, in *listMessagesInput) (*Page[Message], error) {
	after, err := in.number()
	if err != nil {
		return nil, err
	}
	page := &pager[Message]{size: in.size()}
	return &page.Page, c.view(func(tx *store.ReadTx) error {
		if _, found := tx.Registrar(in.ID); !found {
			return notFound("registrar", string(in.ID))
		}
		v := c.visibleIn(tx)
		add := func(number uint64) bool {
			m, found := v.Message(in.ID, number)
			if !found {
				return false
			}
			var text string
			var frame []byte
			text, frame, err = v.ReadMessage(m, c.server.cfg.EPP)
			return err == nil && page.add(number, Message{Number: number, At: timeText(m.At), Object: m.Key, Text: text, XML: string(frame)})
		}
		if in.Order == "newest" {
			tx.EachPollNumberBefore(in.ID, cmp.Or(after, math.MaxUint64), add)
			return err
		}
		for number := max(tx.PollQueue(in.ID).Head, tx.PollSequenceAfter(in.ID, after)); add(number); {
			number = tx.PollSequenceAfter(in.ID, number)
		}
		return err
	})
}

type acknowledgeMessageInput struct {
	registrarPath
	Number    uint64 `path:"number" example:"1"`
	WithOlder bool   `query:"with_older" doc:"Also acknowledge all messages before it, at most 2000 in all."`
}

func acknowledgeMessage(c *call, in *acknowledgeMessageInput) (*Outcome, error) {
	if in.WithOlder {
		return c.execute("", &fsmpb.Command{Body: &fsmpb.Command_PollAck{PollAck: &fsmpb.PollAck{Sequence: in.Number, WithOlder: true}}})
	}
	return c.order(ordered{}, &eppxml.Poll{Op: eppxml.PollAck, MsgID: strconv.FormatUint(in.Number, 10)})
}
