package console_test

import (
	"fmt"
	"strings"
	"testing"

	"cadastre/console"
)

func TestStoryMenuFoldsWhatIsNotUsed(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	staff := s.as(t, "auditor")
	menu, _, _ := strings.Cut(staff.get("/domains").Body, "</nav>")
	shown, folded, _ := strings.Cut(menu, "<details><summary>More</summary>")
	if !strings.Contains(shown, `href="/domains"`) || strings.Contains(shown, `href="/orgs"`) || !strings.Contains(folded, `href="/orgs"`) {
		t.Errorf("Domains should be shown and Organisations folded: %s", menu)
	}
	if !strings.Contains(staff.get("/orgs").Body, "<details open><summary>More</summary>") {
		t.Error("the item of the current page is hidden")
	}
	isShown := func(path string) bool {
		shown, _, _ := strings.Cut(s.as(t, "operator").get("/domains").Body, "<summary>More")
		return strings.Contains(shown, `href="`+path+`"`)
	}
	for _, path := range []string{"/abuse", "/verification", "/data-requests", "/erasures"} {
		if !isShown(path) {
			t.Errorf("%s is folded, although its first use does not announce itself", path)
		}
	}
	for path, use := range map[string][]string{
		"/tokens": {"token", "create", "--tld", "example", "--discount", "50"},
	} {
		if isShown(path) {
			t.Errorf("%s is shown before it is used", path)
		}
		if s.run(t, use...); !isShown(path) {
			t.Errorf("%s is folded although it is used", path)
		}
	}
}

// checkMenuFitsLaptop measures the menu as it is, and filled up to the most lines that it can have.
func (b *browser) checkMenuFitsLaptop(picture string) {
	b.t.Helper()
	b.resize(1366, 768)
	b.shoot(picture)
	for _, lines := range []int{0, console.MaxMenuLines} {
		bottom := evaluate[float64](b, fmt.Sprintf(`document.fonts.ready.then(() => {
			const item = document.querySelector("#nav li");
			while (document.querySelectorAll("#nav > ul > li, #nav h2, #nav summary").length < %d) item.after(item.cloneNode(true));
			return document.querySelector("#nav > :last-child").getBoundingClientRect().bottom + scrollY;
		})`, lines))
		if b.t.Logf("%s with at least %d lines ends at %.0f px", picture, lines, bottom); bottom > 768 {
			b.t.Error("the menu does not fit 1366x768")
		}
	}
	b.resize(1400, 900)
}

func TestPolicyPageFoldsDefaults(t *testing.T) {
	t.Parallel()
	_, prices, _ := strings.Cut(sample(t).as(t, "auditor").get("/tlds/example").is(200).Body, "<h2>Prices</h2>")
	prices, _, _ = strings.Cut(prices, "</section>")
	if _, folded, _ := strings.Cut(prices, "<details>"); !strings.Contains(folded, "EUR") {
		t.Errorf("the default currency is not folded: %s", prices)
	}
}
