package sweep

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/net/html"

	"cadastre/console"
	"cadastre/console/portal"
)

const (
	// queriesOfPage and queriesOfForm bound how many different queries one route is timed with.
	queriesOfPage, queriesOfForm = 40, 2
	// choicesOfFilter is how many of the values of a filter are timed.
	choicesOfFilter = 4
)

// loginSteps are the pages that are left out. Each checks one secret.
var loginSteps = []string{
	"console /confirm-email", "console /login/callback", "console /login/certificate", "console /login/invitation", "console /login/openid",
	"console /login/ticket", "site /accept", "site /confirm", "site /confirm-email", "site /enter",
}

// page is a route that answers GET.
type page struct {
	pattern        string
	isList, isForm bool
}

// crawl times the routes of one table. It opens each with sample objects, and then follows the links
// and filters that lead to other queries. Links also show it objects of which it has no sample.
type crawl struct {
	*sweep
	pages map[string]page
	mux   *http.ServeMux
	// problems has, for each route that nobody has opened yet, the reason.
	problems map[string]error
}

// visit is one address that a person is to open.
type visit struct {
	feature, address, pattern string
	// leadsOn is set if the page's filters and links are followed.
	leadsOn bool
}

func (s *sweep) timeConsole(ctx context.Context) error {
	var pages []page
	for _, r := range console.Routes() {
		if r.HasGet {
			pages = append(pages, page{pattern: r.Path, isList: r.IsList, isForm: r.IsChange})
		}
	}
	_, otherErr := s.logInToConsole(ctx, "") // a session that the next can end
	staff, staffErr := s.logInToConsole(ctx, "console")
	manager, managerErr := s.logInToConsole(ctx, "console (registrar)", "--person", "manager-a")
	if err := errors.Join(otherErr, staffErr, managerErr); err != nil {
		return err
	}
	// No link leads to these, and they cost differently from the samples.
	typed := []string{
		"/search?q=fiets", "/search?q=jansen", "/search?q=" + rareSurname, "/search?q=" + hosterDomain, "/search?q=single@mail.test",
		"/domains?q=zo", "/domains?contains=" + rareSurname, "/domains?ns=ns1." + hosterDomain, "/domains?contact=" + hosterContact,
		"/domains.csv?sort=expires_at", "/domains/single.nl", "/contacts/" + largeCustomer, "/registrars/" + houseRegistrar,
		"/billing/customer?contact=" + largeCustomer,
	}
	s.timePages(ctx, pages, typed, staff, manager)
	return nil
}

func (s *sweep) timeSite(ctx context.Context) error {
	var pages []page
	for _, pattern := range portal.Pages() {
		pages = append(pages, page{pattern: pattern})
	}
	customer, err := s.logInToSite(ctx, largeCustomer)
	if err != nil {
		return err
	}
	s.timePages(ctx, pages, []string{"/?q=single", "/?q=unregistered", "/lookup?name=" + hosterDomain, "/apply?name=unregistered.nl"}, customer)
	return nil
}

// timePages times the pages for each person. A route fails if it opens for none of them.
func (s *sweep) timePages(ctx context.Context, pages []page, typed []string, people ...*client) {
	c := &crawl{sweep: s, pages: map[string]page{}, mux: http.NewServeMux(), problems: map[string]error{}}
	for _, p := range pages {
		if p.isList && !strings.HasSuffix(p.pattern, "}") {
			pages = append(pages, page{pattern: p.pattern + ".csv"})
		}
	}
	for _, p := range pages {
		if feature := people[0].name + " " + p.pattern; slices.Contains(loginSteps, feature) {
			s.leaveOut(feature, "it needs a secret link, a certificate or an OpenID provider")
			continue
		}
		c.pages[p.pattern] = p
		c.mux.Handle(p.pattern, http.NotFoundHandler())
		_, err := s.samples.fillPath(p.pattern)
		c.problems[p.pattern] = cmp.Or(err, errNotThere)
	}
	for _, person := range people {
		c.walk(ctx, person, typed)
	}
	for _, pattern := range slices.Sorted(maps.Keys(c.problems)) {
		s.fail(people[0].name+" "+pattern, c.problems[pattern])
	}
}

func (c *crawl) patternOf(address *url.URL) string {
	_, pattern := c.mux.Handler(&http.Request{Method: http.MethodGet, URL: address})
	return pattern
}

