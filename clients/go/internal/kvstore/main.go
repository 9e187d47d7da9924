// Kvstore is the store of tests/operations/script_kv.py as a Go program, which describes the routes and files.
// Its arguments are the address of its daemon and its own.
package main

import (
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"

	"clusterkit"
	"clusterkit/examples/handler"
)

const partitionCount = 64

type store struct {
	ck   *clusterkit.ClusterKit
	keys sync.Map
}

func (s *store) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	name := r.URL.Path[1:]
	if r.Method == http.MethodPut {
		s.keys.Store(name, true)
		return
	}
	var lines strings.Builder
	s.keys.Range(func(key, _ any) bool {
		if name == "" || clusterkit.PartitionOf(key.(string), partitionCount) == name {
			fmt.Fprintln(&lines, key)
		}
		return true
	})
	if text, err := os.ReadFile("copy-ms"); err == nil && name != "" && r.URL.RawQuery == "" {
		transfer, _ := time.ParseDuration(string(text) + "ms") // An empty file means no delay.
		time.Sleep(transfer)
	}
	io.WriteString(w, lines.String())
}

func (s *store) fetch(source *clusterkit.Node, target string) error {
	response, err := http.Get("http://" + source.Services["kv"] + "/" + target)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	lines, err := io.ReadAll(response.Body)
	for _, key := range strings.Fields(string(lines)) {
		s.keys.Store(key, true)
	}
	return err
}

func (s *store) useManualsHandler() {
	s.ck.OnPartitionChange(func(event *clusterkit.PartitionChangeEvent) {
		query := ""
		handler.CopyPartition(s.ck.GetMyNodeID(), event, func(source *clusterkit.Node) error {
			err := s.fetch(source, event.PartitionID+query)
			if err == nil {
				query = "?more"
			}
			return err
		})
	})
}

func (s *store) useLibrarysHandlers() {
	s.ck.OnPartitionChange(func(event *clusterkit.PartitionChangeEvent) {
		if event.CopyToNode.ID == s.ck.GetMyNodeID() && len(event.CopyFromNodes) > 0 {
			if err := s.fetch(event.CopyFromNodes[0], event.PartitionID); err != nil {
				log.Printf("%s was not copied: %v", event.PartitionID, err)
			}
		}
	})
	s.ck.OnNodeRejoin(func(event *clusterkit.NodeRejoinEvent) {
		if event.Node.ID == s.ck.GetMyNodeID() {
			s.keys.Range(func(key, _ any) bool { s.keys.Delete(key); return true })
		}
	})
}

func main() {
	listener, err := net.Listen("tcp", os.Args[2])
	if err != nil {
		log.Fatal(err)
	}
	s := new(store)
	if s.ck, err = clusterkit.New(clusterkit.Options{HTTPAddr: os.Args[1]}); err != nil {
		log.Fatal(err)
	}
	if _, err := os.Stat("manual"); err == nil {
		s.useManualsHandler()
	} else {
		s.useLibrarysHandlers()
	}
	go func() { log.Fatal(http.Serve(listener, s)) }()
	for err := s.ck.Start(); err != nil; err = s.ck.Start() {
		log.Print(err)
	}
	select {}
}
