using System.Runtime.CompilerServices;
using System.Text;
using Mesh.Workflows;
using Microsoft.AspNetCore.Authorization;
using Microsoft.EntityFrameworkCore;

namespace Mesh.EntityFrameworkCore.Tests.Paths;

public sealed record Tenant(string Name);

[Authorize(Roles = Trial.Admin)]
public sealed record Announced(string Text);

public sealed record Requested(string Text);

public sealed record Typing(string Text);

public sealed record Note(string Text);

public sealed record Visits
{
    public int Count { get; init; }
}

public sealed class PathDb(DbContextOptions<PathDb> options) : DbContext(options);

/// <summary>A service that runs <see cref="Trial.ServiceCode"/> for any caller.</summary>
public interface IRunsTrial
{
    [AllowAnonymous]
    ValueTask RunTrial();
}

[MeshService("stateful")]
[AllowHttpQueries]
public interface IStateful : IRunsTrial
{
    ValueTask Write(string text, CancellationToken cancellationToken = default);

    [ReadOnly]
    ValueTask<int> Read(string text, CancellationToken cancellationToken = default);

    [ReadOnly]
    IAsyncEnumerable<int> Stream(string text, CancellationToken cancellationToken = default);

    [On<Announced>]
    ValueTask OnAnnounced(Announced announced, CancellationToken cancellationToken = default);

    [On<Requested>(ByRequest = true)]
    ValueTask OnRequested(Requested requested, CancellationToken cancellationToken = default);
}

[MeshService("stateless")]
public interface IStateless : IRunsTrial
{
    ValueTask Write(string text, CancellationToken cancellationToken = default);
}

[MeshService("sender")]
public interface ISender : IRunsTrial;

[MeshService("tables")]
public interface ITables : IRunsTrial;

[MeshService("hooked")]
public interface IHooked
{
    ValueTask Wake();
}

[MeshService("failing")]
public interface IFailing
{
    ValueTask Fail();
}

[MeshService("job")]
public interface IJob : IWorkflow<string>
{
    [StartsInstance]
    ValueTask Add(string input, Note note);
}

[MeshService("script")]
public interface IScript : IWorkflow<string>;

/// <summary>What a service can send with. A member is null if the service does not take it.</summary>
internal sealed record Sender
{
    public IMesh Mesh { get; init; } = null!;

    public IMessages Messages { get; init; } = null!;

    public IEvents Events { get; init; } = null!;

    public IReminders<IStateful> Reminders { get; init; } = null!;

    public ITimers<IStateful> Timers { get; init; } = null!;

    public ValueTask RunTrialAsync(MeshKey key)
    {
        var trial = Trial.Get(key.Value);
        return trial.RunSenderAsync(() => trial.ServiceCode!(this));
    }
}

[Authorize(Roles = Trial.Admin)]
internal sealed class StatefulService(
    MeshKey key, IState<Visits> state, IEvents events, IReminders<IStateful> reminders, ITimers<IStateful> timers) : IStateful
{
    public ValueTask RunTrial() => new Sender { Events = events, Reminders = reminders, Timers = timers }.RunTrialAsync(key);

    public ValueTask Write(string text, CancellationToken cancellationToken)
    {
        state.Value = new() { Count = state.Value.Count + 1 };
        return Trial.Get(key.Value).ArriveAsync(cancellationToken);
    }

    public async ValueTask<int> Read(string text, CancellationToken cancellationToken)
    {
        await Trial.Get(key.Value).ArriveAsync(cancellationToken);
        return 0;
    }

    public async IAsyncEnumerable<int> Stream(string text, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        yield return await Read(text, cancellationToken);
    }

    public ValueTask OnAnnounced(Announced announced, CancellationToken cancellationToken) => Write(announced.Text, cancellationToken);

    public ValueTask OnRequested(Requested requested, CancellationToken cancellationToken) => Write(requested.Text, cancellationToken);
}

