using System.Runtime.ExceptionServices;
using Mesh.Contracts;

namespace Mesh.TypedServices;

/// <summary>A call that passes through the outgoing filters.</summary>
internal sealed class OutgoingCall : MeshCall
{
    private readonly ContractProxy _proxy;
    private readonly Func<OutgoingCall, ValueTask> _send;
    private readonly bool _canChange;
    private int _unansweredAttempts; // attempts that are running, or whose outcome is unknown
    private volatile bool _hasReplied;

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
        _canChange = !method.IsReadOnly && !method.IsStream;
        Kind = method.IsStream ? MeshCallKind.Stream : MeshCallKind.Request;
    }

    public RequestContext? Context { get; private set; }

    public CallAttempts Attempts { get; } = new();

    /// <summary>Whether the service has replied.</summary>
    public bool HasSucceeded { get; private set; }

    private protected override FilterChain Filters => _proxy.Sender.Filters!;

    public override void SetContext<T>(T value) => Context = _proxy.Sender.ContextTypes.Get<T>().AddTo(Context, value);

    /// <summary>
    /// Runs the filters and the call. A filter cannot undo an attempt, so an exception that denies any change gets the outcome
    /// <see cref="Outcome.Replied"/> if an attempt has succeeded, and <see cref="Outcome.Unknown"/> if one may have.
    /// </summary>
    public async ValueTask SendAsync()
    {
        try
        {
            await RunAsync().ConfigureAwait(false);
        }
        catch (MeshException exception) when (_canChange && exception.Outcome is not (Outcome.Replied or Outcome.Unknown)
            && (_hasReplied || Volatile.Read(ref _unansweredAttempts) > 0))
        {
            ExceptionDispatchInfo.Throw(exception.WithOutcome(_hasReplied ? Outcome.Replied : Outcome.Unknown));
        }
    }

    internal override async ValueTask InvokeTargetAsync()
    {
        var isRepeated = Attempts.Id is not null;
        Interlocked.Increment(ref _unansweredAttempts);
        try
        {
            await _send(this).ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            OnFailed(exception, isRepeated);
            throw;
        }

        Attempts.OnAnswered();
        (HasSucceeded, _hasReplied) = (true, true);
    }

    /// <param name="exception">The exception of an attempt.</param>
    /// <param name="isRepeated">Whether the attempt had the request ID of an earlier attempt.</param>
    private void OnFailed(Exception exception, bool isRepeated)
    {
        var outcome = exception switch
        {
            MeshException failure => failure.Outcome,
            OperationCanceledException => (exception.InnerException as MeshException)?.Outcome ?? Outcome.Unknown,
            _ => Outcome.Rejected, // for example, the arguments cannot be serialized
        };
        var isAnswer = outcome is Outcome.Refused or Outcome.HandlerFailed;
        if (exception is MeshException && (isAnswer || (outcome is Outcome.Rejected or Outcome.Unreachable && !isRepeated)))
        {
            Attempts.OnAnswered();
        }

        if (outcome == Outcome.Replied)
        {
            _hasReplied = true; // but the reply cannot be read
        }
        else if (isAnswer && isRepeated)
        {
            Volatile.Write(ref _unansweredAttempts, 0); // the service's answer holds for all attempts with this ID
        }
        else if (outcome != Outcome.Unknown)
        {
            Interlocked.Decrement(ref _unansweredAttempts);
        }
    }
}
