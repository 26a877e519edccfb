package console

import (
	"strconv"
	"strings"
	"time"

	"cadastre/epp/eppxml"
	"cadastre/registry"
	"cadastre/store"
)

// messageView is a message as a sentence and as EPP brings it. Only the registrar gets the latter,
// which may hold a holder's data.
type messageView struct {
	*registry.PollMessage
	Text, XML, Path string
	IsFirst         bool
}

func waitingMessages(req *request, tx *store.ReadTx) int {
	return int(tx.PollQueue(req.Registrar).Count)
}

func (req *request) readMessage(tx *store.ReadTx, r *registry.Registrar, number uint64) (*messageView, error) {
	m, found := tx.PollMessage(r.ID, number)
	if !found {
		return nil, notFound("No such message waits: it may have been acknowledged")
	}
	text, frame, err := req.server.cfg.EPPService.Message(tx, m)
	return &messageView{
		PollMessage: m, Text: messageText(m, text) + ".", XML: strings.ReplaceAll(string(frame), "><", ">\n<"),
		Path: accountPath(r, "messages", strconv.FormatUint(number, 10)), IsFirst: number == tx.PollQueue(r.ID).Head,
	}, err
}

// messageText writes the times and amounts in the text that programs get as the pages do.
func messageText(m *registry.PollMessage, text string) string {
	if b := m.LowBalance; m.Kind == registry.PollLowBalance {
		return "The balance fell to " + formatAmount(b.BalanceMinor) + " " + b.Currency + ", below the warning level of " + formatAmount(b.ThresholdMinor)
	}
	words := strings.Split(text, " ")
	for i, word := range words {
		instant := strings.TrimRight(word, ".,;")
		if at, err := time.Parse(time.RFC3339, instant); err == nil {
			words[i] = formatMinute(at) + word[len(instant):]
		}
	}
	return strings.NewReplacer(
		"; this is what it was like before", "; the XML has the record before the change", "; this is what it is like now", "; the XML has the record after the change",
		" in udrp case ", " in UDRP case ", " in urs case ", " in URS case ",
	).Replace(strings.Join(words, " "))
}

func registrarMessages(req *request, r *registry.Registrar) (*list, error) {
	l := &list{
		Head:    accountHead(r, "Messages", "This is the queue that EPP polls. Only the first message can be acknowledged; it is then gone for programs too."),
		Columns: []column{{Name: "number", Label: "No."}, {Name: "at", Label: "Time"}, {Name: "object"}, {Name: "text", Label: "Message"}},
		Filters: []field{{Name: "q", Label: "Object begins with"}},
		Empty:   "Nothing waits.",
		Each:    func(after string, yield func(row) bool) error { return req.eachMessage(r, after, yield) },
	}
	return l, req.view(func(tx *store.ReadTx) (err error) {
		queue := tx.PollQueue(r.ID)
		if queue.Count == 0 {
			return nil
		}
		l.Head.Title = counted(queue.Count, "message waits", "messages wait")
		if !req.isStaff() {
			l.Above = "registrar_message.html"
			l.Data, err = req.readMessage(tx, r, queue.Head)
		}
		return err
	})
}

// maxScannedMessages is after how many a search stops and offers to go on; each is looked up by
// itself.
const maxScannedMessages = 10_000

func (req *request) eachMessage(r *registry.Registrar, after string, yield func(row) bool) error {
	last, err := numberCursor(after, 0)
	if err != nil {
		return err
	}
	return req.view(func(tx *store.ReadTx) error {
		queue := tx.PollQueue(r.ID)
		for n, read := max(queue.Head, tx.PollSequenceAfter(r.ID, last)), 0; ; n, read = tx.PollSequenceAfter(r.ID, n), read+1 {
			waiting, found := tx.PollMessage(r.ID, n)
			if !found {
				break
			}
			if read == maxScannedMessages {
				return &scanStop{Cursor: strconv.FormatUint(n-1, 10), Message: "Read " + formatCount(maxScannedMessages) + " messages."}
			}
			if !req.matchesPrefix(waiting.Key) {
				continue
			}
			m, err := req.readMessage(tx, r, n)
			if err != nil {
				return err
			}
			number, at := strconv.FormatUint(n, 10), minuteCell(m.At)
			if !req.isStaff() {
				at.URL = m.Path
			}
			if !yield(row{Cursor: number, Cells: []cell{{Text: number, Class: "soft"}, at, {Text: m.Key}, {Text: m.Text}}}) {
				break
			}
		}
		return nil
	})
}

func registrarMessage(req *request) error {
	r, err := req.pathRegistrar()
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

func acknowledgeMessage(req *request) error {
	answer, err := req.exchange(nil, &eppxml.Poll{Op: eppxml.PollAck, MsgID: req.path("number")})
	switch {
	case err == nil:
		req.setFlash("Acknowledged.")
	case answer != nil && answer.Code() == eppNoSuchObject:
		req.setFlash("This one is no longer the first: your program or a colleague has acknowledged it meanwhile.")
	default:
		return err
	}
	return req.redirect(pathTo("registrars", string(req.Registrar), "messages"))
}
