    // Create the table "shedlock" once, with the string "_id" as its partition key.
    // The workers' clocks decide when the lock expires.
    @Bean
    LockProvider lockProvider(DynamoDbClient dynamoDb) {
        return new DynamoDBLockProvider(dynamoDb, "shedlock");
    }
