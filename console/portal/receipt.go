package portal

import (
	"crypto/aes"
	"crypto/cipher"
	"encoding/hex"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// The answer to a form is a redirect, so that a reload sends nothing. What the next page has to say
// about the form travels in a receipt: values in the URL that are sealed with the browser's cookie.
// A receipt opens only in that browser, at that path, and in the session that sent the form.
//
// Visitors know their own cookie, and so can make receipts for themselves. A receipt therefore
// gives access to nothing, unless it has a value that the page checks against the state.

const (
	receiptParameter = "receipt"
	// doneParameter names the text that a page shows above its content.
	doneParameter  = "done"
	receiptSession = "session"
)

// result leads to the route's Result page. The pairs are the names and values of its receipt.
func (v *visit) result(pairs ...string) *page {
	p := &page{location: v.r.URL.EscapedPath(), receipt: url.Values{}}
	for pair := range slices.Chunk(pairs, 2) {
		p.receipt.Set(pair[0], pair[1])
	}
	return p
}

// deliver adds the receipt to the redirect that answers a form. A client that has not shown that it
// keeps cookies gets a result page at once.
func (v *visit) deliver(rt *route, p *page) (*page, error) {
	if p.receipt != nil && !v.isFromPage() {
		v.receipt = p.receipt
		if err := v.reach(rt.Access); err != nil {
			return nil, err
		}
		return rt.Result(v)
	}
	target, err := url.Parse(p.location)
	if err != nil {
		return nil, err
	}
	query := target.Query()
	if query.Has(doneParameter) {
		p.receipt = url.Values{doneParameter: query[doneParameter]}
	}
	if p.receipt == nil {
		return p, nil
	}
	p.receipt.Set(receiptSession, v.sessionOfRoute(rt))
	sealer := v.receiptCipher()
	values := p.receipt.Encode()
	nonce := derive([]byte(v.browser), "nonce", target.Path, values)[:sealer.NonceSize()] // so a repeated form leads to the same URL
	query.Set(receiptParameter, hex.EncodeToString(sealer.Seal(slices.Clone(nonce), nonce, []byte(values), []byte(target.Path))))
	target.RawQuery = query.Encode()
	v.keepBrowser()
	return seeOther(target.String()), nil
}

func (v *visit) receiptCipher() cipher.AEAD {
	block, _ := aes.NewCipher(derive([]byte(v.browser), "receipt")) // the key has a valid length
	sealer, _ := cipher.NewGCM(block)                               // and so has the block
	return sealer
}

// openReceipt returns the values of the receipt in the URL, or nil if there is none for this visitor.
func (v *visit) openReceipt() url.Values {
	sealer := v.receiptCipher()
	sealed, err := hex.DecodeString(v.r.URL.Query().Get(receiptParameter))
	if err != nil || len(sealed) < sealer.NonceSize() {
		return nil
	}
	plain, err := sealer.Open(nil, sealed[:sealer.NonceSize()], sealed[sealer.NonceSize():], []byte(v.r.URL.Path))
	if err != nil {
		return nil
	}
	values, _ := url.ParseQuery(string(plain)) // deliver has encoded them
	if session := values.Get(receiptSession); session != "" && (v.session == nil || session != hex.EncodeToString(v.session[:])) {
		return nil
	}
	return values
}

// show answers GET: with the route's result page if the URL is that of a result, and otherwise with
// the route's own page.
func (v *visit) show(rt *route) (*page, error) {
	if err := v.reach(rt.Access); err != nil {
		return nil, err
	}
	v.receipt = v.openReceipt()
	switch query := v.r.URL.Query(); {
	case rt.Result == nil || !query.Has(receiptParameter) || query.Has(doneParameter):
		return rt.Show(v)
	case v.receipt == nil:
		return nil, v.fail(http.StatusNotFound, "error.result")
	default:
		return rt.Result(v)
	}
}

// leadsTo returns an Answer that redirects to a location. {name} and {reference} in it stand for those
// parts of the form's path.
func leadsTo(location string) func(*visit, *fsmpb.Result) (*page, error) {
	return func(v *visit, _ *fsmpb.Result) (*page, error) {
		parts := strings.NewReplacer("/names/{name}", v.namePath(), "{reference}", url.PathEscape(v.r.PathValue("reference")))
		return seeOther(parts.Replace(location)), nil
	}
}

// leadsToResult is the Answer of a form whose result page needs no values.
func leadsToResult(v *visit, _ *fsmpb.Result) (*page, error) { return v.result(), nil }

// isPending reports whether the result of a form's last command says that it waits for manual review.
func isPending(result *fsmpb.Result) bool {
	return registry.Code(result.GetCode()) == registry.CodeOKPending
}
