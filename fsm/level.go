package fsm

import (
	"embed"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// frozenLanguages has the language of the log at each released feature level: command.proto as it
// was then, as protoc writes descriptors. `make freeze-level` writes one as a step of a release.
//
//go:embed levels/*.binpb
var frozenLanguages embed.FS

// Levels tells which feature level a command needs. What is in none of the frozen
// languages needs the level of this program.
type Levels struct {
	frozen []protoreflect.MessageDescriptor // Command at registry.MinFeatureLevel and those after it
}

// NewLevels reads the languages of the levels before the present one.
func NewLevels() (*Levels, error) {
	languages, err := earlierLanguages()
	if err != nil {
		return nil, err
	}
	return readLevels(languages)
}

func earlierLanguages() ([][]byte, error) {
	var languages [][]byte
	for level := registry.MinFeatureLevel; level < registry.MaxFeatureLevel; level++ {
		language, err := frozenLanguages.ReadFile(fmt.Sprintf("levels/level%d.binpb", level))
		if err != nil {
			return nil, fmt.Errorf("feature level %d is not frozen: %w", level, err)
		}
		languages = append(languages, language)
	}
	return languages, nil
}

func readLevels(languages [][]byte) (*Levels, error) {
	levels := &Levels{}
	for i, data := range languages {
		command, err := commandDescriptor(data)
		if err != nil {
			return nil, fmt.Errorf("read the language of feature level %d: %w", registry.MinFeatureLevel+uint32(i), err)
		}
		levels.frozen = append(levels.frozen, command)
	}
	return levels, nil
}

func commandDescriptor(data []byte) (protoreflect.MessageDescriptor, error) {
	var set descriptorpb.FileDescriptorSet
	if err := proto.Unmarshal(data, &set); err != nil {
		return nil, err
	}
	files, err := protodesc.NewFiles(&set)
	if err != nil {
		return nil, err
	}
	name := (&fsmpb.Command{}).ProtoReflect().Descriptor().FullName()
	found, err := files.FindDescriptorByName(name)
	if err != nil {
		return nil, err
	}
	message, ok := found.(protoreflect.MessageDescriptor)
	if !ok {
		return nil, fmt.Errorf("%s is not a message", name)
	}
	return message, nil
}

// Required returns the lowest level at which the command may be in the log.
func (l *Levels) Required(command *fsmpb.Command) uint32 {
	since := allRules.Lookup(command).Since()
	if hasPatterns(command) {
		since = max(since, registry.LevelLabelPatterns)
	}
	for i, language := range l.frozen {
		if level := registry.MinFeatureLevel + uint32(i); level >= since && speaks(level, language, command.ProtoReflect()) {
			return level
		}
	}
	return registry.MaxFeatureLevel
}

// speaks says whether a program that knows the descriptor understands all of the message.
func speaks(level uint32, known protoreflect.MessageDescriptor, message protoreflect.Message) bool {
	if len(message.GetUnknown()) > 0 {
		return false
	}
	understood := true
	message.Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		old := known.Fields().ByNumber(field.Number())
		switch {
		case old == nil || old.Kind() != field.Kind() || old.Cardinality() != field.Cardinality():
			understood = false
		case field.Enum() != nil && !field.IsList():
			isNamed := field.Enum().Values().ByNumber(value.Enum()) != nil
			understood = !isNamed || old.Enum().Values().ByNumber(value.Enum()) != nil
		case field.Kind() == protoreflect.Int64Kind && strings.HasSuffix(string(field.Name()), "_minor"):
			understood = !registry.HasThirdDecimal(value.Int()) || level >= registry.LevelCurrencyUnits
		case field.Message() == nil:
		case field.IsList():
			for i := 0; understood && i < value.List().Len(); i++ {
				understood = speaks(level, old.Message(), value.List().Get(i).Message())
			}
		case !field.IsMap(): // there are no maps: their order would not be the same everywhere
			understood = speaks(level, old.Message(), value.Message())
		}
		return understood
	})
	return understood
}

// CheckLevel returns an error of registry.CodeFeatureLevel if a cluster of the level must
// not be asked to do the command. The command that begins a cluster and the one that raises
// the level bring their own proof.
func (l *Levels) CheckLevel(command *fsmpb.Command, level uint32) error {
	switch command.GetBody().(type) {
	case *fsmpb.Command_ClusterInit, *fsmpb.Command_FeatureLevelRaise:
		return nil
	}
	if needed := l.Required(command); needed > level {
		return core.Refuse(registry.CodeFeatureLevel, "command", core.Verb(command),
			"this needs feature level %d and the cluster is at %d: once every node runs a program that supports it, run cadastre cluster raise-level", needed, level)
	}
	return nil
}

// hasPatterns reports whether a command brings patterns. Older programs know its fields, but would
// take the patterns for labels.
func hasPatterns(c *fsmpb.Command) bool {
	return slices.ContainsFunc(c.GetTldPut().GetPolicy().GetReservedLabels(), registry.IsLabelPattern) ||
		slices.ContainsFunc(c.GetReservedLoad().GetLabels(), registry.IsLabelPattern)
}
