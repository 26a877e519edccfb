package console_test

import (
	"cmp"
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/chromedp/chromedp"

	"cadastre/internal/devcluster"
)

//go:embed testdata/user.js
var userScript string

// chromium is one process for all tests.
var chromium = sync.OnceValues(func() (context.Context, error) {
	return startChromium(filepath.Join(shared.dir, "home"), func(end func()) { shared.atEnd = append(shared.atEnd, end) })
})

// startChromium starts one that keeps its files in home, and finds no host but this machine.
func startChromium(home string, atEnd func(func())) (context.Context, error) {
	if err := os.MkdirAll(home, 0o700); err != nil {
		return nil, err
	}
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.ExecPath("chromium"), chromedp.NoSandbox, chromedp.DisableGPU,
		chromedp.IgnoreCertErrors, chromedp.StartTimeout(waitTimeout), chromedp.UserDataDir(filepath.Join(home, "profile")), chromedp.Env("HOME="+home),
		chromedp.Flag("disable-background-networking", true), chromedp.Flag("disable-component-update", true), chromedp.Flag("no-proxy-server", true),
		chromedp.Flag("host-resolver-rules", "MAP * ~NOTFOUND, EXCLUDE localhost, EXCLUDE 127.0.0.1"),
		// Pages of the browser's own and spare processes would take most of the processor's time.
		chromedp.Flag("disable-features", "BackForwardCache,SpareRendererForSitePerProcess,WebUIOmniboxPopup,WebUIOmniboxAimPopup,PreloadTopChromeWebUI,InitialWebUI,Translate,OptimizationHints"),
		chromedp.Flag("font-render-hinting", "none"), chromedp.Flag("disable-lcd-text", true))
	allocator, endAllocator := chromedp.NewExecAllocator(context.Background(), options...)
	ctx, end := chromedp.NewContext(allocator)
	atEnd(func() { end(); endAllocator() })
	return ctx, chromedp.Do(ctx)
}

func needPrograms(t testing.TB, programs ...string) {
	t.Helper()
	for _, program := range programs {
		if _, err := exec.LookPath(program); err != nil {
			t.Skip("SKIPPED: " + program + " is not installed")
		}
	}
}

// browser is a window with cookies of its own. It is used by keyboard alone, and fails its test at
// an error of the script or a violation of the content security policy.
type browser struct {
	t      testing.TB
	ctx    context.Context
	origin string
	// home is the page on which tasks begin, if it is not the first page.
	home  string
	steps int
}

// params are those of a command of the DevTools protocol.
type params = map[string]any

// browser returns a window in which the person has logged in by `console login`; nobody has for "".
func (s *site) browser(t testing.TB, person string) *browser {
	t.Helper()
	needPrograms(t, "chromium")
	parent, err := chromium()
	must(t, err)
	ctx, end := chromedp.NewContext(parent, chromedp.WithNewBrowserContext())
	must(t, chromedp.Do(ctx))
	b := &browser{t: t, ctx: ctx, origin: s.origin(0, devcluster.PortConsole)}
	var watching sync.WaitGroup
	messages := chromedp.Console(ctx)
	watching.Go(func() {
		for message, err := range messages {
			if text := fmt.Sprint(message); err == nil && (strings.Contains(text, "Content Security Policy") || strings.Contains(text, "Trusted") || strings.Contains(text, "Uncaught")) {
				t.Errorf("the browser complains: %s", text)
			}
		}
	})
	t.Cleanup(func() { end(); watching.Wait() })
	b.call("Emulation.setFocusEmulationEnabled", params{"enabled": true})
	b.resize(1400, 900)
	if person != "" {
		b.open(s.ticket(t, person))
		b.click("Log in")
	}
	return b
}

func (s *site) ticket(t testing.TB, person string) string {
	t.Helper()
	return strings.TrimSpace(s.run(t, "console", "login", "--person", person))
}

func act[T any](b *browser, action chromedp.Action[T]) T {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, waitTimeout)
	defer cancel()
	result, err := chromedp.Run(ctx, action)
	if err != nil {
		shown, _ := chromedp.Run(ctx, chromedp.Evaluate[string](`location.href + ": " + document.querySelector("main").innerText.replace(/\s+/g, " ")`))
		b.t.Fatalf("%v\n%s", err, shown)
	}
	return result
}

func (b *browser) call(method string, p params) params {
	b.t.Helper()
	return act(b, func(ctx context.Context, target *chromedp.Target) (result params, err error) {
		err = target.Call(ctx, method, p, &result)
		return result, err
	})
}

