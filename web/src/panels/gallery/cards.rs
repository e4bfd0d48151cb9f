//! The gallery's list of lessons, and the card of a story.

use leptos::html;
use leptos::prelude::*;
use scenario::COURSE;

use super::GalleryContext;
use crate::state::catalog::{StoryInfo, books, title_of};
use crate::ui::colours::tone_class;
use crate::ui::theme::Theme;

/// Stories with a recording in `assets/recorded`, and the lock service that it was made with.
const RECORDED: [(&str, &str); 5] = [
    ("kleppmann-gc-pause", "etcd 3.5"),
    ("billing", "etcd 3.5"),
    ("zookeeper", "ZooKeeper 3.9"),
    ("redis", "Redis 8.8"),
    ("postgres-row", "PostgreSQL 18.6"),
];

/// The lessons that form the course.
#[component]
pub(super) fn Course(ctx: GalleryContext) -> impl IntoView {
    let lesson = |name: &'static str| {
        view! {
            <li data-story=name>
                <button type="button" class="row-button" data-do="lesson" on:click=move |_| ctx.choose(name, true)>{title_of(name)}</button>
            </li>
        }
    };
    view! {
        <section class="course" hidden=move || !ctx.words.read().trim().is_empty()>
            <h3>{format!("Course: {} lessons, about an hour", COURSE.len())}</h3>
            <ol>{COURSE.into_iter().map(lesson).collect_view()}</ol>
        </section>
    }
}

/// The card of the story with this index.
#[component]
pub(super) fn Card(ctx: GalleryContext, place: usize) -> impl IntoView {
    let StoryInfo { name, title, about, kinds, questions, .. } = books(|books| books[place].clone());
    let preview = Memo::new(move |_| ctx.previews.get(place));
    let (canvas, theme) = (NodeRef::<html::Canvas>::new(), Theme::signal());
    let is_found = Memo::new(move |_| ctx.finds(place));
    Effect::new(move || {
        theme.track();
        ctx.previews.opened.track();
        if let (Some(canvas), Some(preview), true) = (canvas.get(), preview.get(), is_found.get()) {
            // In the next frame, when the card is visible and has its width.
            request_animation_frame(move || preview.picture.paint(&canvas));
        }
    });
    let sentence = move || preview.get().map(|preview| preview.sentence.clone());
    let lesson = (questions > 0).then(|| {
        let text = format!("Lesson: {questions} question{}", if questions == 1 { "" } else { "s" });
        view! { <button type="button" class="chip" data-do="lesson" aria-label=format!("{text}, {title}") on:click=move |_| ctx.choose(name, true)>{text.clone()}</button> }
    });
    let recorded = RECORDED.iter().find(|(story, _)| *story == name).map(|(_, on)| {
        view! { <a class="chip" href=format!("recorded/{name}.html") aria-label=format!("Recorded on {on}, {title}")>{format!("Recorded on {on}")}</a> }
    });
    view! {
        <li class="story-card" data-story=name hidden=move || !is_found.get()
            aria-current=move || (ctx.session.choice.read().story == name).then_some("true")>
            <canvas aria-hidden="true" node_ref=canvas></canvas>
            <h4><button type="button" class="row-button" data-do="open" on:click=move |_| ctx.choose(name, false)>{title}</button></h4>
            <p>{about}</p>
            <p class="hint">{kinds}</p>
            // The card truncates long verdicts.
            <p class=move || format!("story-verdict {}", preview.get().map_or("", |preview| tone_class(preview.tone))) title=sentence>{sentence}</p>
            {lesson}
            {recorded}
        </li>
    }
}

#[cfg(test)]
mod tests {
    use super::RECORDED;

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn every_recording_has_a_link_that_names_its_servers() {
        // A browser cannot list the folder. `tests/tests/all/page_files.rs` checks that no file is missing here.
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
