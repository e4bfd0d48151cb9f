// Lock "{{lock}}" in etcd with the Go client: a session (lease) and a mutex
func withLock(ctx context.Context, client *clientv3.Client,
	work func(ctx context.Context, token int64) error) error {
	// The session renews its lease every TTL / 3. Set DialKeepAliveTime and
	// DialKeepAliveTimeout in clientv3.Config, or it stays with a member that hangs.
	session, err := concurrency.NewSession(client, concurrency.WithTTL({{ttl_s}}))
	if err != nil {
		return err
	}
	defer session.Close() // revokes the lease, which deletes the key

	mutex := concurrency.NewMutex(session, "locks/{{lock}}")
	if err := mutex.Lock(ctx); err != nil { // waits until the lock is free
		return err
	}

	// The token is the key's create revision. After a wait, mutex.Header().Revision is
	// higher: use one of them everywhere.
	key, err := client.Get(ctx, mutex.Key())
	if err != nil {
		return err
	}
	if len(key.Kvs) == 0 {
		return errors.New("the lease has expired")
	}

	// Stop the work when the lease is lost. A paused worker notices this too late, so
	// the store must check the token.
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() { <-session.Done(); cancel() }()
	return work(ctx, key.Kvs[0].CreateRevision)
}
