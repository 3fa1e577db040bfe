using System.Collections.Concurrent;

namespace Mesh.TestKit.Tests.Background.JobModel;

[MeshService("model")]
public interface IOldModelJobs
{
    Task Run(int label);
}

/// <summary>The next version of the service has a further parameter, and a further method.</summary>
[MeshService("model")]
public interface IModelJobs
{
    Task Run(int label, string? option = null);

    Task RunAdded(int label);
}

/// <summary>One process of the model. Its attempts ignore their tokens, and end only when the model says so.</summary>
public sealed class Replica(bool isOld, ConcurrentQueue<Attempt> started)
{
    public bool IsOld => isOld;

    public Task RunAsync(int label)
    {
        var attempt = new Attempt(label, this);
        started.Enqueue(attempt);
        return attempt.End.Task;
    }
}

public sealed record Attempt(int Label, Replica Replica)
{
    public TaskCompletionSource End { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
}

public sealed class OldModelJobs(Replica replica) : IOldModelJobs
{
    public Task Run(int label) => replica.RunAsync(label);
}

public sealed class ModelJobs(Replica replica) : IModelJobs
{
    public Task Run(int label, string? option) => replica.RunAsync(label);

    public Task RunAdded(int label) => replica.RunAsync(label);
}
