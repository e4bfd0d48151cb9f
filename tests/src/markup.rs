//! Reads values from HTML and SVG.

/// Returns the value of the first attribute with this name.
pub fn attribute<'a>(html: &'a str, name: &str) -> Option<&'a str> {
    html.split_once(&format!(" {name}=\""))?.1.split('"').next()
}

/// Returns the size of the smallest font among SVG elements that are not scaled.
pub fn smallest_font(elements: &str) -> f64 {
    assert!(!elements.contains("scale("));
    let sizes = elements.lines().filter_map(|line| attribute(line, "font-size"));
    sizes.map(|size| size.parse().unwrap()).reduce(f64::min).unwrap()
}
