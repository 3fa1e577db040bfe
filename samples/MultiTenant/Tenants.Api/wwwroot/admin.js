// Lists a tenant's orders. The page is not trusted: the API checks the role and the key prefix of every query.
const pageSize = 10;
const [filter, message, orders, next, history] = ["filter", "message", "orders", "next", "history"].map(id => document.getElementById(id));

filter.onsubmit = reportErrors(async event => {
  event.preventDefault();
  orders.replaceChildren();
  next.disabled = history.hidden = true;
  const query = createQuery(Object.fromEntries(new FormData(filter)));
  const { count } = await post("queries/order", { ...query, count: true });
  await showPage(query);
  message.textContent = `Matching orders: ${count}`;
});

function createQuery({ token, status, from, to }) {
  const where = [];
  if (status) {
    where.push({ member: "status", op: "eq", value: status });
  }

  if (from) {
    where.push({ member: "placedAt", op: "ge", value: new Date(`${from}T00:00`) });
  }

  if (to) {
    const nextDay = new Date(`${to}T00:00`);
    nextDay.setDate(nextDay.getDate() + 1);
    where.push({ member: "placedAt", op: "lt", value: nextDay });
  }

  return { keyPrefix: `${readTenant(token)}/`, where, orderBy: "placedAt", descending: true };
}

function readTenant(token) {
  try {
    const claims = atob(token.split(".")[1].replaceAll("-", "+").replaceAll("_", "/"));
    return JSON.parse(new TextDecoder().decode(Uint8Array.from(claims, byte => byte.charCodeAt(0)))).tenant;
  } catch {
    throw new Error("The token is not a JWT.");
  }
}

async function showPage(query, continuationToken) {
  const page = await post("queries/order", { ...query, limit: pageSize, continuationToken });
  orders.replaceChildren(...page.items.map(createRow));
  next.disabled = !page.continuationToken;
  next.onclick = reportErrors(() => showPage(query, page.continuationToken));
}

function createRow({ key, state: { order, placedAt, status } }) {
  const button = create("button", key);
  button.onclick = reportErrors(() => showHistory(key));
  const cells = [button, `${order.count} x ${order.product}`, new Date(placedAt).toLocaleString(), status];
  return create("tr", ...cells.map(cell => create("td", cell)));
}

async function showHistory(key) {
  const changes = await post(`services/order/${encodeURIComponent(key)}/history`, {});
  history.querySelector("h2").textContent = `History of ${key}`;
  history.querySelector("ul").replaceChildren(
    ...changes.map(change => create("li", `${new Date(change.changedAt).toLocaleString()}: ${change.status}, by ${change.changedBy}`)));
  history.hidden = false;
}

async function post(path, body) {
  const response = await fetch(`mesh/v1/${path}`, {
    method: "POST",
    headers: { Authorization: `Bearer ${filter.token.value.trim()}`, "Content-Type": "application/json" },
    body: JSON.stringify(body),
  });
  if (!response.ok) {
    const problem = await response.json().catch(() => ({})); // a 401 from ASP.NET Core has no body
    throw new Error(problem.detail ?? `The request failed with status ${response.status}.`);
  }

  return response.json();
}

function create(tag, ...children) {
  const element = document.createElement(tag);
  element.append(...children); // do not use innerHTML, because names are untrusted input
  return element;
}

function reportErrors(action) {
  return event => action(event).catch(error => message.textContent = error.message);
}
