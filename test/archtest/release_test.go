package archtest_test

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/types/descriptorpb"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

func TestReleaseFreezesItsLevel(t *testing.T) {
	text, err := os.ReadFile(repository + "/node/version.go")
	if err != nil {
		t.Fatal(err)
	}
	version := regexp.MustCompile(`(?m)^const Version = "(.+)"$`).FindSubmatch(text)
	if version == nil {
		t.Fatal("node/version.go has no version")
	}
	if err := checkFrozen(os.DirFS(repository), string(version[1]), registry.MaxFeatureLevel); err != nil {
		t.Error(err)
	}
}

func TestUnfrozenReleaseIsNoticed(t *testing.T) {
	present, err := proto.Marshal(presentLanguage())
	if err != nil {
		t.Fatal(err)
	}
	older, err := os.ReadFile(repository + "/fsm/levels/level9.binpb")
	if err != nil {
		t.Fatal(err)
	}
	files := fstest.MapFS{
		"fsm/levels/level1.binpb": {Data: present},
		"fsm/levels/level2.binpb": {Data: older},
	}
	for _, test := range []struct {
		version string
		level   uint32
		want    string
	}{
		{"1.0.0", 1, ""},
		{"1.0.0", 2, "differs"},
		{"1.0.0", 3, "make freeze-level LEVEL=3"},
		{"1.1.0-dev", 2, "differs"},
		{"1.1.0-dev", 3, ""},
	} {
		err := checkFrozen(files, test.version, test.level)
		if (err == nil) != (test.want == "") || !strings.Contains(fmt.Sprint(err), test.want) {
			t.Errorf("%s at level %d: got %v, want %q", test.version, test.level, err, test.want)
		}
	}
}

// checkFrozen requires that a release has frozen its level, and that a frozen level does not change.
func checkFrozen(files fs.FS, version string, level uint32) error {
	name := fmt.Sprintf("fsm/levels/level%d.binpb", level)
	data, err := fs.ReadFile(files, name)
	if errors.Is(err, fs.ErrNotExist) && strings.HasSuffix(version, "-dev") {
		return nil
	}
	if err != nil {
		return fmt.Errorf("release %s needs make freeze-level LEVEL=%d: %w", version, level, err)
	}
	var frozen descriptorpb.FileDescriptorSet
	if err := proto.Unmarshal(data, &frozen); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	if !proto.Equal(&frozen, presentLanguage()) {
		return fmt.Errorf("command.proto differs from %s: if that level is released, begin the next one, and otherwise freeze it again", name)
	}
	return nil
}

func presentLanguage() *descriptorpb.FileDescriptorSet {
	file := protodesc.ToFileDescriptorProto(fsmpb.File_fsm_fsmpb_command_proto)
	return &descriptorpb.FileDescriptorSet{File: []*descriptorpb.FileDescriptorProto{file}}
}
