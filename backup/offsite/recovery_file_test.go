package offsite

import (
	"bytes"
	"encoding/json"
	"errors"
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

// TestKeptRecoveryFilesAreRewrittenUnchanged keeps a way back to the release that wrote them.
func TestKeptRecoveryFilesAreRewrittenUnchanged(t *testing.T) {
	for path, text := range keptRecoveryFiles(t) {
		file, err := ReadRecoveryFile(path)
		if err != nil {
			t.Fatal(err)
		}
		again := filepath.Join(t.TempDir(), RecoveryFileName)
		if err := file.Write(again); err != nil {
			t.Fatal(err)
		}
		if content, err := os.ReadFile(again); err != nil || string(content) != text {
			t.Errorf("%s is written differently, so a new member needs omitempty: %v", path, err)
		}
	}
}

// sealedFile writes a recovery file with the members and their checksum into a new directory.
func sealedFile(t *testing.T, members string) (path string) {
	t.Helper()
	const form = `{%s,"authorities":[{"until":"2028-01-01T00:00:00Z"},{}],"sha256":"%s"}`
	sum := checksum(fmt.Appendf(nil, form, members, ""))
	var stored bytes.Buffer
	if err := json.Indent(&stored, fmt.Appendf(nil, form, members, sum), "", "\t"); err != nil {
		t.Fatal(err)
	}
	path = filepath.Join(t.TempDir(), RecoveryFileName)
	if err := os.WriteFile(path, stored.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// TestChecksumIsThatOfTheStoredText uses files that no encoding of the struct gives.
func TestChecksumIsThatOfTheStoredText(t *testing.T) {
	file, err := ReadRecoveryFile(sealedFile(t, `"registry":"<&ü>","cadastre_recovery_file":1`))
	if err != nil || file.Registry != "<&ü>" || file.Authorities[0].Until.Year() != 2028 {
		t.Errorf("got %+v, %v", file, err)
	}
	_, err = ReadRecoveryFile(sealedFile(t, `"cluster_id":"without a format"`))
	if err == nil || !strings.Contains(err.Error(), "is not a valid recovery file") {
		t.Errorf("without a format: %v", err)
	}
}

func TestFileOfALaterReleaseIsNeitherReadNorReplaced(t *testing.T) {
	for _, members := range []string{`"cadastre_recovery_file":1,"new_member":true`, `"cadastre_recovery_file":2`} {
		path := sealedFile(t, members)
		if _, err := ReadRecoveryFile(path); !errors.Is(err, errLaterRelease) {
			t.Errorf("read with %s: %v", members, err)
		}
		older := &RecoveryFile{Format: recoveryFormat}
		if err := older.WriteCA(filepath.Dir(path)); !errors.Is(err, errLaterRelease) {
			t.Errorf("write over %s: %v", members, err)
		}
	}
}
