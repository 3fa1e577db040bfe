using System.Collections.Immutable;
using Mesh.Administration;
using Mesh.Gateway.Events;
using Mesh.Gateway.Http;
using Mesh.Gateway.State;
using Mesh.Upstreams;

namespace Mesh.Gateway.Documentation;

/// <summary>Every route of the gateway. A test compares this list with the mapped routes.</summary>
internal static class ApiRoutes
{
    private const string Json = "application/json";
    private const string Bytes = "application/octet-stream";

    private static readonly ApiParameter Service = new("path", "service", "The name of the service.");
    private static readonly ApiParameter Upstream = new("path", "service", "The name of the upstream: a lowercase DNS label.");
    private static readonly ApiParameter Id = new("path", "id", "The id of the instance: 1 to 63 letters, digits, '-', '_' and '.'.");
    private static readonly ApiParameter Path = new("path", "path", "The path to request from the upstream.");
    private static readonly ApiParameter Key = new("path", "key", "The key, percent-encoded: 1 to 1,024 bytes of UTF-8.");
    private static readonly ApiParameter Method = new("path", "method", "The name of the method.");
    private static readonly ApiParameter KeyHeader = new("header", GatewayHeaders.Key, "The key in UTF-8, if the path contains no key.");

    private static readonly ImmutableArray<ApiParameter> RequestHeaders =
    [
        new("header", GatewayHeaders.DeadlineMs, "The maximum time that the caller waits, in whole milliseconds."),
        new("header", GatewayHeaders.Idempotent, "Whether the request can safely run twice: true or false. "
            + "For a retry, use required: the request then runs only if its service has stored state or is idempotent."),
        new(
            "header",
            GatewayHeaders.RequestId,
            "The request id: 1 to 128 visible ASCII characters. A repeated request with the same id gets the same response."),
    ];

    private static readonly ImmutableArray<(string, string)> ReplyHeaders =
    [
        (GatewayHeaders.Node, "The node that answered."),
        (GatewayHeaders.Attempts, "The number of times that the request was sent to a node."),
        (GatewayHeaders.RequestId, "The request id."),
    ];

    private static readonly ImmutableArray<(int, string)> RequestProblems =
    [
        (400, "The key or a header is invalid, or the handler refused the payload as malformed."),
        (404, "No member offers the service."),
        (413, "The payload is larger than mesh.requests.max-payload."),
        (422, "The handler refused the request, or nodes crashed while they ran the request."),
        (429, "A queue is full. Retry after the time in the Retry-After header."),
        (502, "The handler failed."),
        (503, "No node is available, or the store of the key's state is unreachable. The stored state was not changed."),
        (504, "No reply arrived before the deadline. The request may have run."),
    ];

    private static readonly ImmutableArray<(int, string)> NoSuchService = [(404, "No service or upstream has that name.")];

    private static readonly ImmutableArray<(int, string)> ChangeProblems =
        [
            (400, "The change is invalid, and no part of it was applied. The member faults lists every error."),
            (503, "The change could not be stored."),
        ];

    /// <summary>The events of any topic. Those that a node knows are described in the same words.</summary>
    internal static ApiRoute Topic { get; } = new("GET", TopicEndpoint.Path,
        "Streams the events of one key of a topic as server-sent events.")
    {
        Scope = "mesh.listen:{topic}",
        Parameters =
        [
            new("path", "topic", "The name of the topic."),
            new("path", "key", "The key within the topic, percent-encoded: 1 to 900 bytes of UTF-8."),
            new("query", TopicEndpoint.After,
                "The number of the last event that the listener received. The stream starts with later events that are still in memory."),
            new("header", EventResponse.LastEventId,
                "The number of the last event received, which browsers send when they reconnect. It overrides the parameter after."),
            new("header", GatewayHeaders.DeadlineMs,
                "The maximum time that the caller waits for the stream to start, in whole milliseconds."),
        ],
        Responses =
        [
            new(200, new(
                EventResponse.ContentType,
                "The event stream. The first event has the type listening. "
                + "Each published event has its number as the id and its JSON as the data. "
                + "An event of the type missed reports that some events cannot be delivered.")),
        ],
        Problems =
        [
            (400, "The topic name, the key, the parameter after or a header is invalid."),
            (503,
                "The topic's key did not answer, or the limit on open streams is reached. Retry after the time in the Retry-After header."),
        ],
    };

