// Package shellword quotes the arguments of commands that the program prints for people to paste.
package shellword

import "strings"

// Quote returns the word in a form that a POSIX shell takes as it is.
func Quote[T ~string](text T) string {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.,:/=@+"
	word := string(text)
	if word != "" && strings.Trim(word, plain) == "" {
		return word
	}
	word = strings.Map(func(r rune) rune { return max(r, ' ') }, word) // a terminal acts on pasted control characters, quoted or not
	return "'" + strings.NewReplacer("'", `'\''`, "\x7f", " ").Replace(word) + "'"
}
