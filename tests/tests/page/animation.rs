//! The three drags and the rejected write of the README's animation. With `UPDATE=1`, writes `docs/images/drag.png`.

use crate::appearance::wait_two_frames;
use crate::driver::{on_link, workspace};
use crate::input::Pointer;
use crate::page::Page;

/// Number of frames of each drag.
const FRAMES: u32 = 5;
/// Number of frames for which the result of a drag stays.
const HELD: usize = 6;

/// Number of frames in which the last write is announced, sent and rejected.
const STEP_FRAMES: usize = 15;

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

    /// Opens a link, and stays on its picture for long enough to read it.
    async fn open(&mut self, link: &str) {
        self.page.open(link).await;
        self.page.resize(1366, 768).await;
        self.page.shown("the strip", "return document.querySelector('.outcomes').checkVisibility()").await;
        self.take(2 * HELD).await;
    }

    /// Takes the way to the last step. The page's clock advances by the time of one frame for each picture.
    async fn last_step(&mut self) {
        self.page
            .run("window.filmed = performance.now(); performance.now = () => window.filmed", vec![])
            .await;
        self.page.click("#step-on").await;
        for _ in 0..STEP_FRAMES {
            self.take(1).await;
            self.page.run("window.filmed += 250", vec![]).await;
        }
        self.page.says_part("rejected").await;
        self.take(HELD).await;
    }

    async fn drag(&mut self, from: (f64, f64), to: (f64, f64)) {
        let at = |step: u32| {
            let part = f64::from(step) / f64::from(FRAMES);
            (from.0 + (to.0 - from.0) * part, from.1 + (to.1 - from.1) * part)
        };
        self.page.press(Pointer::Mouse, from).await;
        for step in 0..FRAMES {
            self.page.move_pointer(Pointer::Mouse, at(step), at(step + 1), 2).await;
            self.take(1).await;
        }
        self.page.release(Pointer::Mouse).await;
    }
}

#[test]
fn a_pause_a_skew_and_a_failover_are_dragged() {
    on_link("animation", "#v=1&story=kleppmann-gc-pause&fault=gc", async |page| {
        page.resize(1366, 768).await;
        let mut film = Film { page: &page, frames: Vec::new() };
        // A viewer that does not animate shows only the first frame, so that one is a finished picture.
        page.shown("the strip", "return document.querySelector('.outcomes').checkVisibility()").await;
        film.take(HELD).await;
        let pause = page.seen("[data-fault='gc']").await;
        film.drag(pause.middle(), (pause.middle().0 + 70.0, pause.middle().1)).await;
        page.says_part("no write was stale").await;
        film.take(HELD).await;

        film.open("#v=1&story=clock-skew&fault=jump").await;
        let skew = page.seen(".fault.skew").await.middle();
        film.drag(skew, (skew.0, skew.1 + 12.0)).await;
        page.says_part("no write was stale").await;
        film.take(HELD).await;

        film.open("#v=1&story=failover&fault=failover").await;
        let crash = page.seen("[data-fault='failover']").await.middle();
        film.drag(crash, (crash.0 + 110.0, crash.1)).await;
        page.says_part("no write was stale").await;
        film.take(HELD).await;

        film.open("#v=1&story=two-leaders&variant=fenced&fault=cut").await;

        page.open("#v=1&story=kleppmann-gc-pause&variant=fenced&at=13s&tab=steps").await;
        page.resize(1366, 768).await;
        film.last_step().await;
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
