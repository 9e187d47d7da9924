// The Go program of bench/callbacks.py, which describes its input and output.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strconv"
	"syscall"
	"time"

	"clusterkit"
)

const keyCount, rounds, passes = 1024, 15, 20

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func timeLookups(ck *clusterkit.ClusterKit) {
	keys := map[string][]string{}
	for number := 0; len(keys["local"]) < keyCount || len(keys["remote"]) < keyCount; number++ {
		key, kind := fmt.Sprintf("user:%011d", number), "remote"
		route, err := ck.Route(key)
		check(err)
		if route.IsLocal {
			kind = "local"
		}
		keys[kind] = append(keys[kind], key)
	}
	ctx, client := context.Background(), ck.Client()
	functions := map[string]func(string) error{
		"route":        func(key string) error { _, err := ck.Route(key); return err },
		"Owners":       func(key string) error { _, err := client.Owners(ctx, key); return err },
		"GetPartition": func(key string) error { _, err := ck.GetPartition(key); return err },
	}
	for round := 0; round < rounds; round++ {
		for kind, some := range keys {
			for name, function := range functions {
				start := time.Now()
				for call := 0; call < passes*keyCount; call++ {
					check(function(some[call%keyCount]))
				}
				fmt.Println("time", kind, name, float64(time.Since(start))/(passes*keyCount))
			}
		}
	}
	fmt.Println("timed")
}

func main() {
	milliseconds, err := strconv.Atoi(os.Getenv("MERGE_MS"))
	check(err)
	requests := make(chan os.Signal, 1)
	signal.Notify(requests, syscall.SIGUSR1)
	ck, err := clusterkit.New(clusterkit.Options{
		Config:  clusterkit.ConfigFromEnv(),
		Service: "store",
		Merge: func(context.Context, string, string) error {
			time.Sleep(time.Duration(milliseconds) * time.Millisecond)
			fmt.Println("merge", time.Now().UnixNano())
			return nil
		},
		Drop: func(context.Context, string) error {
			fmt.Println("drop", time.Now().UnixNano())
			return nil
		},
	})
	check(err)
	check(ck.Start())
	for range requests {
		timeLookups(ck)
	}
}
