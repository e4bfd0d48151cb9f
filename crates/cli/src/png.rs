//! Conversion of the timeline's SVG to PNG, with the fonts of the system.

/// Returns an error: this build has no PNG support.
#[cfg(not(feature = "png"))]
pub(crate) fn render_png(_: &str) -> anyhow::Result<Vec<u8>> {
    anyhow::bail!("this build has no PNG support (feature `png`); use --format svg")
}

#[cfg(feature = "png")]
pub(crate) use with_fonts::render_png;

#[cfg(feature = "png")]
mod with_fonts {
    use std::sync::Arc;

    use anyhow::{Context as _, Result, anyhow};
    use resvg::tiny_skia::{Pixmap, Transform};
    use resvg::usvg::fontdb::{Database, Family, Query, Style, Weight};
    use resvg::usvg::{Font, FontData, FontKey, FontResolver, FontdbResolver, Options, Resolvers, Tree};

    /// Pixels per CSS pixel, for screens with a high resolution.
    const SCALE: f32 = 2.0;
    /// Fonts for `sans-serif`, in order of preference.
    const SANS: [&str; 8] = [
        "Helvetica Neue",
        "Helvetica",
        "Arial",
        "Liberation Sans",
        "Noto Sans",
        "Segoe UI",
        "Roboto",
        "DejaVu Sans",
    ];

    /// Renders an SVG as PNG, with two pixels for each CSS pixel.
    pub(crate) fn render_png(svg: &str) -> Result<Vec<u8>> {
        let mut fonts = Database::new();
        fonts.load_system_fonts();
        with(svg, fonts)
    }

    fn with(svg: &str, mut fonts: Database) -> Result<Vec<u8>> {
        let sans = sans(&fonts).context(
            "no fonts found, which a PNG needs: install DejaVu, Liberation or Noto, or use --format svg",
        )?;
        fonts.set_sans_serif_family(sans);
        let font = SansFirst::new(fonts);
        let resolvers = Resolvers { font: &font, ..Resolvers::default() };
        let tree = Tree::from_str(svg, &Options::default(), &resolvers).context("cannot parse the SVG")?;
        let size = tree.size().to_int_size().scale_by(SCALE).context("the picture is too large")?;
        let mut pixels = Pixmap::new(size.width(), size.height()).context("the picture is too large")?;
        resvg::render(&tree, Transform::from_scale(SCALE, SCALE), &mut pixels.as_mut());
        pixels.encode_png().map_err(|error| anyhow!("cannot encode the PNG: {error}"))
    }

    /// Looks for a missing character, such as "−", in the other fonts without serifs before all the rest.
    struct SansFirst {
        fonts: Arc<Database>,
        /// Its keys are the positions of the faces in `fonts`.
        any: FontdbResolver,
    }

    impl SansFirst {
        fn new(fonts: Database) -> Self {
            let fonts = Arc::new(fonts);
            let shared = Arc::clone(&fonts);
            Self { fonts, any: FontdbResolver::new(|| shared) }
        }
    }

    impl FontResolver for SansFirst {
        fn select_font(&self, font: &Font) -> Option<FontKey> {
            self.any.select_font(font)
        }

        fn select_fallback(&self, character: char, font: &Font, tried: &[FontKey]) -> Option<FontKey> {
            let weight = Weight(font.weight());
            let key = |name: &&str| {
                let query = Query { families: &[Family::Name(name)], weight, ..Query::default() };
                let id = self.fonts.query(&query)?;
                self.fonts.faces().position(|face| face.id == id).map(|place| FontKey(place as u64))
            };
            let sans = SANS.iter().filter_map(key).find(|key| !tried.contains(key));
            sans.or_else(|| self.any.select_fallback(character, font, tried))
        }

        fn load(&self, key: FontKey) -> Option<FontData> {
            self.any.load(key)
        }
    }

    /// Returns the font family for `sans-serif`; `None` if no font is installed.
    fn sans(fonts: &Database) -> Option<String> {
        let is_there = |name: &&str| {
            fonts.query(&Query { families: &[Family::Name(name)], ..Query::default() }).is_some()
        };
        let known = SANS.iter().find(|name| is_there(name)).map(|name| (*name).to_owned());
        known.or_else(|| {
            let plain = fonts.faces().find(|face| !face.monospaced && face.style == Style::Normal);
            let face = plain.or_else(|| fonts.faces().next())?;
            face.families.first().map(|(name, _)| name.clone())
        })
    }

    #[cfg(test)]
    mod tests {
        use super::*;

        #[test]
        fn a_machine_without_fonts_is_told_so() {
            let svg = "<svg xmlns='http://www.w3.org/2000/svg' width='10' height='10'/>";
            let error = with(svg, Database::new()).expect_err("the database has no fonts");
            assert!(error.to_string().contains("no fonts"), "{error}");
        }
    }
}
