using System.Collections.Concurrent;
using Mesh.Workflows;
using Microsoft.AspNetCore.Authorization;

namespace Mesh.FunctionalTests.Authorization;

[MeshService("vault")]
[AllowHttpQueries]
public interface IVault
{
    ValueTask Write();

    [ReadOnly]
    ValueTask<int> Read();

    [ReadOnly]
    IAsyncEnumerable<int> Stream();

    [On<Opened>]
    ValueTask OnOpened(Opened opened);

    [On<Audited>(ByRequest = true)]
    ValueTask OnAudited(Audited audited);

    /// <summary>Starts background work that leads to <see cref="Write"/>.</summary>
    [AllowAnonymous]
    ValueTask Trigger(string how);
}

[MeshService("errand")]
public interface IErrand
{
    ValueTask Run();
}

[MeshService("job")]
public interface IJob : IWorkflow<string, string>
{
    ValueTask Approve(Opened approval);
}

[MeshService("counter")]
public interface ICounter : IWorkflow<string>
{
    ValueTask<int> Ask(Opened question);
}

[MeshService("payout")]
public interface IPayout : IWorkflow<string>;

[MeshService("runner")]
public interface IRunner : IWorkflow<string, string>;

public sealed record Opened(int Number);

public sealed record Audited(int Number);

/// <summary>No contract names this type, and it has no <see cref="MeshTopicAttribute"/>.</summary>
[Authorize(Roles = "admin")]
public sealed record SalaryChanged(int Salary);

[Authorize(Roles = "admin")]
public sealed record Typing(string User);

public sealed record Vault
{
    public int Writes { get; init; }
}

[Authorize(Roles = "admin")]
internal sealed class ErrandService : IErrand
{
    public ValueTask Run() => default;
}

[Authorize(Roles = "admin")]
internal sealed class VaultService(
    MeshKey key,
    IState<Vault> state,
    IMessages messages,
    IReminders<IVault> reminders,
    ITimers<IVault> timers,
    IEvents events,
    ConcurrentDictionary<string, Probe> probes) : IVault
{
    public ValueTask Write()
    {
        state.Value = new() { Writes = state.Value.Writes + 1 };
        probes.GetValueOrDefault(key.Value)?.Outcome.TrySetResult(Probe.Reached);
        return default;
    }

    public ValueTask<int> Read() => new(state.Value.Writes);

    public IAsyncEnumerable<int> Stream() => AsyncEnumerable.Range(0, 1);

    public ValueTask OnOpened(Opened opened) => Write();

    public ValueTask OnAudited(Audited audited) => Write();

    public ValueTask Trigger(string how)
    {
        switch (how)
        {
            case "message":
                messages.To<IVault>(key.Value).Send(vault => vault.Write());
                break;
            case "reminder":
                reminders.Set("write", TimeSpan.Zero, vault => vault.Write());
                break;
            case "timer":
                timers.Once("write", TimeSpan.FromMilliseconds(10), vault => vault.Write());
                break;
            case "publish":
                events.Publish(new Opened(1));
                break;
            case "subscribe":
                events.Subscribe<Audited>(key.Value);
                events.Publish(new Audited(1));
                break;
            default:
                events.Publish(new SalaryChanged(1));
                break;
        }

        return default;
    }
}

[Authorize(Roles = "admin")]
internal sealed class JobWorkflow : IWorkflowDefinition<string, string>
{
    public async Task<string> RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken) =>
        $"{(await context.ReceiveAsync<Opened>("approval", cancellationToken)).Number}";
}

[Authorize(Roles = "admin")]
internal sealed class CounterWorkflow : IWorkflowDefinition<string>
{
    public async Task RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken) =>
        (await context.ReceiveRequestAsync<Opened, int>("question", cancellationToken)).Reply(1);
}

internal sealed class PayoutWorkflow : IWorkflowDefinition<string>
{
    [Authorize(Roles = "admin")]
    public Task RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken) => Task.CompletedTask;
}

/// <summary>Every user can start this workflow, which then reaches for protected services.</summary>
internal sealed class RunnerWorkflow(IMesh mesh) : IWorkflowDefinition<string, string>
{
    public async Task<string> RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken)
    {
        var key = context.Key;
        switch (input)
        {
            case "step":
                await context.StepAsync("write", _ => mesh.Get<IVault>(key).Write(), cancellationToken);
                break;
            case "send in a step":
                await context.StepAsync(
                    "send", _ => mesh.SendAsync(messages => messages.To<IVault>(key).Send(vault => vault.Write())), cancellationToken);
                break;
            case "call":
                await context.To<IVault>(key).CallAsync("write", vault => vault.Write());
                break;
            case "child":
                await context.To<IPayout>(key).RunAsync("payout", "all", cancellationToken);
                break;
            case "send":
                context.To<IVault>(key).Send("write", vault => vault.Write());
                break;
            default:
                context.Publish("opened", new Opened(1));
                break;
        }

        return input;
    }
}
