package console

import (
	"errors"
	"math"
	"strconv"
	"strings"
	"time"

	"cadastre/epp/eppxml"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// messageView is a poll message, both as a sentence (Text) and as EPP delivers it (XML). Only the
// registrar gets the XML, because it may contain a registrant's data.
type messageView struct {
	*visible.Message
	Text, Path string
	frame      []byte
	// Button is the label of the button that acknowledges the message and all older ones. It is
	// empty if that cannot be done.
	Button string
}

// XML returns the frame with a line for each element.
func (m *messageView) XML() string { return strings.ReplaceAll(string(m.frame), "><", ">\n<") }

func waitingMessages(req *request, tx *store.ReadTx) int {
	return int(tx.PollQueue(req.Registrar).Count)
}

func (req *request) readMessage(tx *store.ReadTx, r *registry.Registrar, number uint64) (*messageView, error) {
	m, found := req.visibleIn(tx).Message(r.ID, number)
	if !found {
		return nil, notFound("No such message waits: it may have been acknowledged")
	}
	return req.describeMessage(tx, r, m)
}

func (req *request) describeMessage(tx *store.ReadTx, r *registry.Registrar, m *visible.Message) (*messageView, error) {
	text, frame, err := req.visibleIn(tx).ReadMessage(m, req.server.cfg.EPPService)
	button := ""
	if m.Number == tx.PollQueue(r.ID).Head {
		button = "Acknowledge"
	} else if tx.FeatureLevel() >= registry.LevelAckThrough {
		button = "Acknowledge this and all older messages"
	}
	return &messageView{
		Message: m, Text: messageText(req.zone, m, text) + ".", frame: frame,
		Path: accountPath(r, "messages", strconv.FormatUint(m.Number, 10)), Button: button,
	}, err
}

// messageText takes the text of a message as programs get it, and rewrites its times and amounts in
// the format of the console's pages.
func messageText(tz timeZone, m *visible.Message, text string) string {
	if b := m.LowBalance; b != nil {
		return "The balance fell to " + formatMoney(money.Of(b.BalanceMinor), b.Currency) +
			", below the warning level of " + formatAmount(money.Of(b.ThresholdMinor), b.Currency)
	}
	words := strings.Split(citation.ReplaceAllString(text, ""), " ")
	for i, word := range words {
		instant := strings.TrimRight(word, ".,;")
		if at, err := time.Parse(time.RFC3339, instant); err == nil {
			words[i] = tz.minute(at) + word[len(instant):]
		}
	}
	return messageWords.Replace(strings.Join(words, " "))
}

// messageWords has what people read in place of some words of a poll message.
var messageWords = strings.NewReplacer(
	"; this is what it was like before", "; the XML has the record before the change",
	"; this is what it is like now", "; the XML has the record after the change",
	" in udrp case ", " in UDRP case ", " in urs case ", " in URS case ",
)

func registrarMessages(req *request, r *registry.Registrar) (*list, error) {
	l := &list{
		Head:    accountHead(r, "Messages", "This is the queue that EPP polls, the newest first. What you acknowledge here is gone for programs too."),
		Columns: []column{{Name: "number", Label: "No."}, {Name: "at", Label: "Time"}, {Name: "object"}, {Name: "text", Label: "Message"}, {}},
		Filters: []field{{Name: "q", Label: "Object begins with"}},
		Empty:   "Nothing waits.", NewestFirst: true,
		Each: func(after string, yield func(row) bool) error { return req.eachMessage(r, after, yield) },
	}
	return l, req.view(func(tx *store.ReadTx) (err error) {
		queue := tx.PollQueue(r.ID)
		if queue.Count == 0 {
			return nil
		}
		l.Head.Title = counted(queue.Count, "message waits", "messages wait")
		if req.ordersFor(r.ID) {
			l.Above = "registrar_message.html"
			l.Columns[len(l.Columns)-1].Label = "Acknowledge"
			tx.EachPollNumberBefore(r.ID, math.MaxUint64, func(newest uint64) bool {
				l.Data, err = req.readMessage(tx, r, newest)
				return false
			})
		}
		return err
	})
}

// maxScannedMessages is the number of messages after which a search stops and offers to continue.
// Each message needs a lookup of its own.
const maxScannedMessages = 10_000

func (req *request) eachMessage(r *registry.Registrar, after string, yield func(row) bool) error {
	before, err := numberCursor(after, math.MaxInt64)
	if err != nil {
		return err
	}
	return req.view(func(tx *store.ReadTx) (err error) {
		read := 0
		tx.EachPollNumberBefore(r.ID, before, func(n uint64) bool {
			if read++; read > maxScannedMessages {
				err = &scanStop{Cursor: strconv.FormatUint(n+1, 10), Message: "Read " + formatCount(maxScannedMessages) + " messages."}
				return false
			}
			waiting, found := req.visibleIn(tx).Message(r.ID, n)
			if !found || !req.matchesPrefix(waiting.Key) {
				return true
			}
			var m *messageView
			if m, err = req.describeMessage(tx, r, waiting); err != nil {
				return false
			}
			number := strconv.FormatUint(n, 10)
			at := req.zone.minuteCell(m.At)
			action := cell{}
			if req.ordersFor(r.ID) {
				at.URL = m.Path
			}
			if m.Button != "" {
				action = cell{Text: "Up to here", URL: m.Path, Class: "nw"}
			}
			return yield(row{Cursor: number, Cells: []cell{{Text: number, Class: "soft"}, at, {Text: m.Key}, {Text: m.Text}, action}})
		})
		return err
	})
}

func registrarMessage(req *request) error {
	r, err := req.queueOwner()
	if err != nil {
		return err
	}
	number, _ := strconv.ParseUint(req.path("number"), 10, 64) // no message has the number 0
	var m *messageView
	err = req.view(func(tx *store.ReadTx) (err error) {
		m, err = req.readMessage(tx, r, number)
		return err
	})
	if err != nil {
		return err
	}
	return req.render("registrar_message.html", accountHead(r, "Message "+formatCount(number), "", link{Text: "All messages", URL: accountPath(r, "messages")}), m)
}

// acknowledgeMessage takes a message and all older ones out of the queue.
func acknowledgeMessage(req *request) error {
	r, err := req.queueOwner()
	if err != nil {
		return err
	}
	through, _ := strconv.ParseUint(req.path("number"), 10, 63) // no message has the number 0
	var steps []uint64                                          // the last message of each command, the newest first
	count := 0
	err = req.view(func(tx *store.ReadTx) error {
		tx.EachPollNumberBefore(r.ID, through+1, func(n uint64) bool {
			if count == 0 && n != through {
				return false
			}
			if count%store.MaxAcknowledged == 0 {
				steps = append(steps, n)
			}
			count++
			return req.ctx.Err() == nil
		})
		return req.ctx.Err()
	})
	// a single message is acknowledged through EPP, so that it counts against the registrar's rate
	// limit
	if err == nil && count <= 1 && !req.isStaff() {
		steps, err = nil, req.acknowledgeFirst(req.path("number"))
	}
	for i := len(steps) - 1; i >= 0 && err == nil; i-- {
		err = req.acknowledge(r, &fsmpb.PollAck{Sequence: steps[i], WithOlder: count > 1})
	}
	switch {
	case err == nil && count == 1:
		req.setFlash("Acknowledged.")
	case err == nil && count > 1:
		req.setFlash("Acknowledged " + formatCount(count) + " messages.")
	case err == nil || errors.Is(err, registry.CodeObjectDoesNotExist):
		req.setFlash("This one no longer waits: your program or a colleague has acknowledged it meanwhile.")
	default:
		return err
	}
	return req.redirect(accountPath(r, "messages"))
}

// queueOwner returns the registrar in the URL path. It fails if the viewer may not acknowledge that
// registrar's messages.
func (req *request) queueOwner() (*registry.Registrar, error) {
	r, err := req.pathRegistrar()
	if err == nil && !req.ordersFor(r.ID) {
		return nil, forbidden("Staff acknowledge only the messages of the house registrar")
	}
	return r, err
}

func (req *request) acknowledgeFirst(number string) error {
	answer, err := req.exchange(nil, &eppxml.Poll{Op: eppxml.PollAck, MsgID: number})
	if answer != nil && answer.Code() == eppNoSuchObject {
		return registry.CodeObjectDoesNotExist
	}
	return err
}

func (req *request) acknowledge(r *registry.Registrar, ack *fsmpb.PollAck) error {
	command := &fsmpb.Command{Body: &fsmpb.Command_PollAck{PollAck: ack}}
	if !req.isStaff() {
		_, err := req.execute(command)
		return err
	}
	command.Actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_REGISTRAR, Id: string(r.ID), Staff: req.Name}
	result, err := req.server.cfg.Cluster.Propose(req.ctx, command)
	if err != nil {
		return err
	}
	return fsm.ResultError(result)
}
