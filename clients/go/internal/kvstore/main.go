// Kvstore is the store of tests/operations/script_kv.py as a Go program. That file describes the routes and the files.
// The arguments are the address of the daemon and the store's own. The upgrade test also builds this program with
// the client of 0.8, so it must use no newer calls.
package main

import (
	"context"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"os/signal"
	"syscall"

	"clusterkit"
)

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

// useManualsHandler merges every source, and panics if one fails, as a data hook must.
func (s *store) useManualsHandler() {
	s.ck.OnPartitionChange(func(event *clusterkit.PartitionChangeEvent) {
		me, query := s.ck.GetMyNodeID(), ""
		for _, source := range event.CopyFromNodes {
			if event.CopyToNode.ID != me || source.ID == me {
				continue
			}
			if err := s.fetch(source, event.PartitionID, query); err != nil {
				panic(fmt.Errorf("cannot copy from %s: %w", source.ID, err))
			}
			query = "?more"
		}
	})
}

func (s *store) useLibrarysHandlers() {
	s.ck.OnPartitionChange(func(event *clusterkit.PartitionChangeEvent) {
		if event.CopyToNode.ID == s.ck.GetMyNodeID() && len(event.CopyFromNodes) > 0 {
			if err := s.fetch(event.CopyFromNodes[0], event.PartitionID, ""); err != nil {
				log.Printf("%s was not copied: %v", event.PartitionID, err)
			}
		}
	})
	s.ck.OnNodeRejoin(func(event *clusterkit.NodeRejoinEvent) {
		if event.Node.ID == s.ck.GetMyNodeID() {
			s.partitionOf.Range(func(key, _ any) bool { s.partitionOf.Delete(key); return true })
		}
	})
}

func main() {
	running, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer cancel()
	listener, err := net.Listen("tcp", os.Args[2])
	if err != nil {
		log.Fatal(err)
	}
	s := new(store)
	if s.ck, err = clusterkit.New(clusterkit.Options{HTTPAddr: os.Args[1]}); err != nil {
		log.Fatal(err)
	}
	if exists("manual") {
		s.useManualsHandler()
	} else {
		s.useLibrarysHandlers()
	}
	go func() { log.Fatal(http.Serve(listener, s)) }()
	for err := s.ck.StartContext(running); err != nil && running.Err() == nil; err = s.ck.StartContext(running) {
		log.Print(err)
	}
	<-running.Done()
	if err := s.ck.Stop(); err != nil {
		log.Print(err)
	}
}
