package eppcmd

import (
	"fmt"
	"strings"

	"cadastre/epp/eppxml"
	"cadastre/internal/textfile"
)

// readSignedMark reads a signed mark file as the Trademark Clearinghouse issues it, and returns the
// encodedSignedMark element. Only the text between the BEGIN and END lines is used.
func readSignedMark(file string) ([]byte, error) {
	text, err := textfile.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("--smd: %w", err)
	}
	_, rest, _ := strings.Cut(text, "-----BEGIN ENCODED SMD-----")
	encoded, _, found := strings.Cut(rest, "-----END ENCODED SMD-----")
	if !found {
		return nil, fmt.Errorf("--smd: %s has no lines BEGIN ENCODED SMD and END ENCODED SMD", file)
	}
	return eppxml.AppendElement(nil, &eppxml.Element{NS: eppxml.NSSignedMark, Name: "encodedSignedMark", Text: strings.Join(strings.Fields(encoded), "")}, ""), nil
}
