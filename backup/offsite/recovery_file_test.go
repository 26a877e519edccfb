package offsite

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/text/encoding/unicode"
)

// keptRecoveryFiles returns the text of each file that a release has written, by its path.
func keptRecoveryFiles(t *testing.T) map[string]string {
	t.Helper()
	paths, err := filepath.Glob("../../testdata/upgrade/*/recovery/" + RecoveryFileName)
	if err != nil || len(paths) == 0 {
		t.Fatalf("no release has a recovery file: %v", err)
	}
	files := map[string]string{}
	for _, path := range paths {
		content, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		files[path] = string(content)
	}
	return files
}

func decodeMembers(t *testing.T, content []byte) map[string]any {
	t.Helper()
	var members map[string]any
	if err := json.Unmarshal(content, &members); err != nil {
		t.Fatal(err)
	}
	return members
}

// requireMembers wants got to have each member of want. It may have more.
func requireMembers(t *testing.T, want, got map[string]any) {
	t.Helper()
	for name, value := range want {
		inner, isObject := value.(map[string]any)
		if isObject {
			gotInner, _ := got[name].(map[string]any)
			requireMembers(t, inner, gotInner)
		} else if diff := cmp.Diff(value, got[name]); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

// requireWhole wants the saved text to be read with all members of the original.
func requireWhole(t *testing.T, original, saved string) {
	t.Helper()
	file, err := decodeRecoveryFile(strings.NewReader(saved))
	if err != nil {
		t.Fatal(err)
	}
	read, err := json.Marshal(file)
	if err != nil {
		t.Fatal(err)
	}
	requireMembers(t, decodeMembers(t, []byte(original)), decodeMembers(t, read))
}

func TestKeptRecoveryFilesSurviveEditors(t *testing.T) {
	indentation := regexp.MustCompile(`(?m)^ +`)
	for path, text := range keptRecoveryFiles(t) {
		utf16, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(text)
		if err != nil {
			t.Fatal(err)
		}
		for name, saved := range map[string]string{
			"unchanged":           text,
			"line ends of DOS":    strings.ReplaceAll(text, "\n", "\r\n"),
			"line ends of a Mac":  strings.ReplaceAll(text, "\n", "\r"),
			"byte order mark":     "\ufeff" + text,
			"UTF-16":              utf16,
			"tabs":                indentation.ReplaceAllString(text, "\t"),
			"one line":            strings.ReplaceAll(text, "\n", ""),
			"blanks at line ends": "\n" + strings.ReplaceAll(text, "\n", "  \n\n"),
		} {
			t.Run(path+"/"+name, func(t *testing.T) { requireWhole(t, text, saved) })
		}
	}
}

func TestRecoveryFileOfLevel9SurvivesAnotherEncoder(t *testing.T) {
	text := keptRecoveryFiles(t)["../../testdata/upgrade/50136766/recovery/"+RecoveryFileName]
	sorted, err := json.Marshal(decodeMembers(t, []byte(text)))
	if err != nil {
		t.Fatal(err)
	}
	requireWhole(t, text, string(sorted))
	requireWhole(t, text, strings.NewReplacer("'", `\u0027`, "/", `\/`).Replace(text))
}

func TestDamagedRecoveryFileIsRefused(t *testing.T) {
	for path, text := range keptRecoveryFiles(t) {
		for name, damaged := range map[string]string{
			"a changed value":        strings.Replace(text, "sftp://", "sftq://", 1),
			"a blank within a value": strings.Replace(text, "sftp://", "sftp:// ", 1),
			"a changed name":         strings.Replace(text, `"host_key"`, `"host_kez"`, 1),
			"no checksum":            regexp.MustCompile(`"sha256": "\w+"`).ReplaceAllString(text, `"sha256": ""`),
			"cut short":              text[:len(text)/2],
		} {
			if _, err := decodeRecoveryFile(strings.NewReader(damaged)); err == nil {
				t.Errorf("%s is accepted with %s", path, name)
			}
		}
	}
}

// TestChecksumIsThatOfTheStoredText uses files that no encoding of the struct gives.
func TestChecksumIsThatOfTheStoredText(t *testing.T) {
	for _, test := range []struct{ members, wantError string }{
		{`"cadastre_recovery_file":1`, ""},
		{`"cadastre_recovery_file":1,"of_a_later_release":true`, "use the newest program"},
		{`"cadastre_recovery_file":2`, "use the newest program"},
		{`"cluster_id":"none"`, "is not a valid recovery file"},
	} {
		const form = `{%s,"authorities":[{}],"sha256":"%s"}`
		sum := checksum(fmt.Appendf(nil, form, test.members, ""))
		var stored bytes.Buffer
		if err := json.Indent(&stored, fmt.Appendf(nil, form, test.members, sum), "", "\t"); err != nil {
			t.Fatal(err)
		}
		path := filepath.Join(t.TempDir(), RecoveryFileName)
		if err := os.WriteFile(path, stored.Bytes(), 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := ReadRecoveryFile(path)
		if (err == nil) != (test.wantError == "") || !strings.Contains(fmt.Sprint(err), test.wantError) {
			t.Errorf("with %s: %v, want %q", test.members, err, test.wantError)
		}
	}
}
