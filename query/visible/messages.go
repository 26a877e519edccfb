package visible

import (
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// Message is an entry of a registrar's poll queue. The registrar's people and staff of all TLDs see
// it.
type Message struct {
	Number uint64
	At     time.Time
	// Key is the name or id of the object that the message is about.
	Key string
	// LowBalance is nil unless the message warns of a low balance.
	LowBalance *registry.LowBalance
	stored     *registry.PollMessage
}

// Message returns the message with the number, if it still waits.
func (v *View) Message(id registry.RegistrarID, number uint64) (*Message, bool) {
	stored, found := v.tx.PollMessage(id, number)
	if !found || !v.seesAccount(id) {
		return nil, false
	}
	m := &Message{Number: number, At: stored.At, Key: stored.Key, stored: stored}
	if stored.Kind == registry.PollLowBalance {
		m.LowBalance = stored.LowBalance
	}
	return m, true
}

// MessageWriter writes a message as a sentence, and as the frame that an EPP poll would bring.
type MessageWriter interface {
	Message(tx *store.ReadTx, m *registry.PollMessage) (text string, frame []byte, err error)
}

// ReadMessage returns a message as a sentence and as an EPP frame, with its reason as Read returns
// it. Staff get no frame, because a frame may have all the data of a contact.
func (v *View) ReadMessage(m *Message, writer MessageWriter) (text string, frame []byte, err error) {
	shown := *m.stored
	if shown.Change != nil {
		shown.Change = new(*shown.Change)
		shown.Change.Reason = v.Read(textAbout(shown.Object, shown.Key, shown.Change.Reason))
	}
	if shown.Application != nil {
		shown.Application = new(*shown.Application)
		shown.Application.Reason = v.Read(textAbout(shown.Object, shown.Key, shown.Application.Reason))
	}
	text, frame, err = writer.Message(v.tx, &shown)
	if v.isStaff() {
		frame = nil
	}
	return text, frame, err
}
