// The part that the Go programs of bench/waiting.py share. bench/waiters/clients.py describes the commands.
// Each other file of this directory makes a program together with this one.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"syscall"
	"time"
)

var (
	ctx      = context.Background()
	address  = os.Args[1]
	commands = map[string]func(first, second string){}
	seen     = make(chan string, 1<<16)
	queues   = map[string]*queue{}
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](result T, err error) T {
	check(err)
	return result
}

type holding struct {
	id                     string
	acquiredAt, releasedAt time.Time
	release, queueAgain    chan struct{}
}

type queue struct {
	holder  *holding
	granted chan *holding
}

// contend starts a contender. Its function acquire returns the function that releases.
func contend(key, id string, acquire func() func(context.Context) error) {
	if queues[key] == nil {
		queues[key] = &queue{granted: make(chan *holding, 1)}
	}
	go func(granted chan<- *holding) {
		for {
			release := acquire()
			own := &holding{id: id, acquiredAt: time.Now()}
			own.release, own.queueAgain = make(chan struct{}), make(chan struct{})
			granted <- own
			<-own.release
			own.releasedAt = time.Now()
			check(release(ctx))
			<-own.queueAgain
		}
	}(queues[key].granted)
}

func (q *queue) handOver() string {
	if q.holder == nil {
		q.holder = <-q.granted
	}
	old := q.holder
	close(old.release)
	q.holder = <-q.granted
	old.queueAgain <- struct{}{}
	return fmt.Sprint(q.holder.acquiredAt.Sub(old.releasedAt).Seconds(), " ", q.holder.id)
}

func await(text, countText string) {
	var count int
	must(fmt.Sscan(countText, &count))
	for count > 0 {
		if <-seen == text {
			count--
		}
	}
}

func main() {
	commands["await"] = await
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		words, result := append(strings.Fields(lines.Text()), "", ""), ""
		switch words[0] {
		case "handover":
			result = queues[words[1]].handOver()
		case "wake-ups":
			var usage syscall.Rusage
			check(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
			result = fmt.Sprint(usage.Nvcsw)
		default:
			commands[words[0]](words[1], words[2])
		}
		fmt.Println("ok", result)
	}
}
