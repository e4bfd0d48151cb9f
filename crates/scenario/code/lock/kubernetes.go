// Lock "{{lock}}" in Kubernetes: leader election with a Lease object (client-go)
func lead(ctx context.Context, client kubernetes.Interface,
	work func(ctx context.Context, token int32)) {
	// A new name for each process: a restarted one must not get its old token back.
	id := "{{worker}}-" + uuid.NewString()
	meta := metav1.ObjectMeta{Namespace: "default", Name: "{{lock}}"}
	leaderelection.RunOrDie(ctx, leaderelection.LeaderElectionConfig{
		Lock: &resourcelock.LeaseLock{
			LeaseMeta:  meta,
			Client:     client.CoordinationV1(),
			LockConfig: resourcelock.ResourceLockConfig{Identity: id},
		},
		// With ReleaseOnCancel, a leader that cannot renew first tries to release, for up
		// to another RenewDeadline. Its work would continue after the lease has expired.
		ReleaseOnCancel: false,
		LeaseDuration:   {{ttl_ms}} * time.Millisecond,
		RenewDeadline:   {{renew_deadline_ms}} * time.Millisecond,
		RetryPeriod:     {{retry_ms}} * time.Millisecond,
		Callbacks: leaderelection.LeaderCallbacks{
			OnStartedLeading: func(ctx context.Context) {
				leases := client.CoordinationV1().Leases(meta.Namespace)
				lease, err := leases.Get(ctx, meta.Name, metav1.GetOptions{})
				if err != nil || ptr.Deref(lease.Spec.HolderIdentity, "") != id {
					log.Fatal("cannot read the token")
				}
				work(ctx, *lease.Spec.LeaseTransitions)
			},
			// End the process: code that ignores ctx would continue to write.
			OnStoppedLeading: func() { log.Fatal("not the leader any more") },
		},
	})
}
