using Mesh.Contracts;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>A call that passes through the incoming filters. The service object is created only if the filters continue the call.</summary>
internal sealed class IncomingCall : MeshCall
{
    private readonly ServiceInstances _instances;
    private readonly PreparedMethod _method;
    private readonly ContractMethod _called;
    private readonly Request _request;
    private readonly CancellationToken _methodToken;
    private bool _wasInvoked;

    /// <param name="filters">The filters.</param>
    /// <param name="instances">Creates the service object.</param>
    /// <param name="method">The method.</param>
    /// <param name="request">The request.</param>
    /// <param name="call">The arguments.</param>
    /// <param name="methodToken">The method's token. A stream has its own, because it outlives the request.</param>
    /// <param name="cancellationToken">The request's token.</param>
    public IncomingCall(
        FilterChain filters, ServiceInstances instances, PreparedMethod method, in Request request, in MethodCall call,
        CancellationToken methodToken, CancellationToken cancellationToken)
        : base(call.Method, method.Attributes, call.Arguments)
    {
        (Filters, _instances, _method, _request, _methodToken) = (filters, instances, method, request, methodToken);
        (Service, Key, IsExternal, CancellationToken) = (request.Service, request.Key ?? "", request.IsExternal, cancellationToken);
        (Kind, IsWorkflowCall) = (request.Kind.ToCallKind(call.Method.IsStream), request.AwaitsAnswer);
        (_called, IsFailureHandler) = (call.Method, request.Metadata is FailureMetadata);
        IsOperator = OperatorContext.IsIn(request.Context); // the request's context is not current yet
    }

    /// <summary>The key, unless the call already has <see cref="Changes"/>. A call that the filters refuse does not touch the key.</summary>
    public CallTarget Target { get; init; }

    internal override bool NeedsAuthorization => _request.NeedsAuthorization;

    /// <summary>Null without state, or if the filters have not continued the call.</summary>
    public CallChanges? Changes { get; set; }

    /// <summary>
    /// Whether the method has returned, or the failure handler has returned true. Otherwise the changes must be discarded, even if a filter
    /// has supplied a result.
    /// </summary>
    public bool HasSucceeded { get; private set; }

    /// <summary>The result of <see cref="CallChanges.FindCause"/> for the method's exception. A filter cannot hide it.</summary>
    public Exception? Cause { get; private set; }

    /// <summary>The service object, which the runner disposes of. It is the default value if the method was not invoked.</summary>
    public ServiceInstance Instance { get; private set; }

    private protected override FilterChain Filters { get; }

    internal override async ValueTask InvokeTargetAsync()
    {
        if (_wasInvoked)
        {
            throw new InvalidOperationException(
                $"An incoming filter continued the call to {Service}/{Method} twice. Retry in an outgoing filter or in the caller instead.");
        }

        _wasInvoked = true;
        await Target.ActivateAsync(_request, _methodToken).ConfigureAwait(false);
        Changes ??= _instances.BeginChanges(_request, Target, _method.IsReadOnly);
        Instance = await _instances.CreateAsync(_request, Changes, outlivesRequest: _method.Stream is not null).ConfigureAwait(false);
        try
        {
            if (_request.Metadata is FailureMetadata failure)
            {
                HasSucceeded = await failure.HandleAsync(Instance.Service, _called, _request.Payload, _methodToken).ConfigureAwait(false);
                return;
            }

            Result = _method.Stream is { } stream
                ? stream.Invoke(Instance.Service, ArgumentsByPosition, _methodToken)
                : await _method.Call!.InvokeAsync(Instance.Service, ArgumentsByPosition, _methodToken).ConfigureAwait(false);
        }
        catch (Exception exception) when (Changes?.FindCause(exception) is { } cause)
        {
            Cause = cause;
            throw;
        }

        HasSucceeded = true;
    }
}
