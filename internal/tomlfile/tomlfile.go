// Package tomlfile reads documents in TOML that people write.
package tomlfile

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/pelletier/go-toml/v2"

	"cadastre/internal/textfile"
)

// Decode decodes a document in which every key must be known. Its errors have the name of the
// document, the line and the key.
func Decode(from io.Reader, name string, into any) error {
	err := toml.NewDecoder(textfile.Reader(from)).DisallowUnknownFields().EnableUnmarshalerInterface().Decode(into)
	if strict, ok := errors.AsType[*toml.StrictMissingError](err); ok && len(strict.Errors) > 0 {
		first := strict.Errors[0]
		line, _ := first.Position()
		return fmt.Errorf("%s:%d: unknown key %q", name, line, strings.Join(first.Key(), "."))
	}
	if bad, ok := errors.AsType[*toml.DecodeError](err); ok {
		line, column := bad.Position()
		if strings.Contains(bad.Error(), "cannot decode TOML") && strings.HasSuffix(bad.Error(), "of type string") {
			return fmt.Errorf("%s:%d:%d: key %q: the value is a text: write it in quotes", name, line, column, strings.Join(bad.Key(), "."))
		}
		problem := strings.TrimPrefix(bad.Error(), "toml: ")
		// The library names the first byte of a character as if that were the character.
		problem = strings.Replace(problem, "U+00C2 'Â'", "(perhaps a no-break space from a web page)", 1)
		if value, field, found := strings.Cut(problem, "struct field "); found { // names of the program's types tell people nothing
			problem = value + valueName(field[strings.LastIndex(field, " of type ")+len(" of type "):])
		}
		if key := strings.Join(bad.Key(), "."); key != "" {
			return fmt.Errorf("%s:%d:%d: key %q: %s", name, line, column, key, problem)
		}
		return fmt.Errorf("%s:%d:%d: %s", name, line, column, problem)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

// valueName returns the TOML name for the values of a Go type.
func valueName(goType string) string {
	isList := strings.HasPrefix(goType, "[]")
	switch isTable := strings.ContainsAny(goType, ".{"); {
	case isTable && isList:
		return "array of tables"
	case isTable:
		return "table"
	default:
		return goType
	}
}