func evaluate[T any](b *browser, expression string) T {
	b.t.Helper()
	return act(b, chromedp.Evaluate[T](expression, chromedp.EvalAwaitPromise))
}

// user calls a function of testdata/user.js.
func user[T any](b *browser, function string, arguments ...any) T {
	b.t.Helper()
	list, err := json.Marshal(append([]any{}, arguments...))
	must(b.t, err)
	return evaluate[T](b, fmt.Sprintf("%s.%s(...%s) ?? true", userScript, function, list))
}

func (b *browser) resize(width, height int64) { act(b, chromedp.EmulateViewport(width, height)) }

func (b *browser) theme(name string) {
	b.call("Emulation.setEmulatedMedia", params{"features": []params{{"name": "prefers-color-scheme", "value": name}}})
}

// open goes to an address, which is no step.
func (b *browser) open(address string) {
	b.t.Helper()
	if strings.HasPrefix(address, "/") {
		address = b.origin + address
	}
	act(b, chromedp.Navigate(address))
}

// task does something from the first page on, and fails if it takes more clicks and filled fields
// than the most.
func (b *browser) task(name string, limit int, do func()) {
	b.t.Helper()
	b.open(cmp.Or(b.home, "/"))
	b.steps = 0
	do()
	b.t.Logf("%s: %d of %d steps", name, b.steps, limit)
	if b.steps > limit {
		b.t.Errorf("%s takes too many steps", name)
	}
}

// leaveBy presses a key and waits for the next page.
func (b *browser) leaveBy(key string) {
	b.t.Helper()
	evaluate[bool](b, "window.isLeft = true")
	act(b, chromedp.KeyEvent(key))
	eventually(b.t, "the next page is there", func() bool {
		ctx, cancel := context.WithTimeout(b.ctx, waitTimeout)
		defer cancel()
		isThere, _ := chromedp.Run(ctx, chromedp.Evaluate[bool](`!window.isLeft && document.readyState === "complete"`)) // fails between two pages
		return isThere
	})
}

// click uses the link, button or box whose text begins so.
func (b *browser) click(text string) {
	b.t.Helper()
	b.steps++
	control := user[struct {
		Leaves bool
		Key    string
	}](b, "aim", text)
	if control.Leaves {
		b.leaveBy(control.Key)
	} else {
		act(b, chromedp.KeyEvent(control.Key))
	}
}

// fill fills in the field with the label or name.
func (b *browser) fill(label, value string) {
	b.t.Helper()
	b.steps++
	user[bool](b, "fill", label, value)
}

// enter fills in a field and presses Enter there.
func (b *browser) enter(label, value string) {
	b.t.Helper()
	b.fill(label, value)
	b.leaveBy("\r")
}

func (b *browser) upload(label, content string) {
	b.t.Helper()
	b.fill(label, content)
}

// download returns the file to which the link or button leads.
func (b *browser) download(text string) string {
	b.t.Helper()
	b.steps++
	return user[string](b, "download", text)
}

// text returns what the main part shows, with single spaces.
func (b *browser) text() string {
	b.t.Helper()
	return strings.Join(strings.Fields(evaluate[string](b, `document.querySelector("main").innerText`)), " ")
}

func (b *browser) has(texts ...string) {
	b.t.Helper()
	shown := b.text()
	for _, text := range texts {
		if !strings.Contains(shown, text) {
			b.t.Errorf("%s lacks %q: %s", act(b, chromedp.Location()), text, shown)
		}
	}
}

// shoot saves the whole page in both themes, if CADASTRE_TEST_PICTURES names a directory.
func (b *browser) shoot(name string) {
	b.t.Helper()
	dir := os.Getenv("CADASTRE_TEST_PICTURES")
	if dir == "" {
		return
	}
	for _, theme := range []string{"dark", "light"} {
		b.theme(theme)
		b.save(filepath.Join(dir, name+"-"+theme+".png"), chromedp.FullScreenshot(100))
	}
}

// picture saves the window for the manual, if CADASTRE_TEST_MANUAL is set.
func (b *browser) picture(name string) {
	b.t.Helper()
	if os.Getenv("CADASTRE_TEST_MANUAL") != "" {
		b.resize(1280, 720)
		b.save(filepath.Join("..", "docs", "pictures", name+".png"), chromedp.CaptureScreenshot())
		b.resize(1400, 900)
	}
}

func (b *browser) save(path string, shot chromedp.Action[[]byte]) {
	b.t.Helper()
	evaluate[bool](b, "document.fonts.ready.then(() => true)")
	must(b.t, os.MkdirAll(filepath.Dir(path), 0o755))
	must(b.t, os.WriteFile(path, act(b, shot), 0o644))
}
