//! Versions and checksums of the tools that are written in Rust.

use super::cargo_tool::CargoTool;
use super::prebuilt::Archives;

/// Must have exactly the version of the `wasm-bindgen` crate: their shared format changes without
/// notice.
pub(super) const WASM_BINDGEN: CargoTool = CargoTool {
    package: "wasm-bindgen-cli",
    version: "0.2.132",
    programs: &["wasm-bindgen"],
    archives: None,
    conda_checksum: None,
    // Without TLS, because it connects only to a local driver. Without `--locked`, because its lock
    // file can contain versions that were never published. walrus reads and writes the whole module after
    // each edit, and is worth optimizing.
    options: &[
        "--no-default-features",
        "--config=profile.release.package.walrus.opt-level=2",
        "--config=profile.release.package.walrus.codegen-units=1",
    ],
};

/// Only tests need it. wasm-pack expects both programs in one folder.
pub(super) const WASM_TEST_RUNNER: CargoTool =
    CargoTool { programs: &["wasm-bindgen-test-runner", "wasm-bindgen"], ..WASM_BINDGEN };

/// Trunk, wasm-pack and mdBook have the latest versions in conda-forge, where a machine without GitHub gets them.
pub(super) const TRUNK: CargoTool = CargoTool {
    package: "trunk",
    version: "0.21.14",
    programs: &["trunk"],
    archives: Some(Archives {
        url: "https://github.com/trunk-rs/trunk/releases/download/v{version}/trunk-{target}.tar.gz",
        checksums: &[
            ("x86_64-unknown-linux-musl", "a67f4054b249fe9acc5fabc25de1aebf19783aca3ad6ff64bf34d7da44d0ea20"),
            (
                "aarch64-unknown-linux-musl",
                "e8e2a2bb423ce6702ab9f4f02f8c9ae99d790f0301f7634e986b2dd8706019cc",
            ),
            ("x86_64-apple-darwin", "f1ba0e3bbe24e0ae219c6d22c33e24e2825c1608dd27c2556e323495110f1a95"),
            ("aarch64-apple-darwin", "764e299dd50d89442a4e96a236349f57961984b701e74d3dbdb39cd1c9f5101e"),
        ],
    }),
    conda_checksum: Some("557ed80a05771df522f6b5aac9e5cc36c9d1f420508f4dc57a3a8783b8cd2787"),
    // Without its downloader: the setup installs the tools that Trunk would download.
    options: &["--no-default-features", "--locked"],
};

pub(super) const WASM_PACK: CargoTool = CargoTool {
    package: "wasm-pack",
    version: "0.14.0",
    programs: &["wasm-pack"],
    archives: Some(Archives {
        url: "https://github.com/wasm-bindgen/wasm-pack/releases/download/v{version}/wasm-pack-v{version}-{target}.tar.gz",
        checksums: &[
            ("x86_64-unknown-linux-musl", "278a8d668085821f4d1a637bd864f1713f872b0ae3a118c77562a308c0abfe8d"),
            (
                "aarch64-unknown-linux-musl",
                "5941c7b05060440ff37ee50fe9009a408e63fa5ba607a3b0736f5a887ec5f2ca",
            ),
            ("x86_64-apple-darwin", "46b66072ee9912b53f83841aecb04479a60e0705f7bb8b6681b377a07a512a23"),
            ("aarch64-apple-darwin", "9d0e70c6b229de18f0abfe910f2963e8f09ebae218250e9b09a1c3fdd955bef9"),
            ("x86_64-pc-windows-msvc", "d484c8e8bcd9e8c30097fbac78b52dd159598f99d11e43a50f5d143b67c721f1"),
        ],
    }),
    conda_checksum: Some("54085923ed0b5890dc663fbea3c522b4764cc2fb95ffec36ce26a4532acd5362"),
    options: &["--locked"],
};

pub(super) const MDBOOK: CargoTool = CargoTool {
    package: "mdbook",
    version: "0.5.2",
    programs: &["mdbook"],
    archives: Some(Archives {
        url: "https://github.com/rust-lang/mdBook/releases/download/v{version}/mdbook-v{version}-{target}.tar.gz",
        checksums: &[
            ("x86_64-unknown-linux-musl", "8e9d802bbecea34380aabfc65bec4fdba23c07453ef2c7e06fa34c282082e2c4"),
            (
                "aarch64-unknown-linux-musl",
                "fb229bfdc68dd6c93692e64c502a67a8d3d2fc35c37c61fc72768843e6476add",
            ),
            ("x86_64-apple-darwin", "17cc64478ec279a73881420e850bd8f9d460552e56b50159ff465bc97eb90d6c"),
            ("aarch64-apple-darwin", "da2f55653e96e3f6e1c53e2e13e91cc0cfbce8ab971c2e0de792c0f1f8d24222"),
        ],
    }),
    conda_checksum: Some("2657d098213214b835a905e8fadb4e07420e74743462e3fa8951c5b7cc6e1947"),
    // Without its server; the search in the built book is included.
    options: &["--no-default-features", "--features", "search", "--locked"],
};

/// WebDriver for Firefox.
pub(super) const GECKODRIVER: CargoTool = CargoTool {
    package: "geckodriver",
    version: "0.37.1",
    programs: &["geckodriver"],
    // The names of its archives contain no target triple.
    archives: Some(Archives {
        url: "https://github.com/mozilla/geckodriver/releases/download/v{version}/geckodriver-v{version}-linux64.tar.gz",
        checksums: &[(
            "x86_64-unknown-linux-musl",
            "e815130ea95983e162ae91843b48d3a3ce991735635fce83a647afde21e09f7e",
        )],
    }),
    conda_checksum: Some("60cf809fd1aedcfe98ca558f032f756a03f0ab176e7960543c2f064645e8025a"),
    options: &["--locked"],
};
