package devcluster

import (
	"go/version"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// testedGoOfEarlyReleases is the newest Go that builds the releases up to 0.6.0, whose Makefiles name none.
const testedGoOfEarlyReleases = "go1.27.3"

// toolchainFor returns the GOTOOLCHAIN with which to build the sources of a commit, given the version of
// Go in use and the present setting. Like the Makefile, it replaces a Go that is newer than the commit
// was tested with. A setting that forbids downloads is kept.
func toolchainFor(source, inUse, setting string) (string, error) {
	makefile, err := os.ReadFile(filepath.Join(source, "Makefile"))
	if err != nil {
		return "", err
	}
	tested := testedGoOfEarlyReleases
	if found := regexp.MustCompile(`(?m)^TESTED_GO := (\S+)`).FindSubmatch(makefile); found != nil {
		tested = string(found[1])
	}
	release := regexp.MustCompile(`go1\.\d+`).FindString(inUse)
	mayDownload := setting != "local" && !strings.HasSuffix(setting, "path")
	if mayDownload && version.Compare(release, version.Lang(tested)) > 0 {
		return tested, nil
	}
	return setting, nil
}
