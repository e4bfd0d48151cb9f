fn main() -> Result<(), Box<dyn std::error::Error>> {
    use document::Document;
    use scenario::{report, simulate};

    let story = scenario::story("billing").ok_or("no such story")?;
    let mut document = Document::parse(story.text)?;
    let fenced = simulate(&document.scenario()?);
    assert_eq!((fenced.verdict.stale_rejected, fenced.verdict.duplicates), (1, 0));

    document.set("store.billing.kind", "unfenced")?;
    let unfenced = simulate(&document.scenario()?);
    assert_eq!((unfenced.verdict.stale_accepted, unfenced.verdict.duplicates), (1, 5_000));
    println!("{}", report::table(&unfenced));
    Ok::<(), Box<dyn std::error::Error>>(())
}
