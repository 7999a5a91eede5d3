// Go etcd 3.6.14, which reads an explicitly empty range_end in a log entry as "from this key on". Its
// dependencies have the versions of ../etcd-tests/last-release, so that the two builds share their compiled packages.
package main

import (
	"os"

	"go.etcd.io/etcd/server/v3/etcdmain"
)

func main() {
	etcdmain.Main(os.Args)
}
