package fsm_test

import (
	"strings"
	"testing"

	"cadastre/registry"
)

func TestIdentityNumberOfKosovo(t *testing.T) {
	const update = `reg-a contact_update {"id": "c-one", "identity": {"type": "national", "country": "XK", "number": "1234567890"}}`
	s := newOlderScenario(t, registry.LevelKosovo)
	want(s, "the older level refuses it", strings.Contains(s.run(update), "only from feature level"), true)
	s.do(`operator feature_level_raise {"level": %d}`, registry.LevelKosovo)
	s.do(update)
}
