site_name: MkDocs
theme:
  name: material
  font: false
  features: [content.code.copy]
extra_javascript:
  - path: fencepost/blocks.js
    type: module
exclude_docs: |
  /fencepost/README.md
