//go:build unix

package clusterkittest

// This file has the conditions that a cluster waits for. Each returns nil, or what is still missing.

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// The client uses no proxy, and leaves no goroutines for a test's leak check to find.
var httpClient = http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: 10 * time.Second}

// A view is the cluster as one node knows it.
type view struct {
	Nodes        []struct{ ID, Status, Role string }
	PartitionMap struct{ Partitions map[string]partitionView } `json:"partition_map"`
}

type partitionView struct {
	State    string
	Primary  string   `json:"primary_node"`
	Replicas []string `json:"replica_nodes"`
	InSync   []string `json:"in_sync"` // It is absent while the partition is at rest.
	Unlisted []string
	Filling  []struct{ Node string }
}

// get acts as the node's operator, because the test may have enabled authentication.
func (n *Node) get(target string, into any) error {
	token, err := os.ReadFile(filepath.Join(n.DataDir, "operator.token"))
	if err != nil {
		return err
	}
	request, err := http.NewRequest(http.MethodGet, "http://"+n.Address+target, nil)
	if err != nil {
		return err
	}
	request.Header.Set("Authorization", "Bearer "+strings.TrimSpace(string(token)))
	response, err := httpClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s responds to %s with %s", n.ID, target, strings.TrimSpace(string(body)))
	}
	return json.Unmarshal(body, into)
}

func (c *Cluster) runs(id string) bool {
	for _, node := range c.Nodes {
		if node.ID == id {
			return node.isRunning()
		}
	}
	return false
}

// checkStarted does not wait for readiness without a quorum, so that a test can restart nodes one by one.
func (n *Node) checkStarted() error {
	var status struct{ Voters []string }
	if err := n.get("/v1/status", &status); err != nil {
		return err
	}
	running := 0
	for _, id := range status.Voters {
		if n.cluster.runs(id) {
			running++
		}
	}
	if len(status.Voters) > 0 && 2*running <= len(status.Voters) {
		return nil
	}
	return n.get("/readyz", new(any))
}

func (c *Cluster) checkAtRest() error {
	// The members come first: a plan is only final once the cluster knows which nodes run.
	if err := c.checkEachView(c.checkMembers); err != nil {
		return err
	}
	for _, node := range c.running() {
		if err := node.checkNoMoves(); err != nil {
			return err
		}
	}
	return c.checkEachView(c.checkOwners)
}

func (c *Cluster) checkEachView(check func(*Node, view) error) error {
	for _, node := range c.running() {
		var response struct{ Cluster view }
		if err := node.get("/v1/map", &response); err != nil {
			return err
		}
		if err := check(node, response.Cluster); err != nil {
			return err
		}
	}
	return nil
}

// checkMembers requires that the asked node knows which nodes run, and that as many of them vote as can.
func (c *Cluster) checkMembers(asked *Node, seen view) error {
	voters, learners, known := 0, 0, 0
	for _, node := range seen.Nodes {
		expected := "down"
		if c.runs(node.ID) {
			expected = "active"
			known++
		}
		if node.Status != expected && node.Status != "left" {
			return fmt.Errorf("the status of %s is %s instead of %s", node.ID, node.Status, expected)
		}
		if node.Status == "active" && node.Role == "learner" {
			learners++
		} else if node.Status == "active" {
			voters++
		}
	}
	if known < len(c.running()) {
		return fmt.Errorf("%s knows only %d of the running nodes", asked.ID, known)
	}
	var settings struct {
		MaxVoters int `json:"max_voters"`
	}
	if err := asked.get("/v1/cluster/settings", &settings); err != nil {
		return err
	}
	// The cluster aims at an odd number of voters.
	if next := (voters + 1) | 1; next <= voters+learners && next <= settings.MaxVoters {
		return fmt.Errorf("only %d nodes vote", voters)
	}
	return nil
}

func (n *Node) checkNoMoves() error {
	if err := n.get("/readyz", new(any)); err != nil {
		return err
	}
	var plan struct {
		Moves int `json:"partitions_to_move"`
	}
	if err := n.get("/v1/rebalance?dry_run=true", &plan); err != nil {
		return err
	}
	var rebalance struct {
		State     string
		CopyWaits []struct{ Kind, Message string } `json:"copy_waits"`
	}
	if err := n.get("/v1/rebalance", &rebalance); err != nil {
		return err
	}
	for _, wait := range rebalance.CopyWaits {
		if wait.Kind == "copying" || wait.Kind == "failing" || rebalance.State != "idle" {
			return errors.New(wait.Message)
		}
	}
	if rebalance.State != "idle" {
		return fmt.Errorf("a rebalance is %s", rebalance.State)
	}
	if plan.Moves > 0 {
		return fmt.Errorf("%d partitions have yet to move", plan.Moves)
	}
	return nil
}

func (c *Cluster) checkOwners(_ *Node, seen view) error {
	for name, partition := range seen.PartitionMap.Partitions {
		if partition.State != "active" && partition.State != "under_replicated" {
			return fmt.Errorf("%s is %s", name, partition.State)
		}
		if !c.isInSync(partition) {
			return fmt.Errorf("the owners of %s are not in sync", name)
		}
	}
	return nil
}

// isInSync excuses stopped owners, which stay in the map while no other node can take their copies.
func (c *Cluster) isInSync(partition partitionView) bool {
	if partition.InSync == nil {
		return len(partition.Filling) == 0
	}
	inSync := map[string]bool{}
	for _, id := range partition.InSync {
		inSync[id] = true
	}
	hasStoppedOwner := false
	for _, id := range append(append(partition.Replicas, partition.Primary), partition.Unlisted...) {
		if !c.runs(id) {
			hasStoppedOwner = true
		} else if !inSync[id] {
			return false
		}
	}
	return hasStoppedOwner // Otherwise the list means that a merge is still to come.
}
