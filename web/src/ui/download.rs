//! Downloads and the clipboard.

use crate::ui::timer::after;
use js_sys::{Array, Reflect};
use leptos::prelude::{document, window};
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::{Blob, BlobPropertyBag, Event, HtmlAnchorElement, Url};

use crate::ui::format::lower_case;

/// Maximum number of characters of a file's name.
const NAME_MAX: usize = 70;

/// Returns a file name with the words of a title.
pub(crate) fn file_name(title: &str, extension: &str) -> String {
    let title: String = lower_case(title).replace(['\'', '’'], "").chars().take(NAME_MAX).collect();
    let words: Vec<&str> =
        title.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty()).collect();
    format!("{}.{extension}", if words.is_empty() { "scenario".to_owned() } else { words.join("-") })
}

/// Returns true in a page that was saved as one file. It lacks the function of `index.html` that saves a page, and the
/// files beside it.
pub(crate) fn is_saved_page() -> bool {
    !Reflect::has(&window(), &"offlinePage".into()).unwrap_or(false)
}

/// Creates a blob from a text.
pub(crate) fn blob(text: &str, media_type: &str) -> Option<Blob> {
    let options = BlobPropertyBag::new();
    options.set_type(media_type);
    Blob::new_with_str_sequence_and_options(&Array::of1(&text.into()), &options).ok()
}

/// Downloads a blob as a file with this name.
pub(crate) fn save(blob: &Blob, name: &str) {
    let link = document().create_element("a").ok().and_then(|link| link.dyn_into::<HtmlAnchorElement>().ok());
    let (Some(link), Ok(address)) = (link, Url::create_object_url_with_blob(blob)) else { return };
    link.set_href(&address);
    link.set_download(name);
    link.click();
    // The browser may start to read the URL after `click` returns.
    after(60_000, move || {
        let _ = Url::revoke_object_url(&address);
    });
}

/// Copies a text to the clipboard. Returns false if the browser blocks that.
pub(crate) async fn copied(text: &str) -> bool {
    if !has_clipboard() {
        return copy_by_command(text).is_ok_and(|is_done| is_done.is_truthy());
    }
    window().navigator().clipboard().write_text(text).await.is_ok()
}

/// Copies with `execCommand`, which also works over plain HTTP. The text goes into the event, because selecting it in
/// a field would move the focus.
fn copy_by_command(text: &str) -> Result<JsValue, JsValue> {
    let text = JsValue::from(text);
    let fill = Closure::<dyn FnMut(Event)>::new(move |event: Event| {
        event.prevent_default();
        let _ = Reflect::get(&event, &"clipboardData".into())
            .and_then(|data| call(&data, "setData", &Array::of2(&"text/plain".into(), &text)));
    });
    document().add_event_listener_with_callback("copy", fill.as_ref().unchecked_ref())?;
    let is_done = with_selection(|| call(&document(), "execCommand", &Array::of1(&"copy".into())));
    document().remove_event_listener_with_callback("copy", fill.as_ref().unchecked_ref())?;
    is_done
}

/// Selects a hidden text during an action. Safari 16 and 17 copy only if something is selected (WebKit bug 156529).
fn with_selection(action: impl FnOnce() -> Result<JsValue, JsValue>) -> Result<JsValue, JsValue> {
    let selection = window().get_selection()?.ok_or(JsValue::NULL)?;
    // Nothing outside a modal dialog can be selected.
    let parent = document().query_selector("dialog[open]")?.or_else(|| document().body().map(Into::into));
    let hidden = document().create_element("span")?;
    hidden.set_class_name("visually-hidden");
    hidden.set_text_content(Some("copy"));
    parent.ok_or(JsValue::NULL)?.append_child(&hidden)?;
    let result = selection.select_all_children(&hidden).and_then(|()| action());
    hidden.remove();
    result
}

fn call(object: &JsValue, method: &str, arguments: &Array) -> Result<JsValue, JsValue> {
    Reflect::apply(
        Reflect::get(object, &method.into())?.unchecked_ref::<js_sys::Function>(),
        object,
        arguments,
    )
}

/// Copies a PNG to the clipboard. Returns false if the browser blocks that.
pub(crate) async fn copied_png(png: impl Future<Output = Option<Blob>> + 'static) -> bool {
    // The clipboard gets a promise, because Safari allows the call only directly after the click.
    let png = js_sys::futures::future_to_promise(async { png.await.map(Into::into).ok_or(JsValue::NULL) });
    let write = || {
        let parts = js_sys::Object::new();
        Reflect::set(&parts, &"image/png".into(), &png).ok()?;
        let item: js_sys::Function =
            Reflect::get(&window(), &"ClipboardItem".into()).ok()?.dyn_into().ok()?;
        let item = Reflect::construct(&item, &Array::of1(&parts)).ok()?;
        has_clipboard().then(|| window().navigator().clipboard().write(&Array::of1(&item)))
    };
    match write() {
        Some(written) => written.await.is_ok(),
        None => false,
    }
}

/// Only secure pages have a clipboard.
fn has_clipboard() -> bool {
    Reflect::get(&window().navigator(), &"clipboard".into()).is_ok_and(|clipboard| !clipboard.is_undefined())
}
