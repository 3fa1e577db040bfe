using System.Collections.Frozen;
using System.Text;
using System.Text.Json;
using Mesh.Inspection;

namespace Mesh.Administration;

/// <summary>Answers queries about this node. Thread-safe.</summary>
internal sealed class NodeQueryHandler
{
    private static readonly TimeSpan MaxTimeout = TimeSpan.FromSeconds(10);

    private readonly TimeProvider _clock;
    private readonly FrozenDictionary<string, Handler> _handlers;

    /// <param name="clock">Limits how long an answer may take.</param>
    /// <param name="handlers">One for each kind of query.</param>
    public NodeQueryHandler(TimeProvider clock, params IEnumerable<Handler> handlers)
    {
        _clock = clock;
        _handlers = handlers.ToFrozenDictionary(handler => handler.Kind);
    }

    /// <summary>Runs the work for a query on the thread pool, or on a thread of its own if the query waits for the store.</summary>
    public static Task<T> StartAsync<T>(NodeQuery query, Func<T> work, CancellationToken cancellationToken)
    {
        var options = query.Kind == NodeQueryKinds.Pauses.Name ? TaskCreationOptions.LongRunning : TaskCreationOptions.None;
        return Task.Factory.StartNew(work, cancellationToken, options, TaskScheduler.Default);
    }

    /// <summary>Answers one query on the calling thread.</summary>
    /// <exception cref="OperationCanceledException">The caller has stopped waiting.</exception>
    public NodeQueryAnswer Answer(NodeQuery query, CancellationToken cancellation)
    {
        if (!_handlers.TryGetValue(query.Kind, out var handler))
        {
            return new(NodeQueryStatus.UnknownKind, default);
        }

        using var timeout = new CancellationTokenSource(Limited(query.Timeout), _clock);
        using var both = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellation);
        try
        {
            var body = handler.Answer(query.Body, both.Token);
            return body.Length <= NodeQueryFormat.MaxBodyBytes
                ? new(NodeQueryStatus.Answered, body)
                : Failed($"the answer has {body.Length} bytes, and the maximum is {NodeQueryFormat.MaxBodyBytes}.");
        }
        catch (CommandFailedException fault)
        {
            return Failed(fault.Message);
        }
        catch (JsonException)
        {
            return Failed("the node could not parse the query.");
        }
    }

    /// <summary>Creates the answer of a node that could not answer, with the reason.</summary>
    public static NodeQueryAnswer Failed(string why) => new(NodeQueryStatus.Failed, Encoding.UTF8.GetBytes(why));

    private static TimeSpan Limited(TimeSpan timeout) =>
        timeout < TimeSpan.Zero ? TimeSpan.Zero : timeout > MaxTimeout ? MaxTimeout : timeout;

    /// <summary>
    /// Answers queries of one kind. The message of a <see cref="CommandFailedException"/> becomes
    /// the reason for a missing answer.
    /// </summary>
    /// <param name="Kind">The kind's name.</param>
    /// <param name="Answer">Converts the query's body to the answer's; must observe the cancellation if it takes long.</param>
    internal sealed record Handler(string Kind, Func<ReadOnlyMemory<byte>, CancellationToken, byte[]> Answer)
    {
        public static Handler Of<TQuestion, TAnswer>(
            NodeQueryKind<TQuestion, TAnswer> kind, Func<TQuestion, CancellationToken, TAnswer> answer)
            where TAnswer : class =>
            new(kind.Name, (body, cancellation) =>
            {
                var question = JsonSerializer.Deserialize(body.Span, NodeQueryJson.Of<TQuestion>()) ?? throw new JsonException();
                return JsonSerializer.SerializeToUtf8Bytes(answer(question, cancellation), NodeQueryJson.Of<TAnswer>());
            });
    }
}
