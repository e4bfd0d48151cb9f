//! Starts a driver and a browser, and always stops both.

use std::cell::OnceCell;
use std::process::Stdio;
use std::time::Duration;

use fantoccini::error::CmdError;
use fantoccini::wd::WindowHandle;
use fantoccini::{Client, ClientBuilder};
use hyper_util::client::legacy::connect::HttpConnector;
use tokio::io::{AsyncBufReadExt as _, BufReader};
use tokio::net::TcpStream;
use tokio::process::Child;
use tokio::runtime::{Builder, Runtime};
use tokio::time::{sleep, timeout};

use crate::browser::{Browser, Port};
use crate::driver::dist;
use crate::site::{self, Site};

/// Timeout for the start of a driver or a browser. Long, for busy machines.
const STARTS_WITHIN: Duration = Duration::from_secs(60);
/// Number of attempts to start a driver or a browser.
const START_ATTEMPTS: u32 = 3;

/// A running browser. Closed when dropped.
pub(crate) struct Session {
    pub(crate) client: Client,
    driver: Driver,
    /// The tab of [`Session::keep_compiled_code`].
    keeper: OnceCell<WindowHandle>,
    /// Runtime of the client's connection.
    pub(crate) runtime: Runtime,
}

impl Session {
    pub(crate) fn start(browser: Browser) -> Self {
        let runtime = Builder::new_current_thread().enable_all().build().expect("the runtime starts");
        let driver = runtime.block_on(Driver::start(browser));
        Self { client: runtime.block_on(driver.client()), driver, keeper: OnceCell::new(), runtime }
    }

    /// Releases keys and buttons, and replaces all tabs by a new one, which has no history and no emulation.
    /// Returns false if that fails.
    pub(crate) async fn reset(&self) -> bool {
        let reset = async {
            self.client.release_actions().await?;
            if self.driver.browser == Browser::Chromium && self.keeper.get().is_none() {
                self.keep_compiled_code().await?;
            }
            let mut used = self.client.windows().await?;
            used.retain(|tab| Some(tab) != self.keeper.get());
            let new = self.client.new_window(true).await?.handle;
            for tab in used {
                self.client.switch_to_window(tab).await?;
                self.client.close_window().await?;
            }
            self.client.switch_to_window(new).await
        };
        matches!(timeout(STARTS_WITHIN, reset).await, Ok(Ok(())))
    }

    /// Opens a tab that holds the page's WebAssembly module. Chromium then optimizes it once, and not for each load.
    #[expect(clippy::result_large_err, reason = "the error is that of fantoccini")]
    async fn keep_compiled_code(&self) -> Result<(), CmdError> {
        let tab = self.client.new_window(true).await?.handle;
        self.client.switch_to_window(self.keeper.get_or_init(|| tab).clone()).await?;
        self.client.goto(&format!("{}search-worker.js", site::serve(Site::of(dist())).await)).await?;
        let compile = r"return fetch('index.html')
            .then((page) => page.text())
            .then((html) => WebAssembly.compileStreaming(fetch(html.match(/[\w-]+[.]wasm/)[0])))
            .then((module) => { window.kept = module })";
        self.client.execute(compile, vec![]).await.map(drop)
    }
}

impl Drop for Session {
    fn drop(&mut self) {
        // Killing only the driver would leave the browser running.
        self.runtime.block_on(async { timeout(STARTS_WITHIN, self.client.clone().close()).await.ok() });
    }
}

/// A running driver. Killed when dropped.
struct Driver {
    browser: Browser,
    port: u16,
    _process: Child,
}

impl Driver {
    /// Starts a driver. Chromium's sometimes ends at once, because another program has just taken the
    /// port that it chose.
    async fn start(browser: Browser) -> Self {
        for _ in 1..START_ATTEMPTS {
            if let Some(driver) = Self::try_start(browser).await {
                return driver;
            }
            eprintln!("retrying, the driver of {browser:?} did not start");
        }
        Self::try_start(browser)
            .await
            .unwrap_or_else(|| panic!("the driver of {browser:?} ended without having started"))
    }

    /// Returns `None` if the driver ends before it listens.
    async fn try_start(browser: Browser) -> Option<Self> {
        let (mut driver, port) = browser.driver();
        let mut process = driver
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .kill_on_drop(true)
            .spawn()
            .unwrap_or_else(|error| panic!("the driver of {browser:?} cannot be started: {error}"));
        let listens = async {
            match port {
                Port::PrintedAfter(text) => printed_port(&mut process, text).await,
                Port::Given(port) => opened_port(&mut process, port).await,
            }
        };
        let port = timeout(STARTS_WITHIN, listens).await.expect("the driver starts in time")?;
        Some(Self { browser, port, _process: process })
    }

    /// Starts a browser.
    async fn client(&self) -> Client {
        let address = format!("http://127.0.0.1:{}", self.port);
        // On a very busy machine the driver sometimes gives up too early.
        let mut left = START_ATTEMPTS;
        loop {
            left -= 1;
            let mut builder = ClientBuilder::new(HttpConnector::new());
            let connects = builder.capabilities(self.browser.capabilities()).connect(&address);
            match timeout(STARTS_WITHIN, connects).await {
                Ok(Ok(client)) => return client,
                Ok(Err(error)) if left == 0 => panic!("the browser does not start: {error}"),
                Ok(Err(error)) => eprintln!("retrying, the browser did not start: {error}"),
                Err(_) => panic!("the browser did not start within {STARTS_WITHIN:?}"),
            }
        }
    }
}

/// Waits until the driver prints its port after `text`. Returns `None` if it ends first.
async fn printed_port(driver: &mut Child, text: &str) -> Option<u16> {
    let mut lines = BufReader::new(driver.stdout.take().expect("stdout is piped")).lines();
    while let Some(line) = lines.next_line().await.expect("the driver's output is UTF-8") {
        if let Some((_, port)) = line.split_once(text) {
            // Read the rest of the output: a full pipe would block the driver.
            tokio::spawn(async move { while let Ok(Some(_)) = lines.next_line().await {} });
            return Some(port.trim_end_matches('.').parse().expect("a port is a number"));
        }
    }
    None
}

/// Waits until the driver listens on the port. Returns `None` if it ends first.
async fn opened_port(driver: &mut Child, port: u16) -> Option<u16> {
    while driver.try_wait().expect("the driver has a status").is_none() {
        if TcpStream::connect(("127.0.0.1", port)).await.is_ok() {
            return Some(port);
        }
        sleep(Duration::from_millis(20)).await;
    }
    None
}
