//! Browser commands that WebDriver does not have: Chromium uses DevTools, Firefox privileged
//! scripts. WebKit has neither.

use std::path::Path;

use fantoccini::wd::WebDriverCompatibleCommand;
use serde_json::{Value, json};

use crate::browser::Browser;
use crate::page::Page;

#[derive(Clone, Copy)]
pub(crate) enum Touch {
    Down,
    Moves,
    Up,
}

impl Page {
    /// Returns the errors in the browser's console since the last call.
    pub(crate) async fn console_errors(&self) -> Vec<String> {
        match self.browser {
            Browser::Chromium => {
                let entries = self.ask("se/log", json!({ "type": "browser" })).await;
                let entries = entries.as_array().cloned().unwrap_or_default();
                let severe = entries.into_iter().filter(|entry| entry["level"] == "SEVERE");
                severe.map(|entry| entry["message"].to_string()).collect()
            }
            Browser::Firefox => {
                let errors = self.firefox(CONSOLE, vec![]).await;
                serde_json::from_value(errors).expect("the script returns strings")
            }
            // Its driver cannot read the console. The step `webkit` says so.
            Browser::WebKit => Vec::new(),
        }
    }

    /// Gives the focus to the page, which a new tab does not do. Returns true if the page has it.
    pub(crate) async fn focus_tab(&self) -> bool {
        match self.browser {
            Browser::Chromium => self.asked("Page.bringToFront", json!({})).await,
            Browser::Firefox => self.firefox("window.gBrowser.selectedBrowser.focus()", vec![]).await,
            Browser::WebKit => self.run("focus()", vec![]).await,
        };
        self.run("return document.hasFocus()", vec![]).await == true
    }

    /// Resizes the page's viewport to exactly this size, in CSS pixels.
    pub(crate) async fn resize(&self, width: u32, height: u32) {
        match self.browser {
            Browser::Chromium => {
                let size =
                    json!({ "width": width, "height": height, "deviceScaleFactor": 1, "mobile": false });
                self.devtools("Emulation.setDeviceMetricsOverride", size).await;
            }
            // Firefox' window cannot be as narrow as a phone, but the element that contains the
            // page can.
            Browser::Firefox => {
                let script = "const shows = window.gBrowser.selectedBrowser;
                    shows.style.setProperty('width', `${arguments[0]}px`);
                    shows.style.setProperty('height', `${arguments[1]}px`);
                    return Services.prefs.getBoolPref('javascript.enabled')";
                if self.firefox(script, vec![width.into(), height.into()]).await == false {
                    // No callback would run in the page.
                    return;
                }
                // The page gets its new size later.
                let is_resized = "const [width, done] = arguments;
                    const drawn = () => requestAnimationFrame(() => requestAnimationFrame(done));
                    const look = () => (innerWidth === width ? drawn() : requestAnimationFrame(look));
                    look()";
                self.client.execute_async(is_resized, vec![width.into()]).await.expect("the page is resized");
            }
            Browser::WebKit => {
                let toolbar = self.number("return outerHeight - innerHeight").await as u32;
                self.client.set_window_size(width, height + toolbar).await.expect("the window is resized");
                self.shown("the new width", &format!("return innerWidth === {width}")).await;
            }
        }
    }

    /// Sets the system's colour scheme: "light" or "dark".
    pub(crate) async fn prefer(&self, scheme: &str) {
        match self.browser {
            Browser::Chromium => self.emulate("prefers-color-scheme", scheme).await,
            Browser::Firefox => {
                let number = if scheme == "dark" { 0 } else { 1 };
                self.set("layout.css.prefers-color-scheme.content-override", number.into()).await;
            }
            Browser::WebKit => panic!("WebKit's driver cannot set the colour scheme"),
        }
    }

    /// Turns on the system setting for reduced motion.
    pub(crate) async fn prefer_less_motion(&self) {
        match self.browser {
            Browser::Chromium => self.emulate("prefers-reduced-motion", "reduce").await,
            Browser::Firefox => self.set("ui.prefersReducedMotion", 1.into()).await,
            Browser::WebKit => panic!("WebKit's driver cannot reduce motion"),
        }
        // The page gets the change with a delay.
        let heard = "return matchMedia('(prefers-reduced-motion: reduce)').matches";
        self.shown("reduced motion", heard).await;
    }

