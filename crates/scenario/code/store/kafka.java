// Store "{{store}}" in Kafka: a transactional producer, which fences older ones
void write(List<ProducerRecord<String, String>> records) {
    var config = new Properties();
    config.put("bootstrap.servers", "localhost:9092");
    // The same ID for all workers. With an ID for each worker, no producer is fenced.
    config.put("transactional.id", "{{store}}");

    var strings = new StringSerializer();
    try (var producer = new KafkaProducer<>(config, strings, strings)) {
        // From now on, Kafka rejects older producers with this ID. Call this only right
        // after this worker has acquired the lock: it would also fence a newer holder.
        producer.initTransactions();

        producer.beginTransaction();
        records.forEach(producer::send);
        // ProducerFencedException or InvalidProducerEpochException, also as the cause of
        // a KafkaException: another worker may have taken over. Stop the work.
        // Consumers must set isolation.level to read_committed.
        producer.commitTransaction();
    }
}
