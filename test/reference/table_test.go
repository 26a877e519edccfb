package reference

import (
	"strings"
	"testing"
)

func TestTables(t *testing.T) {
	type limit struct {
		Burst int `toml:"burst" zero:"100" max:"500" doc:"A client may exceed per_second by this much."`
	}
	got, err := Tables(struct {
		Limit  limit  `toml:"limit" reload:"yes" doc:"These settings limit clients."`
		Listen string `toml:"listen" is:"address" doc:"The node listens here."`
	}{Listen: ":43"})
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"| `listen` | The node listens here. | host:port | `\":43\"` |\n\n## `[limit]`\n\nThese settings limit clients.\n",
		"| `burst` | A client may exceed `per_second` by this much. | integer: 0 to 500 | `100` |\n\nA reload applies `burst`.\n",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing:\n%s", want, got)
		}
	}
}

func TestSettingWithoutSentence(t *testing.T) {
	_, err := Tables(struct {
		Missing  int `toml:"missing"`
		Fragment int `toml:"fragment" doc:"follow a create; a deletion in them gives the money back"`
		Short    int `toml:"short" doc:"A year."`
	}{})
	for _, key := range []string{"missing", "fragment", "short"} {
		if err == nil || !strings.Contains(err.Error(), "the doc tag of "+key) {
			t.Errorf("%s is not reported: %v", key, err)
		}
	}
}
