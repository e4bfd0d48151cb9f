//! The drag and the fence of the README's animation. With `UPDATE=1`, writes `docs/images/drag.png`.

use crate::appearance::wait_two_frames;
use crate::driver::{on_link, workspace};
use crate::input::Pointer;
use crate::page::Page;

/// Number of frames of each drag.
const FRAMES: u32 = 7;
/// Number of frames for which the result of a drag stays.
const HELD: usize = 6;

/// The frames so far.
struct Film<'a> {
    page: &'a Page,
    frames: Vec<Picture>,
}

impl Film<'_> {
    async fn take(&mut self, times: usize) {
        wait_two_frames(self.page).await;
        if self.page.renews_pictures() {
            let picture = decoded(&self.page.client.screenshot().await.expect("a screenshot"));
            self.frames.extend(std::iter::repeat_n(picture, times));
        }
    }

    /// Waits for a banner, and stays on its picture for long enough to read it.
    async fn shows_result(&mut self, colour: &str) {
        self.page.element(&format!("#verdict.{colour}")).await;
        self.page.comes_to_rest().await;
        self.take(2 * HELD).await;
    }

    async fn pull(&mut self, from: (f64, f64), to: (f64, f64)) {
        let at = |step: u32| {
            let part = f64::from(step) / f64::from(FRAMES);
            (from.0 + (to.0 - from.0) * part, from.1 + (to.1 - from.1) * part)
        };
        for step in 0..FRAMES {
            self.page.move_pointer(Pointer::Mouse, at(step), at(step + 1), 2).await;
            self.take(1).await;
        }
    }
}

#[test]
fn the_receipts_follow_a_dragged_pause_and_the_fence_stops_the_write() {
    on_link("animation", "#v=1&story=double-charge", async |page| {
        page.resize(1366, 768).await;
        // Otherwise a frame could catch a write on its way.
        page.prefer_less_motion().await;
        let mut film = Film { page: &page, frames: Vec::new() };
        // A viewer that does not animate shows only the first frame.
        film.shows_result("bad").await;
        let pause = page.seen("[data-fault='pause']").await;
        let from = pause.middle();
        let [early, late] = [-9.0, 3.0].map(|seconds| (from.0 + pause.w * seconds / 7.0, from.1));
        page.press(Pointer::Mouse, from).await;
        page.element(".of-selection[data-state='complete']").await;
        for (start, end, victims) in [(from, early, "6 customers"), (early, late, "2 customers")] {
            film.pull(start, end).await;
            page.says_part(victims).await;
            film.take(HELD).await;
        }
        page.release(Pointer::Mouse).await;
        page.move_pointer(Pointer::Mouse, late, page.seen("#fence-switch").await.middle(), 1).await;
        film.shows_result("bad").await;
        page.click("#fence-switch").await;
        film.shows_result("good").await;
        if page.renews_pictures() {
            write_animation(&workspace().join("docs/images/drag.png"), &film.frames);
        }
    });
}

/// A picture with three bytes for each pixel.
#[derive(Clone)]
struct Picture {
    width: usize,
    rgb: Vec<u8>,
}

fn decoded(screenshot: &[u8]) -> Picture {
    let mut reader = png::Decoder::new(std::io::Cursor::new(screenshot)).read_info().expect("a PNG");
    let mut pixels = vec![0; reader.output_buffer_size().expect("the size is known")];
    let info = reader.next_frame(&mut pixels).expect("a picture");
    let (width, samples) = (info.width as usize, info.color_type.samples());
    let rgb = pixels.chunks(samples).flat_map(|pixel| pixel.iter().take(3).copied()).collect();
    Picture { width, rgb }
}

/// Writes an animated PNG. Each frame contains only the rows that differ from the previous one.
fn write_animation(file: &std::path::Path, frames: &[Picture]) {
    let first = frames.first().expect("there are frames");
    let row = first.width * 3;
    let file = std::fs::File::create(file).expect("the file can be created");
    let mut encoder = png::Encoder::new(file, first.width as u32, (first.rgb.len() / row) as u32);
    encoder.set_color(png::ColorType::Rgb);
    encoder.set_compression(png::Compression::High);
    encoder.set_animated(frames.len() as u32, 0).expect("there are frames");
    encoder.set_frame_delay(1, 4).expect("a valid delay");
    let mut writer = encoder.write_header().expect("the header is written");
    writer.write_image_data(&first.rgb).expect("the first frame is written");
    for pair in frames.windows(2) {
        let changed =
            |nth: &usize| pair[0].rgb[nth * row..(nth + 1) * row] != pair[1].rgb[nth * row..(nth + 1) * row];
        let rows = 0..first.rgb.len() / row;
        let from = rows.clone().find(changed).unwrap_or(0);
        let to = rows.rev().find(changed).unwrap_or(0) + 1;
        // The size is checked against the previous position.
        writer.set_frame_position(0, 0).expect("a valid place");
        writer.set_frame_dimension(first.width as u32, (to - from) as u32).expect("a valid size");
        writer.set_frame_position(0, from as u32).expect("a valid place");
        writer.write_image_data(&pair[1].rgb[from * row..to * row]).expect("a frame is written");
    }
    writer.finish().expect("the animation is complete");
}