    /// Makes the browser save downloads to a folder, without a dialog.
    pub(crate) async fn save_to(&self, folder: &Path) {
        let folder = folder.to_str().expect("the folder's name is valid UTF-8");
        match self.browser {
            Browser::Chromium => {
                let to = json!({ "behavior": "allow", "downloadPath": folder });
                self.devtools("Browser.setDownloadBehavior", to).await;
            }
            Browser::Firefox => self.set("browser.download.dir", folder.into()).await,
            Browser::WebKit => panic!("WebKit's driver cannot save downloads"),
        }
    }

    /// Enables or disables JavaScript from the next load on.
    pub(crate) async fn scripts(&self, run: bool) {
        match self.browser {
            Browser::Chromium => {
                self.devtools("Emulation.setScriptExecutionDisabled", json!({ "value": !run })).await;
            }
            Browser::Firefox => {
                self.set("javascript.enabled", run.into()).await;
                // The loaded page keeps the old setting, and `resize` needs a page with the new one.
                self.client.goto("about:blank").await.expect("a blank page opens");
            }
            Browser::WebKit => panic!("WebKit's driver cannot disable scripts"),
        }
    }

    /// Waits until the accessibility tree has this text. Browsers can complete the tree after the load.
    pub(crate) async fn reads_out(&self, text: &str) {
        let tree_without_text = async || Some(self.read_out().await).filter(|tree| !tree.contains(text));
        self.wait_for(&format!("an accessibility tree without `{text}`"), &None, tree_without_text).await;
    }

    /// Returns the page's accessibility tree as text.
    async fn read_out(&self) -> String {
        match self.browser {
            Browser::Chromium => self.asked("Accessibility.getFullAXTree", json!({})).await.to_string(),
            Browser::Firefox => {
                // Firefox starts its accessibility service on the first request.
                self.has_changed_browser.set(true);
                let read = async || self.firefox(READ_OUT, vec![]).await;
                self.wait_for("the accessibility tree", &true, async || !read().await.is_null()).await;
                read().await.as_str().unwrap_or_default().to_owned()
            }
            Browser::WebKit => panic!("WebKit's driver cannot read the accessibility tree"),
        }
    }

    /// Sends a touch event with all current touch points.
    pub(crate) async fn fingers(&self, what: Touch, at: &[(f64, f64)]) {
        match self.browser {
            // Chromedriver 156 delivers only the first of WebDriver's touch actions.
            Browser::Chromium => {
                let (what, at) = match what {
                    Touch::Down => ("touchStart", at),
                    Touch::Moves => ("touchMove", at),
                    Touch::Up => ("touchEnd", &[][..]),
                };
                let points: Vec<_> =
                    at.iter().map(|(x, y)| json!({ "x": x.round(), "y": y.round() })).collect();
                self.devtools("Input.dispatchTouchEvent", json!({ "type": what, "touchPoints": points }))
                    .await;
            }
            // In Firefox, WebDriver's touch actions reach the page but never scroll it.
            Browser::Firefox => {
                let down = match what {
                    Touch::Down | Touch::Moves => true,
                    Touch::Up => false,
                };
                self.firefox(FINGERS, vec![down.into(), json!(at)]).await;
            }
            Browser::WebKit => panic!("WebKit's driver cannot send touches"),
        }
    }

    /// Sends a command of the Chrome DevTools Protocol.
    pub(crate) async fn devtools(&self, command: &str, params: Value) {
        self.asked(command, params).await;
    }

    /// Sends a command of the Chrome DevTools Protocol and returns its result.
    pub(crate) async fn asked(&self, command: &str, params: Value) -> Value {
        assert_eq!(self.browser, Browser::Chromium, "{command} needs the Chrome DevTools Protocol");
        self.ask("goog/cdp/execute", json!({ "cmd": command, "params": params })).await
    }

