using System.Text;
using Mesh.Contracts;

namespace Mesh.TypedServices;

/// <summary>
/// A service of this node that has a contract. Matches each request to a method and deserializes the arguments. The
/// <see cref="MethodRunner"/> then runs the call.
/// </summary>
/// <param name="service">The service's class.</param>
/// <param name="instances">Creates the service objects.</param>
/// <param name="maxReplyBytes">The maximum size of a result.</param>
/// <param name="clock">The clock that the service sees.</param>
/// <param name="node">This node's name.</param>
/// <param name="requestClock">The clock of the requests' deadlines; null if that is <paramref name="clock"/>.</param>
internal sealed class TypedService(
    ServiceClass service, ServiceInstances instances, int maxReplyBytes, TimeProvider clock, string node, TimeProvider? requestClock = null)
    : IKeyRequests
{
    private readonly PreparedMethod[] _methods = [.. service.Contract.Methods.Select(method => new PreparedMethod(service, method))];
    private readonly PreparedMethod?[] _relayed =
    [
        .. service.Contract.Methods.Select(method =>
            service.RelayedMethods.Contains(method.Name) ? new PreparedMethod(service, method) { IsRelayed = true } : null),
    ];

    private readonly StreamRunner _streams = new(instances, maxReplyBytes, clock, requestClock ?? clock, node);

    public MethodRunner Runner { get; } = new(instances, maxReplyBytes);

    /// <summary>The timers and live objects of the service's keys on this node.</summary>
    public LiveStatistics Live { get; } = new();

    /// <summary>The clock that the service sees.</summary>
    public TimeProvider Clock => clock;

    /// <summary>The node's root provider.</summary>
    public IServiceProvider Provider => instances.Provider;

    public ServiceClass Class => service;

    /// <inheritdoc/>
    /// <remarks>A registration in the container can supply any object, such as a decorator with other dependencies.</remarks>
    public bool ActsOnlyThroughMesh => service.ActsOnlyThroughMesh && !instances.UsesRegistration;

    public ServiceContract Contract => service.Contract;

    /// <summary>Reports calls that do not fit this version; null only in tests.</summary>
    public CallWarnings? Warnings { get; init; }

    public HotReloadGuard HotReload { get; init; } = HotReloadGuard.Shared;

    ServiceClass? IKeyRequests.Class => service;

    /// <inheritdoc/>
    public RequestKind Classify(ReadOnlySpan<byte> payload) =>
        TypedCall.TryRead(payload, out var name, out _, out _) && Contract.Find(name) is { } method
            && (method.IsReadOnly || _relayed[method.Index] is not null)
            ? RequestKind.ReadOnlyCall
            : RequestKind.Call;

    /// <inheritdoc cref="OpenStreams.CloseAllAsync"/>
    public Task CloseStreamsAsync() => _streams.CloseAllAsync();

    /// <summary>Whether a payload calls a method that HTTP callers cannot use.</summary>
    public bool IsInternalCall(ReadOnlyMemory<byte> payload) =>
        TypedCall.TryRead(payload.Span, out var name, out _, out _)
        && (Contract.Find(name) is { IsInternal: true } || EventMethod.TopicOf(name) is not null);

    /// <inheritdoc cref="ServiceInstances.UseRegistration"/>
    public void UseRegistration(Type registeredType) => instances.UseRegistration(registeredType);

    /// <inheritdoc/>
    public ValueTask<Reply> HandleAsync(in Request request, KeyState? state, CancellationToken cancellation) =>
        HandleAsync(request, new CallTarget(state), cancellation);

    /// <summary>Handles a request for a key that may have live objects, timers or hooks.</summary>
    public ValueTask<Reply> HandleAsync(in Request request, CallTarget target, CancellationToken cancellation)
    {
        if (!TypedCall.TryRead(request.Payload.Span, out var name, out var formatName, out var argumentBytes))
        {
            return new(CreateUnknownMethodReply(
                "the payload is not a method call. Call a typed service through IMesh, or name a method in the URL."));
        }

        if (Contract.Find(name) is not { } method || IsHidden(method, request))
        {
            if (!request.IsExternal && EventMethod.TopicOf(name) is { } topic && Contract.FindOn(topic) is { } eventMethod)
            {
                return HandleEventAsync(request, topic, eventMethod, request.Payload[^argumentBytes.Length..], target, cancellation);
            }

            return new(RejectUnknownMethod(request, Encoding.UTF8.GetString(name)));
        }

        if (!method.Takes(formatName))
        {
            var accepted = method.Format is null ? "JSON" : $"JSON and {method.Format.Name}";
            return new(CreateUnknownMethodReply(
                $"the caller uses the format '{Encoding.UTF8.GetString(formatName)}', but this node accepts only {accepted}. Another node "
                + "may have a newer version of the service."));
        }

        if (request.Key is null && instances.NeedsKey)
        {
            return new(Reply.Rejected(Reason.KeyRequired, $"the service '{Contract.Name}' requires a key, but the request has no key."));
        }

        if (request.Context is { } context && instances.Pipeline.ContextTypes.FindUnknownIdentity(context) is { } unknown)
        {
            return new(RejectUnknownContext(request, unknown));
        }

        if (request.Context is not null && request.Kind.IsDeferred() && FindRenamedContext(request) is { } renamedContext)
        {
            return new(Postpone(renamedContext));
        }

        if (HotReload.ChangedType is { } changedType)
        {
            Warnings?.OnRestartRequired(changedType);
            if (!method.IsReadOnly)
            {
                var detail = HotReloadGuard.DescribeRefusal(changedType);
                return new(request.Kind.IsDeferred() ? Postpone(detail) : Reply.Unprocessable(ErrorText.Join("restart-required", detail)));
            }
        }

        var format = formatName.IsEmpty ? null : method.Format;
        if (method.IsStream && format is null && StreamRequest.Of(argumentBytes) is { } next)
        {
            return _streams.ContinueAsync(request, method, next, cancellation);
        }

        var isExactMatch = true;
        var arguments = format is null
            ? ArgumentReader.Read(method, argumentBytes, out var error, out isExactMatch)
            : ArgumentReader.ReadFormatted(method, request.Payload[^argumentBytes.Length..], out error);
        if (!isExactMatch && request.Kind.IsDeferred()
            && FindRenamedMembers(method, request, request.Payload[^argumentBytes.Length..]) is { } renamed)
        {
            return new(Postpone(renamed));
        }

        if (arguments is null)
        {
            return new(Reply.Malformed(ErrorText.Join("bad-arguments", error!)));
        }

        var call = new MethodCall(method, arguments, format);
        if (request.Kind == RequestKind.ReadOnlyCall && _relayed[method.Index] is { } relayed)
        {
            return RelayedCall.RunAsync(Runner, request, relayed, call, target, cancellation);
        }

        var prepared = _methods[method.Index];
        return method.IsStream
            ? _streams.OpenAsync(request, prepared, call, target, cancellation)
            : Runner.RunAsync(request, prepared, call, target, cancellation);
    }

    private static bool IsHidden(ContractMethod method, in Request request) => method.IsInternal && request.IsExternal;

    /// <summary>A version of the application that does not know who the caller is has no filter that checks the caller either.</summary>
    private Reply RejectUnknownContext(in Request request, string name)
    {
        var detail = $"the call has '{name}' in its request context, but the node {node} does not register that type. Deploy "
            + "mesh.AddContext to all nodes before you set the value.";
        return request.Kind.IsDeferred() ? Postpone(detail) : Reply.Rejected(Reason.ContextUnsupported, detail);
    }

    /// <summary>Converts the delivery of an event into a call of the method that handles its topic.</summary>
    private ValueTask<Reply> HandleEventAsync(
        in Request request, string topic, ContractMethod method, ReadOnlyMemory<byte> delivery, CallTarget target,
        CancellationToken cancellation)
    {
        var arguments = method.On!.ArgumentsOf(method.Parameters[0], delivery);
        if (arguments is null)
        {
            return new(Reply.Malformed(ErrorText.Join("bad-arguments", $"the payload is not a valid event of '{topic}'. An event must have "
                + "a key and a value.")));
        }

        var payload = TypedCall.ToPayload(method.Name, arguments);
        return HandleAsync(request with { Kind = RequestKind.Event, Payload = payload }, target, cancellation);
    }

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

    /// <summary>Returns why a deferred call must not run with this version's context types; null if it may run.</summary>
    private string? FindRenamedContext(in Request request)
    {
        foreach (var value in request.Context!.Values)
        {
            // Mesh keeps its own types compatible.
            if (instances.Pipeline.ContextTypes.Find(value.Name) is not { } type || type.Type.Assembly == typeof(TypedService).Assembly
                || StoredValueCheck.Compare(type.JsonType, value.Json.ToArray()) is not { } comparison)
            {
                continue;
            }

            if (value.IdentifiesCaller && comparison.HasRenamedMembers)
            {
                return $"the context value '{value.Name}' does not match this version of {TypeNames.Of(type.Type)}, so the call waits. "
                    + $"{comparison} Restore a renamed member's JSON name with [JsonPropertyName]. "
                    + "If the missing values are new, give them default values.";
            }

            Warnings?.OnContextReplaced(Contract.Name, request.Key, value.Name, comparison);
        }

        return null;
    }

    private Reply RejectUnknownMethod(in Request request, string name)
    {
        var detail = $"the service has no method '{name}' on this node. Another node may have a newer version of the service.";
        if (!request.Kind.IsDeferred())
        {
            return CreateUnknownMethodReply(detail);
        }

        var remedy = EventMethod.TopicOf(name) is { } topic
            ? $"If the event type was renamed, restore its topic with [MeshTopic(\"{topic}\")]."
            : $"If the method was renamed, keep its old name with [MeshMethod(\"new-name\", \"{name}\")].";
        return Postpone(CreateUnknownMethodReply($"{detail} {remedy}").Detail!);
    }

    /// <summary>Makes a deferred call wait for another version of the service. The attempt does not count toward parking it.</summary>
    private Reply Postpone(string detail)
    {
        Warnings?.OnCallWaits(Contract.Name, detail);
        return Reply.Rejected(Reason.UnknownMethod, detail);
    }

    private Reply CreateUnknownMethodReply(string detail)
    {
        var names = Contract.Methods.Where(method => !method.IsInternal).Select(method => method.Name);
        return Reply.Rejected(Reason.UnknownMethod, $"{detail} The methods of '{Contract.Name}': {string.Join(", ", names)}.");
    }
}
