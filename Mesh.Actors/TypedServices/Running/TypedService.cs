using System.Text;
using Mesh.Contracts;
using Mesh.Telemetry;
using Microsoft.Extensions.Logging;

namespace Mesh.TypedServices;

/// <summary>A service of this node that has a contract: finds the method of a request, and runs it in an object of its own.</summary>
/// <param name="service">Its class.</param>
/// <param name="instances">Creates the objects.</param>
/// <param name="maxReplyBytes">The largest result.</param>
/// <param name="clock">Measures how long streams wait.</param>
/// <param name="node">This node's name.</param>
internal sealed class TypedService(ServiceClass service, ServiceInstances instances, int maxReplyBytes, TimeProvider clock, string node)
    : IKeyRequests
{
    // Both are indexed by method, and null for methods of the other kind.
    private readonly ServiceMethod?[] _methods = [.. service.Contract.Methods.Select(one => one.IsStream ? null : ServiceMethod.Of(one))];
    private readonly StreamMethod?[] _streams = [.. service.Contract.Methods.Select(one => one.IsStream ? StreamMethod.Of(one) : null)];
    private readonly OpenStreams _open = new(node, clock);

    public ServiceClass Class => service;

    public ServiceContract Contract => service.Contract;

    /// <summary>Reports calls that do not fit this version; null only in tests.</summary>
    public CallWarnings? Warnings { get; init; }

    /// <summary>Opens the logging scope of each request; null only in tests.</summary>
    public ILogger? Log { get; init; }

    public HotReloadGuard HotReload { get; init; } = HotReloadGuard.Shared;

    ServiceClass? IKeyRequests.Class => service;

    /// <inheritdoc/>
    public bool IsReadOnly(ReadOnlySpan<byte> payload) =>
        TypedCall.TryRead(payload, out var name, out _, out _) && Contract.Find(name) is { IsReadOnly: true };

    /// <inheritdoc cref="ServiceInstances.UseRegistration"/>
    public void UseRegistration(Type registeredType) => instances.UseRegistration(registeredType);

    /// <inheritdoc/>
    public ValueTask<Reply> HandleAsync(in Request request, KeyState? state, CancellationToken cancellation)
    {
        if (!TypedCall.TryRead(request.Payload.Span, out var name, out var formatName, out var sent))
        {
            return new(Unknown("the request names no method."));
        }

        if (Contract.Find(name) is not { } method)
        {
            if (EventMethod.TopicOf(name) is { } topic && Contract.FindOn(topic) is { } taker)
            {
                return taker.On!.ArgumentsOf(taker.Parameters[0], request.Payload[^sent.Length..]) is { } taken
                    ? HandleAsync(request with { Payload = TypedCall.ToPayload(taker.Name, taken), IsDeferred = true }, state, cancellation)
                    : new(Reply.Malformed(ErrorText.Join("bad-arguments", $"an event of '{topic}' is wanted, with key and value.")));
            }

            return new(RejectUnknownMethod(request, Encoding.UTF8.GetString(name)));
        }

        if (!method.Takes(formatName))
        {
            var taken = method.Format is null ? "JSON" : $"JSON and {method.Format.Name}";
            return new(Unknown(
                $"its caller sends '{Encoding.UTF8.GetString(formatName)}', and here it takes {taken}. "
                + "Another node may have a newer version of the service."));
        }

        if (request.Key is null && instances.NeedsKey)
        {
            return new(Reply.Rejected(Reason.KeyRequired, $"'{Contract.Name}' works for a key; a key is wanted."));
        }

        if (HotReload.ChangedType is { } changedType)
        {
            Warnings?.OnRestartRequired(changedType);
            if (!method.IsReadOnly)
            {
                var why = HotReloadGuard.DescribeRefusal(changedType);
                return new(request.IsDeferred ? Postpone(why) : Reply.Unprocessable(ErrorText.Join("restart-required", why)));
            }
        }

        var format = formatName.IsEmpty ? null : method.Format;
        if (method.IsStream && format is null && StreamRequest.Of(sent) is { } next)
        {
            return ContinueStreamAsync(method, request, next, cancellation);
        }

        var isExactMatch = true;
        var arguments = format is null
            ? ArgumentReader.Read(method, sent, out var fault, out isExactMatch)
            : ArgumentReader.ReadFormatted(method, request.Payload[^sent.Length..], out fault);
        if (request.IsDeferred && !isExactMatch && FindRenamedMembers(method, request, request.Payload[^sent.Length..]) is { } renamed)
        {
            return new(Postpone(renamed));
        }

        if (arguments is null)
        {
            return new(Reply.Malformed(ErrorText.Join("bad-arguments", fault!)));
        }

        var kept = state?.Begin(method.IsReadOnly);
        return method.IsStream
            ? OpenAsync(method, request, arguments, format, kept, cancellation)
            : Run(_methods[method.Index]!, request, arguments, format, kept, cancellation);
    }

    /// <summary>How long a part of a stream may wait for an item: well within the deadline of its request.</summary>
    private static TimeSpan MaxWaitOf(in Request request) => request.TimeLeft / 2;

    /// <summary>
    /// A class that takes nothing from the container has no logger, so its requests do not pay for a scope. Call this only from an async
    /// method, which keeps the scope out of its caller's execution context.
    /// </summary>
    private IDisposable? BeginLogScope(ContractMethod method, string? key) =>
        instances.UsesContainer ? Log?.BeginScope(new RequestLogScope(Contract.Name, key, method.Name)) : null;

    private async ValueTask<Reply> ContinueStreamAsync(ContractMethod method, Request request, StreamRequest next, CancellationToken cancellation)
    {
        using var logScope = BeginLogScope(method, request.Key);
        return await _open.ContinueAsync(next, MaxWaitOf(request), cancellation).ConfigureAwait(false);
    }

    private async ValueTask<Reply> OpenAsync(
        ContractMethod method,
        Request request,
        object?[] arguments,
        MeshFormatAttribute? format,
        RequestState? state,
        CancellationToken cancellation)
    {
        if (_open.IsFull)
        {
            return Reply.Rejected(Reason.Overloaded, $"too many streams of '{Contract.Name}' are read from this node already.");
        }

        using var logScope = BeginLogScope(method, request.Key);
        var instance = await instances.CreateAsync(request, state, outlivesRequest: true).ConfigureAwait(false);
        OpenStream stream;
        try
        {
            stream = _streams[method.Index]!.Open(instance.Service, arguments, Release, clock, format);
            stream.MaxReplyBytes = maxReplyBytes;
            stream.AtEnd = state is null ? null : state.Commit; // throws if the stream has changed something
        }
        catch
        {
            await Release().ConfigureAwait(false);
            throw;
        }

        return await _open.BeginAsync(stream, MaxWaitOf(request), cancellation).ConfigureAwait(false);

        ValueTask Release()
        {
            state?.End();
            return instance.DisposeAsync();
        }
    }

    /// <summary>Runs a method. Most return at once, and need no state machine.</summary>
    private ValueTask<Reply> Run(
        ServiceMethod method,
        in Request request,
        object?[] arguments,
        MeshFormatAttribute? format,
        RequestState? state,
        CancellationToken cancellation)
    {
        ValueTask<ReadOnlyMemory<byte>> result;
        try
        {
            result = instances.NeedDisposal
                ? CallAndDisposeAsync(method, request, arguments, format, state, cancellation)
                : method.CallAsync(instances.Create(request, state), arguments, format, cancellation);
            if (result.IsCompletedSuccessfully)
            {
                var reply = Commit(method, result.Result, state, cancellation);
                state?.End();
                return new(reply);
            }
        }
        catch (Exception fault) // its callers expect it from the task
        {
            result = ValueTask.FromException<ReadOnlyMemory<byte>>(fault);
        }

        return ReplyAsync(method, result, state, cancellation);
    }

    private async ValueTask<ReadOnlyMemory<byte>> CallAndDisposeAsync(
        ServiceMethod method, Request request, object?[] arguments, MeshFormatAttribute? format, RequestState? state,
        CancellationToken cancellation)
    {
        using var logScope = BeginLogScope(method.Contract, request.Key);
        var instance = await instances.CreateAsync(request, state).ConfigureAwait(false);
        try
        {
            return await method.CallAsync(instance.Service, arguments, format, cancellation).ConfigureAwait(false);
        }
        finally
        {
            await instance.DisposeAsync().ConfigureAwait(false);
        }
    }

    private async ValueTask<Reply> ReplyAsync(
        ServiceMethod method, ValueTask<ReadOnlyMemory<byte>> result, RequestState? state, CancellationToken cancellation)
    {
        try
        {
            return Commit(method, await result.ConfigureAwait(false), state, cancellation);
        }
        catch (Exception fault) when (AnswerOf(fault) is { } answer)
        {
            return answer;
        }
        finally
        {
            state?.End();
        }
    }

    /// <summary>Keeps the changes of a method that has returned.</summary>
    private Reply Commit(ServiceMethod method, ReadOnlyMemory<byte> result, RequestState? state, CancellationToken cancellation)
    {
        if (state is not null && result.Length <= maxReplyBytes) // a larger one fails, and so must its changes
        {
            if (!method.Contract.IsReadOnly)
            {
                cancellation.ThrowIfCancellationRequested(); // the method may have ignored it, but its caller got no result
            }

            state.Commit(); // throws if the method only reads, and has changed something
        }

        return Reply.With(result);
    }

    /// <summary>What a caller gets for an exception that is an answer; null for any other.</summary>
    private static Reply? AnswerOf(Exception fault) => fault switch
    {
        IncompatibleStateException incompatible => incompatible.Answer,
        MeshException { IsRefusal: true } refusal => refusal.ToReply(),
        _ => null,
    };

    /// <summary>Returns why a deferred call must not run with this version's parameters; null if it may run.</summary>
    private string? FindRenamedMembers(ContractMethod method, in Request request, ReadOnlyMemory<byte> arguments)
    {
        var comparison = MemberComparison.CompareArguments(method, arguments);
        if (!comparison.HasRenamedMembers)
        {
            if (comparison.HasReplacedMembers)
            {
                Warnings?.OnArgumentsReplaced(Contract.Name, request.Key, method, comparison);
            }

            return null;
        }

        return $"the arguments do not match this version of {method.Name}, so the call waits. {comparison} "
            + "Restore a renamed parameter's name, or a renamed member's JSON name with [JsonPropertyName]. "
            + "If the missing values are new, give them default values."
            + (method.On is null ? "" : " If two event types share the topic by accident, separate them with [MeshTopic].");
    }

    private Reply RejectUnknownMethod(in Request request, string name)
    {
        var why = $"there is no method '{name}' here. Another node may have a newer version of the service.";
        if (!request.IsDeferred)
        {
            return Unknown(why);
        }

        var remedy = EventMethod.TopicOf(name) is { } topic
            ? $"If the event type was renamed, restore its topic with [MeshTopic(\"{topic}\")]."
            : $"If the method was renamed, keep its old name with [MeshMethod(\"new-name\", \"{name}\")].";
        return Postpone(Unknown($"{why} {remedy}").Detail!);
    }

    /// <summary>Makes a deferred call wait for another version of the service. The attempt does not count toward parking it.</summary>
    private Reply Postpone(string why)
    {
        Warnings?.OnCallWaits(Contract.Name, why);
        return Reply.Rejected(Reason.UnknownMethod, why);
    }

    private Reply Unknown(string what) => Reply.Rejected(
        Reason.UnknownMethod,
        $"{what} The methods of '{Contract.Name}': {string.Join(", ", Contract.Methods.Select(method => method.Name))}.");
}
