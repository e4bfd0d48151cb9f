// Lock "{{lock}}" with ShedLock: one worker at a time runs a task (Spring)
@Configuration
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "{{ttl_ms}}ms")
class LockConfig {
{{provider}}
{{keep_alive}}
    }
}

@Component
class Job {
    // If another worker holds the lock, this run is skipped. When lockAtMostFor has passed
    // without a renewal, another worker can start the task too, and this one is not told.
    // Without lockAtLeastFor, a worker whose clock is behind repeats a short task. It must
    // be longer than the difference of the clocks, and shorter than the task's interval.
    // There is no token for the store.
    @Scheduled(cron = "0 0 2 * * *")
    @SchedulerLock(name = "{{lock}}",
        lockAtMostFor = "{{ttl_ms}}ms", lockAtLeastFor = "{{at_least_ms}}ms")
    public void run() {
        LockAssert.assertLocked(); // fails if the annotation has no effect
    }
}
