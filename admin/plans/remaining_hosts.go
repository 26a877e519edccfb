package plans

// HostsInWarning returns the first hosts of a list, as many as a warning names, and says if there are more.
func HostsInWarning(hosts []string) []string {
	if len(hosts) <= maxNamesInWarning {
		return hosts
	}
	return append(hosts[:maxNamesInWarning:maxNamesInWarning], "and others")
}
