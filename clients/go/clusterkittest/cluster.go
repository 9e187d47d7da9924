//go:build unix

// Package clusterkittest starts a cluster of real nodes for a test:
//
//	cluster := clusterkittest.Start(t, 3, "cluster.partition_count=16")
//	client, err := clusterkit.NewClient(cluster.Nodes[0].Config())
//	…
//	cluster.Nodes[0].Kill()
//	cluster.Add()
//	cluster.WaitAtRest()
//
// It needs Linux, with clusterkitd and clusterkit on PATH. Each cluster has its own ports and directory, so
// tests can run in parallel. The nodes and their data are removed when the test ends, even if its process is
// killed. A failed test shows the end of each node's log.
//
// A method that fails, or has waited for two minutes, ends the test. Like [testing.T.Fatal], the methods must
// therefore be called from the test's goroutine.
package clusterkittest

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"
)

const pollInterval = 20 * time.Millisecond

// A Cluster is the nodes of one test.
type Cluster struct {
	// Nodes has node-1, node-2 and so on, including those that are stopped.
	Nodes []*Node

	t        testing.TB
	sandbox  *sandbox
	settings map[string]string
	timeout  time.Duration
}

// Start starts a cluster, and returns when it is at rest. With three nodes or more, it then survives the loss
// of one node. Unless rebalance.handoff is immediate, moves wait for your program, so Start waits only until the
// nodes vote.
//
// The settings are configuration keys for all nodes, as KEY=VALUE. They replace these defaults:
//
//	health.threshold=7       a node is down after 3.5 s, so that a busy machine causes no failover
//	rebalance.grace=1s       its copies are replaced one second later
//	rebalance.even_after=1s  a node that returns gets its primaries back soon
//
// Each node declares the service "kv" at its ServiceAddress. The setting service.kv.name=NAME renames it.
func Start(t testing.TB, size int, settings ...string) *Cluster {
	t.Helper()
	c := &Cluster{t: t, timeout: 2 * time.Minute, settings: map[string]string{
		"health.threshold": "7", "rebalance.grace": "1s", "rebalance.even_after": "1s",
	}}
	if size < 1 {
		t.Fatal("clusterkittest: a cluster needs at least one node")
	}
	for _, setting := range settings {
		key, value, found := strings.Cut(setting, "=")
		if !found {
			t.Fatalf("clusterkittest: the setting %q is not KEY=VALUE", setting)
		}
		c.settings[key] = value
	}
	var err error
	c.sandbox, err = newSandbox()
	c.check(err)
	t.Cleanup(c.close)

	for len(c.Nodes) < size {
		c.Add()
	}
	if handoff := c.settings["rebalance.handoff"]; handoff == "" || handoff == "immediate" {
		c.WaitAtRest()
	} else {
		c.await("the nodes to vote", func() error { return c.checkEachView(c.checkMembers) })
	}
	return c
}

// Add starts a new node, and returns when it is ready. Partitions move to it afterwards, so start your
// program there, and then call [Cluster.WaitAtRest].
func (c *Cluster) Add() *Node {
	c.t.Helper()
	if len(c.Nodes) > 0 && len(c.running()) == 0 {
		c.t.Fatal("clusterkittest: a new node cannot join, because no node is running")
	}
	node, err := newNode(c, fmt.Sprint("node-", len(c.Nodes)+1))
	c.check(err)
	c.Nodes = append(c.Nodes, node)
	node.Start()
	return node
}

// WaitAtRest waits until the cluster has noticed which nodes run, no rebalance is running or due, and all
// running owners are in sync.
func (c *Cluster) WaitAtRest() {
	c.t.Helper()
	c.await("the cluster to be at rest", c.checkAtRest)
}

// CLI runs the clusterkit command, and returns its standard output. The test fails unless the exit code is 0.
func (c *Cluster) CLI(arguments ...string) string {
	c.t.Helper()
	var stderr strings.Builder
	command := c.Command(arguments...)
	command.Stderr = &stderr
	output, err := command.Output()
	if err != nil {
		c.t.Fatalf("clusterkittest: clusterkit %s: %v\n%s%s", strings.Join(arguments, " "), err, output, &stderr)
	}
	return string(output)
}

// Command prepares a clusterkit command, for a test that expects it to fail or runs it in the background. It
// asks the first running node, and ignores the user's CLUSTERKIT_* variables and login.
func (c *Cluster) Command(arguments ...string) *exec.Cmd {
	c.t.Helper()
	command, err := c.sandbox.command("clusterkit", arguments...)
	c.check(err)
	// The CLI always gets an address, because its default may be a node of the user.
	asked := append(c.running(), c.Nodes...)[0]
	command.Env = append(command.Env, "CLUSTERKIT_ADDRESS="+asked.Address)
	return command
}

func (c *Cluster) running() (nodes []*Node) {
	for _, node := range c.Nodes {
		if node.isRunning() {
			nodes = append(nodes, node)
		}
	}
	return nodes
}

// await polls until the condition returns nil. A node that crashes ends the wait at once.
func (c *Cluster) await(what string, condition func() error) {
	c.t.Helper()
	for deadline := time.Now().Add(c.timeout); ; time.Sleep(pollInterval) {
		for _, node := range c.Nodes {
			c.check(node.takeCrash())
		}
		err := condition()
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			c.t.Fatalf("clusterkittest: waited %v for %s: %v", c.timeout, what, err)
		}
	}
}

func (c *Cluster) check(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatalf("clusterkittest: %v", err)
	}
}

// close reports errors without ending the goroutine, so that all its steps run.
func (c *Cluster) close() {
	c.t.Helper()
	report := func(err error) {
		c.t.Helper()
		if err != nil {
			c.t.Errorf("clusterkittest: %v", err)
		}
	}
	for _, node := range c.Nodes {
		report(node.kill())
	}
	if c.t.Failed() {
		for _, node := range c.Nodes {
			if tail := node.logTail(); tail != "" {
				c.t.Logf("the end of the log of %s:\n%s", node.ID, tail)
			}
		}
	}
	report(c.sandbox.close())
}
