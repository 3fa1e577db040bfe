using System.Text;
using Mesh.Contracts;
using Mesh.Telemetry;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>
/// A service of this node that has a contract. Matches each request to a method, and passes the call to the
/// <see cref="MethodRunner"/> or the <see cref="StreamRunner"/>.
/// </summary>
/// <param name="service">The service's class.</param>
/// <param name="instances">Creates the service objects.</param>
/// <param name="check">Rejects the calls that do not fit this version of the service.</param>
/// <param name="maxReplyBytes">The maximum size of a result.</param>
/// <param name="clock">The clock that the service sees.</param>
/// <param name="node">The node's name, and the clock of the requests' deadlines.</param>
internal sealed class TypedService(
    ServiceClass service, ServiceInstances instances, CallCheck check, int maxReplyBytes, TimeProvider clock, NodeContext node)
    : IKeyRequests
{
    private readonly PreparedMethod[] _methods = [.. service.Contract.Methods.Select(method => new PreparedMethod(service, method))];
    private readonly PreparedMethod?[] _relayed =
    [
        .. service.Contract.Methods.Select(method =>
            service.RelayedMethods.Contains(method.Name) ? new PreparedMethod(service, method) { IsRelayed = true } : null),
    ];

    private readonly StreamRunner _streams = new(instances, maxReplyBytes, clock, node.RequestClock, node.Name);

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
            return new(check.RejectPayload());
        }

        var arguments = request.Payload[^argumentBytes.Length..];
        if (Contract.Find(name) is not { } method || IsHidden(method, request))
        {
            return HandleEventAsync(request, name, arguments, target, cancellation);
        }

        if (request.Metadata is { NeedsAccessRule: true } && !_methods[method.Index].DeclaresAccess && instances.Pipeline.Incoming is null)
        {
            return new(Reply.Refusal(AccessRule.CreateRefusal(Contract.Name, node.Name), method.Json));
        }

        if (check.FindRejection(request, method, formatName) is { } rejection)
        {
            return new(rejection);
        }

        var format = formatName.IsEmpty ? null : method.Format;
        if (method.IsStream && format is null && StreamRequest.Of(argumentBytes) is { } nextPage)
        {
            return _streams.ContinueAsync(request, method, nextPage, cancellation);
        }

        return check.ReadArguments(request, method, arguments, isJson: format is null, out rejection) is { } values
            ? RunAsync(request, new MethodCall(method, values, format), target, cancellation)
            : new(rejection);
    }

    private static bool IsHidden(ContractMethod method, in Request request) => method.IsInternal && request.IsExternal;

    private ValueTask<Reply> RunAsync(in Request request, in MethodCall call, CallTarget target, CancellationToken cancellation)
    {
        if (request.Kind == RequestKind.ReadOnlyCall && _relayed[call.Method.Index] is { } relayed)
        {
            return RelayedCall.RunAsync(Runner, request, relayed, call, target, cancellation);
        }

        var method = _methods[call.Method.Index];
        return call.Method.IsStream
            ? _streams.OpenAsync(request, method, call, target, cancellation)
            : Runner.RunAsync(request, method, call, target, cancellation);
    }

    /// <summary>Converts the delivery of an event into a call of the method that handles its topic. Rejects any other name.</summary>
    private ValueTask<Reply> HandleEventAsync(
        in Request request, ReadOnlySpan<byte> name, ReadOnlyMemory<byte> delivery, CallTarget target, CancellationToken cancellation)
    {
        if (request.IsExternal || EventMethod.TopicOf(name) is not { } topic || Contract.FindOn(topic) is not { } method)
        {
            return new(check.RejectUnknownMethod(request, Encoding.UTF8.GetString(name)));
        }

        var arguments = method.On!.ArgumentsOf(method.Parameters[0], delivery);
        if (arguments is null)
        {
            return new(Reply.Malformed(ErrorText.Join("bad-arguments", $"the payload is not a valid event of '{topic}'. An event must have "
                + "a key and a value.")));
        }

        var payload = TypedCall.ToPayload(method.Name, arguments);
        return HandleAsync(request with { Kind = RequestKind.Event, Payload = payload }, target, cancellation);
    }
}
