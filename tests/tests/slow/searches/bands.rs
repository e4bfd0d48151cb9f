//! Bands against the banners of plain runs.

use document::Document;
use explore::{BandSearch, CommonFault, DropLane, PLAYGROUND, PickedFault, SafetySearch};
use kernel::Span;
use scenario::{Move, PAGE_CHAPTERS, simulate, stories, story};

use crate::sampling::{choose, rng, sample};

const PLACES_PER_BAND: u64 = 12;
/// The page gives no result at the pointer for longer runs.
const INPUTS_MAX: u64 = 20_000;

#[test]
fn a_drop_gives_the_colour_of_its_band_and_the_banner_of_its_preview() {
    let taught = PAGE_CHAPTERS.iter().map(|chapter| chapter.story).chain([PLAYGROUND]);
    let others = choose(stories().iter().map(|story| story.name).collect(), sample(10, 100));
    let (mut rng, mut places, mut broken) = (rng(27_093), 0, Vec::new());
    for name in taught.chain(others) {
        let written = Document::parse(story(name).unwrap().text).unwrap();
        for document in [SafetySearch::subject(&written), written] {
            let run = simulate(&document.scenario().unwrap());
            if run.inputs_taken > INPUTS_MAX {
                continue;
            }
            let (now, duration) = (run.banner(Move::Opened).colour, run.scenario.duration.0);
            for fault in CommonFault::ALL {
                let on = &run.topology.members[rng.below(run.topology.members.len() as u64) as usize].name;
                let Ok(lane) =
                    DropLane::new(&document, &run, PickedFault::Common(fault), run.topology.process(on))
                else {
                    continue;
                };
                let mut search = BandSearch::of_lanes(&run, vec![lane.clone()], Span::ZERO, duration);
                while !search.advance(100) {}
                let band = &search.bands()[0];
                for _ in 0..PLACES_PER_BAND {
                    let start = Span::from_millis(rng.below(duration.as_micros() / 1_000));
                    let Ok(dropped) = lane.fault_at(start).at(start) else { continue };
                    let place = format!("{name}: {fault:?} of {on} at {start:?}");
                    let banner = simulate(&dropped.document.scenario().unwrap()).banner(Move::Opened);
                    let preview = dropped.preview.expect(&place);
                    assert_eq!(
                        (preview.colour, preview.headline),
                        (banner.colour, banner.headline),
                        "{place}"
                    );
                    places += 1;
                    if band.part_at(start).unwrap().colour.unwrap_or(now) != banner.colour {
                        broken.push(place);
                    }
                }
            }
        }
    }
    println!("{} of {places} places differ from their band", broken.len());
    assert!(places >= 1_000 && broken.len() * 100 <= places, "of {places} places: {broken:#?}");
}
