package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"
)

type entry struct {
	Value       []byte
	Epoch, Time uint64 // The higher version wins.
}

type entries map[string]entry

var started = time.Now()

type store struct {
	mutex      sync.Mutex
	partitions map[string]entries
}

func (s *store) merge(partition string, body io.Reader, isWrite bool) error {
	var more entries
	if err := json.NewDecoder(body).Decode(&more); err != nil {
		return err
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.partitions[partition] == nil {
		s.partitions[partition] = entries{}
	}
	for key, e := range more {
		old := s.partitions[partition][key]
		if isWrite && old.Epoch > e.Epoch {
			return fmt.Errorf("the key has the later epoch %d", old.Epoch)
		}
		if e.Epoch > old.Epoch || e.Epoch == old.Epoch && e.Time > old.Time {
			s.partitions[partition][key] = e
		}
	}
	return nil
}

func (s *store) fetch(ctx context.Context, partition, source string) error {
	body, err := ask(ctx, http.MethodGet, source, partition, nil)
	if err != nil {
		return err
	}
	return s.merge(partition, bytes.NewReader(body), false)
}

func (s *store) drop(_ context.Context, partition string) error {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	delete(s.partitions, partition)
	return nil
}

func (s *store) read(w http.ResponseWriter, partition, key string) error {
	s.mutex.Lock()
	e, found := s.partitions[partition][key]
	s.mutex.Unlock()
	if !found {
		w.WriteHeader(http.StatusNotFound)
	}
	_, err := w.Write(e.Value)
	return err
}

func (s *store) write(r *http.Request, partition, key string, epoch uint64, replicas []string) error {
	value, err := io.ReadAll(r.Body)
	if err != nil {
		return err
	}
	body, _ := json.Marshal(entries{key: {value, epoch, uint64(started.Add(time.Since(started)).UnixNano())}})
	ctx, cancel := context.WithTimeout(r.Context(), 2*time.Second)
	defer cancel()
	for _, replica := range replicas {
		if _, err := ask(ctx, http.MethodPost, replica, partition, body); err != nil {
			return err
		}
	}
	return s.merge(partition, bytes.NewReader(body), true)
}

func ask(ctx context.Context, method, peer, partition string, body []byte) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, method, "http://"+peer+"/partitions/"+partition, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if body, err = io.ReadAll(response.Body); response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s: %s: %s", peer, response.Status, body)
	}
	return body, err
}

func (s *store) servePeer(w http.ResponseWriter, r *http.Request) {
	partition := strings.TrimPrefix(r.URL.Path, "/partitions/")
	if r.Method == http.MethodGet {
		s.mutex.Lock()
		body, _ := json.Marshal(s.partitions[partition])
		s.mutex.Unlock()
		w.Write(body)
	} else if err := s.merge(partition, r.Body, true); err != nil {
		http.Error(w, err.Error(), http.StatusConflict)
	}
}

func (s *store) listen(address string, handle func(http.ResponseWriter, *http.Request, string) error) {
	http.HandleFunc("/partitions/", s.servePeer)
	http.HandleFunc("/kv/", func(w http.ResponseWriter, r *http.Request) {
		if err := handle(w, r, strings.TrimPrefix(r.URL.EscapedPath(), "/kv/")); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		}
	})
	go func() { log.Fatal(http.ListenAndServe(address, nil)) }()
}

func main() {
	ctx, _ := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	if err := run(ctx, &store{partitions: map[string]entries{}}); err != nil {
		log.Fatal(err)
	}
}
