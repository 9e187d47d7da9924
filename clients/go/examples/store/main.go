// Store is a key-value server that runs beside each node, and keeps its data in memory. The hooks of ClusterKit move
// the data when nodes come and go.
//
//	store -node 127.0.0.1:8081
//	curl -X PUT -d 'John Doe' 127.0.0.1:7081/kv/user:123
//	curl 127.0.0.1:7082/kv/user:123
//
// It listens at the address that the node's configuration names as [service.kv].
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"

	"clusterkit"
)

func main() {
	node := flag.String("node", "127.0.0.1:8080", "the address of the daemon beside this store")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := serve(ctx, *node); err != nil {
		log.Fatal(err)
	}
}

func serve(ctx context.Context, node string) error {
	ck, err := clusterkit.New(clusterkit.Options{HTTPAddr: node, Config: clusterkit.Config{
		MaxAge:  2 * time.Second,
		OnStale: func(stale bool) { log.Printf("cut off from the cluster: %t", stale) },
	}})
	if err != nil {
		return err
	}
	defer ck.Stop()
	store := newStore(ctx, ck)
	if err := ck.StartContext(ctx); err != nil {
		return err
	}
	me := ck.GetCluster().NodeMap[ck.GetMyNodeID()]
	if me == nil || me.Services[service] == "" {
		return fmt.Errorf("the configuration of %s needs [service.%s] with an address", ck.GetMyNodeID(), service)
	}

	server := &http.Server{Addr: me.Services[service], Handler: store, ReadTimeout: 10 * time.Second}
	failed := make(chan error, 1)
	go func() { failed <- server.ListenAndServe() }()
	select {
	case err := <-failed:
		return err
	case <-ctx.Done():
		return server.Close()
	}
}
