package listing

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"cadastre/internal/rowfile"
)

// maxReferences is as many applications as can be open.
const maxReferences = 10_000

// ReadReferences reads the references of abuse reports or applications, one a line or in the column
// "id" of a CSV. It returns each reference once, in capital letters, and refuses an empty list.
func ReadReferences(in io.Reader) (ids []string, err error) {
	rows, err := rowfile.NewReader(in, []rowfile.Column{{Name: "id", Others: []string{"reference"}}})
	if err != nil {
		return nil, err
	}
	isListed := map[string]bool{}
	for {
		row, line, err := rows.Next()
		switch {
		case errors.Is(err, io.EOF) && len(ids) == 0:
			return nil, errors.New("no reference is given, so nothing was changed")
		case errors.Is(err, io.EOF):
			return ids, nil
		case err != nil:
			return nil, err
		case row[0] == "":
			return nil, fmt.Errorf("line %d has no reference", line)
		case len(ids) == maxReferences:
			return nil, fmt.Errorf("there are more than %d references; divide the list", maxReferences)
		}
		if id := strings.ToUpper(row[0]); !isListed[id] {
			isListed[id] = true
			ids = append(ids, id)
		}
	}
}
