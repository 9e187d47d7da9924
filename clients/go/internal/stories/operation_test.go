//go:build linux

package stories

import (
	"context"
	"errors"
	"io"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"clusterkit"
	"clusterkit/clusterkittest"
	"clusterkit/internal/expect"
)

// A closedCluster is one node that speaks TLS, and serves only those who have a token.
type closedCluster struct {
	*clusterkittest.Cluster
	t     *testing.T
	files string
}

func startClosed(t *testing.T) *closedCluster {
	c := &closedCluster{t: t, files: t.TempDir()}
	output, err := exec.Command("clusterkit", "new", "certificates", c.files, "node-1", "--client", "ann").CombinedOutput()
	if err != nil {
		t.Fatalf("cannot create certificates: %v: %s", err, output)
	}
	c.Cluster = clusterkittest.Start(t, 1, "http.tls_certificate="+c.file("node-1.pem"), "http.tls_key="+c.file("node-1.key"),
		"http.tls_authorities="+c.file("authority.pem"), "http.tls_clients=optional", "http.also_plain=true")
	c.operate("token", "new", "root", "admin=write")
	c.operate("access", "close")
	return c
}

func (c *closedCluster) file(name string) string { return filepath.Join(c.files, name) }

func (c *closedCluster) operate(arguments ...string) string {
	c.t.Helper()
	return c.CLI(append([]string{
		"--address", "https://" + c.Nodes[0].Address, "--authorities", c.file("authority.pem"),
		"--token-file", filepath.Join(c.Nodes[0].DataDir, "operator.token"),
	}, arguments...)...)
}

func (c *closedCluster) anonymous() clusterkit.Config {
	config := c.Nodes[0].Config()
	config.Authorities, config.Timeout = c.file("authority.pem"), expect.Timeout
	return config
}

// newToken writes the token to a file of its name, also for the clients that have an earlier one.
func (c *closedCluster) newToken(name, rules string) clusterkit.Config {
	config := c.anonymous()
	config.TokenFile = c.file(name)
	token := c.operate(append([]string{"token", "new", name}, strings.Fields(rules)...)...)
	expect.NoError(c.t, os.WriteFile(config.TokenFile, []byte(token), 0o600))
	return config
}

func joinAlone(t *testing.T, client *clusterkit.Client, group string, ttl time.Duration) (<-chan *clusterkit.Grant, <-chan error) {
	grants, problems := make(chan *clusterkit.Grant, 1000), make(chan error, 1000)
	expect.Must(client.Join(ctx, group, clusterkit.WorkerOptions{
		Partitions: 1, TTL: ttl, OnError: func(err error) { problems <- err },
		Gained: func(_ context.Context, grant *clusterkit.Grant) error { grants <- grant; return nil },
	}))
	return grants, problems
}

