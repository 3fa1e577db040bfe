// Calls the service "shelf" of GeneratedClientTests, and prints each result, or the code of its error, as JSON on a line.
// The types come from the service itself: `tsc` refuses a call that the service would refuse.
import createClient from "openapi-fetch";
import type { components, paths } from "./obj/mesh.js";

declare const process: { argv: string[] };

const [, , baseUrl, key] = process.argv;
const mesh = createClient<paths>({ baseUrl });
const params = { path: { key } };
const tea: components["schemas"]["Item"] = { sku: "tea", kind: "Hot" };

function print(name: string, answer: { data?: unknown; error?: components["schemas"]["Problem"] }): void {
  console.log(JSON.stringify({ name, result: answer.error?.code ?? answer.data ?? null }));
}

const put = await mesh.POST("/v1/services/shelf/{key}/put", { params, body: { item: tea, count: 2 } });
const lines: string[] | undefined = put.data?.lines;
print("put", put);
print("find", await mesh.GET("/v1/services/shelf/{key}/find", { params: { ...params, query: { skus: ["tea", "cup"], limit: 5 } } }));
print("clear", await mesh.POST("/v1/services/shelf/{key}/clear", { params }));
print("first line", { data: lines?.[0] });

// What the types refuse, the service refuses, too.
print("bad count", await mesh.POST("/v1/services/shelf/{key}/put", { params, body: { item: tea, count: 0 } }));
print("no item", await mesh.POST("/v1/services/shelf/{key}/put", { params, body: { item: null! } }));
print("long key", await mesh.POST("/v1/services/shelf/{key}/clear", { params: { path: { key: "k".repeat(1_025) } } }));
// @ts-expect-error: the service has no such method
print("no method", await mesh.POST("/v1/services/shelf/{key}/burn", { params }));

// What may be null has to be looked at, large numbers are texts, and flags stand beside each other.
const nobody = await mesh.GET("/v1/services/people/{key}/find", { params });
// @ts-expect-error: there may be nobody
const name: string | undefined = nobody.data?.name.length && nobody.data.name;
print("nobody", nobody);
const notes = await mesh.GET("/v1/services/people/{key}/notes", { params });
// @ts-expect-error: a note may be null
const first: string | undefined = notes.data?.[0];
print("notes", notes);
const anna: components["schemas"]["PersonInput"] = { name: "Anna", rights: "Read, Write", number: "9007199254740993" };
const saved = await mesh.POST("/v1/services/people/{key}/save", { params, body: { person: anna, payment: { $type: "cash", amount: 5 } } });
const address: components["schemas"]["Address"] | null | undefined = saved.data?.address;
print("large number", { data: saved.data && BigInt(saved.data.number).toString() });
// @ts-expect-error: a person has a name
const unnamed: components["schemas"]["PersonInput"] = {};

// The events of a topic have their type: this one is named by a [MeshTopic] beside the contracts.
type Draft = paths["/v1/events/drafts/{key}"]["get"]["responses"][200]["content"]["text/event-stream"];
const draft: Draft = { json: "[]" };
// @ts-expect-error: a draft has no other members
const other: Draft = { json: "[]", text: "" };
