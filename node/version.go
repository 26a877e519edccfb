package node

import "runtime/debug"

// Version is the release number. It ends in -dev between releases. The packages take their version
// from this line, and CHANGELOG.md has a section of this name.
const Version = "0.10.0-dev"

// commitDigits is how much of a commit's hash is shown.
const commitDigits = 12

// BuildVersion returns the release number, followed by the commit if it is known.
func BuildVersion() string {
	if commit := BuildCommit(); commit != "" {
		return Version + " (" + commit + ")"
	}
	return Version
}

// BuildCommit returns the commit that this binary was built from, or "" for a build without Git.
func BuildCommit() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return ""
	}
	commit := ""
	modified := ""
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision" && len(s.Value) >= commitDigits:
			commit = s.Value[:commitDigits]
		case s.Key == "vcs.modified" && s.Value == "true":
			modified = "+modified"
		}
	}
	if commit == "" {
		return ""
	}
	return commit + modified
}
