package node

import (
	"testing"

	"cadastre/store"
)

func TestMarkOfAPublication(t *testing.T) {
	markOf := func(build string, serial uint32, published ...uint32) string {
		t.Helper()
		st, err := store.Open(t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		defer st.Close()
		publish(t, st, published...)
		mark, err := (&zoneSource{store: st}).mark(build, "example", serial)
		if err != nil {
			t.Fatal(err)
		}
		return mark
	}
	want := markOf("build", 6, 5, 6)
	if later := markOf("build", 6, 5, 6, 7, 1000); want == "" || later != want {
		t.Errorf("%q became %q when the zone went on", want, later)
	}
	for what, mark := range map[string]string{
		"another build":   markOf("other", 6, 5, 6),
		"another serial":  markOf("build", 5, 5, 6),
		"another history": markOf("build", 6, 4, 5, 6),
	} {
		if mark == "" || mark == want {
			t.Errorf("%s has the mark %q", what, mark)
		}
	}
	for what, mark := range map[string]string{
		"a state that is behind": markOf("build", 6, 5),
		"a state that jumped":    markOf("build", 6, 5, 1000),
		"a state without zone":   markOf("build", 6),
	} {
		if mark != "" {
			t.Errorf("%s has the mark %q", what, mark)
		}
	}
}
