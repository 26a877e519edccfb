package segments

import (
	"fmt"
	"io"
	"math"
	"os"
)

// ReadAll reads a whole file of the log. It refuses a file that is too long for offsets of four
// bytes, which no such file ever is.
func ReadAll(file *os.File) ([]byte, error) {
	info, err := file.Stat()
	if err != nil {
		return nil, err
	}
	if info.Size() > math.MaxUint32 {
		return nil, fmt.Errorf("%d bytes are too many", info.Size())
	}
	content := make([]byte, info.Size())
	_, err = io.ReadFull(file, content)
	return content, err
}

// WriteAgain overwrites the start of the file with content, which is what the file already has
// there, and syncs the file.
func WriteAgain(file *os.File, content []byte) error {
	if _, err := file.WriteAt(content, 0); err != nil {
		return err
	}
	return file.Sync()
}