[Authorize(Roles = Trial.Admin)]
internal sealed class StatelessService(MeshKey key, IMesh mesh) : IStateless
{
    public ValueTask RunTrial() => new Sender { Mesh = mesh }.RunTrialAsync(key);

    public ValueTask Write(string text, CancellationToken cancellationToken) => Trial.Get(key.Value).ArriveAsync(cancellationToken);
}

internal sealed class SenderService(MeshKey key, IMesh mesh, IMessages messages, IEvents events) : ISender
{
    public ValueTask RunTrial() => new Sender { Mesh = mesh, Messages = messages, Events = events }.RunTrialAsync(key);
}

internal sealed class TablesService(MeshKey key, IMeshDb<PathDb> db) : ITables
{
    public ValueTask RunTrial() => new Sender { Messages = db.Context.Messages() }.RunTrialAsync(key);
}

internal sealed class HookedService(MeshKey key) : IHooked, IKeyLifecycle
{
    public ValueTask OnActivatedAsync(CancellationToken cancellationToken) => Trial.Get(key.Value).ArriveAsync(cancellationToken);

    public ValueTask Wake() => default;
}

[Authorize(Roles = Trial.Admin)]
internal sealed class FailingService(MeshKey key) : IFailing, IFailedMessageHandler
{
    [MessageOptions(MaxAttempts = 1)]
    public ValueTask Fail() => throw new IOException("The method always fails.");

    public async ValueTask<bool> TryHandleAsync(FailedMessage failed, CancellationToken cancellationToken)
    {
        await Trial.Get(key.Value).ArriveAsync(cancellationToken);
        return true;
    }
}

internal sealed class ByteHandler : IServiceHandler
{
    public static byte[] ToPayload(Trial trial) => Encoding.UTF8.GetBytes(trial.Text);

    public async ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken)
    {
        await Trial.Get(request.Key!).ArriveAsync(cancellationToken);
        return Reply.Empty;
    }
}

/// <summary>Arrives once for its start, or once for each signal.</summary>
[Authorize(Roles = Trial.Admin)]
internal sealed class JobWorkflow : IWorkflowDefinition<string>
{
    public const string ForSignals = "signals";

    public async Task RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken)
    {
        var key = context.Key;
        for (var round = 0; round == 0 || input == ForSignals; round++)
        {
            if (input == ForSignals)
            {
                await context.ReceiveAsync<Note>($"note {round}", cancellationToken);
            }

            await context.StepAsync($"arrive {round}", step => Trial.Get(key).ArriveAsync(step.CancellationToken), cancellationToken);
        }
    }
}

internal sealed class ScriptWorkflow : IWorkflowDefinition<string>
{
    public Task RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken) =>
        Trial.Get(context.Key).WorkflowCode!(context);
}

/// <summary>Refuses the kind that a trial names, except on the way to the trial's sending code.</summary>
internal sealed class TrialFilter : IMeshSendFilter
{
    public async ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next)
    {
        Check(call.Key, call.Kind, call.Service, call.Method);
        if (call.Kind is MeshCallKind.Query or MeshCallKind.Listen) // these paths run no other code of the application
        {
            await Trial.Get(call.Key).ArriveAsync(call.CancellationToken);
        }

        await next(call);
    }

    public void OnSend(MeshSend send) => Check(send.Key, send.Kind, send.Service, send.Method);

    public string? GetJobKeyPrefix(MeshSend send) =>
        send.Key.StartsWith($"{PathCluster.Schedule}/", StringComparison.Ordinal) ? $"{Trial.Triggering!.Key}/" : null;

    private static void Check(string key, Enum kind, string service, string? method)
    {
        var trial = Trial.Get(key);
        if (kind.Equals(trial.RefusedKind) && service != "script" && method != "runTrial")
        {
            trial.WasFiltered = true;
            throw MeshException.Forbidden("The trial refuses this operation.");
        }
    }
}
