package rdap_test

import (
	"context"
	"html"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// luminance is that of a colour, #rrggbb (WCAG 2.2, relative luminance).
func luminance(t *testing.T, colour string) float64 {
	t.Helper()
	rgb, err := strconv.ParseUint(strings.TrimPrefix(colour, "#"), 16, 24)
	if err != nil {
		t.Fatalf("the colour %q: %v", colour, err)
	}
	sum := 0.0
	for i, weight := range []float64{0.2126, 0.7152, 0.0722} {
		c := float64(rgb>>(16-8*i)&0xff) / 255
		if c <= 0.04045 {
			c /= 12.92
		} else {
			c = math.Pow((c+0.055)/1.055, 2.4)
		}
		sum += weight * c
	}
	return sum
}

// TestContrast is success criteria 1.4.3 and 1.4.11 of WCAG 2.2, for light and dark screens.
func TestContrast(t *testing.T) {
	style := newWorld(t, nil).ask("/style.css", "", nil).Body.Bytes()
	schemes := regexp.MustCompile(`:root \{[^}]*\}`).FindAllString(string(style), -1)
	if len(schemes) != 2 {
		t.Fatalf("there are %d schemes of colours", len(schemes))
	}
	for _, scheme := range schemes {
		colours := map[string]string{}
		scheme = strings.ReplaceAll(scheme, "#fff;", "#ffffff;")
		for _, found := range regexp.MustCompile(`--(\w+): (#[0-9a-f]{6})`).FindAllStringSubmatch(scheme, -1) {
			colours[found[1]] = found[2]
		}
		for _, pair := range []struct {
			front, back string
			want        float64
		}{
			{"ink", "sheet", 4.5}, {"ink", "paper", 4.5}, {"ink", "tint", 4.5}, {"soft", "sheet", 4.5}, {"soft", "paper", 4.5},
			{"mark", "sheet", 4.5}, {"mark", "paper", 4.5}, {"mark", "tint", 4.5}, {"onmark", "mark", 4.5}, {"edge", "sheet", 3}, {"edge", "paper", 3},
		} {
			a, b := luminance(t, colours[pair.front]), luminance(t, colours[pair.back])
			if ratio := (max(a, b) + 0.05) / (min(a, b) + 0.05); ratio < pair.want {
				t.Errorf("%s on %s has a contrast of %.2f, want %.1f: %s", pair.front, pair.back, ratio, pair.want, scheme)
			}
		}
	}
	// What the pairs are for.
	for _, rule := range []string{"body {[^}]*background: var\\(--paper\\); color: var\\(--ink\\)", "\na { color: var\\(--mark\\)", "\ninput, select, textarea {[^}]*border: 1px solid var\\(--edge\\)", "button {[^}]*background: var\\(--mark\\); color: var\\(--onmark\\)", ":focus-visible {[^}]*outline: 3px solid var\\(--mark\\)"} {
		if !regexp.MustCompile(rule).Match(style) {
			t.Errorf("the style has no %q", rule)
		}
	}
}

func TestFontsAreServed(t *testing.T) {
	w := newWorld(t, nil)
	fonts := regexp.MustCompile(`url\((.*?)\)`).FindAllStringSubmatch(w.ask("/style.css", "", nil).Body.String(), -1)
	for _, font := range fonts {
		if out := w.ask("/"+font[1], "", nil); !strings.HasPrefix(out.Body.String(), "wOF2") || out.Header().Get("Content-Type") != "font/woff2" {
			t.Errorf("%s: status %d, %v", font[1], out.Code, out.Header())
		}
	}
	if len(fonts) != 2 {
		t.Errorf("the style names the fonts %v", fonts)
	}
}

// TestKeyboard: all that can be used is a control of the browser's own, in the order of the page, and can be skipped to.
func TestKeyboard(t *testing.T) {
	page := newWorld(t, nil).ask("/lookup?name=one.example", "", nil).Body.String()
	for _, wrong := range []string{"tabindex", "onclick", "<script", "accesskey", `role="button"`} {
		if strings.Contains(page, wrong) {
			t.Errorf("the page has %q", wrong)
		}
	}
	for _, right := range []string{`<a class="skip" href="#main">`, `<label><span>Domain name</span>`, `name="name" required></label>`, `<button>`, `<main id="main">`, `<html lang="en">`} {
		if !strings.Contains(page, right) {
			t.Errorf("the page has no %q", right)
		}
	}
}

// TestStoryLongNamesWrap is success criteria 1.4.4 and 1.4.10 of WCAG 2.2: on a screen 360 pixels wide, and with text of twice the size,
// nothing stands beside the page. A browser says how wide it is.
func TestStoryLongNamesWrap(t *testing.T) {
	browser, err := exec.LookPath("chromium")
	if err != nil {
		t.Skip("SKIPPED: chromium is not installed (apt-get install chromium)")
	}
	long := registry.DomainName(strings.Repeat("w", 63) + ".example")
	w := newSearchWorld(t, func(tx *store.Tx) {
		tx.PutDomain(nil, &registry.Domain{Provenance: registry.Provenance{ROID: "LONG", Sponsor: "reg-a"}, Name: long, TLD: "example", NameServers: []registry.DomainName{"ns." + long}})
	})
	style := w.ask("/style.css", "", nil).Body.Bytes()
	// Both pages in frames of that width, each with the script that the service itself does not have.
	frames := ""
	for _, name := range []string{string(long), "not-there-" + string(long)[:50] + ".example"} {
		page := w.ask("/lookup?name="+name, "", nil).Body.String()
		for _, size := range []string{"100%", "200%"} {
			page := strings.Replace(page, `<link rel="stylesheet" href="/style.css">`, "<style>"+string(style)+"html { font-size: "+size+" }</style>", 1)
			frames += `<iframe width="360" height="600" style="border:0" srcdoc="` + html.EscapeString(page) + `"></iframe>`
		}
	}
	dir := t.TempDir()
	file := filepath.Join(dir, "frames.html")
	const script = `<script>onload = () => { document.title = [...document.querySelectorAll("iframe")].map(f => f.contentDocument.documentElement.scrollWidth).join(" ") }</script>`
	if err := os.WriteFile(file, []byte("<!doctype html><title></title><body>"+frames+script), 0o600); err != nil {
		t.Fatal(err)
	}
	title := regexp.MustCompile(`<title>(\d+) (\d+) (\d+) (\d+)</title>`)
	for attempt := range 4 { // one that is starved of processor time gives up at times
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		cmd := exec.CommandContext(ctx, browser, "--headless", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage", "--user-data-dir="+filepath.Join(dir, strconv.Itoa(attempt)), "--dump-dom", "file://"+file)
		cmd.Env, cmd.WaitDelay = append(os.Environ(), "HOME="+dir), 5*time.Second
		out, _ := cmd.Output()
		cancel()
		widths := title.FindStringSubmatch(string(out))
		if widths == nil {
			continue
		}
		for _, text := range widths[1:] {
			if width, err := strconv.Atoi(text); err != nil || width > 360 { // a scroll bar takes some
				t.Errorf("the pages are %s pixels wide", strings.Join(widths[1:], ", "))
			}
		}
		return
	}
	t.Error("chromium does not say how wide the pages are")
}
