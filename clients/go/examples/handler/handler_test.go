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

// askedSources returns the sources that the handler has asked, of which the first few fail.
func askedSources(event *clusterkit.PartitionChangeEvent, failures int) (asked string) {
	CopyPartition("me", event, func(source *clusterkit.Node) error {
		if asked += source.ID; len(asked) <= failures {
			return errors.New("refused")
		}
		return nil
	})
	return asked
}

func TestTriesEverySourceAndRetriesUntilOneResponds(t *testing.T) {
	expect.Equal(t, askedSources(orderFor("me", "a", "b"), 0), "ab")
	expect.Equal(t, askedSources(orderFor("me", "a", "b"), 1), "ab")
	expect.Equal(t, askedSources(orderFor("me", "a", "b"), 2), "abab")
	expect.Equal(t, askedSources(orderFor("me", "me"), 9), "")
	expect.Equal(t, askedSources(orderFor("other", "a"), 0), "")
}

func TestTheManualShowsThisHandler(t *testing.T) {
	_, function, _ := strings.Cut(string(expect.Must(os.ReadFile("handler.go"))), "// CopyPartition")
	page := string(expect.Must(os.ReadFile("../../../../docs/develop/from-go.md")))
	expect.Equal(t, function != "" && strings.Contains(page, function), true)
}
