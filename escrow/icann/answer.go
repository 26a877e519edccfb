package icann

import (
	"bytes"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"net/http"
	"strings"
)

const (
	codeAccepted = 1000
	// CodeFullDue is the code with which ICANN refuses the report of a differential deposit on a
	// day when a full deposit is due.
	CodeFullDue = 2205
)

// ErrLogin means that ICANN refuses the TLD's login.
var ErrLogin = errors.New("ICANN refuses the password of the TLD, or the address of this node")

// Refusal is ICANN's answer to a report that it has read and does not accept.
type Refusal struct {
	Code    uint32
	Message string
}

// Error implements error.
func (r *Refusal) Error() string {
	return fmt.Sprintf("ICANN refuses the report with code %d: %.300q", r.Code, r.Message)
}

// verdict turns ICANN's response into an error. It returns nil only if the body explicitly accepts
// the report, because a proxy's page may have status 200 too.
func verdict(status int, answer []byte) error {
	if status == http.StatusUnauthorized || status == http.StatusForbidden {
		return fmt.Errorf("%w (HTTP status %d)", ErrLogin, status)
	}
	var response struct {
		Result struct {
			Code        uint32 `xml:"code,attr" json:"code"`
			Message     string `xml:"msg" json:"msg"`
			Description string `xml:"description" json:"description"`
		} `xml:"result" json:"result"`
	}
	decode := xml.Unmarshal
	// JSON has been seen where the draft specifies XML
	if bytes.HasPrefix(bytes.TrimSpace(answer), []byte("{")) {
		decode = json.Unmarshal
	}
	result := &response.Result
	hasResult := decode(answer, &response) == nil && result.Code != 0
	switch {
	case hasResult && result.Code != codeAccepted:
		return &Refusal{Code: result.Code, Message: strings.TrimSpace(result.Message + " " + result.Description)}
	case hasResult && status == http.StatusOK:
		return nil
	default:
		return fmt.Errorf("ICANN answers with HTTP status %d and does not say that it accepts the report", status)
	}
}
