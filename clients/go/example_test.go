package clusterkit_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"clusterkit"
	"clusterkit/internal/expect"
)

var (
	ctx    = context.Background()
	client *clusterkit.Client
)

func ExampleNewClient() {
	client, err := clusterkit.NewClient(clusterkit.Config{Addresses: []string{"127.0.0.1:8081", "127.0.0.1:8082"}})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()

	_, err = client.Set(ctx, "greeting", []byte("hello"), clusterkit.IfVersion(0), clusterkit.WithTTL(time.Minute))
	var failure *clusterkit.Error
	if errors.Is(err, clusterkit.ErrVersionConflict) {
		fmt.Println("there is a greeting already")
	} else if errors.As(err, &failure) && failure.Outcome == clusterkit.Unknown {
		fmt.Println("the greeting may have been written")
	}
}

func ExampleNew() {
	ck, err := clusterkit.New(clusterkit.Options{
		HTTPAddr: ":8081",
		Service:  "kv",
		Merge: func(_ context.Context, partition, source string) error {
			fmt.Println("fetch", partition, "from", source, "and keep the higher version of each key")
			return nil
		},
		Drop: func(_ context.Context, partition string) error {
			fmt.Println("delete", partition)
			return nil
		},
	})
	if err != nil {
		log.Fatal(err)
	}
	if err := ck.Start(); err != nil {
		log.Fatal(err)
	}
	defer ck.Stop()

	switch route, err := ck.Route("user:123"); {
	case err != nil:
		fmt.Println("try again later:", err)
	case route.IsLocal:
		fmt.Println("write here, and to", route.Replicas)
		fmt.Println("acknowledge:", route.Confirm() == nil)
	default:
		fmt.Println("forward to", route.Primary)
	}
}

func ExamplePartitionOf() {
	fmt.Println(clusterkit.PartitionOf("user:123", 64))
	// Output: partition-48
}

func ExampleClient_Transact() {
	job, err := client.Get(ctx, "waiting/7")
	if err != nil {
		log.Fatal(err)
	}
	_, err = client.Transact(ctx, clusterkit.Transaction{
		If:   []clusterkit.Condition{clusterkit.VersionIs(job.Key, job.Version), clusterkit.Absent("running/7")},
		Then: []clusterkit.Op{clusterkit.OpDelete(job.Key), clusterkit.OpSet("running/7", job.Data)},
	})
	if errors.Is(err, clusterkit.ErrVersionConflict) {
		fmt.Println("another program was faster")
	}
}

func ExampleClient_Watch() {
	watch, err := client.Watch(ctx, "config/")
	if err != nil {
		log.Fatal(err)
	}
	defer watch.Close()
	config := map[string][]byte{}
	for change := range watch.C {
		switch change.Kind {
		case clusterkit.Reset:
			config = map[string][]byte{}
		case clusterkit.Present, clusterkit.Set:
			config[change.Key] = change.Data
		case clusterkit.Deleted:
			delete(config, change.Key)
		case clusterkit.Synced:
			fmt.Println(len(config), "settings")
		}
	}
	log.Print(watch.Err())
}

func ExampleClient_Events() {
	events, err := client.Events(ctx, "leader_change")
	if err != nil {
		log.Fatal(err)
	}
	defer events.Close()
	for event := range events.C {
		var change struct {
			Leader string `json:"leader_id"`
		}
		if event.Type != clusterkit.Gap && event.Decode(&change) == nil {
			fmt.Println(change.Leader, "leads")
		}
	}
}

func ExampleClient_Lock() {
	lock, err := client.Lock(ctx, "jobs/backup", clusterkit.LockOptions{})
	if err != nil {
		log.Fatal(err)
	}
	defer lock.Unlock(ctx)
	// The context ends when the lock may be lost. The fence keeps out a write that is already on its way.
	if _, err := client.Set(lock.Context(), "backup/state", []byte("done"), clusterkit.FencedBy(lock.Fence())); err != nil {
		log.Print(err)
	}
}

func ExampleClient_Register() {
	check := clusterkit.Check{HTTP: "http://127.0.0.1:9000/health", Interval: 5 * time.Second}
	web := clusterkit.Service{Name: "web", Port: 9000, Tags: []string{"eu"}, Checks: []clusterkit.Check{check}}
	if err := client.Register(ctx, web); err != nil {
		log.Fatal(err)
	}
	fmt.Println(client.Find(ctx, "web", "eu"))
}

