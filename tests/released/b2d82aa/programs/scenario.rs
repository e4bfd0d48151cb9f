fn main() -> Result<(), Box<dyn std::error::Error>> {
    use scenario::{Document, play, report};

    let story = scenario::story("billing").ok_or("it comes with Fencepost")?;
    let mut document = Document::parse(story.text)?;
    let fenced = play(&document.scenario()?);
    assert_eq!((fenced.verdict.stale_rejected, fenced.verdict.duplicates), (1, 0));

    document.set("store.billing.kind", "unfenced")?;
    let unfenced = play(&document.scenario()?);
    assert_eq!((unfenced.verdict.stale_accepted, unfenced.verdict.duplicates), (1, 5_000));
    println!("{}", report::table(&unfenced));
    Ok::<(), Box<dyn std::error::Error>>(())
}
