package tomlfile

import (
	"bytes"
	"cmp"
	"fmt"
	"reflect"
	"strings"

	"github.com/pelletier/go-toml/v2/unstable"
)

const (
	// maxKeyBytes bounds a key with the names of the tables around it, since each setting keeps its
	// whole key. The longest real keys are the values of cells in the map of an import.
	maxKeyBytes = 1024
	// maxKeys bounds the different keys of a document, because the TOML library compares each key of a
	// table with all before it. The texts of one language have the most, about 800.
	maxKeys = 3000
)

// unknownKeyError is returned when a document has a key for which its type has no field.
type unknownKeyError struct {
	line int
	key  string
}

func (e *unknownKeyError) Error() string { return fmt.Sprintf("unknown key %q", e.key) }

// checkKeys refuses the first key of a document that is unknown to the type, or beyond a limit. It
// leaves all other mistakes to the TOML library. The library could refuse unknown keys too, but it
// reads the whole document again for each of them.
func checkKeys(text []byte, into reflect.Type, keyLimit int) error {
	c := &keyChecker{text: text, keyLimit: keyLimit, seen: map[string]bool{}, fields: map[reflect.Type]fieldTypes{}}
	root := target{goType: into}
	table := root
	var parser unstable.Parser
	var err error
	for parser.Reset(text); err == nil && parser.NextExpression(); {
		if expression := parser.Expression(); expression.Kind == unstable.KeyValue {
			err = c.checkNode(table, expression)
		} else {
			table, err = c.followKey(root, expression)
		}
	}
	return err
}

// keyChecker is one call of checkKeys.
type keyChecker struct {
	text     []byte
	keyLimit int
	// seen has the whole keys so far. The tables of a list share theirs.
	seen   map[string]bool
	fields map[reflect.Type]fieldTypes
}

// target is a place in a document, with the type into which its value is decoded.
type target struct {
	// prefix is the whole key with a dot after it, or "" at the top.
	prefix string
	goType reflect.Type
}

// checkNode checks the keys of a pair of key and value, or those within a value.
func (c *keyChecker) checkNode(outer target, node *unstable.Node) error {
	if node.Kind == unstable.KeyValue {
		inner, err := c.followKey(outer, node)
		if err != nil {
			return err
		}
		return c.checkNode(inner, node.Value())
	}
	for children := node.Children(); children.Next(); {
		if err := c.checkNode(outer, children.Node()); err != nil {
			return err
		}
	}
	return nil
}

// followKey checks the key of a pair or of a table's header, and returns where it leads.
func (c *keyChecker) followKey(outer target, node *unstable.Node) (target, error) {
	var names []string
	goType := outer.goType
	for parts := node.Key(); parts.Next(); {
		name := string(parts.Node().Data)
		names = append(names, name)
		if goType != nil {
			goType = c.findType(goType, name)
		}
	}
	key := outer.prefix + strings.Join(names, ".")
	c.seen[key] = true
	switch {
	case len(key) > maxKeyBytes:
		return target{}, fmt.Errorf("line %d has a key of more than %d bytes with the names of its tables, which is the limit", c.findLine(node), maxKeyBytes)
	case goType == nil:
		return target{}, &unknownKeyError{line: c.findLine(node), key: key}
	case len(c.seen) > c.keyLimit:
		return target{}, fmt.Errorf("with %q in line %d, the file has more than %d different keys, which is the limit", key, c.findLine(node), c.keyLimit)
	}
	return target{prefix: key + ".", goType: goType}, nil
}

// findLine returns the line of a node's key.
func (c *keyChecker) findLine(node *unstable.Node) int {
	parts := node.Key()
	parts.Next()
	return 1 + bytes.Count(c.text[:parts.Node().Raw.Offset], []byte("\n"))
}

// findType returns the type of what a table has under a name, or nil if the name is unknown.
func (c *keyChecker) findType(table reflect.Type, name string) reflect.Type {
	switch table.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array:
		return c.findType(table.Elem(), name)
	case reflect.Map:
		return table.Elem()
	case reflect.Struct:
		if c.fields[table] == nil {
			c.fields[table] = listFields(table)
		}
		return c.fields[table][strings.ToLower(name)]
	default: // it takes any key, or the library says that it is no table
		return reflect.TypeFor[any]()
	}
}

// fieldTypes are the types of a struct's fields by their keys in lower case, since the library
// ignores the case.
type fieldTypes map[string]reflect.Type

// listFields returns the fields that the library fills, including those of embedded structs.
func listFields(table reflect.Type) fieldTypes {
	fields := fieldTypes{}
	for field := range table.Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("toml"), ",")
		switch {
		case name == "-":
		case field.Anonymous && name == "":
			fields.addEmbedded(field.Type)
		case field.Anonymous || field.IsExported():
			fields[strings.ToLower(cmp.Or(name, field.Name))] = field.Type
		}
	}
	return fields
}

// addEmbedded adds the fields of an embedded struct that no other field hides.
func (fields fieldTypes) addEmbedded(embedded reflect.Type) {
	if embedded.Kind() == reflect.Pointer {
		embedded = embedded.Elem()
	}
	if embedded.Kind() != reflect.Struct {
		return
	}
	for key, goType := range listFields(embedded) {
		fields[key] = cmp.Or(fields[key], goType)
	}
}
