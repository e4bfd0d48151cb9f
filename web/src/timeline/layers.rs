//! Clears the timeline's canvases for a new picture. A browser copies each visible canvas in every frame, so during a move
//! the lower one gets the whole picture, and the upper one is hidden.

use web_sys::{CanvasRenderingContext2d, HtmlDivElement};

use crate::ui::canvas::cleared_context;

/// The contexts for what is below the playhead, and for what is above it.
pub(super) struct Layers {
    pub(super) picture: CanvasRenderingContext2d,
    pub(super) words: CanvasRenderingContext2d,
}

#[derive(Default)]
pub(super) struct Canvases {
    /// The lower canvas and its size, while moves follow each other. To measure it again would force a layout of the page.
    moving: Option<(CanvasRenderingContext2d, (f64, f64))>,
}

impl Canvases {
    pub(super) fn cleared(
        &mut self,
        root: &HtmlDivElement,
        size: (f64, f64),
        is_moving: bool,
    ) -> Option<Layers> {
        if let Some((picture, known_size)) = &self.moving
            && is_moving
            && *known_size == size
        {
            let (width, height) = size;
            picture.clear_rect(0.0, 0.0, width, height);
            return Some(Layers { picture: picture.clone(), words: picture.clone() });
        }
        let (picture, upper) =
            (cleared_context(root, ".picture", size)?, cleared_context(root, ".words", size)?);
        upper.canvas()?.set_hidden(is_moving);
        self.moving = is_moving.then(|| (picture.clone(), size));
        Some(Layers { words: if is_moving { picture.clone() } else { upper }, picture })
    }
}
