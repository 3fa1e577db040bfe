using System.Collections.Concurrent;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Workflows.Tests;

/// <summary>Each attempt has its own scope, however the step reaches its services. The nodes do not replay, as in production.</summary>
public sealed class ScopeTests(SharedClusters clusters) : IClassFixture<SharedClusters>
{
    private ConcurrentQueue<UnitOfWork> _units = new();

    [MeshService("booking")]
    internal interface IBooking : IWorkflow<string, string>;

    [Theory]
    [InlineData("parameter")]
    [InlineData("local variable")]
    [InlineData("helper from the constructor")]
    [InlineData("helper from the method")]
    [InlineData("method group")]
    [InlineData("list from the constructor")]
    [InlineData("dictionary from the constructor")]
    [InlineData("copy of an injected collection")]
    [InlineData("element of an injected collection")]
    [InlineData("struct")]
    [InlineData("tuple")]
    [InlineData("service from the provider")]
    [InlineData("keyed service")]
    [InlineData("step.Services")]
    public async Task RetriedStep_ThatUsesAScopedService_DoesNotSeeItsFailedAttempt(string path) =>
        Assert.Equal("tea", await RunAsync(path));

    [Fact]
    public async Task ParallelSteps_HaveTheirOwnScopes_WhichAreDisposedOf()
    {
        Assert.Equal("0 1 2", await RunAsync("parallel"));
        await Eventually.Async(
            () => Task.FromResult(_units.All(unit => unit.IsDisposed)), () => "a scope is left", TimeSpan.FromMinutes(1));
    }

    [Fact]
    public async Task Step_WithFreshServices_SeesTheDataOfTheMethodAndOneScope() =>
        Assert.Equal("anna tea,mug True", await RunAsync("data"));

    [Theory]
    [InlineData("another singleton", "express")]
    [InlineData("a recorded value", "recorded")]
    [InlineData("a change of an object whose type is registered", "changed")]
    [InlineData("a shortened list of services", "1")]
    public async Task Step_WithFreshServices_SeesWhatTheMethodHasPutIntoAField(string change, string expected) =>
        Assert.Equal(expected, await RunAsync<Shipping>(change));

    [Fact]
    public void StepContext_ThatATestCreates_HasDefaults()
    {
        var step = new StepContext("id", 3, default);

        Assert.Equal(3, step.Run);
        Assert.Null(step.Services.GetService<UnitOfWork>());
    }

    private Task<string?> RunAsync(string path) => RunAsync<Booking>(path);

    private async Task<string?> RunAsync<TWorkflow>(string path)
        where TWorkflow : class
    {
        var cluster = await clusters.GetAsync(typeof(TWorkflow), () => MeshTestCluster.StartAsync(
            1, new FakeTimeProvider(), mesh => mesh.AddWorkflow<IBooking, TWorkflow>(), new()
            {
                Hocon = "mesh.workflows.always-replay = off",
                Services = services => services
                    .AddSingleton(_units)
                    .AddSingleton(new Carrier { Name = "standard" })
                    .AddKeyedSingleton("express", new Carrier { Name = "express" })
                    .AddScoped<UnitOfWork>()
                    .AddScoped<Audit>()
                    .AddScoped<Rows>()
                    .AddKeyedScoped<UnitOfWork>("archive"),
            }));
        _units = cluster.Nodes[0].Services.GetRequiredService<ConcurrentQueue<UnitOfWork>>();
        var booking = cluster.Get<IBooking>("1");
        await booking.StartAsync(path);
        return (await cluster.RunToEnd(booking)).Result;
    }

    /// <summary>Keeps added rows until they are saved, as a DbContext does.</summary>
    internal class Rows
    {
        private readonly List<string> _added = [];

        public string Save(string row, bool fails)
        {
            _added.Add(row);
            return fails ? throw new TimeoutException() : string.Join(',', _added);
        }

        public string SaveTea(StepContext step) => Save("tea", fails: step.Attempt == 1);
    }

