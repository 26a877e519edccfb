package registry

import "fmt"

// A feature level is what all programs of a cluster are able to do: which commands and
// fields may be in the log and which rows in the state. It is replicated, is raised by an
// operator once every member runs a program that supports the next, and never goes down.
//
//	level 4  the first release
//	level 5  the second release
//	level 6  the third release
//	level 7  the fourth release
//	level 8  the fifth release
//	level 9  the sixth release
//	level 10 the seventh release
//	level 11 the eighth release
//	level 12 the ninth release
//	level 13 not released; each of its rules gets a constant in feature_level13.go
const (
	// MinFeatureLevel is the lowest level of a cluster that this program can take part in.
	MinFeatureLevel uint32 = 4
	// MaxFeatureLevel is the highest, and that of a new cluster.
	MaxFeatureLevel uint32 = 13
	// PreviousReleaseLevel is the highest level of the previous release. A program that supports less
	// is too old to run beside this one.
	PreviousReleaseLevel uint32 = 12
	// Level8 is that of the fifth release.
	Level8 uint32 = 8
)

// CheckFeatureLevel says whether this program can take part in a cluster of the level.
func CheckFeatureLevel(level uint32) error {
	switch {
	case level > MaxFeatureLevel:
		return fmt.Errorf("the cluster is at feature level %d, this program supports %d to %d: install a newer one", level, MinFeatureLevel, MaxFeatureLevel)
	case level < MinFeatureLevel:
		return fmt.Errorf("the cluster is at feature level %d, this program supports %d to %d: raise the level with the older program first (cadastre cluster raise-level)", level, MinFeatureLevel, MaxFeatureLevel)
	default:
		return nil
	}
}
