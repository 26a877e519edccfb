package fsm

import (
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/descriptorpb"
)

// LevelsWithout are levels of which the first lacks fields of messages that the log has since.
func LevelsWithout(fields map[string]string) (*Levels, error) {
	languages, err := earlierLanguages()
	if err != nil {
		return nil, err
	}
	var set descriptorpb.FileDescriptorSet
	if err := proto.Unmarshal(languages[0], &set); err != nil {
		return nil, err
	}
	for _, file := range set.GetFile() {
		for _, message := range file.GetMessageType() {
			message.Field = slices.DeleteFunc(message.Field, func(f *descriptorpb.FieldDescriptorProto) bool {
				return f.GetName() == fields[message.GetName()]
			})
		}
	}
	languages[0], err = proto.Marshal(&set)
	if err != nil {
		return nil, err
	}
	return readLevels(languages)
}
