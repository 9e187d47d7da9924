// Package handler has the partition handler of docs/develop/from-go.md, to copy into your program.
package handler

import (
	"fmt"

	"clusterkit"
)

// CopyPartition merges the partition from every source. After a panic, the cluster orders the copy again.
func CopyPartition(me string, event *clusterkit.PartitionChangeEvent, mergeFrom func(*clusterkit.Node) error) {
	for _, source := range event.CopyFromNodes {
		if event.CopyToNode.ID != me || source.ID == me {
			continue
		}
		if err := mergeFrom(source); err != nil {
			panic(fmt.Errorf("cannot copy from %s: %w", source.ID, err))
		}
	}
}
