package search

import (
	"strings"

	"cadastre/query/typed"
)

// Pasted returns what is to be searched of a text that was copied from a browser or a mail: the host
// of a URL, or an e-mail address without its display name. Any other text stays as it is.
func Pasted(text string) string {
	if _, rest, found := strings.Cut(text, "<"); found {
		if inner, _, isClosed := strings.Cut(rest, ">"); isClosed && strings.ContainsAny(inner, "@.") {
			text = inner
		}
	}
	text = strings.TrimPrefix(strings.TrimSpace(text), "mailto:")
	if _, err := typed.Name(text); err != nil || !strings.ContainsAny(text, "/:?#[") {
		return text
	}
	// A file number such as 12.3/2027 has no letter after its last dot.
	if host := typed.HostIn(text); strings.Trim(host[strings.LastIndexByte(host, '.')+1:], "0123456789") != "" || strings.Contains(text, "://") {
		return host
	}
	return text
}
