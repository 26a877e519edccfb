package search

import (
	"net/url"
	"strings"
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
	if address, err := url.Parse(text); err == nil && address.Hostname() != "" {
		return address.Hostname()
	}
	// Browsers leave out the scheme. A file number such as 12.3/2027 has no letter in its last label.
	host, _, hasPath := strings.Cut(text, "/")
	dot := strings.LastIndexByte(host, '.')
	if hasPath && dot > 0 && !strings.ContainsAny(host, " @") && strings.Trim(host[dot+1:], "0123456789") != "" {
		return host
	}
	return text
}
