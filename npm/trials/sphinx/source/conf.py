from pygments.lexers.special import TextLexer

extensions = ["myst_parser"]
html_static_path = ["_static"]
html_js_files = [("fencepost/blocks.js", {"type": "module"})]


def setup(app):
    app.add_lexer("fencepost", TextLexer)
