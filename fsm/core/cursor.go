package core

import "strings"

// The cursor of a task can have several fields, none of which holds a zero byte.

func joinFields(fields ...string) string { return strings.Join(fields, "\x00") }

// splitFields splits a cursor into exactly count fields. Missing fields are empty.
func splitFields(cursor string, count int) []string {
	fields := strings.SplitN(cursor, "\x00", count)
	for len(fields) < count {
		fields = append(fields, "")
	}
	return fields
}
