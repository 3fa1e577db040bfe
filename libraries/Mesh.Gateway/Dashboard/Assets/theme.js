// Runs before anything is drawn: marks that scripts are available, and applies the theme that the user chose earlier.
"use strict";
(() => {
  document.documentElement.classList.add("scripted");
  const themes = ["light", "dark"];
  let chosen = null;
  try {
    chosen = localStorage.getItem("mesh-theme");
  } catch {
    // the browser allows no storage
  }
  if (themes.includes(chosen)) {
    document.documentElement.dataset.theme = chosen;
  }
})();
