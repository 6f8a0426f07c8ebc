# build.py copies this file into target, and appends the navigation.
site_name: Quorate
site_description: A ZooKeeper-compatible server with a Kubernetes operator
docs_dir: pages
site_dir: html
extra_css: [site.css]
theme:
  custom_dir: theme
  font: false # web fonts would come from another host
  features: [content.code.copy, navigation.footer, navigation.indexes, navigation.path, search.highlight]
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      toggle: { icon: lucide/sun, name: Switch to dark mode }
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      toggle: { icon: lucide/moon, name: Switch to light mode }
# Only what GitHub has too. The default extensions give a meaning to ^, ~, $ and braces.
markdown_extensions:
  - sane_lists
  - tables
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify { kwds: { case: lower } }
  - pymdownx.highlight
  - pymdownx.superfences:
      custom_fences:
        - { name: mermaid, class: mermaid, format: !!python/name:pymdownx.superfences.fence_code_format "" }
  - pymdownx.tasklist:
      custom_checkbox: true
