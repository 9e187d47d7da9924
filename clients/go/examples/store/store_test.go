//go:build linux

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"clusterkit"
	"clusterkit/internal/expect"
	"clusterkit/internal/nodes"
)

const keyCount = 100

func keyOf(number int) string { return fmt.Sprint("user:", number) }

// call returns "200 text", or the error.
func call(method, address, target, body string) string {
	request := expect.Must(http.NewRequest(method, "http://"+address+target, strings.NewReader(body)))
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err.Error()
	}
	defer response.Body.Close()
	text, _ := io.ReadAll(response.Body) // a text that is cut short is wrong, too
	return fmt.Sprint(response.StatusCode, " ", string(text))
}

// startStore returns what stops it.
func startStore(t *testing.T, cluster *nodes.Cluster, number int) func() {
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- serve(ctx, cluster.Address(number)); close(ended) }()
	stop := func() { cancel(); expect.NoError(t, expect.Receive(t, ended)) }
	t.Cleanup(stop)
	expect.Eventually(t, "the store listens", func() bool {
		return strings.HasPrefix(call("GET", cluster.ServiceAddress(number), "/", ""), "404")
	})
	return stop
}

// awaitCopies reads all keys at a store until the copies lie on exactly these nodes, and each owner has its keys.
func awaitCopies(t *testing.T, cluster *nodes.Cluster, reader int, holders ...int) {
	t.Helper()
	client := expect.Must(clusterkit.NewClient(clusterkit.Config{Addresses: cluster.Addresses(reader)}))
	defer client.Close()
	expect.Eventually(t, "all owners have their keys", func() bool {
		var rebalance struct{ State string }
		complete := cluster.Get(reader, "/v1/rebalance", &rebalance) && rebalance.State == "idle"
		owning := map[string]bool{}
		for number := 0; number < keyCount; number++ {
			key := keyOf(number)
			expect.Equal(t, call("GET", cluster.ServiceAddress(reader), "/kv/"+key, ""), "200 value of "+key)
			owners := expect.Must(client.Owners(context.Background(), key))
			target := "/entries?" + url.Values{"partition": {owners.Partition.ID}, "key": {key}}.Encode()
			complete = complete && len(owners.Replicas) == 1
			for _, owner := range append(owners.Replicas, *owners.Primary) {
				var found entries
				text := strings.TrimPrefix(call("POST", owner.Services[service], target, "{}"), "200 ")
				complete = complete && json.Unmarshal([]byte(text), &found) == nil && len(found) == 1
				owning[owner.ID] = true
			}
		}
		for _, number := range holders {
			complete = complete && owning[nodes.ID(number)]
		}
		return complete && len(owning) == len(holders)
	})
}

func TestKeysStayReadableWhileNodesJoinAndStop(t *testing.T) {
	cluster := nodes.Start(t, 3, "cluster.partition_count=16", "cluster.replication_factor=2", "rebalance.grace=1s")
	stop := map[int]func(){}
	for number := 1; number <= 3; number++ {
		stop[number] = startStore(t, cluster, number)
	}
	for number := 0; number < keyCount; number++ {
		key := keyOf(number)
		expect.Eventually(t, key+" is written", func() bool { // The stores are still taking up their partitions.
			return call("PUT", cluster.ServiceAddress(1+number%3), "/kv/"+key, "value of "+key) == "200 "
		})
	}
	awaitCopies(t, cluster, 2, 1, 2, 3)

	t.Log("a node joins")
	cluster.Start(4)
	startStore(t, cluster, 4)
	awaitCopies(t, cluster, 4, 1, 2, 3, 4)

	t.Log("a node stops with its store")
	stop[1]()
	cluster.Kill(1)
	awaitCopies(t, cluster, 2, 2, 3, 4)

	t.Log("a store restarts without its data, beside a node that goes on")
	stop[3]()
	startStore(t, cluster, 3)
	awaitCopies(t, cluster, 3, 2, 3, 4)
}
