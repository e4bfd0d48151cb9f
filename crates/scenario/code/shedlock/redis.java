    // From the artifact shedlock-provider-redis-spring
    @Bean
    LockProvider lockProvider(RedisConnectionFactory connections) {
        return new RedisLockProvider(connections);
    }