    async fn emulate(&self, feature: &str, value: &str) {
        let features = json!({ "features": [{ "name": feature, "value": value }] });
        self.devtools("Emulation.setEmulatedMedia", features).await;
    }

    /// Sets a preference of Firefox.
    async fn set(&self, name: &str, value: Value) {
        self.has_changed_browser.set(true);
        let script = "const [name, value] = arguments;
            const kinds = { number: 'setIntPref', boolean: 'setBoolPref', string: 'setStringPref' };
            Services.prefs[kinds[typeof value]](name, value);";
        self.firefox(script, vec![name.into(), value]).await;
    }

    /// Runs a privileged script in Firefox' own window.
    async fn firefox(&self, script: &str, with: Vec<Value>) -> Value {
        self.ask("moz/context", json!({ "context": "chrome" })).await;
        let answer = self.run(script, with).await;
        self.ask("moz/context", json!({ "context": "content" })).await;
        answer
    }

    /// Sends the driver a command that is not part of WebDriver.
    async fn ask(&self, path: &'static str, body: Value) -> Value {
        self.client.issue_cmd(DriverCommand { path, body }).await.expect("the driver knows the command")
    }
}

/// Returns Firefox' errors about the page: script errors, and entries of the page's console. The
/// page's process stores the latter.
const CONSOLE: &str = "const thrown = Services.console.getMessageArray().filter(each => each instanceof Ci.nsIScriptError
        && !/^(chrome|resource):/.test(each.sourceName) && (each.flags & (each.warningFlag | each.infoFlag)) === 0);
    Services.console.reset();
    const of_page = window.gBrowser.selectedBrowser.browsingContext.currentWindowGlobal.getActor('MarionetteCommands');
    const script = `const kept = Cc['@mozilla.org/consoleAPI-storage;1'].getService(Ci.nsIConsoleAPIStorage);
        const said = kept.getEvents().filter(each => each.level === 'error').map(each => String(each.arguments[0]));
        kept.clearEvents();
        return said`;
    return of_page.executeScript(script, [], { sandboxName: 'system', timeout: 10000 })
        .then(said => [...thrown.map(each => each.message), ...said])";

/// Returns the names of all accessible elements of the page in Firefox; null until the tree exists.
const READ_OUT: &str =
    "const service = Cc['@mozilla.org/accessibilityService;1'].getService(Ci.nsIAccessibilityService);
    const page = service.getAccessibleFor(window.gBrowser.selectedBrowser);
    if (!page?.firstChild?.firstChild) return null;
    const names = [];
    const walk = each => {
        names.push(each.name);
        for (let child = each.firstChild; child; child = child.nextSibling) walk(child);
    };
    walk(page);
    return names.join('\\n')";

/// Sends touch points to Firefox' window like the operating system. A released touch keeps its last
/// position.
const FINGERS: &str = "const [down, at] = arguments;
    if (down) window.fingers = at;
    const shows = window.gBrowser.selectedBrowser.getBoundingClientRect();
    const place = (inner, side, within) => Math.round(inner + side + within) * window.devicePixelRatio;
    const TOUCHES = 2, IS_LIFTED = 4;
    window.fingers.forEach(([x, y], nth) => window.windowUtils.sendNativeTouchPoint(
        nth, down ? TOUCHES : IS_LIFTED,
        place(window.mozInnerScreenX, shows.x, x), place(window.mozInnerScreenY, shows.y, y), 1, 0, null));";

/// A command that only one driver supports.
#[derive(Debug)]
struct DriverCommand {
    path: &'static str,
    body: Value,
}

impl WebDriverCompatibleCommand for DriverCommand {
    fn endpoint(&self, base: &url::Url, session: Option<&str>) -> Result<url::Url, url::ParseError> {
        base.join(&format!("session/{}/{}", session.unwrap_or_default(), self.path))
    }

    fn method_and_body(&self, _: &url::Url) -> (http::Method, Option<String>) {
        (http::Method::POST, Some(self.body.to_string()))
    }
}
