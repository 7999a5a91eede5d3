// This file is added to the package robustness/failpoint of a copy of etcd's test module, whose list
// of faults is private.
package failpoint

import (
	"context"
	"fmt"
	"testing"
	"time"

	"go.uber.org/zap"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/tests/v3/framework/e2e"
	"go.etcd.io/etcd/tests/v3/robustness/identity"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/etcd/tests/v3/robustness/traffic"
)

// Listed returns the suite's faults by name, and a second variant of each that needs a received snapshot.
func Listed() map[string]Failpoint {
	listed := map[string]Failpoint{}
	for _, fault := range allFailpoints {
		name := fault.Name()
		if fault == BlackholeUntilSnapshot { // Its own name is that of the short black hole.
			name = "blackholeUntilSnapshot"
		}
		listed[name] = fault
		if point, ok := fault.(goPanicFailpoint); ok && point.trigger == (triggerBlackhole{waitTillSnapshot: true}) {
			listed[name+"-afterDowntime"] = afterDowntime{point}
		}
	}
	return listed
}

// The suite's black hole leaves the connections that a follower dials intact, so the follower may never
// fall behind. This variant keeps it down until it needs a snapshot, and starts it with the failpoint set.
type afterDowntime struct{ goPanicFailpoint }

func (f afterDowntime) Available(config e2e.EtcdProcessClusterConfig, member e2e.EtcdProcess, _ traffic.Profile) bool {
	return config.ClusterSize > 1 && member.Failpoints().Available(f.failpoint)
}

func (f afterDowntime) Inject(ctx context.Context, t *testing.T, _ *zap.Logger, cluster *e2e.EtcdProcessCluster, _ time.Time, _ identity.Provider) ([]report.ClientReport, error) {
	leader := cluster.WaitLeader(t)
	follower := cluster.Procs[(leader+1)%len(cluster.Procs)]
	follower.Kill()
	if err := waitForExit(ctx, follower); err != nil {
		return nil, err
	}
	if err := waitForEntries(ctx, cluster.Procs[leader], 3*entriesToGuaranteeSnapshot(*cluster.Cfg)); err != nil {
		return nil, err
	}
	follower.Failpoints().SetupEnv(f.failpoint, "panic")
	follower.Start(ctx) // This fails if the failpoint is reached before the member is ready.
	if err := waitForExit(ctx, follower); err != nil {
		return nil, fmt.Errorf("failpoint %s was not reached: %w", f.failpoint, err)
	}
	follower.Failpoints().SetupEnv(f.failpoint, "off")
	return nil, follower.Start(ctx)
}

func waitForExit(ctx context.Context, member e2e.EtcdProcess) error {
	for member.IsRunning() && ctx.Err() == nil {
		time.Sleep(20 * time.Millisecond)
	}
	return ctx.Err()
}

func waitForEntries(ctx context.Context, member e2e.EtcdProcess, count uint64) error {
	client, err := clientv3.New(clientv3.Config{Endpoints: member.EndpointsGRPC(), Logger: zap.NewNop()})
	if err != nil {
		return err
	}
	defer client.Close()
	for first := uint64(0); ; time.Sleep(100 * time.Millisecond) {
		status, err := client.Status(ctx, client.Endpoints()[0])
		if err != nil {
			return err
		}
		if first == 0 {
			first = status.RaftIndex
		} else if status.RaftIndex > first+count {
			return nil
		}
	}
}
