package portal

import (
	"crypto/hmac"
	"encoding/base32"
	"strconv"

	"cadastre/epp/eppxml"
	"cadastre/epp/orders"
	"cadastre/fsm/fsmpb"
	"cadastre/store"
)

// usualCodeChars is the length of a transfer code unless the TLD asks for more. It gives 130 bits.
const usualCodeChars = 26

// codeFrom returns the transfer code that a seed gives under the route's TLD. The registry keeps only
// the hash of a code, so the page that shows it makes it anew from the seed in its receipt.
func (v *visit) codeFrom(seed string) (code string) {
	length := max(usualCodeChars, int(v.tld.Policy.AuthInfoCharacters))
	for len(code) < length {
		code += base32.StdEncoding.EncodeToString(derive([]byte(seed), code))[:usualCodeChars]
	}
	return code[:length]
}

func makeCode(v *visit) error {
	code := &eppxml.AuthInfo{}
	if v.value("end") == "" {
		code.Password = v.codeFrom(v.secret("code"))
	}
	return v.order(&eppxml.DomainUpdate{Name: string(v.domain.Name), Chg: &eppxml.DomainChg{AuthInfo: code}})
}

func answerCode(v *visit, result *fsmpb.Result) (*page, error) {
	switch {
	case v.value("end") == "":
		return v.result("seed", v.secret("code"), "pending", strconv.FormatBool(isPending(result))), nil
	case isPending(result):
		return answerSaved(v, result)
	default:
		return seeOther(v.namePath() + "?done=code_ended"), nil
	}
}

// showMadeCode shows a code as long as it works or waits for review.
func showMadeCode(v *visit) (*page, error) {
	s := section{Warning: v.transferWarning(), Text: v.texts("code.made"), Code: v.codeFrom(v.receipt.Get("seed"))}
	err := v.view(func(tx *store.ReadTx) error {
		switch stored := v.domain.AuthInfo; {
		case stored.IsSet(tx.ValidityTime()) && hmac.Equal(stored.Hash, orders.HashCode(stored.Salt, s.Code)):
		case v.receipt.Get("pending") == "true" && v.domain.Pending != nil:
			s.Warning = v.text("done.pending")
		default:
			s = section{Warning: v.text("code.void"), Links: []link{{Text: v.text("code.title"), URL: v.namePath("code")}}}
		}
		return nil
	})
	return v.namePage("code.title", s), err
}
