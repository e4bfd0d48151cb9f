//! The browser under test, and the options of its driver.

use std::env;
use std::net::TcpListener;

use serde_json::{Map, Value, json};
use tokio::process::Command;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Browser {
    Chromium,
    Firefox,
    WebKit,
}

/// The port of a driver.
pub(crate) enum Port {
    /// The driver chooses one, and prints it after this text.
    PrintedAfter(&'static str),
    Given(u16),
}

impl Browser {
    /// Returns the browser named by `FENCEPOST_BROWSER`, or Chromium.
    pub(crate) fn chosen() -> Self {
        match env::var("FENCEPOST_BROWSER").as_deref() {
            Err(_) | Ok("chromium") => Self::Chromium,
            Ok("firefox") => Self::Firefox,
            Ok("webkit") => Self::WebKit,
            Ok(other) => {
                panic!("FENCEPOST_BROWSER is `{other}`; it can be `chromium`, `firefox` or `webkit`")
            }
        }
    }

    /// Returns the folder for screenshots, in `target`.
    pub(crate) fn pictures(self) -> &'static str {
        match self {
            Self::Chromium => "e2e",
            Self::Firefox => "e2e-firefox",
            Self::WebKit => "e2e-webkit",
        }
    }

    /// Returns the command that starts the driver on a free port.
    pub(crate) fn driver(self) -> (Command, Port) {
        let of = |variable: &str, name: &str| env::var_os(variable).unwrap_or_else(|| name.into());
        match self {
            Self::Chromium => {
                let mut driver = Command::new(of("FENCEPOST_CHROMEDRIVER", "chromedriver"));
                driver.arg("--port=0");
                (driver, Port::PrintedAfter("started successfully on port "))
            }
            Self::Firefox => {
                let mut driver = Command::new(of("FENCEPOST_GECKODRIVER", "geckodriver"));
                // Needed to change preferences and the browser's window.
                driver.args(["--port=0", "--allow-system-access"]);
                if let Some(binary) = env::var_os("FENCEPOST_FIREFOX") {
                    driver.arg("--binary").arg(binary);
                }
                (driver, Port::PrintedAfter("Listening on 127.0.0.1:"))
            }
            Self::WebKit => {
                let free = TcpListener::bind("127.0.0.1:0").and_then(|listener| listener.local_addr());
                let port = free.expect("a port is free").port();
                let mut driver = Command::new("WebKitWebDriver");
                driver.args(["--host=127.0.0.1", &format!("--port={port}")]);
                (driver, Port::Given(port))
            }
        }
    }

    /// Returns the capabilities of a session with a fresh browser profile.
    pub(crate) fn capabilities(self) -> Map<String, Value> {
        let capabilities = match self {
            Self::Chromium => chromium(),
            Self::Firefox => firefox(),
            // The driver finds its browser, which stores nothing.
            Self::WebKit => json!({}),
        };
        let Value::Object(capabilities) = capabilities else {
            unreachable!("the capabilities are an object")
        };
        capabilities
    }
}

/// Chromedriver creates a fresh user data directory for each session and removes it.
fn chromium() -> Value {
    let mut options = json!({
        "args": [
            "--headless=new",
            "--no-sandbox",
            "--disable-gpu",
            "--disable-quic",
            "--disable-dev-shm-usage",
            "--no-first-run",
            "--disable-background-networking",
            "--disable-component-update",
            "--disable-sync",
            // So that the tabs share compiled code (`Session::keep_compiled_code`).
            "--process-per-site",
            "--force-device-scale-factor=1",
            "--window-size=1400,900",
        ],
    });
    if let Ok(browser) = env::var("FENCEPOST_CHROMIUM") {
        options["binary"] = Value::String(browser);
    }
    json!({
        "goog:chromeOptions": options,
        "goog:loggingPrefs": { "browser": "ALL" },
    })
}

/// Geckodriver creates a fresh profile for each session and removes it.
fn firefox() -> Value {
    json!({
        "moz:firefoxOptions": {
            // Large enough for every page size that gets touch input, plus the browser's toolbars.
            "args": ["-headless", "--width=1500", "--height=1100"],
            "prefs": {
                "layout.css.devPixelsPerPx": "1.0",
                // As on a computer with a touch screen.
                "dom.w3c_touch_events.enabled": 1,
                "browser.chrome.site_icons": false,
                // A test opens one page, so a process in reserve would be wasted.
                "dom.ipc.processPrelaunch.enabled": false,
                "browser.download.folderList": 2,
                "browser.download.alwaysOpenPanel": false,
                "browser.download.always_ask_before_handling_new_types": false,
            },
        },
    })
}
