package sealed

import (
	"bytes"
	"fmt"
	"io"
	"os"

	"cadastre/registry/policy"
)

// megabyte is the decimal megabyte. It is smaller than the binary one, so a part stays within the
// recipient's limit whichever unit the recipient means.
const megabyte = 1_000_000

// File is a file that is delivered to a recipient: a part of a deposit, or a signature.
type File struct {
	Name string
	*io.SectionReader
}

// Split cuts a sealed deposit into parts of partMB megabytes and signs each part. If partMB is 0,
// there is a single part. The files are returned in the order in which names lists them: first the
// signatures, then the parts. They can be read while message is open.
func Split(message *os.File, partMB uint32, names func(parts uint32) []string, by Keys) ([]File, error) {
	info, err := message.Stat()
	if err != nil {
		return nil, fmt.Errorf("split the deposit: %w", err)
	}
	step := int64(partMB) * megabyte
	if step == 0 {
		step = max(1, info.Size())
	}
	parts := (info.Size() + step - 1) / step
	if parts > policy.MaxDepositParts {
		return nil, fmt.Errorf("the deposit would have %d parts, and %d are the most: raise part_mb", parts, policy.MaxDepositParts)
	}
	files, called := make([]File, 2*parts), names(uint32(parts))
	for i := range parts {
		part := io.NewSectionReader(message, i*step, min(step, info.Size()-i*step))
		var signature bytes.Buffer
		if err := Sign(&signature, io.NewSectionReader(part, 0, part.Size()), by); err != nil {
			return nil, err
		}
		files[i] = File{called[i], io.NewSectionReader(bytes.NewReader(signature.Bytes()), 0, int64(signature.Len()))}
		files[parts+i] = File{called[parts+i], part}
	}
	return files, nil
}
