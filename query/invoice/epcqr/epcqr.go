// Package epcqr makes the QR code from which banking apps fill in a transfer in euros (EPC 069-12).
// Start with epcqr.go.
package epcqr

import (
	"errors"
	"fmt"
	"image"
	"image/color"
	"slices"
	"strings"

	"github.com/boombuler/barcode/qr"

	"cadastre/registry"
)

// The limits of EPC 069-12.
const (
	maxNameChars    = 70
	maxCents        = 999_999_999_99
	maxPayloadBytes = 331
)

// quietModules is the width of the white border that readers need (ISO 18004).
const quietModules = 4

// Transfer is a SEPA credit transfer. Reference is a creditor reference (ISO 11649), and BIC may be
// empty.
type Transfer struct {
	Name, IBAN, BIC, Reference string
	Cents                      int64
}

// payload returns the text of the QR code, in version 2 of the format and in UTF-8. A long name is
// cut, as banks do.
func (t Transfer) payload() (string, error) {
	name := []rune(strings.Join(strings.Fields(t.Name), " "))
	iban := withoutSpaces(t.IBAN)
	reference := withoutSpaces(t.Reference)
	text := strings.Join([]string{
		"BCD", "002", "1", "SCT", withoutSpaces(t.BIC), string(name[:min(len(name), maxNameChars)]),
		iban, "EUR" + registry.FormatAmount(t.Cents, "EUR"), "", reference,
	}, "\n")
	switch {
	case t.Cents < 1 || t.Cents > maxCents:
		return "", fmt.Errorf("a QR code cannot ask for %s", registry.FormatMoney(t.Cents, "EUR"))
	case !strings.HasPrefix(reference, "RF") || registry.Mod97(reference) != 1:
		return "", fmt.Errorf("a QR code needs a reference by ISO 11649, and %q is none", t.Reference)
	case len(name) == 0 || len(text) > maxPayloadBytes:
		return "", fmt.Errorf("the name %q is empty, or too long for a QR code", t.Name)
	}
	return text, CheckAccount(iban, withoutSpaces(t.BIC))
}

// economicArea has the countries of the EEA, whose accounts need no BIC.
const economicArea = "AT BE BG CY CZ DE DK EE ES FI FR GR HR HU IE IS IT LI LT LU LV MT NL NO PL PT RO SE SI SK"

// CheckAccount returns an error that says why a QR code cannot name the account, or nil if it can.
func CheckAccount(iban, bic string) error {
	switch {
	case registry.Mod97(iban) != 1:
		return fmt.Errorf("a QR code needs an IBAN, and %q is none", iban)
	case bic == "" && !slices.Contains(strings.Fields(economicArea), iban[:2]):
		return errors.New("an account outside the EEA needs its BIC")
	case bic != "" && len(bic) != 8 && len(bic) != 11:
		return fmt.Errorf("a BIC has 8 or 11 characters, and %q has %d", bic, len(bic))
	}
	return nil
}

func withoutSpaces(text string) string { return strings.Join(strings.Fields(text), "") }

// Modules returns the rows of the code from the top, with its white border. Dark modules are true.
func (t Transfer) Modules() ([][]bool, error) {
	text, err := t.payload()
	if err != nil {
		return nil, err
	}
	code, err := qr.Encode(text, qr.M, qr.Unicode)
	if err != nil {
		return nil, fmt.Errorf("encode the QR code: %w", err)
	}
	rows := make([][]bool, code.Bounds().Dx()+2*quietModules)
	for y := range rows {
		rows[y] = make([]bool, len(rows))
		for x := range rows[y] {
			at := image.Pt(x-quietModules, y-quietModules)
			rows[y][x] = at.In(code.Bounds()) && color.GrayModel.Convert(code.At(at.X, at.Y)) == color.Gray{}
		}
	}
	return rows, nil
}
