package typed

import (
	"net/netip"
	"net/url"
	"regexp"
	"strings"

	"cadastre/registry"
	"cadastre/registry/idn"
)

// HostIn returns the part of a text that would be the host name if it were a URL or an e-mail address.
func HostIn(text string) string {
	// security teams write dots this way to keep addresses from becoming links
	host := strings.ReplaceAll(Text(text), "[.]", ".")
	if scheme, rest, isURL := strings.Cut(host, "://"); isURL && !strings.ContainsAny(scheme, "./?#") {
		host = rest
	}
	if end := strings.IndexAny(host, `/\?#`); end >= 0 {
		host = host[:end]
	}
	host, _, _ = strings.Cut(host[strings.LastIndex(host, "@")+1:], ":")
	if decoded, err := url.PathUnescape(host); err == nil {
		return strings.ToValidUTF8(decoded, "\uFFFD")
	}
	return host
}

// webAddress matches one URL, or a name with a path or a port. It does not match an e-mail address,
// whose domain is seldom what is meant.
var webAddress = regexp.MustCompile(`^(?:[A-Za-z]+://\S+|[^\s@:/?#]+\.[^\s@:/?#]+(?::\d+)?(?:[/?#]\S*)?)$`)

// Name reads the name of a domain or a host, also from a pasted URL. It keeps every label.
func Name(text string) (registry.DomainName, error) {
	written := Text(text)
	if webAddress.MatchString(written) {
		written = HostIn(written)
	}
	name, err := registry.ParseTypedName(written)
	switch {
	case err == nil:
		return name, nil
	case idn.HasLongLabel(written):
		return "", unreadable(text, "is too long for a domain name, which has at most 63 characters between two dots")
	default:
		return "", unreadable(text, "is no domain name. Write one with letters, digits, hyphens and dots, such as my-shop.example")
	}
}

// innerDot matches a dot within a name or an IP address.
var innerDot = regexp.MustCompile(`[\pL\pM\pN][.。．｡][\pL\pN]`)

// besideHost returns what Name leaves out of a web address after its scheme, such as its path. A port
// and a final slash do not count.
func besideHost(text string) (rest string, hasScheme bool) {
	written := Text(text)
	if !webAddress.MatchString(written) {
		return "", false
	}
	rest = strings.ReplaceAll(written, "[.]", ".")
	if scheme, after, found := strings.Cut(rest, "://"); found && !strings.ContainsAny(scheme, "./?#") {
		rest, hasScheme = after, true
	}
	end := strings.IndexAny(rest, `/\?#:@`)
	if end < 0 {
		return "", hasScheme
	}
	rest = rest[end:]
	if rest[0] == ':' {
		rest = strings.TrimLeft(rest[1:], "0123456789")
	}
	return strings.TrimPrefix(rest, "/"), hasScheme
}

func mayBeSeveral(text string) error {
	const reason = "could be one web address or several names. Write each name by itself, such as shop.example"
	return &Error{Problem: Ambiguous, Text: text, Reason: reason}
}

// ListedName is Name for an entry of a list. It refuses a web address that could also be several
// entries: one with a mark that separates entries, or one without a scheme whose path has a name.
func ListedName(text string) (registry.DomainName, error) {
	rest, hasScheme := besideHost(text)
	if strings.ContainsAny(rest, ",;|") || (!hasScheme && innerDot.MatchString(rest)) {
		return "", mayBeSeveral(text)
	}
	return Name(text)
}

// SoleName is Name for a change that has no preview. It takes a path only after a scheme, and only
// if nothing in it could be another name.
func SoleName(text string) (registry.DomainName, error) {
	rest, hasScheme := besideHost(text)
	if innerDot.MatchString(rest) || (!hasScheme && rest != "") {
		return "", mayBeSeveral(text)
	}
	return ListedName(text)
}

// WithoutWWW removes "www." from a name if the rest can be registered, and the name itself cannot.
// Use it only for domains, and only where the result is shown before anything changes.
func WithoutWWW(name registry.DomainName, isTLD func(registry.DomainName) bool) registry.DomainName {
	if rest := name.Parent(); name.FirstLabel() == "www" && rest.Parent() != "" && !isTLD(rest) && isTLD(rest.Parent()) {
		return rest
	}
	return name
}

// listWord matches a word of a list. After the first mark of a web address, only a space ends it.
var listWord = regexp.MustCompile(`[^,;/?#]*[/?#].*|[^,;]+`)

// Words splits a list at its line ends, spaces, commas and semicolons, but never within a web address.
func Words(text string) (words []string) {
	for _, field := range strings.Fields(Text(text)) {
		words = append(words, listWord.FindAllString(strings.TrimRight(field, ",;"), -1)...)
	}
	return words
}

// serverLabel matches what providers write before a name server, such as "Nameserver 1:".
var serverLabel = regexp.MustCompile(`(?i)(^|[\s,;])(?:(?:primary|secondary)(?: (?:name ?server|dns|ns))?|name ?servers?|dns(?: server)?|ns) ?#?\d* ?:`)

// Servers reads a list of name servers, each of which may be followed by its IP addresses.
func Servers(text string) (servers []registry.HostAttribute, err error) {
	for _, word := range Words(serverLabel.ReplaceAllString(Text(text), "$1")) {
		address, notAddress := netip.ParseAddr(strings.Trim(word, "()[]"))
		isAddress := notAddress == nil && address.Zone() == ""
		path, _ := besideHost(word)
		switch {
		case path != "":
			return nil, mayBeSeveral(word)
		case isAddress && len(servers) > 0:
			last := &servers[len(servers)-1]
			last.Addresses = append(last.Addresses, address)
			continue
		case isAddress:
			return nil, unreadable(word, "is an address. Write the name of its server before it, such as ns1.shop.example "+word)
		case strings.Count(word, ":") > 1 || (strings.Contains(word, ".") && isDigits(strings.ReplaceAll(word, ".", ""))):
			return nil, &Error{Problem: BadAddress, Text: word, Reason: "is no IP address. Write one such as 192.0.2.1 or 2001:db8::1"}
		}
		name, err := Name(word)
		if err != nil {
			return nil, err
		}
		servers = append(servers, registry.HostAttribute{Name: name})
	}
	return servers, nil
}

// MailAddress reads one e-mail address.
func MailAddress(text string) (string, error) {
	address, err := registry.ParseTypedMailAddress(Text(text))
	if err != nil {
		return "", unreadable(text, "is no e-mail address. Write one such as info@shop.example")
	}
	return address, nil
}
