package plans

// HostsInWarning shortens a list of hosts to the number that a warning names, and appends "and
// others" if it has left some out.
func HostsInWarning(hosts []string) []string {
	if len(hosts) <= maxNamesInWarning {
		return hosts
	}
	return append(hosts[:maxNamesInWarning:maxNamesInWarning], "and others")
}
