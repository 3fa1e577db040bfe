// Shows new orders live. If the connection is lost, the page connects to the next gateway, and resumes after the last order.
const maxShown = 100;
const status = document.getElementById("status");
const orders = document.getElementById("orders");
const gateways = [...new Set([location.origin, ...await (await fetch("gateways")).json()])];
let last; // the number of the last event

function listen(turn) {
  const gateway = gateways[turn % gateways.length];
  const events = new EventSource(`${gateway}/mesh/v1/events/orders/shop${last === undefined ? "" : `?after=${last}`}`);
  events.addEventListener("listening", event => {
    last = Number(event.lastEventId);
    status.textContent = `Live through ${gateway}`;
  });
  events.addEventListener("missed", event => {
    const { after } = JSON.parse(event.data);
    if (after > last) {
      show(`Orders that were missed: ${after - last}`);
    }

    last = after;
  });
  events.onmessage = event => {
    const number = Number(event.lastEventId);
    last = number;
    const { customer, cart } = JSON.parse(event.data);
    const articles = Object.entries(cart.lines).map(([sku, line]) => `${line.count} ${sku}`).join(", ");
    show(`${number}. ${customer}: ${articles} for ${(cart.cents / 100).toFixed(2)}`);
  };

  // By default, an EventSource would retry the same gateway, and would stop retrying after a 503.
  events.onerror = () => {
    events.close();
    status.textContent = "Connecting…";
    setTimeout(listen, 1000, turn + 1);
  };
}

function show(text) {
  const item = document.createElement("li");
  item.textContent = text; // do not use innerHTML, because customer names are untrusted input
  orders.prepend(item);
  orders.children[maxShown]?.remove();
}

listen(0);
