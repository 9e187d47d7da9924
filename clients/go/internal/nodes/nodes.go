//go:build linux

// Package nodes runs real daemons for the tests of this module.
package nodes

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"clusterkit/internal/expect"
)

// A run has 30 ports. Clusters of parallel tests each take a slot of them, which is enough for four nodes.
const slots, portsOfASlot = 6, 5

var freeSlots = func() chan int {
	free := make(chan int, slots)
	for slot := 0; slot < slots; slot++ {
		free <- slot
	}
	return free
}()

// A Cluster is the daemons of one test, numbered from 1. They end with the test.
type Cluster struct {
	t         *testing.T
	folder    string
	daemon    string
	ports     int
	settings  []string
	processes map[int]*exec.Cmd
}

// Start returns when count nodes vote. Settings are KEY=VALUE for all nodes.
func Start(t *testing.T, count int, settings ...string) *Cluster {
	ports := needNodes(t)
	slot := <-freeSlots
	t.Cleanup(func() { freeSlots <- slot })
	ports += slot * portsOfASlot
	c := &Cluster{t, t.TempDir(), os.Getenv("NODES_DAEMON"), ports, settings, map[int]*exec.Cmd{}}
	t.Cleanup(c.end)
	for number := 1; number <= count; number++ {
		c.Start(number)
	}
	expect.Eventually(t, "all nodes vote", func() bool {
		var status struct{ Voters []string }
		return c.Get(1, "/v1/status", &status) && len(status.Voters) == count
	})
	return c
}

// needNodes skips the test unless tests/clients/go/run has said where the daemon is, and which ports are free.
func needNodes(t *testing.T) (ports int) {
	ports, err := strconv.Atoi(os.Getenv("NODES_PORTS"))
	if err != nil {
		t.Skip("needs real nodes: run it with tests/clients/go/run")
	}
	return ports
}

// ID returns the id of a node.
func ID(number int) string { return fmt.Sprint("node-", number) }

// Address returns that of a node's HTTP API.
func (c *Cluster) Address(number int) string { return fmt.Sprint("127.0.0.1:", c.ports+number) }

// Addresses returns the addresses of these nodes.
func (c *Cluster) Addresses(numbers ...int) (all []string) {
	for _, number := range numbers {
		all = append(all, c.Address(number))
	}
	return all
}

// ServiceAddress is what the node names as its service "kv".
func (c *Cluster) ServiceAddress(number int) string { return c.Address(2000 + number) }

// Start starts a new node, or one that was killed, and waits until it is ready.
func (c *Cluster) Start(number int) {
	settings := append([]string{
		"node.id=" + ID(number), "node.data_dir=" + c.Path(ID(number)),
		"http.listen=" + c.Address(number), "service.kv.address=" + c.ServiceAddress(number),
		"health.threshold=7", // 3.5 s: a busy machine is no dead node
	}, c.settings...)
	for other := range c.processes {
		settings = append(settings, "cluster.seeds="+c.Address(other))
		break
	}
	command := exec.Command(c.daemon)
	for _, setting := range settings {
		command.Args = append(command.Args, "--set", setting)
	}
	log, err := os.OpenFile(filepath.Join(c.folder, ID(number)+".log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	expect.NoError(c.t, err)
	defer log.Close()
	command.Stderr, command.SysProcAttr = log, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	expect.NoError(c.t, command.Start())
	c.processes[number] = command
	expect.Eventually(c.t, ID(number)+" is ready", func() bool { return c.Get(number, "/ready", new(any)) })
}

// Path returns that of a file in the test's folder. The data folder of a node has its id as the name.
func (c *Cluster) Path(name string) string { return filepath.Join(c.folder, name) }

// Command runs the command clusterkit, which must succeed, and returns its output.
func Command(t *testing.T, arguments ...string) string {
	t.Helper()
	needNodes(t)
	var stderr strings.Builder
	command := exec.Command(filepath.Join(filepath.Dir(os.Getenv("NODES_DAEMON")), "clusterkit"), arguments...)
	command.Env, command.Stderr = []string{"HOME=" + t.TempDir()}, &stderr // without a login of the user
	output, err := command.Output()
	if err != nil {
		t.Fatalf("%v: %v: %s", command, err, &stderr)
	}
	return string(output)
}

// Kill ends a node at once.
func (c *Cluster) Kill(number int) {
	c.Signal(number, syscall.SIGKILL)
	_ = c.processes[number].Wait() // its error names the signal
	delete(c.processes, number)
}

// Signal sends a signal to a node.
func (c *Cluster) Signal(number int, signal syscall.Signal) {
	expect.NoError(c.t, c.processes[number].Process.Signal(signal))
}

// Leader returns the number of the leader, as this node knows it.
func (c *Cluster) Leader(asked int) (number int) {
	expect.Eventually(c.t, "there is a leader", func() bool {
		var status struct{ Leader struct{ ID string } }
		c.Get(asked, "/v1/status", &status)
		_, err := fmt.Sscanf(status.Leader.ID, "node-%d", &number)
		return err == nil
	})
	return number
}

// Get reports whether a node has responded with 200 and JSON.
func (c *Cluster) Get(number int, target string, into any) bool {
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: expect.Timeout}
	response, err := client.Get("http://" + c.Address(number) + target)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	return response.StatusCode == http.StatusOK && json.NewDecoder(response.Body).Decode(into) == nil
}

func (c *Cluster) end() {
	for number := range c.processes {
		c.Kill(number)
	}
	logs, _ := filepath.Glob(filepath.Join(c.folder, "*.log")) // the pattern is valid
	for _, name := range logs {
		if text, err := os.ReadFile(name); err == nil && c.t.Failed() {
			if len(text) > 2000 {
				text = text[len(text)-2000:]
			}
			c.t.Logf("the end of %s:\n%s", filepath.Base(name), text)
		}
	}
}
