// Package handler has the partition handler of docs/develop/from-go.md, to copy into your program.
package handler

import (
	"fmt"
	"time"

	"clusterkit"
)

// CopyPartition merges the partition from every source. The first source is the most likely to have all data, so it
// gets 3 attempts, or 30 if no other one responds.
func CopyPartition(me string, event *clusterkit.PartitionChangeEvent, mergeFrom func(*clusterkit.Node) error) {
	sources := event.CopyFromNodes
	if event.CopyToNode.ID != me || len(sources) == 0 || sources[0].ID == me {
		return
	}
	for attempt := 1; ; attempt++ {
		err := mergeFrom(sources[0])
		hasOther := false
		for _, source := range sources[1:] {
			hasOther = mergeFrom(source) == nil || hasOther
		}
		if err == nil || hasOther && attempt >= 3 {
			return
		}
		if attempt == 30 {
			panic(fmt.Errorf("%s was not copied: %w", event.PartitionID, err))
		}
		time.Sleep(time.Second)
	}
}
