package segments

import (
	"fmt"
	"io"
	"math"
	"os"
)

// ReadAll reads a file of the log, which is never longer than an offset of four bytes says.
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

// WriteAgain writes to the file the content that it has, and returns when it is durable.
func WriteAgain(file *os.File, content []byte) error {
	if _, err := file.WriteAt(content, 0); err != nil {
		return err
	}
	return file.Sync()
}
