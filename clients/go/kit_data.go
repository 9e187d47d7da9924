package clusterkit

// The custom data of the Go library is the key-value store here. Every node accepts writes.

import "context"

// SetCustomData writes a value of up to 1 MiB.
func (ck *ClusterKit) SetCustomData(key string, value []byte) error {
	return ck.SetCustomDataContext(context.Background(), key, value)
}

// SetCustomDataContext is [ClusterKit.SetCustomData] with a context.
func (ck *ClusterKit) SetCustomDataContext(ctx context.Context, key string, value []byte) error {
	_, err := ck.client.Set(ctx, key, value)
	return err
}

// GetCustomData returns a value, or [ErrNotFound]. As in the library, it reads one node's copy: see [Local].
func (ck *ClusterKit) GetCustomData(key string) ([]byte, error) {
	return ck.GetCustomDataContext(context.Background(), key)
}

// GetCustomDataContext is [ClusterKit.GetCustomData] with a context.
func (ck *ClusterKit) GetCustomDataContext(ctx context.Context, key string) ([]byte, error) {
	value, err := ck.client.Get(ctx, key, Local())
	return value.Data, err
}

// DeleteCustomData removes a value. A key that does not exist is no error.
func (ck *ClusterKit) DeleteCustomData(key string) error {
	return ck.DeleteCustomDataContext(context.Background(), key)
}

// DeleteCustomDataContext is [ClusterKit.DeleteCustomData] with a context.
func (ck *ClusterKit) DeleteCustomDataContext(ctx context.Context, key string) error {
	_, err := ck.client.Delete(ctx, key)
	return err
}

// ListCustomDataKeys returns all keys of one node's copy. After a failure it returns nil and writes to
// Config.ErrorLog; [Client.Keys] returns the error instead.
func (ck *ClusterKit) ListCustomDataKeys() []string {
	keys, err := ck.client.Keys(context.Background(), "", Local())
	if err != nil {
		ck.client.log.Printf("clusterkit: the keys cannot be listed: %s", details(err).Message)
	}
	return keys
}
