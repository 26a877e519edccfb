package registry

import "time"

// Note is a staff comment on a name, an id or a ROID.
type Note struct {
	Name string
	By   string
	At   time.Time
	Text string
	// Number tells the notes apart. It is set when they are read.
	Number uint64
}
