//go:build unix

package clusterkittest

import (
	"errors"
	"os"
	"os/exec"
	"syscall"
)

// A process is a started command, whose exit can be noticed without blocking.
type process struct {
	command *exec.Cmd
	exited  chan struct{}
	err     error // It may be read once exited is closed.
}

// startProcess appends the command's output to the log file.
func startProcess(command *exec.Cmd, logFile string) (*process, error) {
	log, err := os.OpenFile(logFile, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, err
	}
	defer log.Close()
	command.Stdout, command.Stderr = log, log
	if err := command.Start(); err != nil {
		return nil, err
	}
	p := &process{command: command, exited: make(chan struct{})}
	go func() {
		p.err = command.Wait()
		close(p.exited)
	}()
	return p, nil
}

func (p *process) hasExited() bool {
	select {
	case <-p.exited:
		return true
	default:
		return false
	}
}

// signal does nothing if the process has exited.
func (p *process) signal(signal syscall.Signal) error {
	if err := p.command.Process.Signal(signal); !errors.Is(err, os.ErrProcessDone) {
		return err
	}
	return nil
}
