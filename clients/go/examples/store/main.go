package main

import (
	"context"
	"net/http"
	"os"

	"clusterkit"
)

func run(ctx context.Context, s *store) error {
	ck, err := clusterkit.New(clusterkit.Options{
		Config: clusterkit.ConfigFromEnv(), Service: "kv", Merge: s.fetch, Drop: s.drop,
	})
	if err != nil {
		return err
	}
	defer ck.Stop() // hands the primaries over
	s.listen(os.Args[1], func(w http.ResponseWriter, r *http.Request, key string) error {
		route, err := ck.Route(key)
		if err != nil {
			return err
		}
		if !route.IsLocal {
			http.Redirect(w, r, "http://"+route.Primary+"/kv/"+key, http.StatusTemporaryRedirect)
			return nil
		}
		if r.Method != http.MethodPut {
			return s.read(w, route.Partition, key)
		}
		if err := s.write(r, route.Partition, key, route.Epoch, route.Replicas); err != nil {
			return err
		}
		return route.Confirm()
	})
	if err = ck.Start(); err == nil {
		<-ctx.Done()
	}
	return err
}
