package admin

import (
	"testing"

	"cadastre/test/clustertest"
)

func TestMain(m *testing.M) { clustertest.Main(m) }
