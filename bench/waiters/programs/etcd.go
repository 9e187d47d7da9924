// The commands for etcd's own client library. Each client keeps one session, as its recipes intend.
package main

import (
	"context"
	"log"
	"sync"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
)

const ttlSeconds = 15 // This is the default of ClusterKit's locks and registrations.

func newClient() *clientv3.Client {
	return must(clientv3.New(clientv3.Config{Endpoints: []string{address}}))
}

func newSession(client *clientv3.Client) *concurrency.Session {
	return must(concurrency.NewSession(client, concurrency.WithTTL(ttlSeconds)))
}

func observe(key, _ string) {
	session := newSession(newClient())
	session.Orphan() // The API asks for a session, but an observer needs no renewals.
	election := concurrency.NewElection(session, key)
	go func() {
		for leader := range election.Observe(ctx) {
			seen <- string(leader.Kvs[0].Value)
		}
		log.Fatal("an observer has ended")
	}()
}

func init() {
	shared := newClient()
	var session *concurrency.Session
	var once sync.Once
	commands["watch-key"] = func(key, _ string) {
		<-newClient().Watch(ctx, key, clientv3.WithCreatedNotify())
	}
	commands["lock"] = func(key, id string) {
		mutex := concurrency.NewMutex(newSession(newClient()), key)
		contend(key, id, func() func(context.Context) error {
			check(mutex.Lock(ctx))
			return mutex.Unlock
		})
	}
	commands["lock-once"] = func(key, _ string) {
		once.Do(func() { session = newSession(shared) })
		mutex := concurrency.NewMutex(session, key)
		check(mutex.Lock(ctx))
		check(mutex.Unlock(ctx))
	}
	commands["campaign"] = func(key, id string) {
		election := concurrency.NewElection(newSession(newClient()), key)
		contend(key, id, func() func(context.Context) error {
			check(election.Campaign(ctx, id))
			return election.Resign
		})
	}
	commands["observe"] = observe
	commands["register"] = func(name, id string) {
		must(shared.Put(ctx, name+"/"+id, "10.0.0.1:8000", clientv3.WithLease(newSession(shared).Lease())))
	}
}
