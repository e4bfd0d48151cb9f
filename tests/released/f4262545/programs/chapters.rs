fn main() -> Result<(), Box<dyn std::error::Error>> {
    use document::Document;
    use scenario::{CHAPTERS, Colour, Move, simulate, story};

    let chapter = CHAPTERS.iter().find(|chapter| chapter.story == "clock-skew").ok_or("no such chapter")?;
    let document = Document::parse(story(chapter.story).ok_or("no such story")?.text)?;
    let before = simulate(&document.scenario()?).explained();
    assert_eq!(before.banner(Move::Opened).colour, Colour::Red);
    assert!(!before.banner(Move::Selected("jump")).cause.is_empty());

    let next = chapter.next_move(None, false).ok_or("no move")?;
    assert!(next.is_fence());
    let after = simulate(&document.with_variant(next.variant)?.scenario()?).explained();
    assert_eq!(after.banner(Move::Edited(&before)).colour, Colour::Green);
    Ok(())
}
