// Corrects what axe finds in the elements that the theme's own script adds.

const watched = new WeakSet();

function watch(root) {
  if (watched.has(root)) return;
  watched.add(root);
  new MutationObserver(() => correct(root)).observe(root, { childList: true, subtree: true });
  correct(root);
}

function correct(root) {
  // Each copy button would be a landmark without a name
  for (const buttons of root.querySelectorAll("nav.md-code__nav")) buttons.setAttribute("role", "none");
  // A wide table must scroll with the keyboard
  for (const table of root.querySelectorAll(".md-typeset__scrollwrap")) table.tabIndex = 0;
  // A search result's name must have all its visible text, for speech input
  for (const result of root.querySelectorAll("[role=option]")) result.removeAttribute("aria-labelledby");
  // The search is in a shadow tree
  for (const { shadowRoot } of root.children) if (shadowRoot) watch(shadowRoot);
}

watch(document.body);
