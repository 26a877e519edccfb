package bulk

import (
	"context"
	"errors"
	"fmt"
	"time"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/store"
)

// FillContacts creates contacts that nothing uses, directly in the state of a stopped node. Their
// ids are ContactID(0), ContactID(1) and so on. Each contact changes its e-mail address once, so
// that it has an older version.
func FillContacts(ctx context.Context, storeDir string, contacts int) (err error) {
	st, err := store.Open(storeDir)
	if err != nil {
		return fmt.Errorf("fill: %w", err)
	}
	defer func() { err = errors.Join(err, st.Close()) }()
	f := &filler{store: st, machine: fsm.New(st), now: time.Now()}
	if err := f.resume(); err != nil {
		return fmt.Errorf("fill %s: %w", storeDir, err)
	}
	m := newMaker(1, f.tld, f.registrar)
	for i := range contacts {
		m.add(m.contact(i))
		m.add(&fsmpb.Command{Body: &fsmpb.Command_ContactUpdate{ContactUpdate: &fsmpb.ContactUpdate{
			Id: ContactID(i), Email: new(fmt.Sprintf("moved-%d@bulk-holdings.test", i)),
		}}})
		if len(m.batch) < commandsPerEntry*entriesPerBatch && i < contacts-1 {
			continue
		}
		if err := errors.Join(ctx.Err(), f.apply(m.batch...)); err != nil {
			return fmt.Errorf("fill %s: %w", storeDir, err)
		}
		m.batch = nil
	}
	return st.Flush()
}
