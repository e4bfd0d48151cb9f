//! The card of a story.

use leptos::html;
use leptos::prelude::*;

use super::GalleryContext;
use crate::state::catalog::{StoryInfo, books};
use crate::ui::download::is_saved_page;
use crate::ui::signal::effect;
use crate::ui::theme::Theme;

/// Stories with a recording in `assets/recorded`, and the lock service that it was made with.
const RECORDED: [(&str, &str); 5] = [
    ("kleppmann-gc-pause", "etcd 3.5"),
    ("billing", "etcd 3.5"),
    ("zookeeper", "ZooKeeper 3.9"),
    ("redis", "Redis 8.8"),
    ("postgres-row", "PostgreSQL 18.6"),
];

/// The card of the story with this index.
#[component]
pub(super) fn Card(ctx: GalleryContext, place: usize) -> impl IntoView {
    let StoryInfo { name, title, about, kinds, has_lesson, .. } = books(|books| books[place].clone());
    let preview = Memo::new(move |_| ctx.previews.get(place));
    let (canvas, theme) = (NodeRef::<html::Canvas>::new(), Theme::signal());
    let is_found = Memo::new(move |_| ctx.finds(place));
    effect(move || {
        theme.track();
        // A card cannot paint while the gallery is closed.
        ctx.dialog.openings.track();
        if let (Some(canvas), Some(preview), true) = (canvas.get(), preview.get(), is_found.get()) {
            // In the next frame, when the card is visible and has its width.
            request_animation_frame(move || preview.picture.paint(&canvas));
        }
    });
    let sentence = move || preview.get().map(|preview| preview.sentence.clone());
    let lesson = has_lesson.then(|| {
        let text = move || if ctx.lesson.is_finished(name) { "Lesson ✓ finished" } else { "Lesson" };
        let (title, start) = (title.clone(), move |_| ctx.leave(|| ctx.lesson.start(name)));
        view! { <button type="button" class="chip" data-do="lesson" aria-label=move || format!("{}, {title}", text()) on:click=start>{text}</button> }
    });
    let recorded = RECORDED.iter().find(|(story, _)| *story == name && !is_saved_page()).map(|(_, on)| {
        view! { <a class="chip" href=format!("recorded/{name}.html") aria-label=format!("Recorded on {on}, {title}")>{format!("Recorded on {on}")}</a> }
    });
    view! {
        <li class="story-card" data-story=name hidden=move || !is_found.get()
            aria-current=move || (ctx.session.choice.read().story == name).then_some("true")>
            <canvas aria-hidden="true" node_ref=canvas></canvas>
            <h4><button type="button" class="row-button" data-do="open" on:click=move |_| ctx.leave(|| ctx.session.choose_story(name))>{title}</button></h4>
            <p>{about}</p>
            <p class="hint">{kinds}</p>
            // The card truncates long verdicts.
            <p class=move || format!("story-verdict {}", preview.get().map_or("", |preview| timeline::colour_style(preview.colour).class)) title=sentence>{sentence}</p>
            <div class="chips">{lesson}{recorded}</div>
        </li>
    }
}

#[cfg(test)]
mod tests {
    use super::RECORDED;

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn every_recording_has_a_link_that_names_its_servers() {
        // A browser cannot list the folder. `tests/tests/all/pictures/page_files.rs` checks that no file is missing here.
        let texts = [
            include_str!("../../../../assets/recorded/kleppmann-gc-pause.toml"),
            include_str!("../../../../assets/recorded/billing.toml"),
            include_str!("../../../../assets/recorded/zookeeper.toml"),
            include_str!("../../../../assets/recorded/redis.toml"),
            include_str!("../../../../assets/recorded/postgres-row.toml"),
        ];
        assert_eq!(texts.len(), RECORDED.len());
        for ((story, on), text) in RECORDED.into_iter().zip(texts) {
            assert!(text.starts_with(&format!("[recording]\non = \"{on}")), "{story}");
        }
    }
}
