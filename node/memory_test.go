package node

import (
	"strings"
	"testing"
	"testing/fstest"
)

func TestMachineMemory(t *testing.T) {
	const meminfo = "MemTotal:       16777216 kB\nMemFree:  1 kB\n"
	for name, test := range map[string]struct {
		files  map[string]string
		wantGB int64
	}{
		"nothing is known": {nil, 8},
		"no limit":         {map[string]string{"proc/meminfo": meminfo, "proc/self/cgroup": "0::/a\n", "sys/fs/cgroup/a/memory.max": "max\n"}, 16},
		"a container":      {map[string]string{"proc/meminfo": meminfo, "proc/self/cgroup": "0::/\n", "sys/fs/cgroup/memory.max": "2147483648\n"}, 2},
		"a slice above the service": {map[string]string{
			"proc/meminfo": meminfo, "proc/self/cgroup": "0::/a.slice/b.service\n",
			"sys/fs/cgroup/a.slice/memory.max": "3221225472\n", "sys/fs/cgroup/a.slice/b.service/memory.max": "4294967296\n",
		}, 3},
		"version 1": {map[string]string{
			"proc/meminfo": meminfo, "proc/self/cgroup": "5:cpu,cpuacct:/x\n4:memory:/docker/x\n", "sys/fs/cgroup/memory/memory.limit_in_bytes": "1073741824\n",
		}, 1},
	} {
		root := fstest.MapFS{}
		for file, text := range test.files {
			root[file] = &fstest.MapFile{Data: []byte(text)}
		}
		if got := machineMemory(root); got != test.wantGB<<30 {
			t.Errorf("%s: %d MB, want %d GB", name, got>>20, test.wantGB)
		}
	}
}

func TestMemorySetting(t *testing.T) {
	if err := (&Config{MemoryMB: 100}).validateMemory(); err == nil || !strings.Contains(err.Error(), "at least 512") {
		t.Errorf("100 MB: %v", err)
	}
	for _, mb := range []uint32{minMemoryMB, 4096, 1 << 18} {
		if heap := (&Config{MemoryMB: mb}).HeapBytes() >> 20; heap < int64(mb)/2 || heap >= int64(mb) {
			t.Errorf("of %d MB, the heap gets %d", mb, heap)
		}
	}
}
