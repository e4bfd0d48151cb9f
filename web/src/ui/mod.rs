//! Parts that know nothing about the open document: canvases, timers, themes and small components.

pub(crate) mod buttons;
pub(crate) mod canvas;
pub(crate) mod canvas_pen;
pub(crate) mod colours;
pub(crate) mod dialog;
pub(crate) mod double_click;
pub(crate) mod download;
pub(crate) mod file_text;
pub(crate) mod flow;
pub(crate) mod focus;
pub(crate) mod format;
pub(crate) mod in_place;
pub(crate) mod measure;
pub(crate) mod menu;
pub(crate) mod options;
pub(crate) mod palette;
pub(crate) mod pointer;
pub(crate) mod screen;
pub(crate) mod scroll;
pub(crate) mod shared;
pub(crate) mod signal;
pub(crate) mod terms;
pub(crate) mod theme;
pub(crate) mod timer;
pub(crate) mod typing;
pub(crate) mod unbroken;
