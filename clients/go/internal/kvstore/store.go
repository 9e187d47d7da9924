package main

import (
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"

	"clusterkit"
)

const (
	requestTimeout = 2 * time.Second
	copyTimeout    = 2 * time.Minute
)

var errNoPrimary = errors.New("the partition has no primary")

// A notPrimary error has the address of the primary as its text.
type notPrimary string

func (address notPrimary) Error() string { return string(address) }

type store struct {
	ck          *clusterkit.ClusterKit
	partitionOf sync.Map
	forwarded   sync.Map // It has the hops that setLikeTheExample has handled.
}

// call returns the body of a successful response.
func call(node *clusterkit.Node, method, path string, timeout time.Duration) (string, error) {
	request, err := http.NewRequest(method, "http://"+node.Services["kv"]+path, nil)
	if err != nil {
		return "", err
	}
	response, err := (&http.Client{Timeout: timeout}).Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		err = errors.New(string(body))
	}
	return string(body), err
}

func (s *store) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var body string
	var err error
	switch route, rest, _ := strings.Cut(r.URL.Path[1:], "/"); route {
	case "write":
		body, err = s.write(rest)
	case "set":
		body, err = s.setLikeTheExample(rest, r.URL.Query().Get("hops"))
	case "read":
		body, err = s.read(strings.Split(rest, ","))
	case "store":
		partition, key, _ := strings.Cut(rest, "/")
		s.partitionOf.Store(key, partition)
	case "copy":
		body, err = s.copy(rest, r.URL.RawQuery == "more")
	case "keys":
		body = s.list("")
	}
	if errors.As(err, new(notPrimary)) {
		w.WriteHeader(http.StatusMisdirectedRequest)
	} else if err != nil {
		w.WriteHeader(http.StatusServiceUnavailable)
	}
	if err != nil {
		body = err.Error()
	}
	io.WriteString(w, body)
}

func (s *store) write(key string) (string, error) {
	partition, err := s.ck.GetPartition(key)
	if err != nil {
		return "", err
	}
	if !s.ck.IsPrimary(partition) {
		if primary := s.ck.GetPrimary(partition); primary != nil {
			return "", notPrimary(primary.Services["kv"])
		}
		return "", errNoPrimary
	}
	s.partitionOf.Store(key, partition.ID)
	replicas := s.ck.GetReplicas(partition)
	for i := range replicas {
		if replicas[i].Alive() && err == nil {
			_, err = call(&replicas[i], http.MethodPut, "/store/"+partition.ID+"/"+key, requestTimeout)
		}
	}
	return partition.ID, err
}

func (s *store) read(keys []string) (string, error) {
	var lines strings.Builder
	for _, key := range keys {
		partition, err := s.ck.GetPartition(key)
		if err != nil {
			return "", err
		}
		role, result, address := "none", "missing", "-"
		if s.ck.IsPrimary(partition) {
			role = "primary"
		} else if s.ck.IsReplica(partition) {
			role = "replica"
		}
		if _, found := s.partitionOf.Load(key); found {
			result = "found"
		}
		if primary := s.ck.GetPrimary(partition); primary != nil {
			address = primary.Services["kv"]
		}
		fmt.Fprintln(&lines, role, result, address)
	}
	return lines.String(), nil
}

// list returns the keys of all partitions if wanted is empty.
func (s *store) list(wanted string) string {
	var lines strings.Builder
	s.partitionOf.Range(func(key, partition any) bool {
		if wanted == "" || partition == wanted {
			fmt.Fprintln(&lines, key)
		}
		return true
	})
	return lines.String()
}

func (s *store) copy(partition string, isFurtherSource bool) (string, error) {
	keys := s.list(partition)
	if text, err := os.ReadFile("copy-ms"); err == nil && !isFurtherSource {
		transfer, _ := time.ParseDuration(string(text) + "ms") // An empty file means no delay.
		time.Sleep(transfer)
		for exists("blocked") {
			time.Sleep(50 * time.Millisecond)
		}
	}
	if exists("broken") {
		return "", errors.New("the disk is broken")
	}
	return keys, nil
}

// fetch logs each attempt, so that the tests can count the copies.
func (s *store) fetch(source *clusterkit.Node, partition, query string) error {
	log.Printf("fetching %s from %s", partition, source.ID)
	keys, err := call(source, http.MethodGet, "/copy/"+partition+query, copyTimeout)
	if err != nil {
		return err
	}
	for _, key := range strings.Fields(keys) {
		s.partitionOf.Store(key, partition)
	}
	return nil
}
