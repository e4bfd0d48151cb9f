fn main() -> Result<(), Box<dyn std::error::Error>> {
    use document::Document;
    use explore::{BandSearch, CommonFault, FaultDrop, PickedFault};
    use kernel::Span;
    use scenario::{Colour, Move, simulate};

    let mut document = Document::parse(include_str!("../documents/late-write.toml"))?;
    document.set("fault", "[]")?;
    document.set("store.db.kind", "unfenced")?;
    let run = simulate(&document.scenario()?);
    let pause = FaultDrop::new(&document, &run, PickedFault::Common(CommonFault::Pause), "A")?;

    let start = Span::from_millis(1_000);
    let mut search = BandSearch::of_drops(&run, vec![pause.clone()], Span::ZERO, Span::from_millis(4_000));
    while !search.advance(100) {}
    assert_eq!(search.bands()[0].part_at(start).ok_or("no part")?.colour, Some(Colour::Red));

    let dropped = pause.at(start)?;
    assert_eq!(dropped.preview.ok_or("no preview")?.colour, Colour::Red);
    assert_eq!(simulate(&dropped.document.scenario()?).banner(Move::Opened).colour, Colour::Red);
    Ok(())
}
