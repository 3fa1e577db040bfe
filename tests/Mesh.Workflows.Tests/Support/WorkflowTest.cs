using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Mesh.Hosting;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

/// <summary>A cluster that runs a script as the workflow <c>job</c>, and can be deployed again with another script.</summary>
public abstract class WorkflowTest(ITestOutputHelper output, SharedWorkflowClusters? shared = null) : IAsyncLifetime
{
    protected const string Key = "42";

    protected static readonly TimeSpan Day = TimeSpan.FromDays(1);
    protected static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);

    /// <summary>The time that an instance may need to reach a status, or its end.</summary>
    protected virtual TimeSpan RunTimeout => Timeout;

    private readonly Scripts _scripts = shared?.Scripts ?? new();
    private Action<MeshBuilder> _addWorkflow = _ => { };
    private MeshTestCluster? _cluster;
    private Safeguards _safeguards = Safeguards.All;

    internal IWorkflowOperations Operations => Cluster.Nodes[0].Services.GetRequiredService<IWorkflowOperations>();

    protected FakeTimeProvider Clock { get; } = shared?.Clock ?? new(new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero));

    protected ConcurrentQueue<string> Log { get; } = new();

    protected MeshTestCluster Cluster => _cluster!;

    protected IJob Job => Cluster.Get<IJob>(Key);

    /// <summary>Whether <see cref="Job"/> is in the memory of the first node.</summary>
    protected bool IsActive => Cluster.Nodes[0].Services.GetRequiredService<MeshRuntime>().Services.Keyed
        .Any(host => host.Definition.Name == "job" && host.Activations.ContainsKey(Key));

    protected string[] Effects => [.. _scripts.Effects];

    /// <summary>Further settings of the nodes that start afterward.</summary>
    protected Action<MeshBuilder> Configure { get; set; } = _ => { };

    /// <summary>Further dependencies of the nodes of a cluster that is not shared.</summary>
    protected Action<IServiceCollection> AddServices { get; set; } = _ => { };

    private WorkflowTest? CurrentTest => shared is null ? this : shared.CurrentTest;

    public Task InitializeAsync() => Task.CompletedTask;

    public virtual Task DisposeAsync()
    {
        shared?.CurrentTest = null;
        return shared is null && _cluster is not null ? _cluster.DisposeAsync().AsTask() : Task.CompletedTask;
    }

    /// <summary>Switches a safeguard off on the nodes that start afterward.</summary>
    internal void SwitchOff(Safeguard safeguard) => _safeguards = _safeguards.Without(safeguard);

    protected static void AssertBlocked<T>(WorkflowStatus<T> status, string code, params string[] parts)
    {
        Assert.Equal((WorkflowPhase.Blocked, code), (status.Phase, status.Error?.Code));
        Assert.All(parts, part => Assert.Contains(part, status.Error!.Message, StringComparison.Ordinal));
    }

    protected static async Task AssertRefusedAsync(string code, Func<ValueTask> call) =>
        Assert.Equal(code, (await Assert.ThrowsAsync<MeshException>(async () => await call())).Code);

    /// <summary>Starts a cluster, and the instance <see cref="Job"/>.</summary>
    protected async Task StartAsync(Script script, int nodes = 1, string hocon = "")
    {
        await StartClusterAsync(script, nodes, hocon);
        await Job.StartAsync("input");
    }

    protected async Task StartClusterAsync(Script script, int nodes = 1, string hocon = "")
    {
        Use<FirstBuild>(script);
        shared?.CurrentTest = this;
        _cluster = await (shared?.GetAsync((nodes, hocon), StartNewAsync) ?? StartNewAsync());
        shared?.Scripts.Effects.Clear();

        Task<MeshTestCluster> StartNewAsync() => MeshTestCluster.StartAsync(nodes, Clock, mesh => CurrentTest!.ConfigureNode(mesh), new()
        {
            Hocon = hocon,
            Timeout = RunTimeout,
            Services = services => AddServices(services.AddSingleton(_scripts).AddScoped<Scoped>().AddSingleton(_safeguards)),
            Log = line => CurrentTest?.WriteLog(line),
        });
    }

    /// <summary>Replaces all nodes with one that has another build.</summary>
    protected async Task DeployAsync<TBuild>(Script script)
        where TBuild : class
    {
        foreach (var node in Cluster.Nodes)
        {
            await Cluster.StopNode(node.Name);
        }

        Use<TBuild>(script);
        await Cluster.StartNode();
    }

    /// <summary>Runs a step that records its name as an effect.</summary>
    protected Task Step(IWorkflowContext context, string name) => context.StepAsync(name, _ => Record(name));

    protected void Record(string effect) => _scripts.Effects.Enqueue(effect);

    /// <summary>Runs the instance until it waits, without moving the clock.</summary>
    protected Task<WorkflowStatus<string>> SettleAsync() => Cluster.RunFor(Job, TimeSpan.Zero);

    /// <summary>Runs the instance to its end, and returns its result.</summary>
    protected async Task<string?> CompleteAsync()
    {
        var status = await Cluster.RunToEnd(Job);
        Assert.Equal((WorkflowPhase.Completed, null), (status.Phase, status.Error?.Message));
        return status.Result;
    }

    protected async Task<string[]> ReadHistoryAsync() => [.. (await Job.GetHistoryAsync(limit: 1_000)).Select(entry => entry.Name)];

    protected static Task WaitUntilAsync(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string text = "") =>
        Eventually.Async(() => Task.FromResult(condition()), () => $"this is not true: {text}", Timeout);

    protected Task WaitForStatusAsync(Func<WorkflowStatus<string>, bool> condition, [CallerArgumentExpression(nameof(condition))] string text = "") =>
        Eventually.Async(async () => condition(await Job.GetStatusAsync()), () => $"this is not true: {text}", RunTimeout);

    /// <summary>Advances the clock until <see cref="Job"/> has left memory. The steps add up to less than a day.</summary>
    /// <remarks>One jump is not enough, because a request that ends after the jump restarts the key's idle time.</remarks>
    protected Task AdvanceUntilInactiveAsync() => Eventually.Async(
        () =>
        {
            Clock.Advance(TimeSpan.FromSeconds(20));
            return !IsActive;
        },
        () => "the instance is still in memory",
        Timeout);

    protected bool IsLogged(params string[] parts) => Log.Any(line => Mentions.Has(line, parts));

    /// <summary>Adds nodes until the instance has another owner.</summary>
    protected async Task MoveKeyAsync()
    {
        var owner = Cluster.OwnerOf<IJob>(Key);
        while (Cluster.OwnerOf<IJob>(Key) == owner)
        {
            await Cluster.StartNode();
        }
    }

    private void Use<TBuild>(Script script)
        where TBuild : class
    {
        _scripts.ByClass[typeof(TBuild)] = script;
        _addWorkflow = mesh => mesh.AddWorkflow<IJob, TBuild>();
    }

    private void WriteLog(string line)
    {
        Log.Enqueue(line);
        output.WriteLine(line);
    }

    private void ConfigureNode(MeshBuilder mesh)
    {
        _addWorkflow(mesh.AddContext<Tenant>().AddService<IStock, StockService>());
        Configure(mesh);
    }
}
