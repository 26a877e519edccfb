package api

import (
	"strconv"

	"cadastre/epp/eppxml"
	"cadastre/registry"
	"cadastre/store"
)

func messageRoutes() []route {
	return []route{
		handle("GET /v1/registrars/{id}/messages", "listMessages", "List the messages that wait for a registrar, the oldest first", access{staff: registry.ViewerRole, people: technicians()}, listMessages).
			explained("This is the queue that EPP polls."),
		handle("DELETE /v1/registrars/{id}/messages/{number}", "acknowledgeMessage", "Acknowledge the first message", access{people: technicians()}, acknowledgeMessage).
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

func listMessages(c *call, in *struct {
	registrarPath
	paging
}) (*Page[Message], error) {
	after, err := in.number()
	if err != nil {
		return nil, err
	}
	page := &pager[Message]{size: in.size()}
	return &page.Page, c.view(func(tx *store.ReadTx) error {
		if _, found := tx.Registrar(in.ID); !found {
			return notFound("registrar", string(in.ID))
		}
		for number := max(tx.PollQueue(in.ID).Head, tx.PollSequenceAfter(in.ID, after)); ; number = tx.PollSequenceAfter(in.ID, number) {
			m, found := tx.PollMessage(in.ID, number)
			if !found {
				return nil
			}
			text, frame, err := c.server.cfg.EPP.Message(tx, m)
			if c.isStaff() {
				frame = nil
			}
			if err != nil || !page.add(number, Message{Number: number, At: timeText(m.At), Object: m.Key, Text: text, XML: string(frame)}) {
				return err
			}
		}
	})
}

type acknowledgeMessageInput struct {
	registrarPath
	Number uint64 `path:"number" example:"1"`
}

func acknowledgeMessage(c *call, in *acknowledgeMessageInput) (*Outcome, error) {
	return c.order(ordered{}, &eppxml.Poll{Op: eppxml.PollAck, MsgID: strconv.FormatUint(in.Number, 10)})
}
