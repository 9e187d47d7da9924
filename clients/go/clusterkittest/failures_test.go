//go:build linux

package clusterkittest

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"clusterkit/internal/expect"
)

// A recorder is a test whose failure and output another test examines.
type recorder struct {
	testing.TB
	output   strings.Builder
	failed   bool
	cleanups []func()
}

func (r *recorder) Logf(format string, values ...any)   { fmt.Fprintf(&r.output, format+"\n", values...) }
func (r *recorder) Errorf(format string, values ...any) { r.Logf(format, values...); r.failed = true }
func (r *recorder) Fatalf(format string, values ...any) {
	r.Errorf(format, values...)
	runtime.Goexit()
}
func (r *recorder) Fatal(values ...any)    { r.Fatalf("%s", fmt.Sprint(values...)) }
func (r *recorder) Failed() bool           { return r.failed }
func (r *recorder) Cleanup(cleanup func()) { r.cleanups = append(r.cleanups, cleanup) }

// record fails if the test takes a minute, so a failure that it returns is not the cluster's timeout.
func record(t *testing.T, test func(testing.TB)) *recorder {
	r, done := &recorder{TB: t}, make(chan struct{})
	go func() { defer close(done); test(r) }()
	expect.Receive(t, done)
	for _, cleanup := range r.cleanups {
		cleanup()
	}
	return r
}

func TestAFailureNamesItsCause(t *testing.T) {
	t.Parallel()
	for cause, test := range map[string]func(testing.TB){
		`"oops" is not KEY=VALUE`:          func(t testing.TB) { Start(t, 1, "oops") },
		"partition_count":                  func(t testing.TB) { Start(t, 3, "cluster.partition_count=many") },
		"given twice":                      func(t testing.TB) { Start(t, 1, "node.id=mine") },
		"at least one node":                func(t testing.TB) { Start(t, 0) },
		"node-9":                           func(t testing.TB) { Start(t, 1).CLI("drain", "node-9") },
		"already been started":             func(t testing.TB) { Start(t, 1).Nodes[0].Start() },
		"no node is running":               func(t testing.TB) { c := Start(t, 1); c.Nodes[0].Kill(); c.Add() },
		"the end of the log of node-1:\n2": func(t testing.TB) { Start(t, 1); t.Errorf("a test fails") },
		"node-1 has failed (exit status 6)": func(t testing.TB) {
			node := Start(t, 1).Nodes[0]
			node.Kill()
			defer expect.Must(net.Listen("tcp", node.Address)).Close()
			node.Start()
		},
		"node-1 has failed (signal: killed)": func(t testing.TB) {
			process := Start(t, 1).Nodes[0].process
			expect.NoError(t, process.signal(syscall.SIGKILL))
			<-process.exited
		},
		"to be at rest: a rebalance is running": func(t testing.TB) {
			cluster := Start(t, 2, "rebalance.handoff=acknowledged", "rebalance.delay=0s")
			expect.Eventually(t, "the rebalance starts", func() bool {
				return strings.Contains(cluster.CLI("--json", "rebalance", "show"), "running")
			})
			cluster.timeout = time.Second
			cluster.WaitAtRest()
		},
	} {
		if result := record(t, test); !result.failed || !strings.Contains(result.output.String(), cause) {
			t.Errorf("wanted a failure with %q, got: %s", cause, &result.output)
		}
	}
}

func TestSaysInOneLineThatTheDaemonIsMissing(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	expect.Equal(t, record(t, func(t testing.TB) { Start(t, 3) }).output.String(),
		"clusterkittest: clusterkitd is not on PATH: install ClusterKit, or add its bin directory to PATH\n")
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// remains returns the paths that exist as long as the cluster's directory and processes do. A zombie, which
// a container's init may never reap, has no link to its executable.
func remains(c *Cluster) []string {
	paths := []string{c.sandbox.directory}
	for _, command := range []*exec.Cmd{c.sandbox.janitor, c.sandbox.groupLeader, c.Nodes[0].process.command} {
		paths = append(paths, fmt.Sprintf("/proc/%d/exe", command.Process.Pid))
	}
	return paths
}

func TestAPassingTestPrintsNothingAndLeavesNothing(t *testing.T) {
	t.Parallel()
	var paths []string
	expect.Equal(t, record(t, func(t testing.TB) { paths = remains(Start(t, 1)) }).output.String(), "")
	for _, path := range paths {
		expect.Equal(t, exists(path), false)
	}
}

func TestLeavesNothingWhenTheTestProcessIsKilled(t *testing.T) {
	if os.Getenv("KILLED_TEST") != "" {
		cluster := Start(t, 1)
		fmt.Println(strings.Join(remains(cluster), "\t"))
		expect.Must(os.Stdin.Read(make([]byte, 1)))
	}
	t.Parallel()
	child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env, child.SysProcAttr = append(os.Environ(), "KILLED_TEST=1"), &syscall.SysProcAttr{Setpgid: true}
	defer expect.Must(child.StdinPipe()).Close()
	output := bufio.NewReader(expect.Must(child.StdoutPipe()))
	expect.NoError(t, child.Start())
	paths := strings.Split(strings.TrimSpace(expect.Must(output.ReadString('\n'))), "\t")
	for _, path := range paths {
		expect.Equal(t, exists(path), true)
	}
	expect.NoError(t, syscall.Kill(-child.Process.Pid, syscall.SIGKILL))
	expect.Must(child.Process.Wait())
	for _, path := range paths {
		expect.Eventually(t, path+" is gone", func() bool { return !exists(path) })
	}
}
