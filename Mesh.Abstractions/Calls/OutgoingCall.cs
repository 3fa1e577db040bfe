using Mesh.Contracts;

namespace Mesh.TypedServices;

/// <summary>A call that passes through the outgoing filters.</summary>
internal sealed class OutgoingCall : MeshCall
{
    private readonly ContractProxy _proxy;
    private readonly Func<OutgoingCall, ValueTask> _send;

    /// <param name="proxy">The target.</param>
    /// <param name="method">The method.</param>
    /// <param name="arguments">The arguments by position.</param>
    /// <param name="send">Sends the call, and sets its result. A filter that retries causes several runs.</param>
    /// <param name="cancellationToken">The caller's token.</param>
    public OutgoingCall(
        ContractProxy proxy, ContractMethod method, object?[] arguments, Func<OutgoingCall, ValueTask> send, CancellationToken cancellationToken)
        : base(method, method.Attributes, arguments)
    {
        (_proxy, _send, Context) = (proxy, send, proxy.CurrentContext);
        (Service, Key, CancellationToken) = (proxy.Service, proxy.Key, cancellationToken);
        Kind = method.IsStream ? MeshCallKind.Stream : MeshCallKind.Request;
    }

    public RequestContext? Context { get; private set; }

    public CallAttempts Attempts { get; } = new();

    /// <summary>Whether the service has replied.</summary>
    public bool HasSucceeded { get; private set; }

    private protected override FilterChain Filters => _proxy.Sender.Filters!;

    public override void SetContext<T>(T value) => Context = _proxy.Sender.ContextTypes.Get<T>().AddTo(Context, value);

    internal override async ValueTask InvokeTargetAsync()
    {
        var isRepeated = Attempts.Id is not null;
        try
        {
            await _send(this).ConfigureAwait(false);
        }
        catch (MeshException answer) when (answer.Outcome is Outcome.Refused or Outcome.HandlerFailed
            || (answer.Outcome is Outcome.Rejected or Outcome.Unreachable && !isRepeated))
        {
            Attempts.OnAnswered();
            throw;
        }

        Attempts.OnAnswered();
        HasSucceeded = true;
    }
}
