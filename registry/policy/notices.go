package policy

// Bounds of the notices before a name expires.
const (
	maxExpiryNotices = 10
	maxNoticeDays    = 365
)

// isNoticeList reports whether the list is sorted, the most days first, and within the bounds.
func isNoticeList(days []uint32) bool {
	for i, n := range days {
		if n < 1 || n > maxNoticeDays || (i > 0 && n >= days[i-1]) {
			return false
		}
	}
	return len(days) <= maxExpiryNotices
}
