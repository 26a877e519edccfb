package epcqr

import (
	"bytes"
	"errors"
	"image"
	"image/color"
	"image/png"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

func transfer() Transfer {
	return Transfer{Name: "Register\nfür Domains", IBAN: "DE89 3704 0044 0532 0130 00", Reference: "RF18 5390 0754 7034", Cents: 1230}
}

func TestZBarReadsTheCode(t *testing.T) {
	if _, err := exec.LookPath("zbarimg"); err != nil {
		t.Skip("SKIPPED: zbarimg is not installed (Debian: zbar-tools)")
	}
	const scale = 6
	rows, err := transfer().Modules()
	size := len(rows) * scale
	picture := image.NewPaletted(image.Rect(0, 0, size, size), color.Palette{color.White, color.Black})
	for i := range picture.Pix {
		if rows[i/size/scale][i%size/scale] {
			picture.Pix[i] = 1
		}
	}
	var encoded bytes.Buffer
	file := filepath.Join(t.TempDir(), "code.png")
	if err := errors.Join(err, png.Encode(&encoded, picture), os.WriteFile(file, encoded.Bytes(), 0o600)); err != nil {
		t.Fatal(err)
	}
	const want = "BCD\n002\n1\nSCT\n\nRegister für Domains\nDE89370400440532013000\nEUR12.30\n\nRF18539007547034"
	if got, err := exec.Command("zbarimg", "--nodbus", "--quiet", "--raw", "--oneshot", "-Sbinary", file).Output(); err != nil || string(got) != want {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}

func TestNoCodeForWhatBanksRefuse(t *testing.T) {
	for name, change := range map[string]func(*Transfer){
		"no amount":              func(t *Transfer) { t.Cents = 0 },
		"a billion":              func(t *Transfer) { t.Cents = 1e11 },
		"no name":                func(t *Transfer) { t.Name = " " },
		"a national number":      func(t *Transfer) { t.IBAN = "0532013000" },
		"a wrong reference":      func(t *Transfer) { t.Reference = "RF19539007547034" },
		"a BIC of 9 letters":     func(t *Transfer) { t.BIC = "ABNANL2AX" },
		"no BIC outside the EEA": func(t *Transfer) { t.IBAN, t.BIC = "CH9300762011623852957", "" },
	} {
		wrong := transfer()
		change(&wrong)
		if _, err := wrong.Modules(); err == nil {
			t.Errorf("%s is accepted", name)
		}
	}
}
