// Go etcd 3.5.16, which does not store changes to a member in its database. The other dependencies
// have the versions of ../etcd-3.5, so that the two builds share their compiled packages.
package main

import (
	"os"

	"go.etcd.io/etcd/server/v3/etcdmain"
)

func main() {
	etcdmain.Main(os.Args)
}
