// The peer of the workflow benchmark. Reads lines of the form "IN-FLIGHT SECONDS", and answers each with "RESULT PER-SECOND P50-MS".
const { DBOS } = require('@dbos-inc/dbos-sdk');
const { randomUUID } = require('node:crypto');
const { createInterface } = require('node:readline');

const count = DBOS.registerWorkflow(async steps => {
  let sum = 0;
  for (let index = 0; index < steps; index++) {
    const before = sum;
    sum = await DBOS.runStep(async () => before + 1, { name: `add ${index}` });
  }
  return sum;
}, { name: 'count' });

async function runOne() {
  const handle = await DBOS.startWorkflow(count, { workflowID: randomUUID() })(3);
  if (await handle.getResult() !== 3) {
    throw new Error('A workflow has returned a wrong result.');
  }
}

async function measure(inFlight, seconds) {
  const times = [];
  const began = performance.now();
  const repeat = async () => {
    for (let now = began; now - began < seconds * 1000;) {
      const startedAt = performance.now();
      await runOne();
      now = performance.now();
      times.push(now - startedAt);
    }
  };
  await Promise.all(Array.from({ length: inFlight }, repeat));
  const perSecond = times.length * 1000 / (performance.now() - began);
  return `${perSecond} ${times.sort((a, b) => a - b)[Math.floor(times.length / 2)]}`;
}

async function main() {
  DBOS.setConfig({ name: 'benchmark', systemDatabaseUrl: process.argv[2], enableOTLP: false, logLevel: 'error' });
  await DBOS.launch();
  for await (const line of createInterface({ input: process.stdin })) {
    console.log(`RESULT ${await measure(...line.split(' ').map(Number))}`);
  }
  process.exit(0);
}

main();
