//! End-to-end tests of the built page in Chromium, Firefox or WebKit, with real input through WebDriver.
//!
//! `cargo xtask test e2e` builds the page and runs the tests in Chromium, `cargo xtask test
//! firefox` in Firefox, and `cargo xtask test webkit` some of them in WebKitGTK.
//!
//! Variables to run them by hand, with their defaults:
//!
//! - `FENCEPOST_DIST`: folder of the built page (`dist`)
//! - `FENCEPOST_BROWSER`: `chromium`, `firefox`, or `webkit`, which needs a display (`chromium`)
//! - `FENCEPOST_CHROMEDRIVER`, `FENCEPOST_GECKODRIVER`: driver (the one on PATH)
//! - `FENCEPOST_SCREENSHOTS=1`: save pictures of many states in `target/e2e`; a failed test always saves one
//! - `UPDATE=1`: renew `docs/images/page-*.png`
//!
//! The tests compare the page's texts with a native run of the same document.
#![cfg(not(target_arch = "wasm32"))]

mod banner;
mod browser;
mod browser_commands;
mod controls;
mod driver;
mod input;
mod page;
mod pool;
mod session;
mod site;

mod accessibility;
mod acting_once;
mod animation;
mod appearance;
mod bands;
mod blocks;
mod calm;
mod chapters;
mod charts;
mod comparison;
mod digests;
mod dragging;
mod editing;
mod embeds;
mod explanation;
mod exports;
mod faults;
mod fence;
mod figure_controls;
mod figure_faults;
mod figure_files;
mod figures;
mod first_use;
mod fixes;
mod focus;
mod frames;
mod gallery;
mod gestures;
mod hand;
mod history;
mod idle;
mod importing;
mod in_view;
mod intro;
mod layout_shift;
mod leases;
mod legend;
mod lesson;
mod library;
mod links;
mod loading;
mod locks;
mod logs;
mod long_runs;
mod messages;
mod move_time;
mod one_screen;
mod outcomes;
mod ownership;
mod page_in_frame;
mod plain_words;
mod playground;
mod playhead;
mod program;
mod released;
mod still;
mod stories;
mod tune;
mod two_tabs;
mod workers;
