package fsm

import (
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/descriptorpb"
)

// LevelsWithout are levels of which the first lacks fields of messages that the log has since.
func LevelsWithout(fields map[string]string) (*Levels, error) {
	var set descriptorpb.FileDescriptorSet
	if err := proto.Unmarshal(level4, &set); err != nil {
		return nil, err
	}
	for _, file := range set.GetFile() {
		for _, message := range file.GetMessageType() {
			message.Field = slices.DeleteFunc(message.Field, func(f *descriptorpb.FieldDescriptorProto) bool {
				return f.GetName() == fields[message.GetName()]
			})
		}
	}
	first, err := proto.Marshal(&set)
	if err != nil {
		return nil, err
	}
	return readLevels(first, level5, level6, level7, level8, level9)
}
