// Package tomlfile reads documents in TOML that people write.
//
// Start with tomlfile.go.
package tomlfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math"
	"reflect"
	"regexp"
	"strings"

	"github.com/pelletier/go-toml/v2"

	"cadastre/internal/textfile"
)

// maxBytes bounds a document. The TOML library can take 200 times as much memory.
const maxBytes = 1 << 20

// Decode decodes a document in which every key must be known. Its errors have the name of the
// document, the line and the key.
func Decode(from io.Reader, name string, into any) error {
	return decodeNamed(from, name, into, maxKeys)
}

// DecodeManyKeys is Decode for a document whose keys are data, so that their number has no limit.
// Tens of thousands in one table take seconds.
func DecodeManyKeys(from io.Reader, name string, into any) error {
	return decodeNamed(from, name, into, math.MaxInt)
}

func decodeNamed(from io.Reader, name string, into any, keyLimit int) error {
	err := decode(textfile.Reader(textfile.Limit(from, maxBytes)), into, keyLimit)
	if err == nil {
		return nil
	}
	switch line, column, problem := describe(err); {
	case line == 0:
		return fmt.Errorf("%s: %w", name, err)
	case column == 0:
		return fmt.Errorf("%s:%d: %s", name, line, problem)
	default:
		return fmt.Errorf("%s:%d:%d: %s", name, line, column, problem)
	}
}

func decode(from io.Reader, into any, keyLimit int) error {
	text, err := io.ReadAll(from)
	if err != nil {
		return err
	}
	if err := checkKeys(text, reflect.TypeOf(into), keyLimit); err != nil {
		return err
	}
	return toml.NewDecoder(bytes.NewReader(text)).EnableUnmarshalerInterface().Decode(into)
}

// describe rewords an error of the TOML library for the author of the document. line and column are
// 0 if they are not known.
func describe(err error) (line, column int, problem string) {
	if unknown, ok := errors.AsType[*unknownKeyError](err); ok {
		return unknown.line, 0, unknown.Error()
	}
	bad, ok := errors.AsType[*toml.DecodeError](err)
	if !ok {
		return 0, 0, err.Error()
	}
	line, column = bad.Position()
	problem = strings.TrimPrefix(bad.Error(), "toml: ")
	if strings.Contains(problem, "cannot decode TOML") && strings.HasSuffix(problem, "of type string") {
		problem = "the value is a text: write it in quotes"
	}
	if strings.Contains(problem, "cannot decode TOML string") && regexp.MustCompile(`of type u?int\d*$`).MatchString(problem) {
		problem = "the value is a whole number: write it in digits, without quotes"
	}
	// The library names the first byte of a character as if that were the character.
	problem = strings.Replace(problem, "U+00C2 'Â'", "(perhaps a no-break space from a web page)", 1)
	problem = strings.Replace(problem, "U+00E2 'â'", "(perhaps a curly quote from a word processor)", 1)
	if value, field, found := strings.Cut(problem, "struct field "); found { // names of the program's types tell people nothing
		problem = value + valueName(field[strings.LastIndex(field, " of type ")+len(" of type "):])
	}
	if key := strings.Join(bad.Key(), "."); key != "" {
		problem = fmt.Sprintf("key %q: %s", key, problem)
	}
	return line, column, problem
}

// valueName returns the TOML name for the values of a Go type.
func valueName(goType string) string {
	isList := strings.HasPrefix(goType, "[]")
	switch isTable := strings.ContainsAny(goType, ".{"); {
	case isTable && isList:
		return "array of tables"
	case isTable:
		return "table"
	case isList:
		return "a list in brackets"
	default:
		return goType
	}
}
