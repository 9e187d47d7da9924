// The commands for Consul, as blocking queries with the default wait. net/http asks for gzip.
package main

import (
	"encoding/json"
	"io"
	"log"
	"net/http"
	"strconv"
)

// An entry has the fields that an instance of ClusterKit has.
type entry struct {
	Node    struct{ Node string }
	Service struct {
		Service, ID, Address string
		Port                 int
		Tags                 []string
		Meta                 map[string]string
	}
	Checks []struct{ Status string }
}

// read returns the index of the list that it has read.
func read(client *http.Client, name, index string) string {
	response := must(client.Get("http://" + address + "/v1/health/service/" + name + "?passing&index=" + index))
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		log.Fatal(response.Status)
	}
	var entries []entry
	check(json.Unmarshal(must(io.ReadAll(response.Body)), &entries))
	seen <- strconv.Itoa(len(entries))
	return response.Header.Get("X-Consul-Index")
}

// Each watch has its own connection, whether or not it shares a client with others.
func watch(name, _ string) {
	client := &http.Client{Transport: http.DefaultTransport.(*http.Transport).Clone()}
	index := read(client, name, "0")
	go func() {
		for {
			index = read(client, name, index)
		}
	}()
}

func init() { commands["watch"], commands["watch-shared"] = watch, watch }
