// Store "{{store}}" in Kafka: a transactional producer, which fences older ones
// Call this once, right after this worker has acquired the lock. Read and compute only
// inside `work`.
void withProducer(Consumer<Producer<String, String>> work) { // java.util.function
    var config = new Properties();
    config.put("bootstrap.servers", "localhost:9092");
    // The same ID for all workers. With an ID for each worker, no producer is fenced.
    config.put("transactional.id", "{{store}}");

    var strings = new StringSerializer();
    try (var producer = new KafkaProducer<>(config, strings, strings)) {
        // From now on, Kafka rejects older producers with this ID. The latest caller wins:
        // a worker that is paused before this line fences the next holder.
        producer.initTransactions();
        work.accept(producer);
    }
}

void write(Producer<String, String> producer, List<ProducerRecord<String, String>> records) {
    producer.beginTransaction();
    records.forEach(producer::send);
    // ProducerFencedException or InvalidProducerEpochException, also as the cause of a
    // KafkaException: stop the work, and create no producer without a new grant.
    // Consumers must set isolation.level to read_committed.
    producer.commitTransaction();
}
