package clusterkit

import (
	"context"
	"net/http"
	"net/url"
)

// A KeyOwner is a node whose server takes the writes of a key.
type KeyOwner struct {
	// Node is the node's ID.
	Node string `json:"node"`
	// Address is the host:port of the followed service, or empty if the node has none.
	Address string `json:"address"`
	// InSync is false while the owner is still catching up.
	InSync bool `json:"in_sync"`
}

// KeyOwners is the result of [Client.Lookup]. A write must reach all Owners. The first is the primary, and an
// offline partition has none.
type KeyOwners struct {
	Partition string `json:"partition"`
	// Epoch rises with each change of the partition.
	Epoch uint64 `json:"epoch"`
	// MapEpoch rises with each change of any partition. Hook calls carry it too.
	MapEpoch uint64 `json:"map_epoch"`
	// ClusterID changes with a restore.
	ClusterID string     `json:"cluster_id"`
	Owners    []KeyOwner `json:"owners"`
}

// Lookup returns the current owners of a key. Unlike [Client.Owners], it is linearizable, so each call sends
// a request and needs a quorum.
func (c *Client) Lookup(ctx context.Context, key string) (KeyOwners, error) {
	var body struct {
		Keys     []KeyOwners
		MapEpoch uint64 `json:"map_epoch"`
	}
	in, err := c.calls.get(ctx, "/v1/lookup?consistency=linearizable&key="+url.QueryEscape(key), &body)
	if err != nil {
		return KeyOwners{}, err
	}
	if len(body.Keys) != 1 {
		return KeyOwners{}, notFromANode(in, request{method: http.MethodGet})
	}
	found := body.Keys[0]
	found.MapEpoch, found.ClusterID = body.MapEpoch, in.header.Get(clusterHeader)
	return found, nil
}
