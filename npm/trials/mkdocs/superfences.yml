INHERIT: mkdocs.yml
markdown_extensions:
  - pymdownx.superfences:
      custom_fences:
        - name: fencepost
          class: fencepost
          format: !!python/name:pymdownx.superfences.fence_code_format
