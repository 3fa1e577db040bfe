using Mesh.Telemetry;
using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>Sends the checkpoints of one attempt to the owner of its instance. Thread-safe.</summary>
/// <remarks>
/// At most one request is in flight. Checkpoints that arrive meanwhile, from parallel work or without an await, share the next one.
/// </remarks>
/// <param name="step">The running attempt.</param>
/// <param name="definition">The workflow.</param>
/// <param name="node">This node.</param>
/// <param name="send">Sends the checkpoints.</param>
internal sealed class AttemptCheckpoints(IAttemptControl step, WorkflowDefinition definition, NodeContext node, SendToInstance send)
    : IStepCheckpoints
{
    private const string What = "The checkpoint of";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    private readonly Lock _lock = new();
    private volatile RawJson? _latest = step.Attempt.Checkpoint;
    private TaskCompletionSource<CheckpointAnswer>? _unsent; // null if the latest checkpoint is stored or in flight
    private bool _isSending;
    private long _number;

    private StepAttempt Attempt => step.Attempt;

    public T? Read<T>() => _latest is { } value ? definition.Values.ReadChecked<T>(value, What, Attempt.Name) : default;

    public async Task StoreAsync<T>(T value)
    {
        if (definition.Values.ValidateType(typeof(T)) is { } error)
        {
            throw new WorkflowFaultException("unwritable-value", $"{What} '{Attempt.Name}' cannot be stored: {error}");
        }

        var json = definition.Values.WriteChecked(value, What, Attempt.Name, WorkflowLimits.MaxCheckpointBytes);
        var answer = await EnqueueAsync(json).ConfigureAwait(false);
        if (answer == CheckpointAnswer.NoRoom)
        {
            throw new WorkflowFaultException(
                "limit-exceeded",
                $"{What} '{Attempt.Name}' cannot be stored, because the checkpoints of all open steps would exceed "
                + $"{WorkflowLimits.MaxOpenCheckpointBytes} bytes. Store less, or run fewer steps at a time.");
        }

        if (answer == CheckpointAnswer.Stop)
        {
            step.Stop();
        }

        if (step.IsStopped)
        {
            throw new OperationCanceledException($"The attempt of '{Attempt.Name}' was stopped.", step.Token);
        }
    }

    private Task<CheckpointAnswer> EnqueueAsync(RawJson? value)
    {
        Task<CheckpointAnswer> answer;
        lock (_lock)
        {
            _latest = value;
            answer = (_unsent ??= new()).Task;
            if (_isSending)
            {
                return answer;
            }

            _isSending = true;
        }

        _ = SendLatestAsync();
        return answer;
    }

    private async Task SendLatestAsync()
    {
        TaskCompletionSource<CheckpointAnswer> waiters;
        StepCheckpoint checkpoint;
        lock (_lock)
        {
            (waiters, _unsent) = (_unsent!, null);
            checkpoint = new(Attempt.Id, ++_number, _latest);
        }

        step.OnCheckpointBegun();
        var sending = SendAsync(checkpoint);
        await ((Task)sending).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        step.OnCheckpointEnded();
        bool hasMore;
        lock (_lock)
        {
            _isSending = hasMore = _unsent is not null;
        }

        if (hasMore)
        {
            _ = SendLatestAsync();
        }

        waiters.SetFromTask(sending); // last, because the step's code continues inside this call
    }

    /// <summary>The step's token does not cancel this, so that a step can store its progress when its node stops.</summary>
    private async Task<CheckpointAnswer> SendAsync(StepCheckpoint checkpoint)
    {
        var payload = TypedCall.ToPayload("$checkpoint", RawJson.ToArguments("checkpoint", checkpoint));
        for (var failures = 0; !step.HasEnded; failures++)
        {
            var result = await send(Attempt.Origin.Key, payload).ConfigureAwait(false);
            if (result.IsReplied)
            {
                return RawJson.FromUtf8(result.Payload.Span).ToRecord<CheckpointAnswer>();
            }

            if (failures > 0)
            {
                node.ThrottledLog.Of(definition.Service).StepsNotReported(
                    Attempt.Origin.Key, definition.Service, result.Detail ?? $"{result.Reason}");
            }

            await Task.Delay(Pause * Math.Min(failures + 1, 8), node.RequestClock).ConfigureAwait(false);
        }

        return CheckpointAnswer.Stop;
    }
}
