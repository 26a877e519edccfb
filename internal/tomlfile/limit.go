package tomlfile

import (
	"bytes"
	"fmt"

	"github.com/pelletier/go-toml/v2/unstable"
)

const (
	// maxBytes bounds a document. The TOML library can take 200 times as much memory.
	maxBytes = 1 << 20
	// maxKeyBytes bounds a key with the names of the tables around it, since each setting keeps its
	// whole key. The longest real keys are the values of cells in the map of an import.
	maxKeyBytes = 1024
)

// checkKeyLengths refuses a document with a key beyond maxKeyBytes. It leaves all other mistakes to
// the decoder.
func checkKeyLengths(text []byte) error {
	var parser unstable.Parser
	tableBytes := 0
	for parser.Reset(text); parser.NextExpression(); {
		expression := parser.Expression()
		longest := longestKey(expression)
		if expression.Kind == unstable.KeyValue {
			longest += tableBytes
		} else {
			tableBytes = longest
		}
		if longest-len(".") > maxKeyBytes {
			parts := expression.Key()
			parts.Next()
			line := 1 + bytes.Count(text[:parts.Node().Raw.Offset], []byte("\n"))
			return fmt.Errorf("line %d has a key of more than %d bytes with the names of its tables, which is the limit", line, maxKeyBytes)
		}
	}
	return nil
}

// longestKey returns the length of the longest key within a node, with a dot after each part.
func longestKey(node *unstable.Node) int {
	own, inner := 0, 0
	for children := node.Children(); children.Next(); {
		if child := children.Node(); child.Kind == unstable.Key {
			own += len(child.Data) + len(".")
		} else {
			inner = max(inner, longestKey(child))
		}
	}
	return own + inner
}
