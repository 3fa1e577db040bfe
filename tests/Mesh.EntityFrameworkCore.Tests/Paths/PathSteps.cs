using Mesh.Keys;
using Mesh.Workflows;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.EntityFrameworkCore.Tests.Paths;

/// <summary>The places in which a path can begin.</summary>
internal static class PathSteps
{
    private static readonly StepOptions RetriedStep = new() { MaxAttempts = 2, Timeout = TimeSpan.FromMinutes(1) };

    public static T Call<T>(this Trial trial)
        where T : class => trial.Mesh.Get<T>(trial.Key, new() { RequestId = trial.Id });

    public static Task SendAsync(this Trial trial, Action<IOutgoingMessages> write) =>
        trial.Mesh.SendAsync(write, new() { MessageId = trial.Id }).AsTask();

    public static void WriteMessage(this Trial trial, IMessages messages) =>
        messages.To<IStateful>(trial.Key).Send(receiver => receiver.Write(trial.Text));

    public static void WriteDelayedMessage(this Trial trial, IMessages messages) =>
        messages.To<IStateful>(trial.Key).SendAfter(TimeSpan.Zero, receiver => receiver.Write(trial.Text));

    /// <summary>Runs code in the method of a message, which Mesh retries if it fails.</summary>
    public static Task InMessageAsync<T>(this Trial trial, Func<Sender, ValueTask> code)
        where T : class, IRunsTrial
    {
        trial.ServiceCode = code;
        return trial.Mesh.SendAsync(messages => messages.To<T>(trial.Key).Send(service => service.RunTrial())).AsTask();
    }

    /// <summary>Runs code whose effects belong to a key's commit.</summary>
    public static Task InCommitAsync<T>(this Trial trial, Action<Sender> code)
        where T : class, IRunsTrial => trial.InMessageAsync<T>(sender =>
        {
            code(sender);
            return default;
        });

    /// <summary>Runs code in a step, which Mesh retries if it fails.</summary>
    public static Task InStepAsync(this Trial trial, Func<IMesh, StepContext, ValueTask> code) => trial.RunWorkflowAsync(context =>
        context.StepAsync("step", step => trial.RunSenderAsync(() => code(step.Services.GetRequiredService<IMesh>(), step)), RetriedStep));

    /// <summary>Runs code in a workflow's method. If the trial asks for it, the instance then leaves memory, and is replayed.</summary>
    public static Task InWorkflowAsync(this Trial trial, Func<IWorkflowContext, Task> code) => trial.RunWorkflowAsync(async context =>
    {
        trial.CountSenderRun();
        await code(context);
        if (trial.SenderRunsTwice)
        {
            await context.SleepAsync("idle", TimeSpan.FromMinutes(30));
        }
    });

    public static Task SendInWorkflowAsync(this Trial trial, Action<IWorkflowContext> code) => trial.InWorkflowAsync(context =>
    {
        code(context);
        return Task.CompletedTask;
    });

    /// <summary>Sends with <c>db.Messages()</c> from a host's own context.</summary>
    public static async Task SaveAsync(this Trial trial, IServiceProvider host, Action<IOutgoingMessages> write)
    {
        await using var scope = host.CreateAsyncScope();
        var db = scope.ServiceProvider.GetRequiredService<PathDb>();
        write(trial.AddCaller(db.Messages()));
        await db.SaveChangesAsync();
    }

    public static Task SaveWithoutNodeAsync(this Trial trial, Action<IOutgoingMessages> write) =>
        trial.SaveAsync(((PostgresPathCluster)trial.App).ProcessWithoutNode.Services, write);

    public static async Task WriteToOutboxAsync(this Trial trial)
    {
        await using var scope = trial.App.Services.CreateAsyncScope();
        await using var transaction = await scope.ServiceProvider.GetRequiredService<PathDb>().Database.BeginTransactionAsync();
        var receipt = await scope.ServiceProvider.GetRequiredService<IMeshOutbox>()
            .WriteAsync(transaction.GetDbTransaction(), messages => trial.WriteMessage(trial.AddCaller(messages)));
        await transaction.CommitAsync();
        receipt.Notify();
    }

