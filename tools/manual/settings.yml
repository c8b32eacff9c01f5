# Zensical's settings. The build adds the sidebar, from docs/README.md.
site_name: Calamari manual
use_directory_urls: false
extra_css: [assets/calamari.css]
extra_javascript: [assets/accessibility.js, assets/forwarding.js]
theme:
  custom_dir: theme
  # The default fonts would come from the internet
  font: false
  logo: assets/icon.svg
  favicon: assets/icon.svg
  features: [content.code.copy, search.highlight]
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      toggle: {icon: lucide/sun, name: Switch to the dark theme}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      toggle: {icon: lucide/moon, name: Switch to the light theme}
plugins:
  - search
  - minify: {minify_html: true}
markdown_extensions:
  - tables
  - sane_lists
  - pymdownx.magiclink
  - pymdownx.superfences
  # Colours would make the API's sample replies several times as large
  - pymdownx.highlight: {use_pygments: false}
  - toc:
      permalink: true
      # The same anchors as on GitHub
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