// The rules are those of the README's table.
func TestLocksWorkersAndHooksNeedOnlyTheirRulesInAClosedCluster(t *testing.T) {
	t.Parallel()
	cluster := startClosed(t)
	options := clusterkit.LockOptions{TTL: time.Hour}
	unauthenticated := connectWith(t, cluster.anonymous())
	expect.Error(t, expect.ErrorOf(unauthenticated.Lock(ctx, "job", options)), clusterkit.ErrUnauthorized)
	expect.Error(t, expect.ErrorOf(unauthenticated.Join(ctx, "mail", clusterkit.WorkerOptions{})), clusterkit.ErrUnauthorized)

	holder := connectWith(t, cluster.newToken("holder", "values:job=write"))
	lock := expect.Must(holder.Lock(ctx, "job", options))
	expect.Error(t, expect.ErrorOf(holder.Lock(ctx, "other", options)), clusterkit.ErrForbidden)
	expect.Error(t, expect.ErrorOf(holder.TryLock(ctx, "job", options)), clusterkit.ErrLocked)

	cluster.operate("token", "new", "ann", "values:job=write", "events=read", "--certificate")
	ann := cluster.anonymous()
	ann.Certificate, ann.Key = cluster.file("ann.pem"), cluster.file("ann.key")
	waiter, taken := connectWith(t, ann), make(chan error, 1)
	sessions := expect.Must(waiter.Events(ctx, "session_change"))
	go func() { taken <- expect.ErrorOf(waiter.Lock(ctx, "job", options)) }()
	expect.Receive(t, sessions.C)
	expect.NoError(t, lock.Unlock(ctx))
	expect.NoError(t, expect.Receive(t, taken))

	worker := connectWith(t, cluster.newToken("worker", "groups:mail=write"))
	expect.Error(t, expect.ErrorOf(worker.Join(ctx, "other", clusterkit.WorkerOptions{})), clusterkit.ErrForbidden)
	grants, _ := joinAlone(t, worker, "mail", time.Minute)
	grant := expect.Receive(t, grants)
	router := connectWith(t, cluster.newToken("router", "groups:mail=read"))
	expect.Equal(t, expect.Must(router.Group("mail").Owner(ctx, "k")).Epoch, grant.Epoch)

	ck := expect.Must(clusterkit.New(clusterkit.Options{Config: cluster.newToken("store", "nodes=read events=read")}))
	defer ck.Stop()
	var hookLog hookLog
	hookLog.keep(ck)
	expect.NoError(t, ck.Start())
	hookLog.await(t, "start node-1 []")
	expect.NoError(t, ck.HealthCheck().Err)
	expect.NoError(t, ck.GetMetrics().Err)
	expect.Equal(t, strings.Contains(cluster.operate("--json", "sink", "list"), `"programs"`), false)

	reporter := cluster.newToken("reporter", "nodes=read events=read services=write")
	reporter.ErrorLog = log.New(io.Discard, "", 0)
	failing := expect.Must(clusterkit.New(clusterkit.Options{Config: reporter}))
	defer failing.Stop()
	failing.OnPartitionChange(func(event *clusterkit.PartitionChangeEvent) {
		if event.PartitionID == "partition-1" {
			panic("no source responds")
		}
	})
	expect.NoError(t, failing.Start())
	expect.Eventually(t, "the node knows of the panic", func() bool {
		return strings.Contains(cluster.operate("--json", "sink", "list"), "partition-1")
	})
}

func TestElectionsAndServicesNeedOnlyThePermissionsInTheReadme(t *testing.T) {
	t.Parallel()
	cluster := startClosed(t)
	writer := connectWith(t, cluster.newToken("writer", "values:job=write services:web=write"))
	reader := connectWith(t, cluster.newToken("reader", "values:job=read services:web=read"))
	leaders := expect.Must(reader.NewElection("job", clusterkit.LockOptions{}).Observe(ctx))
	expect.Equal(t, expect.Receive(t, leaders.C).Exists(), false)
	election := writer.NewElection("job", clusterkit.LockOptions{})
	term := expect.Must(election.Campaign(ctx, "me"))
	expect.Equal(t, expect.Receive(t, leaders.C), clusterkit.Leader{Value: "me", Index: term.Index()})
	expect.NoError(t, election.Resign(ctx))
	expect.Equal(t, expect.Receive(t, leaders.C).Exists(), false)

	web, options := clusterkit.Service{Name: "web", Port: 80}, clusterkit.RegistrationOptions{}
	expect.Error(t, expect.ErrorOf(reader.NewRegistration(ctx, web, options)), clusterkit.ErrForbidden)
	watch := expect.Must(reader.WatchService(ctx, "web"))
	registration := expect.Must(writer.NewRegistration(ctx, web, options))
	expect.Equal(t, len(expect.Must(watch.Wait(ctx, nil))), 1)
	expect.NoError(t, registration.Close())
}

