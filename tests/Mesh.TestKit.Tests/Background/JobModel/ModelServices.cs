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

    public async Task RunAsync(int label, IMesh mesh)
    {
        var attempt = new Attempt(label, this);
        started.Enqueue(attempt);
        if (await attempt.End.Task is { } successor)
        {
            await mesh.Get<IModelPlanner>("planner").Plan(successor.Id, successor.Label);
        }
    }
}

/// <summary>A running method. The model ends it with the job that it enqueues, or with null.</summary>
public sealed record Attempt(int Label, Replica Replica)
{
    public TaskCompletionSource<(string Id, int Label)?> End { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
}

public sealed class OldModelJobs(Replica replica, IMesh mesh) : IOldModelJobs
{
    public Task Run(int label) => replica.RunAsync(label, mesh);
}

public sealed class ModelJobs(Replica replica, IMesh mesh) : IModelJobs
{
    public Task Run(int label, string? option) => replica.RunAsync(label, mesh);

    public Task RunAdded(int label) => replica.RunAsync(label, mesh);
}

/// <summary>A job enqueues its successor through this service.</summary>
[MeshService("model-planner")]
public interface IModelPlanner
{
    Task Plan(string id, int label);
}

public sealed class ModelPlanner(IMesh mesh) : IModelPlanner
{
    public async Task Plan(string id, int label) => await mesh.SendAsync(messages => messages.Job<IOldModelJobs>(id).Enqueue(jobs => jobs.Run(label)));
}
