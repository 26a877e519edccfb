package guard

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"

	"cadastre/internal/devcluster"
)

// lastRelease finds the first row that has a commit in the changelog's table of releases.
func lastRelease(changelog string) (version, commit string, err error) {
	content, err := os.ReadFile(changelog)
	if err != nil {
		return "", "", err
	}
	row := regexp.MustCompile("(?m)^\\| ([0-9.]+) \\| `([0-9a-f]+)` \\|").FindSubmatch(content)
	if row == nil {
		return "", "", errors.New(changelog + " has no row with a release and its commit")
	}
	return string(row[1]), string(row[2]), nil
}

// buildLastRelease compiles the last release into the directory, and returns the program's path.
func buildLastRelease(ctx context.Context, dir string) (string, error) {
	version, commit, err := lastRelease("CHANGELOG.md")
	if err != nil {
		return "", err
	}
	fmt.Printf("building release %s from commit %s\n", version, commit)
	return devcluster.BuildCommit(ctx, dir, commit)
}
