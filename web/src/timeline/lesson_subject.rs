//! Scrolls the lane that a lesson's step is about into view.

use leptos::html;
use leptos::prelude::*;

use super::TimelineContext;
use crate::state::session::Session;
use crate::ui::format::rect_style;
use crate::ui::scroll::{Edge, scroll_to};
use crate::ui::signal::effect;

/// An invisible element at the subject of the step.
#[component]
pub(super) fn LessonSubject() -> impl IntoView {
    let (session, ctx) = (Session::from_context(), TimelineContext::from_context());
    let element = NodeRef::<html::Div>::new();
    let area = Memo::new(move |_| {
        let (process, at) = session.lesson_subject.get()?;
        ctx.layout.read().spot(&ctx.run.read().topology, process, at)
    });
    effect(move || {
        if session.lesson_subject.get().is_none() {
            return;
        }
        // The step's own frame is laid out by then.
        request_animation_frame(move || {
            if let Some(element) = element.try_get_untracked().flatten() {
                // At the lower edge, so that the leases above it stay in view.
                scroll_to(&element, Edge::Bottom);
            }
        });
    });
    view! {
        <div class="lesson-subject" node_ref=element hidden=move || area.read().is_none()
            prop:style=move || area.get().map(rect_style).unwrap_or_default()></div>
    }
}
