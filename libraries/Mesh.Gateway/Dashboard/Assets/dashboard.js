// Starts the live page, reports when it is stale, and reconnects it automatically.
"use strict";
(() => {
  const STALE_MS = 3000; // a snapshot arrives every second
  const LOOK_MS = 250;
  const RETRY_MS = 1000;
  const root = document.documentElement;
  const notice = document.getElementById("stale");
  const modal = document.getElementById("components-reconnect-modal");
  let number = null;
  let news = performance.now();
  let opened = false;
  let lost = false;
  let reloading = false;

  const picture = () => document.getElementById("picture");

  function look() {
    const now = picture();
    if (now && now.dataset.number !== number) {
      number = now.dataset.number;
      news = performance.now();
    }
    const silence = performance.now() - news;
    showNotice(lost || silence > STALE_MS, silence);
    themeButton();
  }

  // The text changes at most once a second, and is announced when it appears.
  function showNotice(stale, silence) {
    root.classList.toggle("stale", stale);
    notice.hidden = !stale;
    if (!stale) {
      notice.textContent = "";
      return;
    }
    const shown = picture();
    const node = shown ? shown.dataset.node : "this node";
    const since = shown ? ` The page shows the state at ${shown.textContent}.` : "";
    const how = lost ? `The connection to ${node} is lost.` : `No updates from ${node}.`;
    const text = opened
      ? `${how}${since} Reconnecting.`
      : `This page needs a WebSocket connection for live updates, and has none.${since} Reload it for current data. Check that ` +
        "your proxy passes WebSockets, and that the node has not reached its limit of open pages. The other pages need no WebSocket.";
    if (notice.dataset.text !== text) {
      notice.dataset.text = text;
      notice.textContent = text;
    }
    let age = document.getElementById("stale-age");
    if (!age) {
      age = document.createElement("span");
      age.id = "stale-age";
      age.setAttribute("aria-hidden", "true");
    }
    age.textContent = ` ${Math.floor(silence / 1000)} s`;
    notice.append(age);
  }

  // When Blazor can't reconnect, the page is loaded again as soon as the node answers.
  async function reload() {
    if (reloading) {
      return;
    }
    reloading = true;
    lost = true;
    for (;;) {
      await new Promise((done) => setTimeout(done, RETRY_MS));
      try {
        const answer = await fetch("health/live", { cache: "no-store", signal: AbortSignal.timeout(2 * RETRY_MS) });
        if (answer.ok) {
          location.reload();
          return;
        }
      } catch {
        // the node does not answer yet
      }
    }
  }

  modal.addEventListener("components-reconnect-state-changed", (event) => {
    const state = event.detail.state;
    lost = state === "show" || state === "retrying" || state === "paused" || lost;
    if (state === "hide") {
      lost = false;
      news = performance.now();
    } else if (state === "failed" || state === "rejected") {
      reload();
    }
  });

  // The system's preference applies until the user chooses a theme.
  function themeButton() {
    const button = document.getElementById("theme");
    if (!button) {
      return;
    }
    const dark = root.dataset.theme ? root.dataset.theme === "dark" : matchMedia("(prefers-color-scheme: dark)").matches;
    const text = dark ? "Light" : "Dark";
    if (button.hidden || button.textContent !== text) {
      button.hidden = false;
      button.textContent = text;
      button.setAttribute("aria-label", `Switch to ${text.toLowerCase()} colours`);
    }
  }

  document.addEventListener("click", (event) => {
    if (!event.target.closest || !event.target.closest("#theme")) {
      return;
    }
    const dark = root.dataset.theme ? root.dataset.theme === "dark" : matchMedia("(prefers-color-scheme: dark)").matches;
    root.dataset.theme = dark ? "light" : "dark";
    try {
      localStorage.setItem("mesh-theme", root.dataset.theme);
    } catch {
      // the browser allows no storage
    }
    themeButton();
  });

  // Blazor handles the link as a navigation, which scrolls but leaves the focus.
  document.addEventListener("click", (event) => {
    if (event.target.closest && event.target.closest(".skip")) {
      event.preventDefault();
      document.getElementById("content").focus();
    }
  }, true);

  setInterval(look, LOOK_MS);
  look();
  Blazor.start({
    circuit: {
      // Without the negotiation, a connection is one request, so a load balancer needs no sticky sessions. 1 is HttpTransportType.WebSockets.
      configureSignalR: (connection) => connection.withUrl("_blazor", { skipNegotiation: true, transport: 1 }),
      circuitHandlers: [{ onCircuitOpened: () => (opened = true) }],
      reconnectionOptions: { maxRetries: 20, retryIntervalMilliseconds: RETRY_MS },
    },
  }).then(look, reload);
})();