    internal static ImmutableArray<ApiRoute> All { get; } =
    [
        new("POST", "/v1/services/{service}/{key}", "Sends a request to a service. The request runs on the node that owns the key.")
        {
            Scope = "mesh.invoke:{service}",
            Parameters = [Service, Key, .. RequestHeaders],
            Body = new(Bytes, "The payload."),
            Responses = [new(200, new(Bytes, "The handler's reply."), ReplyHeaders)],
            Problems = RequestProblems,
        },
        new("POST", "/v1/services/{service}", "Sends a request to a service, with the key in a header or without a key.")
        {
            Scope = "mesh.invoke:{service}",
            Parameters = [Service, KeyHeader, .. RequestHeaders],
            Body = new(Bytes, "The payload."),
            Responses = [new(200, new(Bytes, "The handler's reply."), ReplyHeaders)],
            Problems = RequestProblems,
        },
        new("POST", "/v1/services/{service}/{key}/{method}", "Calls a method of a typed service.")
        {
            Scope = "mesh.invoke:{service}",
            Parameters = [Service, Key, Method, .. RequestHeaders],
            Body = new(Json, "A JSON object with one member for each argument."),
            Responses = [new(200, new(Json, "The result."), ReplyHeaders),
                new(204, new(Json, "The method completed and has no result."), ReplyHeaders)],
            Problems = RequestProblems,
        },
        new("GET", "/v1/services/{service}/{key}/{method}",
            "Calls a read-only method of a typed service, with the arguments in the query string.")
        {
            Scope = "mesh.invoke:{service}",
            Parameters = [Service, Key, Method, .. RequestHeaders],
            Responses = [new(200, new(Json, "The result."), ReplyHeaders)],
            Problems = [.. RequestProblems, (405, "The method is not read-only, or this node does not have its contract. Use POST.")],
        },
        new("POST", "/v1/queries/{service}", "Lists or counts the keys of a service that has [AllowHttpQueries].")
        {
            Scope = "mesh.query:{service}",
            Parameters = [Service, RequestHeaders[0]],
            Body = new(Json, "A JSON object with the optional members keyPrefix, where, orderBy, descending, limit, continuationToken and count."),
            Responses = [new(200, new(Json, "A page with the members items and continuationToken, or an object with the member count."))],
            Problems =
            [
                (400, "The query is invalid."),
                (404, "No member offers the service."),
                (413, "The query is larger than 64 KiB."),
                (422, "A member is not indexed, an index is not complete, or the query took too long."),
                (503, "No node is available, or the store is unreachable."),
            ],
        },
        Reads("/",
            "Returns links to the other endpoints. A client that accepts text/html gets the dashboard.",
            typeof(RootDocument)) with { Scope = null },
        Reads("/v1/members", "Returns the cluster members, as this node sees them.", typeof(MembersDocument)),
        Reads("/v1/services", "Returns the services that the members offer.", typeof(ServicesDocument)),
        Reads("/v1/rings/{service}",
            "Returns the hash ring of a service.", typeof(RingDocument), Service) with { Problems = NoSuchService },
        Reads("/v1/routes/{service}/{key}",
            "Explains which node would receive a request for a key, and why.", typeof(RouteDocument), Service, Key) with
        {
            Problems = [.. NoSuchService, (400, "The key is invalid.")],
        },
        new(
            "GET",
            EventsEndpoint.Path,
            "Streams cluster activity as server-sent events: a snapshot (picture) every second, and each cluster event (happening).")
        {
            Scope = "mesh.read",
            Parameters =
            [
                new("query", "types", "A comma-separated list of the event types to send: picture, happening. The default is both."),
                new(
                    "header",
                    "Last-Event-ID",
                    "The id of the last event from an earlier stream of the same node. The new stream starts with the missed events."),
            ],
            Responses = [new(
                200,
                new(EventResponse.ContentType,
                    "The event stream. The schema describes the JSON data of a picture event.", typeof(PictureDocument)))],
            Problems = [(400, "An event type is unknown."), (503,
                "The limit on open streams is reached. Retry after the time in the Retry-After header.")],
        },
        Topic,
        Reads("/v1/upstreams", "Returns the upstreams: the HTTP services that requests are forwarded to.", typeof(UpstreamsDocument)),
        Reads(
            "/v1/upstreams/{service}",
            "Returns one upstream with its DNS names and instances, as this node sees them.",
            typeof(UpstreamDocument),
            Upstream) with
        {
            Problems = NoSuchService,
        },
        Changes(
            "PUT",
            "/v1/upstreams/{service}",
            "Sets the settings of an upstream. The body uses the keys of mesh.upstreams in the configuration.",
            Upstream) with
        {
            Body = new(Json, "The settings, and optionally instances to add."),
        },
        Changes("DELETE", "/v1/upstreams/{service}", "Deletes the registration of an upstream.", Upstream) with
        {
            Problems = [.. ChangeProblems, .. NoSuchService, (409, "The upstream is defined in a node's configuration.")],
        },
        Changes(
            "PUT", "/v1/upstreams/{service}/instances/{id}",
                "Registers or updates an instance. A repeated request acts as the instance's heartbeat.", Upstream, Id) with
        {
            Parameters = [Upstream, Id, new("query", "replace",
                "Set to true to replace a different server that is registered with this id.")],
            Body = new(Json, "The address, and optionally weight, zone, metadata and ttl."),
        },
        Changes(
            "DELETE",
            "/v1/upstreams/{service}/instances/{id}",
            "Removes an instance. Its requests in progress finish normally.",
            Upstream,
            Id) with
        {
            Problems = [.. ChangeProblems, .. NoSuchService, (409,
                "The instance is defined in a node's configuration, or comes from a DNS record.")],
        },
        Forwards("/http/{service}", "Forwards a request to the root path of an upstream.", Upstream),
        Forwards("/http/{service}/{path}", "Forwards a request with any method and body to an instance of an upstream.", Upstream, Path),
        Reads("/health/live", "Liveness check: reports whether the process responds.", typeof(HealthDocument)) with { Scope = null },
        Reads("/health/ready", "Readiness check: reports whether this node accepts requests.", typeof(HealthDocument)) with
        {
            Scope = null,
            Problems = [(503, "The node is not ready. The members checks and faults give the reasons.")],
        },
        new("GET", MetricsEndpoint.Path, "Returns this node's metrics for Prometheus.")
        {
            Scope = "mesh.read",
            Responses = [new(200, new("text/plain", "The metrics in the Prometheus text format."))],
        },
        new("GET", "/openapi/v1.json", "Returns this OpenAPI document.") { Scope = "mesh.read", Responses = [new(200, new(Json,
            "An OpenAPI 3.1 document."))] },
    ];