func ExampleClient_NewRegistration() {
	var draining atomic.Bool
	web := clusterkit.Service{Name: "web", ID: "web-1", Port: 9000}
	registration, err := client.NewRegistration(ctx, web, clusterkit.RegistrationOptions{
		DeregisterAfter: time.Hour,
		Health: func(context.Context) (clusterkit.Status, string) {
			if draining.Load() {
				return clusterkit.Critical, "draining"
			}
			return clusterkit.Passing, ""
		},
	})
	if err != nil {
		log.Fatal(err)
	}
	defer registration.Close()

	instances, err := client.Find(ctx, "web")
	if err != nil {
		log.Fatal(err)
	}
	for _, instance := range instances {
		fmt.Println(instance.ID, "is", instance.Status)
	}
}

func ExampleClient_WatchService() {
	watch, err := client.WatchService(ctx, "db")
	if err != nil {
		log.Fatal(err)
	}
	defer watch.Close()

	instances := watch.Instances()
	for len(instances) == 0 {
		if instances, err = watch.Wait(ctx, instances); err != nil {
			log.Fatal(err)
		}
	}
	fmt.Println("connect to", instances[0].Address, "on port", instances[0].Port)
}

func ExampleServiceWatch_List() {
	watch, err := client.WatchService(ctx, "web")
	if err != nil {
		log.Fatal(err)
	}
	defer watch.Close()

	for request := 0; request < 100; request++ {
		if list := watch.List(); list.Len() > 0 {
			fmt.Println("send it to", list.At(request%list.Len()).Address)
		}
	}
}

func ExampleElection() {
	election := client.NewElection("leaders/scheduler", clusterkit.LockOptions{})
	leaders, err := election.Observe(ctx) // Any program can do this, without being a candidate.
	if err != nil {
		log.Fatal(err)
	}
	defer leaders.Close()
	fmt.Println("has a leader:", (<-leaders.C).Exists())

	term, err := election.Campaign(ctx, "10.0.0.7:9000")
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("the leader is", (<-leaders.C).Value)
	// The context ends when the term is lost. The fence stops a write that is already on its way.
	if _, err := client.Set(term.Context(), "plan", []byte("v1"), clusterkit.FencedBy(term.Fence())); err != nil {
		log.Print(err)
	}

	if err := election.Resign(ctx); err != nil {
		log.Print(err)
	}
	fmt.Println("has a leader:", (<-leaders.C).Exists())
}

func ExampleClient_Join() {
	worker, err := client.Join(ctx, "mail", clusterkit.WorkerOptions{
		Partitions: 16,
		Gained: func(ctx context.Context, grant *clusterkit.Grant) error {
			fmt.Println("works on", grant.Partition)
			<-ctx.Done()
			return nil
		},
		Lost: func(ctx context.Context, grant *clusterkit.Grant) error {
			_, err := client.Set(ctx, "mail/"+grant.Partition, []byte("offset 4711"), clusterkit.FencedBy(grant.Fence()))
			return err
		},
	})
	if err != nil {
		log.Fatal(err)
	}
	<-ctx.Done()
	if err := worker.Leave(context.Background()); err != nil {
		log.Print(err)
	}
}

func ExampleGroup_Owner() {
	owner, err := client.Group("mail").Owner(ctx, "user:123")
	if err == nil && owner.Worker != nil {
		fmt.Println("send it to", owner.Worker.Address)
	}
}

// These examples have no output comment, because "go test" must also pass without a cluster.
func TestExamplesRunAgainstANode(t *testing.T) {
	node := os.Getenv("EXAMPLE_NODE")
	if node == "" {
		t.Skip("needs a real node: run it with tests/clients/go/run_readme")
	}
	client = expect.Must(clusterkit.NewClient(clusterkit.Config{Addresses: []string{node}, Timeout: expect.Timeout}))
	defer client.Close()
	expect.NoError(t, client.Register(ctx, clusterkit.Service{Name: "db", Address: "127.0.0.1", Port: 5432}))

	output, capture, err := os.Pipe()
	expect.NoError(t, err)
	stdout := os.Stdout
	os.Stdout = capture
	ExampleClient_NewRegistration()
	ExampleClient_WatchService()
	ExampleElection()
	os.Stdout = stdout
	capture.Close()
	expect.Equal(t, string(expect.Must(io.ReadAll(output))), `web-1 is passing
connect to 127.0.0.1 on port 5432
has a leader: false
the leader is 10.0.0.7:9000
has a leader: false
`)
	expect.Equal(t, len(expect.Must(client.FindAll(ctx, "web"))), 0)
}