func (c *crawl) walk(ctx context.Context, person *client, typed []string) {
	var queue []visit
	isQueued := map[string]bool{}
	add := func(v visit) {
		isQueued[v.feature] = true
		v.feature = person.name + " " + v.feature
		if c.wants(v.feature) {
			queue = append(queue, v)
		}
	}
	// paths has the one path of each route that is timed with queries.
	paths := map[string]string{}
	for _, pattern := range slices.Sorted(maps.Keys(c.pages)) {
		if path, err := c.samples.fillPath(pattern); err == nil {
			paths[pattern] = path
			add(visit{feature: pattern, address: path, pattern: pattern, leadsOn: true})
		}
	}
	for _, address := range typed {
		if parsed, err := url.Parse(address); err == nil {
			add(visit{feature: address, address: address, pattern: c.patternOf(parsed), leadsOn: true})
		}
	}
	queries := map[string]int{}
	for i := 0; i < len(queue) && ctx.Err() == nil; i++ {
		from := queue[i]
		for _, link := range c.open(ctx, person, from) {
			p, isRoute := c.pages[c.patternOf(link)]
			if !isRoute {
				continue
			}
			v := visit{feature: p.pattern + kindOfQuery(link.Query()), address: link.RequestURI(), pattern: p.pattern}
			if paths[p.pattern] == "" {
				paths[p.pattern] = link.Path
				v.leadsOn = true
			}
			room := queriesOfPage
			if p.isForm {
				room = queriesOfForm
			}
			isPartOfDownload := c.pages[strings.TrimSuffix(p.pattern, ".csv")].isList && !p.isList
			isWanted := c.problems[p.pattern] != nil || (from.leadsOn && link.Path == paths[p.pattern] && !isPartOfDownload)
			if isWanted && !isQueued[v.feature] && queries[p.pattern] < room {
				queries[p.pattern]++
				add(v)
			}
		}
	}
}

// open times a visit, and returns the addresses that the page leads to.
func (c *crawl) open(ctx context.Context, person *client, v visit) []*url.URL {
	f, a := c.timeGet(ctx, person, v.feature, v.address)
	if errors.Is(f.err, errNotThere) {
		return nil
	}
	c.record(f)
	delete(c.problems, v.pattern)
	here, err := url.Parse(v.address)
	if f.err != nil || err != nil {
		return nil
	}
	addresses := []string{a.header.Get("Location")}
	if strings.HasPrefix(a.header.Get("Content-Type"), "text/html") {
		addresses = append(addresses, c.addressesIn(a.body, here.RawQuery == "")...)
	}
	var links []*url.URL
	for _, address := range addresses {
		if link, err := here.Parse(address); err == nil && address != "" && link.Host == "" && link.Scheme == "" {
			links = append(links, link)
		}
	}
	return links
}

// addressesIn returns the links of a page, and with withFilters a few addresses for each field of
// its forms that only read.
func (c *crawl) addressesIn(body []byte, withFilters bool) (addresses []string) {
	var action, field string
	var isFilter bool
	var choices int
	filter := func(value string) {
		if isFilter && field != "" && value != "" {
			addresses = append(addresses, action+"?"+url.Values{field: {value}}.Encode())
		}
	}
	for tokens := html.NewTokenizer(bytes.NewReader(body)); tokens.Next() != html.ErrorToken; {
		token := tokens.Token()
		if token.Type != html.StartTagToken {
			continue
		}
		attributes := map[string]string{}
		for _, a := range token.Attr {
			attributes[a.Key] = a.Val
		}
		switch token.Data {
		case "a":
			addresses = append(addresses, attributes["href"])
		case "form":
			action = attributes["action"]
			isFilter = withFilters && attributes["method"] != "post"
		case "select":
			field = attributes["name"]
			choices = 0
		case "option":
			if choices++; choices <= choicesOfFilter {
				filter(attributes["value"])
			}
		case "input":
			field = attributes["name"]
			filter(c.valueForInput(field, attributes))
		}
	}
	return addresses
}

func (c *crawl) valueForInput(name string, attributes map[string]string) string {
	switch attributes["type"] {
	case "hidden", "submit":
		return ""
	case "checkbox", "radio":
		return attributes["value"]
	case "date":
		return openMonth + "-20"
	default:
		return cmp.Or(c.samples.filter(name), rareSurname)
	}
}

// kindOfQuery writes a query without the names, numbers and positions that differ between registries.
func kindOfQuery(query url.Values) string {
	isWord := regexp.MustCompile(`^[A-Za-z_-]+$`).MatchString
	var parts []string
	for _, key := range slices.Sorted(maps.Keys(query)) {
		switch value := query.Get(key); {
		case key == "trail" || key == "back": // they only say where the visitor came from
		case isWord(value) && key != "after":
			parts = append(parts, key+"="+value)
		default:
			parts = append(parts, key+"=*")
		}
	}
	if len(parts) == 0 {
		return ""
	}
	return "?" + strings.Join(parts, "&")
}
