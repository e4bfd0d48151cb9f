//! Marks for the events that an imported log shows.

use kernel::SimTime;
use leptos::prelude::*;
use scenario::Run;

use super::TimelineContext;
use crate::ui::format::px;

/// Returns the instants and the texts of a log's events.
pub(crate) fn log_marks(run: &Run) -> Vec<(SimTime, String)> {
    let steps = run.scenario.step.iter().filter(|step| import::is_log_mark(step));
    steps.filter_map(|step| Some((scenario::lesson::instant(run, &step.at)?, step.text.clone()))).collect()
}

/// The marks. The tab Import lists them for keyboards and screen readers.
#[component]
pub(super) fn LogMarks() -> impl IntoView {
    let ctx = TimelineContext::from_context();
    let marks = Memo::new(move |_| {
        let scale = &ctx.layout.read().scale;
        let marks =
            log_marks(&ctx.run.read()).into_iter().filter(|(at, _)| (scale.from()..=scale.to()).contains(at));
        marks.map(|(at, text)| (format!("left:{}", px(scale.x(at))), text)).collect::<Vec<_>>()
    });
    let mark = |(style, text): (String, String)| {
        view! { <div class="log-mark" aria-hidden="true" prop:style=style><i data-definition=text></i></div> }
    };
    move || marks.get().into_iter().map(mark).collect_view()
}
