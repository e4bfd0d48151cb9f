fn main() -> Result<(), Box<dyn std::error::Error>> {
    use document::{Document, FaultKey, Path};
    use scenario::{CHAPTERS, simulate};

    let mut document = Document::parse(include_str!("../documents/untitled.toml"))?;
    assert!(document.edit(&Path::fault("gc", FaultKey::AT), "3.6s").is_ok());
    let run = simulate(&document.scenario()?);
    let pause = &run.facts.blocks[0];
    assert_eq!(pause.planned_start(&run.topology).as_micros(), 3_600_000);
    assert_eq!(pause.from.as_micros() / 1_000_000, 4);
    assert_eq!(run.verdict.stale_accepted, 2);
    assert_eq!(CHAPTERS[0].story, "double-charge");
    Ok(())
}
