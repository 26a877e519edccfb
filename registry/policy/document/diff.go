package document

import (
	"slices"
	"strings"
)

// maxComparedPairs limits the pairs of lines that are compared with each other, each of which takes
// four bytes. Texts with more pairs are first split at the lines that occur exactly once on both
// sides.
const maxComparedPairs = 1 << 20

// DiffLines lists the lines that differ, "-" for those only in old and "+" for those only
// in current, in order; comments and repeated lines are left alone.
func DiffLines(old, current string) []string {
	a := strings.Split(strings.TrimRight(old, "\n"), "\n")
	b := strings.Split(strings.TrimRight(current, "\n"), "\n")
	if old == "" {
		a = nil
	}
	return appendDiff(nil, a, b)
}

func appendDiff(out, a, b []string) []string {
	for len(a) > 0 && len(b) > 0 && a[0] == b[0] {
		a = a[1:]
		b = b[1:]
	}
	for len(a) > 0 && len(b) > 0 && a[len(a)-1] == b[len(b)-1] {
		a = a[:len(a)-1]
		b = b[:len(b)-1]
	}
	if len(a)*len(b) <= maxComparedPairs {
		return appendPairs(out, a, b)
	}
	anchors := commonOnce(a, b)
	if len(anchors) == 0 { // no common line shows which parts belong together
		return appendMarked(appendMarked(out, "- ", a), "+ ", b)
	}
	i := 0
	j := 0
	for _, at := range anchors {
		out = appendDiff(out, a[i:at[0]], b[j:at[1]])
		i = at[0] + 1
		j = at[1] + 1
	}
	return appendDiff(out, a[i:], b[j:])
}

func appendMarked(out []string, mark string, lines []string) []string {
	for _, line := range lines {
		out = append(out, mark+line)
	}
	return out
}

// appendPairs appends the differences between a and b to out. It compares every line with every
// other, and treats the longest common subsequence as unchanged.
func appendPairs(out, a, b []string) []string {
	width := len(b) + 1
	length := make([]int32, (len(a)+1)*width)
	for i := len(a) - 1; i >= 0; i-- {
		for j := len(b) - 1; j >= 0; j-- {
			if a[i] == b[j] {
				length[i*width+j] = length[(i+1)*width+j+1] + 1
			} else {
				length[i*width+j] = max(length[(i+1)*width+j], length[i*width+j+1])
			}
		}
	}
	i := 0
	j := 0
	for i < len(a) || j < len(b) {
		switch {
		case i < len(a) && j < len(b) && a[i] == b[j]:
			i = i + 1
			j = j + 1
		case j >= len(b) || (i < len(a) && length[(i+1)*width+j] >= length[i*width+j+1]):
			out = append(out, "- "+a[i])
			i = i + 1
		default:
			out = append(out, "+ "+b[j])
			j = j + 1
		}
	}
	return out
}

// commonOnce returns the indexes in a and in b of lines that occur exactly once in each. Of these
// lines it returns the largest set that has the same order in both.
func commonOnce(a, b []string) [][2]int {
	inA := uniqueLineIndexes(a)
	inB := uniqueLineIndexes(b)
	var pairs [][2]int
	for i, line := range a {
		if j, found := inB[line]; found && j >= 0 && inA[line] >= 0 {
			pairs = append(pairs, [2]int{i, j})
		}
	}
	// Find the longest increasing subsequence of the indexes in b. ends[n] is the pair that ends
	// the best subsequence of length n+1.
	before := make([]int, len(pairs))
	var ends []int
	for k, pair := range pairs {
		at, _ := slices.BinarySearchFunc(ends, pair[1], func(end, place int) int { return pairs[end][1] - place })
		before[k] = -1
		if at > 0 {
			before[k] = ends[at-1]
		}
		if at == len(ends) {
			ends = append(ends, k)
		} else {
			ends[at] = k
		}
	}
	var rising [][2]int
	if len(ends) > 0 {
		for k := ends[len(ends)-1]; k >= 0; k = before[k] {
			rising = append(rising, pairs[k])
		}
	}
	slices.Reverse(rising)
	return rising
}

// uniqueLineIndexes maps each line to its index, or to -1 if the line occurs several times.
func uniqueLineIndexes(lines []string) map[string]int {
	places := make(map[string]int, len(lines))
	for i, line := range lines {
		if _, again := places[line]; again {
			i = -1
		}
		places[line] = i
	}
	return places
}
