using Mesh.Tests.Support;
using Mesh.Workflows;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Tests.Workflows;

/// <summary>Its control methods are not reachable over HTTP.</summary>
[MeshService("repair")]
[AllowHttpQueries]
internal interface IRepair : IWorkflow<string, string>, IWorkflowView<RepairView>, IWorkflowControl<string>
{
    [StartsInstance]
    ValueTask<int> Quote(string input, RepairQuestion question);
}

[MeshService("open-repair")]
[AllowHttpControl]
internal interface IOpenRepair : IWorkflow<string, string>, IWorkflowView<RepairView>, IWorkflowControl<string>
{
    [StartsInstance]
    ValueTask<int> Quote(string input, RepairQuestion question);
}

internal sealed record RepairQuestion(int Hours);

internal sealed record RepairView([property: Indexed] string Item, int Cents);

/// <summary>Answers one request, and then runs a step that does what the input says.</summary>
internal sealed class RepairWorkflow : IWorkflowDefinition<string, string>
{
    public const string Limit = "bench";

    /// <summary>The step stores a checkpoint, and then holds its slot.</summary>
    public const string Slow = "slow";

    /// <summary>The step waits for its next attempt.</summary>
    public const string Flaky = "flaky";

    /// <summary>The step fails the instance each time.</summary>
    public const string Hopeless = "hopeless";

    public static Task<StoredStateHost> StartHostAsync(string hocon = "") => StoredStateHost.StartAsync(hocon, addServices: mesh => mesh
        .AddWorkflow<IRepair, RepairWorkflow>()
        .AddWorkflow<IOpenRepair, RepairWorkflow>()
        .AddLimit(Limit, limit => limit.ConcurrencyPerPartition = 1));

    /// <summary>Starts an instance, and returns when its status meets a condition.</summary>
    public static async Task<IRepair> StartAsync(
        StoredStateHost host, string key, string item, Func<WorkflowStatus<string>, bool> condition)
    {
        var repair = host.Services.GetRequiredService<IMesh>().Get<IRepair>(key);
        await repair.Quote(item, new(2));
        await Eventually.Async(async () => condition(await repair.GetStatusAsync()), () => $"{key} is still busy", Patience);
        return repair;
    }

    public async Task<string> RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken)
    {
        var request = await context.ReceiveRequestAsync<RepairQuestion, int>("quote", cancellationToken);
        if (request.Value.Hours < 1)
        {
            request.Refuse("too-short", "A repair takes an hour at least.");
            return "refused";
        }

        context.SetView(new RepairView(input, 50 * request.Value.Hours));
        request.Reply(50 * request.Value.Hours);
        var options = new StepOptions { Limit = Limit, Partition = input, RetryDelay = TimeSpan.FromMinutes(30) };
        return await context.StepAsync("mend", step => MendAsync(input, step), options, cancellationToken);
    }

    private static async Task<string> MendAsync(string item, StepContext step)
    {
        if (item == Slow)
        {
            await step.CheckpointAsync("<half>");
            await Task.Delay(Timeout.Infinite, step.CancellationToken);
        }

        return item switch
        {
            Flaky => throw new IOException("The part is missing."),
            Hopeless => throw MeshException.Refused("hopeless", "It cannot be mended."),
            _ => $"mended {item}",
        };
    }
}

/// <summary>A real node with SQLite, a gateway without tokens, and <see cref="RepairWorkflow"/>.</summary>
public sealed class RepairNode : IAsyncLifetime
{
    internal StoredStateHost Host { get; private set; } = null!;

    public async Task InitializeAsync() => Host = await RepairWorkflow.StartHostAsync();

    public async Task DisposeAsync() => await Host.DisposeAsync();
}
