// This file is added to the package robustness of a copy of etcd's test module. The suite draws a fault
// at random; TestFault runs the one that the environment names, with the suite's traffic and checks.
package robustness

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/zap/zaptest"

	"go.etcd.io/etcd/tests/v3/framework/e2e"
	"go.etcd.io/etcd/tests/v3/robustness/failpoint"
	"go.etcd.io/etcd/tests/v3/robustness/scenarios"
	"go.etcd.io/etcd/tests/v3/robustness/traffic"
)

func TestFaultNames(t *testing.T) {
	for _, name := range slices.Sorted(maps.Keys(failpoint.Listed())) {
		fmt.Println("fault", name)
	}
}

func TestFault(t *testing.T) {
	testRunner.BeforeTest(t)
	name := os.Getenv("FAULT")
	drawn := scenarios.Exploratory(t)
	at := slices.IndexFunc(drawn, func(s scenarios.TestScenario) bool { return s.Name == os.Getenv("SCENARIO") })
	require.NotEqual(t, -1, at, "the suite has no scenario %s", os.Getenv("SCENARIO"))
	scenario := drawn[at]
	scenario.Failpoint = failpoint.Listed()[name]
	makeAvailable(&scenario, name)
	if os.Getenv("BUSY_MACHINE") != "" {
		// A request that times out has an unknown outcome, and many of those stall the linearizability check.
		traffic.RequestTimeout = 5 * time.Second
		scenario.Profile.KeyValue.MinimalQPS = 1
	}

	config := &scenario.Cluster
	config.GoFailEnabled = os.Getenv("OTHER_MEMBER") == ""
	config.Logger = zaptest.NewLogger(t)
	cluster, err := e2e.NewEtcdProcessCluster(t.Context(), t, e2e.WithConfig(config))
	require.NoError(t, err)
	defer forcestopCluster(cluster)
	require.NoError(t, failpoint.Validate(cluster, scenario.Failpoint, scenario.Profile))
	testRobustness(t.Context(), t, config.Logger, scenario, cluster)
}

// makeAvailable replaces the drawn settings that would rule the fault out.
func makeAvailable(scenario *scenarios.TestScenario, fault string) {
	config := &scenario.Cluster
	server := &config.ServerConfig
	config.Version, config.InitialLeaderIndex, config.GoFailEnabled = e2e.CurrentVersion, -1, true
	switch {
	case strings.HasSuffix(fault, "afterDowntime"):
		server.SnapshotCount, server.SnapshotCatchUpEntries = 10, 10
		config.PeerProxy = false // The proxy stops for good after 16 failed connections.
	case strings.Contains(fault, "Snap"), strings.Contains(fault, "WALRelease"):
		server.SnapshotCount, server.SnapshotCatchUpEntries = 50, 100
	case strings.Contains(fault, "ConfChange"):
		server.SnapshotCount = 100_000 // The restart must replay the entries that added the members.
	case strings.Contains(fault, "Downgrade"):
		server.SnapshotCatchUpEntries = 5000
	case strings.HasPrefix(fault, "compact"):
		server.CompactionBatchLimit, scenario.Profile.Compaction = 10, nil
		config.PeerProxy = false // The suite does not compact behind the proxy.
	}
}
