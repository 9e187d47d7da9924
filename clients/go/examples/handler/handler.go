// Package handler has the partition handler of docs/develop/from-go.md, to copy into your program.
package handler

import (
	"fmt"
	"time"

	"clusterkit"
)

// CopyPartition merges the partition from every source, and retries until one has responded.
func CopyPartition(me string, event *clusterkit.PartitionChangeEvent, mergeFrom func(*clusterkit.Node) error) {
	if event.CopyToNode.ID != me {
		return
	}
	for deadline := time.Now().Add(30 * time.Second); ; time.Sleep(time.Second) {
		var failure error
		copied := false
		for _, source := range event.CopyFromNodes {
			if source.ID == me {
				continue
			}
			if err := mergeFrom(source); err != nil {
				failure = err
			} else {
				copied = true
			}
		}
		if copied || failure == nil {
			return
		}
		if time.Now().After(deadline) {
			panic(fmt.Errorf("%s was not copied: %w", event.PartitionID, failure))
		}
	}
}
