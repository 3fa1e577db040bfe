const match = new URLSearchParams(location.search).get("match") || "lobby";
const [canvas, status, side] = ["court", "status", "side"].map(id => document.getElementById(id));
const pen = canvas.getContext("2d");
const margin = 20;
let target = 0.5;

async function call(method, args = {}) {
  const response = await fetch(`mesh/v1/services/match/${encodeURIComponent(match)}/${method}`, { method: "POST", body: JSON.stringify(args) });
  if (!response.ok) throw new Error((await response.json()).detail);
  return { node: response.headers.get("Mesh-Node"), frame: response.status === 204 ? null : await response.json() };
}

function draw({ ball, left, right }) {
  const { width, height } = canvas;
  pen.clearRect(0, 0, width, height);
  pen.fillStyle = "#e5e5e5";
  pen.font = "48px system-ui";
  pen.textAlign = "center";
  pen.fillText(`${left.score} : ${right.score}`, width / 2, 60);
  pen.fillRect(margin - 16, (left.y - 0.1) * height, 8, 0.2 * height);
  pen.fillRect(width - margin + 8, (right.y - 0.1) * height, 8, 0.2 * height);
  pen.fillStyle = "#fca311";
  pen.beginPath();
  pen.arc(margin + ball.x * (width - 2 * margin), ball.y * height, 8, 0, 2 * Math.PI);
  pen.fill();
}

function report(error) {
  status.textContent = `Waiting for the server: ${error.message}`;
}

document.getElementById("name").textContent = match;
document.getElementById("start").onclick = () => call("start").then(() => canvas.focus(), report);
canvas.onpointermove = event => target = event.offsetY / canvas.clientHeight;
canvas.onkeydown = event => {
  const step = { ArrowUp: -0.08, ArrowDown: 0.08 }[event.key];
  if (step) {
    target = Math.min(1, Math.max(0, target + step));
    event.preventDefault();
  }
};

while (true) {
  const nextFrame = new Promise(resolve => setTimeout(resolve, 50));
  try {
    const { node, frame } = await call("play", { side: side.value || null, target });
    draw(frame);
    status.textContent = frame.isRunning ? `Tick ${frame.tick} on ${node}` : "Press Start.";
  } catch (error) {
    report(error);
  }
  await nextFrame;
}