    internal sealed class UnitOfWork : Rows, IDisposable
    {
        public UnitOfWork(ConcurrentQueue<UnitOfWork> all) => all.Enqueue(this);

        public bool IsDisposed { get; private set; }

        public void Dispose() => IsDisposed = true;
    }

    internal sealed class Audit : Rows;

    internal sealed class Repository(UnitOfWork unit)
    {
        public string? Customer { get; set; }

        public UnitOfWork Unit => unit;
    }

    internal readonly record struct Session(UnitOfWork Unit);

    internal sealed class Carrier
    {
        public string Name { get; set; } = "";
    }

    internal sealed class Shipping(Carrier standard, [FromKeyedServices("express")] Carrier express, UnitOfWork unit, Audit audit)
        : IWorkflowDefinition<string, string>
    {
        private readonly Carrier _own = new();
        private readonly List<Rows> _pending = [unit, audit];
        private Carrier _chosen = standard;
        private Carrier _recorded = new();

        public async Task<string> RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken)
        {
            _chosen = express;
            _own.Name = "changed";
            _recorded = await context.StepAsync("read", _ => new Carrier { Name = "recorded" }, cancellationToken);
            _pending.RemoveAt(0);
            Func<StepContext, string> body = input switch
            {
                "another singleton" => _ => _chosen.Name,
                "a recorded value" => _ => _recorded.Name,
                "a shortened list of services" => _ => $"{_pending.Count}",
                _ => _ => _own.Name,
            };
            return await context.StepAsync("ship", body, cancellationToken);
        }
    }

    internal sealed class Booking(
        UnitOfWork unit, IServiceProvider provider, [FromKeyedServices("archive")] UnitOfWork archive, IEnumerable<Rows> tables)
        : IWorkflowDefinition<string, string>
    {
        private readonly Dictionary<string, UnitOfWork> _routes = new() { ["tea"] = provider.GetRequiredService<UnitOfWork>() };
        private readonly List<Rows> _tables = [.. tables];
        private readonly Repository _repository = new(provider.GetRequiredService<UnitOfWork>());
        private readonly List<UnitOfWork> _list = [provider.GetRequiredService<UnitOfWork>()];
        private readonly Audit _audit = provider.GetRequiredService<Audit>();
        private readonly List<string> _items = [];

        public async Task<string> RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken)
        {
            var (local, helper) = (unit, new Repository(unit));
            var (table, session, pair) = (_tables[0], new Session(unit), (Unit: unit, Count: 1));
            _repository.Customer = "anna";
            _items.AddRange(["tea", "mug"]);
            if (input == "parallel")
            {
                var rows = Enumerable.Range(0, 3).Select(row => context.StepAsync($"row {row}", _ => unit.Save($"{row}", fails: false)));
                return string.Join(' ', await Task.WhenAll(rows));
            }

            Func<StepContext, string> body = input switch
            {
                "parameter" => step => unit.SaveTea(step),
                "local variable" => step => local.SaveTea(step),
                "helper from the constructor" => step => _repository.Unit.SaveTea(step),
                "helper from the method" => step => helper.Unit.SaveTea(step),
                "method group" => unit.SaveTea,
                "list from the constructor" => step => _list[0].SaveTea(step),
                "dictionary from the constructor" => step => _routes["tea"].SaveTea(step),
                "copy of an injected collection" => step => _tables[0].SaveTea(step),
                "element of an injected collection" => step => table.SaveTea(step),
                "struct" => step => session.Unit.SaveTea(step),
                "tuple" => step => pair.Unit.SaveTea(step),
                "service from the provider" => step => _audit.SaveTea(step),
                "keyed service" => step => archive.SaveTea(step),
                "step.Services" => step => step.Services.GetRequiredService<UnitOfWork>().SaveTea(step),
                _ => step => $"{_repository.Customer} {string.Join(',', _items)} {unit == step.Services.GetService<UnitOfWork>()}",
            };
            return await context.StepAsync("save", body, cancellationToken);
        }
    }
}