    private static ApiRoute Reads(string path, string summary, Type document, params ImmutableArray<ApiParameter> parameters) =>
        new("GET", path, summary) { Scope = "mesh.read", Parameters = parameters, Responses = [new(200, new(Json, summary, document))] };

    private static ApiRoute Changes(string method, string path, string summary, params ImmutableArray<ApiParameter> parameters) =>
        new(method, path, summary)
        {
            Scope = "mesh.admin",
            Parameters = parameters,
            Responses = [new(200, new(Json,
                "The result, which says whether a majority of the nodes has the change.", typeof(ChangeDocument)))],
            Problems = ChangeProblems,
        };

    private static ApiRoute Forwards(string path, string summary, params ImmutableArray<ApiParameter> parameters) =>
        new("*", path, summary)
        {
            Scope = "mesh.forward:{service}",
            Parameters = [.. parameters, KeyHeader, .. RequestHeaders],
            Responses =
            [
                new(200, new(Bytes, "The instance's response, with any status code."),
                    (GatewayHeaders.Instance, "The instance that answered."),
                    (GatewayHeaders.Attempts, "The number of times that the request was sent to an instance."),
                    (GatewayHeaders.RequestId, "The request id.")),
            ],
            Problems =
            [
                (400, "The key or a header is invalid."),
                (404, "No upstream has that name."),
                (429, "Every instance has reached its limit on concurrent requests."),
                (503, "No instance accepts connections. The request did not run."),
                (504, "No response arrived before the deadline. The request may have run."),
                (508, "A forwarding loop was detected: the request has already passed through this cluster."),
            ],
        };
}
