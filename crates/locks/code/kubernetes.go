// Lock "{{lock}}" in Kubernetes: leader election with a Lease object (client-go)
func lead(ctx context.Context, config *rest.Config,
	work func(ctx context.Context, token int32)) {
	// A new name for each process: a restarted one must not get its old token back.
	id := "{{worker}}-" + uuid.NewString()
	leases := kubernetes.NewForConfigOrDie(config).CoordinationV1().Leases("default")
	// Unlike a plain LeaseLock, this one ends a request after half of RenewDeadline.
	lock, err := resourcelock.NewFromKubeconfig(resourcelock.LeasesResourceLock,
		"default", "{{lease_name}}", resourcelock.ResourceLockConfig{Identity: id},
		config, {{renew_deadline_ms}}*time.Millisecond)
	if err != nil {
		log.Fatal(err)
	}
	var finished atomic.Bool
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	leaderelection.RunOrDie(ctx, leaderelection.LeaderElectionConfig{
		Lock: lock,
		// With ReleaseOnCancel, a leader that cannot renew first tries to release. Its
		// work can continue after the lease has expired, and it can free the next lease.
		ReleaseOnCancel: {{release_on_cancel}},
		LeaseDuration:   {{ttl_ms}} * time.Millisecond, // others see only whole seconds
		RenewDeadline:   {{renew_deadline_ms}} * time.Millisecond,
		RetryPeriod:     {{retry_ms}} * time.Millisecond,
		Callbacks: leaderelection.LeaderCallbacks{
			OnStartedLeading: func(ctx context.Context) {
				lease, err := leases.Get(ctx, "{{lease_name}}", metav1.GetOptions{})
				if err != nil || ptr.Deref(lease.Spec.HolderIdentity, "") != id {
					log.Fatal("cannot read the token")
				}
				work(ctx, *lease.Spec.LeaseTransitions)
				finished.Store(ctx.Err() == nil)
				// End the renewals. Without ReleaseOnCancel, the next worker still waits
				// until the lease has expired.
				cancel()
			},
			// End the process: code that ignores ctx would continue to write.
			OnStoppedLeading: func() {
				if !finished.Load() {
					log.Fatal("not the leader any more")
				}
			},
		},
	})
}
