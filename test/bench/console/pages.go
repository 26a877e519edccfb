package console

import (
	"context"
	"fmt"
	"html"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"

	"cadastre/test/bench/load"
)

// maxPages bounds how many kinds of pages are measured for one person.
const maxPages = 400

// scans are lists with filters that match nothing, so that the console reads as many rows as it is
// allowed to.
var scans = []string{
	"/domains?status=serverHold", "/domains?status=serverHold&order=name",
	"/domains?ns=ns1.bulk-hosting.test&status=serverHold", "/audit?actor=nobody", "/audit?q=nothing",
}

// searches find everything, nothing, or one contact at the end, so that they read all names and
// contacts.
var searches = []string{"/search?q=bulk", "/search?q=nothing", "/search?q=holder-99999@bulk-holdings.test", "/domains?contains=nothing"}

// readsWholeList reports whether the page sorts or counts a list, which measureDesk times.
func readsWholeList(address string) bool {
	return strings.Contains(address, "sort=") || strings.Contains(address, "count=")
}

// measureDesk times the overview, the searches, and one sorting of all names, which has no bound.
func (b *bench) measureDesk(ctx context.Context) {
	fmt.Println("\nmedian ms  worst ms   KB  page")
	measure := func(u *user, addresses ...string) {
		for _, address := range addresses {
			if _, err := b.measurePage(ctx, u, address); err != nil {
				fmt.Println(err, b.verdict(false))
			}
		}
	}
	measure(b.staff, "/overview")
	measure(b.staff, searches...)
	measure(b.registrar, searches[:3]...)
	start := time.Now()
	if err := b.staff.get(ctx, "/domains?sort=expires_at", io.Discard); err != nil {
		fmt.Println(err, b.verdict(false))
	}
	fmt.Printf("sorting all names: %.1f s\n", time.Since(start).Seconds())
}

// measurePages follows the console's links, and times one page of each kind. It measures from the
// request to the last byte on the same machine, which is a little more than the server's own time.
func (b *bench) measurePages(ctx context.Context) {
	links := regexp.MustCompile(`<a [^>]*href="(/[^"#]*)"[^>]*>`)
	identifiers := regexp.MustCompile(`[^/?&=]*[0-9.][^/?&=]*`)
	middle := b.name(b.domains / 2)
	fmt.Println("\nmedian ms  worst ms   KB  page")
	for _, u := range []*user{b.staff, b.registrar} {
		queue := append([]string{
			"/", "/domains/" + middle, "/domains/" + middle + "?at=2999-01-01", "/search?q=" + middle, "/domains?q=bulk-00",
			"/audit?since=2000-01-01&until=2999-01-01",
		}, scans...)
		seen := map[string]bool{}
		for i := 0; i < min(len(queue), maxPages) && ctx.Err() == nil; i++ {
			body, err := b.measurePage(ctx, u, queue[i])
			if err != nil {
				fmt.Println(err, b.verdict(false))
			}
			for _, found := range links.FindAllStringSubmatch(body, -1) {
				address := html.UnescapeString(found[1])
				isFile := strings.Contains(found[0], " download") || strings.Contains(address, ".csv") || strings.Contains(address, ".json")
				if kind := identifiers.ReplaceAllString(address, "*"); !seen[kind] && !isFile &&
					!strings.Contains(address, "trail=") && !readsWholeList(address) && !isPartialScan(body) {
					seen[kind] = true
					queue = append(queue, address)
				}
			}
		}
	}
}

// isPartialScan reports whether the page shows a scan that stopped before the end.
func isPartialScan(body string) bool { return strings.Contains(body, ">Continue</a>") }

func (b *bench) measurePage(ctx context.Context, u *user, address string) (string, error) {
	var body strings.Builder
	var took load.Samples
	for range runs {
		body.Reset()
		start := time.Now()
		if err := u.get(ctx, address, &body); err != nil {
			return "", err
		}
		took = append(took, time.Since(start))
	}
	bound := maxPageTime
	remark := ""
	switch {
	case address == "/overview":
		bound = maxOverviewTime
	case isPartialScan(body.String()) || slices.Contains(scans, address) || slices.Contains(searches, address):
		bound = maxScanTime
		remark = " (scan)"
	}
	median := took.Quantile(0.5)
	fmt.Printf("%9.1f %9.1f %4d  %s %s%s%s\n", median.Seconds()*1000, slices.Max(took).Seconds()*1000,
		body.Len()>>10, u.kind, address, remark, b.verdict(median <= bound))
	return body.String(), nil
}

func (b *bench) measureMemory(ctx context.Context) error {
	fmt.Println("\n added MB  of MB  seconds  request")
	for _, r := range []struct {
		by      *user
		address string
	}{{b.staff, "/domains"}, {b.staff, "/search?q=bulk"}, {b.staff, scans[0]}, {b.staff, "/domains.csv"}, {b.registrar, "/domains.json?q=bulk-00"}} {
		start := time.Now()
		beforeKB, highestKB, err := load.WatchMemory(b.node.PID, func() error { return r.by.get(ctx, r.address, io.Discard) })
		if err != nil {
			return err
		}
		addedMB := (highestKB - beforeKB) >> 10
		fmt.Printf("%9d %6d %8.1f  %s %s%s\n", addedMB, beforeKB>>10, time.Since(start).Seconds(), r.by.kind, r.address, b.verdict(addedMB <= maxAddedMB))
	}
	return nil
}
