using System.Collections.Immutable;
using System.Text.Json;
using Mesh.Contracts;
using Mesh.Storage;
using Mesh.Telemetry;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>Admits the queries of one service that this node offers, runs the incoming filters, and counts the results. Thread-safe.</summary>
/// <param name="service">The service's name.</param>
/// <param name="queries">Runs the queries; null if the service has no stored state.</param>
/// <param name="attributes">The attributes of the contract and of the class.</param>
/// <param name="pipeline">The node's filters.</param>
/// <param name="node">The node's name, clock and log.</param>
/// <param name="json">JSON options for the details of refusals.</param>
internal sealed class QueryHandler(
    string service,
    ServiceQueries? queries,
    ImmutableArray<object> attributes,
    CallPipeline pipeline,
    NodeContext node,
    JsonSerializerOptions json)
{
    private readonly bool _allowsHttp = attributes.OfType<AllowHttpQueriesAttribute>().Any();
    private long _answered;
    private long _failed;

    public string Service => service;

    /// <summary>Runs the queries; null if the service has no stored state.</summary>
    public ServiceQueries? Queries => queries;

    public long Answered => Interlocked.Read(ref _answered);

    public long Failed => Interlocked.Read(ref _failed);

    /// <summary>Returns the answer to a query. Never throws.</summary>
    public async Task<AttemptReply> HandleAsync(IncomingQuery query, CancellationToken cancellationToken)
    {
        var reply = await AnswerAsync(query, cancellationToken).ConfigureAwait(false);
        Interlocked.Increment(ref reply.Outcome == Outcome.Replied ? ref _answered : ref _failed);
        return reply;
    }

    private static QueryDocument Parse(ReadOnlyMemory<byte> document)
    {
        try
        {
            return QueryDocument.Parse(document.Span);
        }
        catch (JsonException exception)
        {
            throw BoundQuery.Invalid(
                $"The query is invalid at {exception.Path ?? "$"}. It must be a JSON object with the optional members keyPrefix, "
                + "where, orderBy, descending, limit, continuationToken and count. Each condition has the members member, op and value.");
        }
    }

    private async Task<AttemptReply> AnswerAsync(IncomingQuery query, CancellationToken cancellationToken)
    {
        if (query.Context is not null && pipeline.ContextTypes.FindUnknownIdentity(query.Context) is { } unknown)
        {
            return AttemptReply.Rejected(
                Reason.ContextUnsupported, $"the query has '{unknown}' in its request context, but the node {node.Name} does not register that type.");
        }

        using var deadline = new StoreDeadline(node.RequestClock, query.TimeLeft, cancellationToken);
        var context = AmbientContext.Begin(query.Context);
        try
        {
            return AttemptReply.Replied(await FilterAndRunAsync(query, deadline.OrStopped).ConfigureAwait(false));
        }
        catch (MeshException refusal) when (refusal.IsRefusal)
        {
            var reason = refusal.Reason == Reason.Malformed ? Reason.Malformed : refusal.RefusalReason;
            return new(Outcome.Refused, reason, refusal.SerializeDetails(json), ErrorText.Join(refusal.Code, refusal.Message));
        }
        catch (Exception exception) when (exception is StoreUnavailableException or OperationCanceledException)
        {
            return cancellationToken.IsCancellationRequested ? AttemptReply.Cancelled : AttemptReply.From(StoreReplies.Unavailable(exception.Message), 0);
        }
        catch (Exception exception) // from a filter
        {
            node.ThrottledLog.Of($"{service} query").QueryFailed(exception, service);
            return Services.ServiceHost.AnswerOf(exception);
        }
        finally
        {
            context?.End();
        }
    }

    private async Task<byte[]> FilterAndRunAsync(IncomingQuery query, CancellationToken cancellationToken)
    {
        if (query.IsExternal && !_allowsHttp)
        {
            throw MeshException.Forbidden($"The service '{service}' does not allow queries over HTTP. Add [AllowHttpQueries] to its contract or its class.");
        }

        if (query.NeedsAccessRule && pipeline.Incoming is null && !AccessRule.IsDeclared(attributes))
        {
            throw AccessRule.CreateRefusal(service, node.Name);
        }

        if (queries is null)
        {
            throw MeshException.Refused("not-queryable", $"Cannot query '{service}', because its state is not in a store. It must take IState, and use mesh.state.");
        }

        var document = Parse(query.Json);
        if (pipeline.GetIncoming(AttributePolicy.IsRequired(attributes)) is not { } filters)
        {
            return await queries.RunAsync(document, cancellationToken).ConfigureAwait(false);
        }

        byte[] result = [];
        var target = new QueryTarget(service, document.KeyPrefix ?? "", attributes, query.IsExternal);
        await new QueryCall(filters, target, RunAsync, cancellationToken).FilterAsync().ConfigureAwait(false);
        return result;

        async ValueTask RunAsync(QueryCall call) => result = await queries.RunAsync(document, cancellationToken).ConfigureAwait(false);
    }
}

/// <summary>A query that has reached a node that offers its service.</summary>
/// <param name="Json">The <see cref="QueryDocument"/>.</param>
/// <param name="Context">The request context.</param>
/// <param name="IsExternal">Whether the query comes from an HTTP caller.</param>
/// <param name="TimeLeft">The time to its deadline.</param>
internal readonly record struct IncomingQuery(ReadOnlyMemory<byte> Json, RequestContext? Context, bool IsExternal, TimeSpan TimeLeft)
{
    /// <inheritdoc cref="RequestOptions.NeedsAccessRule"/>
    public bool NeedsAccessRule { get; init; }
}
