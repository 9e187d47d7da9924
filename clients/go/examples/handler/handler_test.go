package handler

import (
	"errors"
	"fmt"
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

// copied returns the sources that the handler has asked, followed by the text of its panic. The source "down" fails.
func copied(event *clusterkit.PartitionChangeEvent) (steps string) {
	defer func() {
		if failure := recover(); failure != nil {
			steps += fmt.Sprint(failure)
		}
	}()
	CopyPartition("me", event, func(source *clusterkit.Node) error {
		if steps += source.ID + " "; source.ID == "down" {
			return errors.New("refused")
		}
		return nil
	})
	return steps
}

func TestMergesEverySourceOfItsOwnOrders(t *testing.T) {
	expect.Equal(t, copied(orderFor("me", "a", "b")), "a b ")
	expect.Equal(t, copied(orderFor("me", "me"))+copied(orderFor("me")), "")
	expect.Equal(t, copied(orderFor("other", "a")), "")
}

func TestPanicsWhenASourceFails(t *testing.T) {
	expect.Equal(t, copied(orderFor("me", "a", "down", "b")), "a down cannot copy from down: refused")
}

func TestTheManualShowsThisHandler(t *testing.T) {
	_, function, _ := strings.Cut(string(expect.Must(os.ReadFile("handler.go"))), "// CopyPartition")
	page := string(expect.Must(os.ReadFile("../../../../docs/develop/from-go.md")))
	expect.Equal(t, function != "" && strings.Contains(page, function), true)
}