    /// <summary>Starts a run of the schedule. An occurrence starts its run with the same code.</summary>
    public static Task TriggerScheduleAsync(this Trial trial)
    {
        Trial.Triggering = trial;
        return trial.App.Cluster.TriggerAsync(PathCluster.Schedule);
    }

    /// <summary>Arrives when a workflow has learned that another instance has ended.</summary>
    public static async Task WaitForEndAsync(this Trial trial)
    {
        var awaited = new Trial(trial.App).Mesh.Get<IJob>(trial.Key);
        await awaited.StartAsync(JobWorkflow.ForSignals);
        await awaited.CancelAsync();
        await trial.InWorkflowAsync(async context =>
        {
            await context.To<IJob>(trial.Key).WaitForEndAsync("end", TimeSpan.FromDays(1));
            await context.StepAsync("arrive", step => trial.ArriveAsync(step.CancellationToken));
        });
    }

    /// <summary>Arrives when a key may cancel a delayed message or job. DelayedAccessTests covers the effect of the cancellation.</summary>
    public static Task CancelInCommitAsync(this Trial trial, Action<IMessages> cancel) => trial.InMessageAsync<ISender>(sender =>
    {
        cancel(sender.Messages);
        return trial.ArriveAsync(CancellationToken.None);
    });

    public static Task CancelJobAsync(this Trial trial)
    {
        var jobId = JobKeys.BindToService($"{trial.Key}/mesh-job-{Guid.NewGuid():N}", "stateless");
        return trial.CancelInCommitAsync(messages => messages.CancelJob<IStateless>(jobId));
    }

    public static async Task SetTimerAsync(this Trial trial)
    {
        var delay = TimeSpan.FromSeconds(1);
        await trial.InCommitAsync<IStateful>(key => key.Timers.Once("timer", delay, own => own.Write(trial.Text)));
        await trial.App.Cluster.WaitUntilIdleAsync();
        trial.App.Clock.Advance(delay);
    }

    public static async Task PublishTransientAsync(this Trial trial)
    {
        await trial.Mesh.PublishAsync(trial.Key, new Typing(trial.Text));
        await trial.Mesh.ListenAfter<Typing>(trial.Key, after: 0).FirstAsync();
        await trial.ArriveAsync(CancellationToken.None);
    }

    /// <summary>Connects an HTTP listener, and disconnects it once it is admitted.</summary>
    public static async Task ListenOverHttpAsync(this Trial trial)
    {
        using var disconnect = new CancellationTokenSource();
        var listening = trial.App.SendHttpAsync(trial, "GET", $"events/announced/{trial.Key}", aborted: disconnect.Token);
        if (await Task.WhenAny(listening, trial.HasArrived.Task) == listening)
        {
            await listening;
        }

        await disconnect.CancelAsync();
        await listening.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public static async Task SendBytesAsync(this Trial trial)
    {
        var result = await trial.App.Cluster.Client
            .SendAsync("bytes", trial.Key, ByteHandler.ToPayload(trial), new() { RequestId = trial.Id });
        trial.Error = result.IsReplied ? null : $"{result.Reason}";
    }

    private static IOutgoingMessages AddCaller(this Trial trial, IOutgoingMessages messages) =>
        messages.WithContext(new Tenant(Trial.CallerTenant)).WithContext(MeshUser.From(trial.User));

    /// <summary>A workflow that fails or is blocked has received an error.</summary>
    private static async Task RunWorkflowAsync(this Trial trial, Func<IWorkflowContext, Task> code)
    {
        trial.WorkflowCode = code;
        var script = trial.Mesh.Get<IScript>(trial.Key);
        await script.StartAsync("input");
        await trial.App.Cluster.WaitUntilIdleAsync();
        trial.Error ??= (await script.GetStatusAsync()) is { Phase: WorkflowPhase.Failed or WorkflowPhase.Blocked } status
            ? status.Error!.Message
            : null;
    }
}
