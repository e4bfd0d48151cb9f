fn main() -> Result<(), Box<dyn std::error::Error>> {
    use document::Document;
    use explore::{Outcome, Strip, Vary};

    let mut document = Document::parse(scenario::story("billing").ok_or("no such story")?.text)?;
    document.set("store.billing.kind", "unfenced")?;
    let vary: Vary = "fault.a-pause.at=0s..10s".parse()?;
    let strip = Strip::of(&document, &vary)?;
    assert_eq!(strip.share(Outcome::Unknown), 0.0);
    assert!(strip.intervals().iter().any(|interval| interval.outcome == Outcome::Harm));
    Ok::<(), Box<dyn std::error::Error>>(())
}
