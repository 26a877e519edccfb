package plans

// HostsInWarning returns the first hosts of a list, as many as a warning names, followed by a mark if there are more.
func HostsInWarning(hosts []string) []string {
	if len(hosts) <= maxNamesInWarning {
		return hosts
	}
	return append(hosts[:maxNamesInWarning:maxNamesInWarning], "and others")
}
