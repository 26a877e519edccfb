package document

import "fmt"

// KeyError is a wrong value of one setting. A form marks the field of that key.
type KeyError struct {
	Key string
	Err error
}

func (e *KeyError) Error() string { return fmt.Sprintf("key %q: %v", e.Key, e.Err) }

func (e *KeyError) Unwrap() error { return e.Err }
