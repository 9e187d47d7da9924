package main

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"

	"clusterkit/clusterkittest"
	"clusterkit/internal/expect"
)

const keyCount = 100

// TestMain lets the test run its own executable as an instance of the store.
func TestMain(m *testing.M) {
	if os.Getenv("RUN_STORE") != "" {
		main()
		return
	}
	os.Exit(m.Run())
}

// startInstance returns a function that kills it.
func startInstance(t *testing.T, node *clusterkittest.Node) func() {
	instance := exec.Command(os.Args[0], node.ServiceAddress)
	instance.Env, instance.Stderr = []string{"RUN_STORE=1", "CLUSTERKIT_ADDRESS=" + node.Address}, os.Stderr
	expect.NoError(t, instance.Start())
	kill := func() {
		_ = instance.Process.Kill() // It fails only if the process has ended.
		_ = instance.Wait()         // Its error names the signal.
	}
	t.Cleanup(kill)
	return kill
}

// send retries like a client, and returns the first final response as "200 text".
func send(t *testing.T, node *clusterkittest.Node, method string, key int, value string) (result string) {
	expect.Eventually(t, "the key has a primary", func() bool {
		target := fmt.Sprintf("http://%s/kv/user:%d", node.ServiceAddress, key)
		response, err := http.DefaultClient.Do(expect.Must(http.NewRequest(method, target, strings.NewReader(value))))
		if err != nil {
			return false
		}
		defer response.Body.Close()
		result = fmt.Sprint(response.StatusCode, " ", string(expect.Must(io.ReadAll(response.Body))))
		return response.StatusCode != http.StatusServiceUnavailable
	})
	return result
}

func TestKeepsAllKeysWhileEveryMachineIsReplaced(t *testing.T) {
	cluster := clusterkittest.Start(t, 3, "cluster.partition_count=16")
	first, kills := cluster.Nodes[:3], []func(){}
	for _, node := range first {
		kills = append(kills, startInstance(t, node))
	}
	for key := 0; key < keyCount; key++ {
		expect.Equal(t, send(t, first[key%3], http.MethodPut, key, fmt.Sprint("value ", key)), "200 ")
	}
	for i, old := range first {
		added := cluster.Add()
		startInstance(t, added)
		cluster.CLI("drain", old.ID, "--wait")
		kills[i]()
		cluster.CLI("remove", old.ID)
		for key := 0; key < keyCount; key++ {
			expect.Equal(t, send(t, added, http.MethodGet, key, ""), fmt.Sprint("200 value ", key))
		}
	}
}
