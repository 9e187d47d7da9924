// The commands for the Go client of ClusterKit.
package main

import (
	"context"
	"os"
	"strconv"

	"clusterkit"
)

func newClient() *clusterkit.Client {
	return must(clusterkit.NewClient(clusterkit.Config{Addresses: []string{address}}))
}

func watchService(client *clusterkit.Client, name string) {
	watch := must(client.WatchService(ctx, name))
	go func() {
		if os.Args[len(os.Args)-1] == "copies" {
			for known := watch.Instances(); ; known = must(watch.Wait(ctx, known)) {
				seen <- strconv.Itoa(len(known))
			}
		}
		for known := watch.List(); ; known = must(watch.WaitList(ctx, known)) {
			seen <- strconv.Itoa(known.Len())
		}
	}()
}

func init() {
	shared, defaults := newClient(), clusterkit.LockOptions{}
	commands["watch"] = func(name, _ string) { watchService(newClient(), name) }
	commands["watch-shared"] = func(name, _ string) { watchService(shared, name) }
	commands["watch-key"] = func(key, _ string) {
		stream := must(newClient().WatchKey(ctx, key))
		go func() {
			for range stream.C {
			}
			check(stream.Err())
		}()
	}
	commands["lock"] = func(key, id string) {
		client := newClient()
		contend(key, id, func() func(context.Context) error {
			return must(client.Lock(ctx, key, defaults)).Unlock
		})
	}
	commands["lock-once"] = func(key, _ string) { check(must(shared.Lock(ctx, key, defaults)).Unlock(ctx)) }
	commands["campaign"] = func(key, id string) {
		election := newClient().NewElection(key, defaults)
		contend(key, id, func() func(context.Context) error {
			must(election.Campaign(ctx, id))
			return election.Resign
		})
	}
	commands["observe"] = func(key, _ string) {
		stream := must(newClient().NewElection(key, defaults).Observe(ctx))
		go func() {
			for leader := range stream.C {
				seen <- leader.Value
			}
			check(stream.Err())
		}()
	}
	commands["register"] = func(name, id string) {
		service := clusterkit.Service{Name: name, ID: id, Port: 8000}
		must(shared.NewRegistration(ctx, service, clusterkit.RegistrationOptions{}))
	}
	commands["hook"] = func(_, _ string) {
		kit := must(clusterkit.New(clusterkit.Options{HTTPAddr: address}))
		kit.OnPartitionChange(func(*clusterkit.PartitionChangeEvent) {})
		check(kit.Start())
	}
}
