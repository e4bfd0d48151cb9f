//! The legend of the timeline's shapes.

use crate::appearance::{SIZES, wait_two_frames};
use crate::driver::on_link;

/// The legend fits every window size, and every shape is visible and complete.
#[test]
fn every_shape_has_its_words() {
    on_link("legend", "", async |page| {
        for scheme in ["light", "dark"] {
            page.prefer(scheme).await;
            for (width, height) in SIZES {
                page.resize(width, height).await;
                wait_two_frames(&page).await;
                page.open_tab("legend").await;
                page.screenshot(&format!("look-legend-{width}-{scheme}")).await;
                let bad = "const sheet = document.querySelector('#legend'), { left, right } = sheet.getBoundingClientRect();
                    const bad = [...sheet.querySelectorAll('svg *')].filter(shape => {
                        const { fill, stroke } = getComputedStyle(shape), box = shape.getBBox();
                        const inked = fill !== 'none' || stroke !== 'none';
                        return !inked || box.x < 0 || box.y < 0 || box.x + box.width > 32 || box.y + box.height > 16;
                    }).map(shape => shape.outerHTML);
                    if (left < 0 || right > innerWidth) bad.push('the legend leaves the window');
                    if (sheet.scrollWidth > sheet.clientWidth) bad.push('the legend scrolls sideways');
                    return bad";
                assert_eq!(page.strings(bad, vec![]).await, [""; 0], "at {width} in the {scheme}");
            }
        }
    });
}
