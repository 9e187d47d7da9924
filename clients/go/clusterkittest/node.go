//go:build unix

package clusterkittest

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"clusterkit"
)

const logTailLines = 30

// A Node is one clusterkitd. It keeps its addresses and data when it restarts.
type Node struct {
	// ID is "node-1" for the first node.
	ID string
	// Address is the host:port of the node's HTTP API.
	Address string
	// ServiceAddress is where your program should listen. It is reserved for a listener that sets
	// SO_REUSEADDR, as [net.Listen] does.
	ServiceAddress string
	// DataDir is the node's data directory.
	DataDir string

	cluster          *Cluster
	transportAddress string
	process          *process // It is nil while the node is stopped.
	paused           bool
}

func newNode(c *Cluster, id string) (node *Node, err error) {
	node = &Node{ID: id, DataDir: filepath.Join(c.sandbox.directory, id), cluster: c}
	for _, address := range []*string{&node.Address, &node.ServiceAddress, &node.transportAddress} {
		if *address, err = c.sandbox.reserveAddress(); err != nil {
			return nil, err
		}
	}
	return node, nil
}

// Config returns the configuration of a client that runs beside this node. Its addresses are this node's, and
// then those of the others.
func (n *Node) Config() clusterkit.Config {
	addresses := []string{n.Address}
	for _, other := range n.cluster.Nodes {
		if other != n {
			addresses = append(addresses, other.Address)
		}
	}
	return clusterkit.Config{Addresses: addresses}
}

// Start starts a stopped node again, and returns when it is ready. If too few nodes run for a quorum, it
// returns when the node responds.
func (n *Node) Start() {
	c := n.cluster
	c.t.Helper()
	c.check(n.takeCrash())
	if n.process != nil {
		c.t.Fatalf("clusterkittest: %s has already been started", n.ID)
	}
	command, err := c.sandbox.command("clusterkitd", n.arguments()...)
	c.check(err)
	n.process, err = startProcess(command, n.logFile())
	c.check(err)
	c.await(n.ID+" to be ready", n.checkStarted)
}

// Stop stops the node with SIGTERM, and waits until it has exited.
func (n *Node) Stop() {
	c := n.cluster
	c.t.Helper()
	c.check(n.signal(syscall.SIGTERM))
	n.Resume()
	c.await(n.ID+" to stop", func() error {
		if n.process != nil {
			return errors.New("it is still running")
		}
		return nil
	})
}

// Kill ends the node with SIGKILL, like a crash, and waits until it has exited.
func (n *Node) Kill() {
	n.cluster.t.Helper()
	n.cluster.check(n.kill())
}

// Pause freezes the node with SIGSTOP. Its connections stay open, and get no response.
func (n *Node) Pause() {
	n.cluster.t.Helper()
	n.cluster.check(n.signal(syscall.SIGSTOP))
	n.paused = n.process != nil
}

// Resume lets a paused node continue.
func (n *Node) Resume() {
	n.cluster.t.Helper()
	n.cluster.check(n.signal(syscall.SIGCONT))
	n.paused = false
}

// arguments does not let a setting replace the node's identity: the daemon refuses a key that is given twice.
func (n *Node) arguments() []string {
	arguments := []string{
		"--set=node.id=" + n.ID, "--set=node.data_dir=" + n.DataDir, "--set=http.listen=" + n.Address,
		"--set=transport.listen=" + n.transportAddress, "--set=service.kv.address=" + n.ServiceAddress,
	}
	var seeds []string
	for _, other := range n.cluster.running() {
		seeds = append(seeds, other.Address)
	}
	if len(seeds) > 0 {
		arguments = append(arguments, "--set=cluster.seeds="+strings.Join(seeds, ","))
	}
	for key, value := range n.cluster.settings {
		arguments = append(arguments, "--set="+key+"="+value)
	}
	return arguments
}

func (n *Node) isRunning() bool { return n.process != nil && !n.process.hasExited() && !n.paused }

func (n *Node) signal(signal syscall.Signal) error {
	if n.process == nil {
		return nil
	}
	return n.process.signal(signal)
}

// kill also returns a crash that has not been reported yet.
func (n *Node) kill() error {
	if err := n.takeCrash(); err != nil || n.process == nil {
		return err
	}
	if err := n.signal(syscall.SIGKILL); err != nil {
		return err
	}
	<-n.process.exited
	n.process, n.paused = nil, false
	return nil
}

// takeCrash notices that the node has exited, and returns the daemon's last words unless that was a clean stop.
func (n *Node) takeCrash() error {
	if n.process == nil || !n.process.hasExited() {
		return nil
	}
	err := n.process.err
	n.process, n.paused = nil, false
	if err != nil {
		return fmt.Errorf("%s has failed (%w):\n%s", n.ID, err, n.logTail())
	}
	return nil
}

func (n *Node) logFile() string { return n.DataDir + ".log" }

func (n *Node) logTail() string {
	text, err := os.ReadFile(n.logFile())
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err.Error()
	}
	lines := strings.Split(strings.TrimSpace(string(text)), "\n")
	if len(lines) > logTailLines {
		lines = lines[len(lines)-logTailLines:]
	}
	return strings.Join(lines, "\n")
}
