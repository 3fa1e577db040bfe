using System.Collections.Concurrent;

namespace Mesh.FunctionalTests.Authorization;

/// <summary>Tells the filter what to refuse for one key, and records what has happened to that key.</summary>
/// <param name="refuses">An operation such as <c>Request vault/write</c>, or <c>*</c> for all operations; null for none.</param>
internal sealed class Probe(string? refuses)
{
    public const string Reached = "reached";
    public const string Filtered = "filtered";

    /// <summary>Completes when the protected method has run, or when the filter has refused an operation.</summary>
    public TaskCompletionSource<string> Outcome { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The operations that the filter has seen with the mark of an operator.</summary>
    public ConcurrentQueue<string> ByOperator { get; } = new();

    public void Check(string operation, bool isOperator)
    {
        if (isOperator)
        {
            ByOperator.Enqueue(operation);
        }

        if (refuses == "*" || refuses == operation)
        {
            Outcome.TrySetResult(Filtered);
            throw MeshException.Forbidden("The test refuses this operation.");
        }
    }
}

internal sealed class ProbeFilter(ConcurrentDictionary<string, Probe> probes) : IMeshSendFilter
{
    public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next)
    {
        probes.GetValueOrDefault(call.Key)?.Check($"{call.Kind} {call.Service}/{call.Method}", call.IsOperator);
        return next(call);
    }

    /// <summary>Mesh chooses the key of a job, so the probe of a job has the name of its service.</summary>
    public void OnSend(MeshSend send) => (probes.GetValueOrDefault(send.Key) ?? probes.GetValueOrDefault(send.Service))
        ?.Check($"Send.{send.Kind} {send.Service} from {send.SenderService}", send.IsOperator);

    public string GetJobKeyPrefix(MeshSend send) => "";
}
