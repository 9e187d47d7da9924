package handler

import (
	"errors"
	"os"
	"strings"
	"testing"

	"clusterkit"
	"clusterkit/internal/expect"
)

func orderFor(target string, sources ...string) *clusterkit.PartitionChangeEvent {
	event := &clusterkit.PartitionChangeEvent{CopyToNode: &clusterkit.Node{ID: target}}
	for _, id := range sources {
		event.CopyFromNodes = append(event.CopyFromNodes, &clusterkit.Node{ID: id})
	}
	return event
}

// askedSources returns the sources that the handler has asked. Each fails as often as failures names it.
func askedSources(event *clusterkit.PartitionChangeEvent, failures string) (asked string) {
	CopyPartition("me", event, func(source *clusterkit.Node) error {
		if asked += source.ID; strings.Count(asked, source.ID) <= strings.Count(failures, source.ID) {
			return errors.New("refused")
		}
		return nil
	})
	return asked
}

func TestTriesEverySourceAndRetriesForTheFirst(t *testing.T) {
	expect.Equal(t, askedSources(orderFor("me", "a", "b"), "b"), "ab")
	expect.Equal(t, askedSources(orderFor("me", "a", "b"), "a"), "abab")
	expect.Equal(t, askedSources(orderFor("me", "a", "b"), "aaaaa"), "ababab")
	expect.Equal(t, askedSources(orderFor("me", "a"), "aaa"), "aaaa")
	expect.Equal(t, askedSources(orderFor("me", "me"), "")+askedSources(orderFor("me"), ""), "")
	expect.Equal(t, askedSources(orderFor("other", "a"), ""), "")
}

func TestTheManualShowsThisHandler(t *testing.T) {
	_, function, _ := strings.Cut(string(expect.Must(os.ReadFile("handler.go"))), "// CopyPartition")
	page := string(expect.Must(os.ReadFile("../../../../docs/develop/from-go.md")))
	expect.Equal(t, function != "" && strings.Contains(page, function), true)
}