func TestARevokedTokenEndsALockAndAGrantAndTheWorkerGoesOnWithANewOne(t *testing.T) {
	t.Parallel()
	const rules = "groups:mail=write values:job=write services=write events=read"
	cluster := startClosed(t)
	client := connectWith(t, cluster.newToken("app", rules))
	lock := expect.Must(client.Lock(ctx, "job", clusterkit.LockOptions{TTL: 3 * time.Second}))
	grants, problems := joinAlone(t, client, "mail", 3*time.Second)
	grant := expect.Receive(t, grants)

	cluster.operate("token", "revoke", "app")
	for !errors.Is(expect.Receive(t, problems), clusterkit.ErrUnauthorized) {
	}
	expect.Receive(t, lock.Context().Done())
	expect.Error(t, lock.Err(), clusterkit.ErrLockLost)
	expect.Receive(t, grant.Context().Done())

	cluster.newToken("app", rules)
	expect.Equal(t, expect.Receive(t, grants).Epoch >= grant.Epoch, true)
}

func expectChanges(t *testing.T, watch *clusterkit.Stream[clusterkit.Change], wanted ...string) {
	t.Helper()
	for _, one := range wanted {
		change := expect.Receive(t, watch.C)
		expect.Equal(t, strings.TrimSpace(string(change.Kind)+" "+string(change.Data)), one)
	}
}

func TestWatchesHooksLocksAndWorkersGoOnAfterARestore(t *testing.T) {
	t.Parallel()
	cluster := startClosed(t)
	config := cluster.newToken("app", "nodes=read events=read values=write services=write groups=write")
	ck := expect.Must(clusterkit.New(clusterkit.Options{Config: config}))
	defer func() { expect.NoError(t, ck.Stop()) }()
	var hookLog hookLog
	hookLog.keep(ck)
	expect.NoError(t, ck.Start())
	hookLog.await(t, "start node-1 []")
	client, epoch := ck.Client(), expect.Must(ck.GetPartition("k")).Epoch
	grants, _ := joinAlone(t, client, "mail", time.Minute)
	grant, router := expect.Receive(t, grants), client.Group("mail")
	expect.Must(router.Owner(ctx, "k"))
	expect.Must(client.Set(ctx, "app/k", []byte("saved")))
	cluster.operate("snapshot", "save", cluster.file("backup"))

	watch, events := expect.Must(client.Watch(ctx, "app/")), expect.Must(client.Events(ctx, "admin_action"))
	expect.Must(client.Set(ctx, "app/k", []byte("lost")))
	expectChanges(t, watch, "reset", "present saved", "synced", "set lost")
	lock := expect.Must(client.Lock(ctx, "job", clusterkit.LockOptions{TTL: 3 * time.Second}))

	cluster.Nodes[0].Kill()
	expect.NoError(t, os.RemoveAll(cluster.Nodes[0].DataDir))
	cluster.CLI("snapshot", "restore", cluster.file("backup"), cluster.Nodes[0].DataDir, "node-1")
	cluster.Nodes[0].Start()

	expectChanges(t, watch, "reset", "present saved", "synced")
	expect.Must(client.Set(ctx, "app/k", []byte("new")))
	expectChanges(t, watch, "set new")
	expect.Equal(t, expect.Receive(t, events.C).Type, clusterkit.Gap)
	hookLog.await(t, "gap node-1 []")
	expect.Equal(t, expect.Must(ck.GetPartition("k")).Epoch > epoch, true)
	expect.Receive(t, lock.Context().Done())
	expect.Receive(t, grant.Context().Done())
	expect.Error(t, expect.ErrorOf(client.TryLock(ctx, "job", clusterkit.LockOptions{})), clusterkit.ErrLockDelayed)

	cluster.operate("locks", "resume")
	expect.Equal(t, expect.Must(client.Lock(ctx, "job", clusterkit.LockOptions{})).Index() > lock.Index(), true)
	cluster.operate("group", "resume", "mail")
	next := expect.Receive(t, grants)
	expect.Equal(t, next.Epoch > grant.Epoch, true)
	expect.Eventually(t, "the router follows", func() bool {
		owner, err := router.Owner(ctx, "k")
		return err == nil && owner.Epoch == next.Epoch
	})

	rejoins := make(chan string, 10)
	ck.OnNodeRejoin(func(event *clusterkit.NodeRejoinEvent) { rejoins <- event.Node.ID })
	cluster.Nodes[0].Kill()
	cluster.Nodes[0].Start()
	expect.Equal(t, expect.Receive(t, rejoins), "node-1")
}
