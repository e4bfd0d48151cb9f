fn main() -> Result<(), Box<dyn std::error::Error>> {
    use document::Document;
    let mut document = Document::parse(r#"
        version = 1
        title = "One worker"
        duration = "10s"
        lock = { kind = "etcd", nodes = ["n1"], ttl = "5s" }
        worker = [{ name = "A", program = [{ acquire = "lock" }, { release = "lock" }] }]
    "#)?;
    document.set("worker.A.margin", "2s")?;
    assert_eq!(document.scenario()?.worker[0].margin.unwrap().to_string(), "2s");

    document.set("worker.A.marjin", "2s")?;
    let problems = document.scenario().unwrap_err();
    assert_eq!(problems.0[0].path, "worker.A.marjin");
    Ok::<(), Box<dyn std::error::Error>>(())
}
