//go:build unix

package clusterkittest

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
)

// The janitor waits for the end of its input, kills the process group $1, and removes the directory $2. A
// process that is being killed may still finish creating a file, so the removal has a second attempt.
const janitorScript = `read -r line; kill -s KILL -- "-$1"; rm -rf "$2" 2>/dev/null || { sleep 1; rm -rf "$2"; }`

// A sandbox has the directory, the ports and the processes of one cluster.
//
// A janitor process cleans up when its pipe from this process closes, which also happens when this process is
// killed. Pdeathsig would leave the directory, and would kill a node when the thread that started it ends.
type sandbox struct {
	directory    string
	sockets      []int
	groupLeader  *exec.Cmd // It only keeps the process group alive while no node runs.
	janitor      *exec.Cmd
	janitorInput io.Closer
}

func newSandbox() (*sandbox, error) {
	directory, err := os.MkdirTemp("", "clusterkittest-")
	if err != nil {
		return nil, err
	}
	s := &sandbox{directory: directory}
	if err := s.startJanitor(); err != nil {
		if removal := os.Remove(directory); removal != nil {
			err = fmt.Errorf("%w; %v", err, removal)
		}
		return nil, err
	}
	return s, nil
}

// startJanitor gives the janitor a process group of its own, so that Ctrl-C does not end it.
func (s *sandbox) startJanitor() error {
	// The janitor holds the write end of this pipe, so the group's ID cannot be reused before it is killed.
	reader, writer, err := os.Pipe()
	if err != nil {
		return err
	}
	defer reader.Close()
	defer writer.Close()
	s.groupLeader = exec.Command("/bin/sh", "-c", "read -r line")
	s.groupLeader.Stdin, s.groupLeader.SysProcAttr = reader, &syscall.SysProcAttr{Setpgid: true}
	if err := s.groupLeader.Start(); err != nil {
		return err
	}
	s.janitor = exec.Command("/bin/sh", "-c", janitorScript, "janitor", strconv.Itoa(s.groupLeader.Process.Pid), s.directory)
	s.janitor.Stdout, s.janitor.Stderr, s.janitor.SysProcAttr = writer, os.Stderr, &syscall.SysProcAttr{Setpgid: true}
	s.janitor.Env = []string{"PATH=/usr/bin:/bin:" + os.Getenv("PATH")}
	if s.janitorInput, err = s.janitor.StdinPipe(); err != nil {
		return err
	}
	return s.janitor.Start()
}

// command prepares a program that the janitor will kill, and that sees none of the user's configuration.
func (s *sandbox) command(program string, arguments ...string) (*exec.Cmd, error) {
	path, err := exec.LookPath(program)
	if err != nil {
		return nil, fmt.Errorf("%s is not on PATH: install ClusterKit, or add its bin directory to PATH", program)
	}
	command := exec.Command(path, arguments...)
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pgid: s.groupLeader.Process.Pid}
	for _, variable := range os.Environ() {
		if !strings.HasPrefix(variable, "CLUSTERKIT") && !strings.HasPrefix(variable, "NOTIFY_SOCKET=") {
			command.Env = append(command.Env, variable)
		}
	}
	command.Env = append(command.Env, "XDG_CONFIG_HOME="+s.directory) // The CLI looks for logins there.
	return command, nil
}

// reserveAddress returns a free loopback address, which stays bound until the sandbox is closed. Linux gives a
// bound port to nobody who asks for a free one. Since the socket does not listen, a server that names the port
// and sets SO_REUSEADDR can use it, and connections are refused while there is no such server.
func (s *sandbox) reserveAddress() (string, error) {
	syscall.ForkLock.RLock()
	socket, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
	if err == nil {
		syscall.CloseOnExec(socket)
	}
	syscall.ForkLock.RUnlock()
	if err != nil {
		return "", os.NewSyscallError("socket", err)
	}
	s.sockets = append(s.sockets, socket)
	if err := syscall.SetsockoptInt(socket, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1); err != nil {
		return "", os.NewSyscallError("setsockopt", err)
	}
	if err := syscall.Bind(socket, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}); err != nil {
		return "", os.NewSyscallError("bind", err)
	}
	bound, err := syscall.Getsockname(socket)
	if err != nil {
		return "", os.NewSyscallError("getsockname", err)
	}
	return fmt.Sprint("127.0.0.1:", bound.(*syscall.SockaddrInet4).Port), nil
}

// close returns the first error of its steps.
func (s *sandbox) close() error {
	results := []error{s.janitorInput.Close(), s.janitor.Wait()}
	_, err := s.groupLeader.Process.Wait()
	results = append(results, err)
	for _, socket := range s.sockets {
		results = append(results, syscall.Close(socket))
	}
	for _, err := range results {
		if err != nil {
			return fmt.Errorf("cannot clean up %s: %w", s.directory, err)
		}
	}
	return nil
}
