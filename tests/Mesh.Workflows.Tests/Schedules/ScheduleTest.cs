using System.Collections.Concurrent;
using System.Globalization;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests.Cron;

[MeshService("chores")]
public interface IChores
{
    Task Sweep(string room, CancellationToken cancellationToken = default);

    /// <summary>Sends <see cref="Sweep"/> to another key.</summary>
    Task Forward();

    [ReadOnly]
    Task<int> Count();
}

[MeshService("audit")]
public interface IAudit : IWorkflow<string, string>
{
    ValueTask Approve(Approval approval);
}

public sealed record Approval(string By);

public sealed record Branch(string Name);

/// <summary>A cluster with the stateless service <c>chores</c> and the workflow <c>audit</c>, which waits for a signal.</summary>
public abstract class ScheduleTest(ITestOutputHelper output) : IAsyncLifetime
{
    protected const string Hourly = "0 * * * *";

    protected static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    private readonly Journal _journal = new();
    private Action<MeshBuilder> _configure = _ => { };
    private MeshTestCluster? _cluster;

    protected FakeTimeProvider Clock { get; private set; } = new(new DateTimeOffset(2030, 1, 1, 0, 30, 0, TimeSpan.Zero));

    protected MeshTestCluster Cluster => _cluster!;

    protected ConcurrentQueue<string> Log { get; } = new();

    /// <summary>The argument and the due time of each attempt, such as <c>hall 01T01:00</c>.</summary>
    protected string[] Runs => [.. _journal.Runs];

    protected string[] Alarms => [.. Cluster.Nodes.SelectMany(node => node.Runtime.Node.Alarms.All).Select(alarm => alarm.Kind)];

    /// <summary>Makes each job throw.</summary>
    protected bool IsBroken { get => _journal.IsBroken; set => _journal.IsBroken = value; }

    public Task InitializeAsync() => Task.CompletedTask;

    public virtual Task DisposeAsync() => _cluster?.DisposeAsync().AsTask() ?? Task.CompletedTask;

    protected static MeshBuilder AddChores(MeshBuilder mesh) => mesh.AddContext<Branch>().AddService<IChores, Chores>();

    protected static Action<MeshBuilder> Sweep(string expression, string room = "hall", string zone = "UTC") =>
        mesh => AddChores(mesh).AddSchedule<IChores>("sweep", expression, zone, chores => chores.Sweep(room, CancellationToken.None));

    protected static Action<MeshBuilder> Audit(Action<ScheduleOptions>? configure = null) => mesh =>
        mesh.AddWorkflow<IAudit, AuditWorkflow>().AddSchedule<IAudit>("audit", Hourly, "UTC", audit => audit.StartAsync("books"), configure);

    protected virtual void AddServices(IServiceCollection services)
    {
    }

    protected void SetStart(string time) => Clock = new(DateTimeOffset.Parse(time, CultureInfo.InvariantCulture));

    protected async Task StartAsync(Action<MeshBuilder> configure, int nodes = 1, bool runSchedules = true, string hocon = "")
    {
        _configure = configure;
        _cluster = await MeshTestCluster.StartAsync(nodes, Clock, mesh => _configure(mesh), new()
        {
            RunSchedules = runSchedules,
            Hocon = hocon,
            Timeout = Timeout,
            Services = services => AddServices(services.AddSingleton(_journal)),
            Log = line =>
            {
                Log.Enqueue(line);
                output.WriteLine(line);
            },
        });
    }

    protected Task<MeshTestNode> StartNodeAsync(Action<MeshBuilder> configure)
    {
        _configure = configure;
        return Cluster.StartNode();
    }

    /// <summary>Stops all nodes, lets time pass, and starts one node with other code.</summary>
    protected async Task RestartAsync(Action<MeshBuilder> configure, double hours = 0)
    {
        foreach (var node in Cluster.Nodes)
        {
            await Cluster.StopNode(node.Name);
        }

        Clock.Advance(TimeSpan.FromHours(hours));
        await StartNodeAsync(configure);
        await Cluster.WaitUntilIdleAsync();
    }

    protected async Task AdvanceAsync(double hours, int times = 1)
    {
        for (var step = 0; step < times; step++)
        {
            Clock.Advance(TimeSpan.FromHours(hours));
            await Cluster.WaitUntilIdleAsync();
        }
    }

    protected async Task<BackgroundSchedule> GetScheduleAsync() => Assert.Single(await Cluster.Background.ListSchedulesAsync());

    protected string[] FindLines(string text) => [.. Log.Where(line => line.Contains(text, StringComparison.Ordinal))];

    protected Task WaitForLogAsync(string text) =>
        Eventually.Async(() => Log.Any(line => line.Contains(text, StringComparison.Ordinal)), () => $"no line has {text}", Timeout);

    public sealed class Journal
    {
        public ConcurrentQueue<string> Runs { get; } = new();

        public bool IsBroken { get; set; }

        public void Add(string what, DateTimeOffset? due) => Runs.Enqueue(string.Create(CultureInfo.InvariantCulture, $"{what} {due:dd'T'HH:mm}"));
    }

    public sealed class Chores(Journal journal, IMeshOperation operation, IMeshContext<Branch> branch, IMesh mesh) : IChores
    {
        public Task Sweep(string room, CancellationToken cancellationToken)
        {
            journal.Add(branch.TryGetValue(out var known) ? $"{known.Name}/{room}" : room, operation.DueTime);
            return journal.IsBroken ? throw new IOException("The broom is broken.") : Task.CompletedTask;
        }

        public async Task Forward() =>
            await mesh.SendAsync(messages => messages.To<IChores>("other").Send(chores => chores.Sweep("forwarded", CancellationToken.None)));

        public Task<int> Count() => Task.FromResult(journal.Runs.Count);
    }

    public sealed class AuditWorkflow(Journal journal) : IWorkflowDefinition<string, string>
    {
        public async Task<string> RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken)
        {
            var due = context.DueTime;
            await context.StepAsync("record", _ => journal.Add(input, due), cancellationToken: cancellationToken);
            return (await context.ReceiveAsync<Approval>("approval", cancellationToken)).By;
        }
    }
}
