using System.Collections.Concurrent;
using System.Diagnostics;
using Akka.Actor;
using Mesh.EntityFrameworkCore.Tests.Support;
using Mesh.EntityFrameworkCore.Tests.Tables;
using Mesh.Workflows;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh.EntityFrameworkCore.Tests.Paths;

/// <summary>Runs a test's code in each place where an application can use a context.</summary>
public sealed class RulePlaces : IAsyncLifetime
{
    private static readonly ConcurrentDictionary<string, (Func<IServiceProvider, Task> Code, TaskCompletionSource Ended)> Waiting = new();

    private readonly SharedPostgres _postgres = new();
    private IHost? _withoutNode;
    private RequestDelegate _http = null!;

    public interface IPlace
    {
        ValueTask Run(string id);
    }

    public interface IStatefulPlace : IPlace
    {
        ValueTask Remind(string id);
    }

    [MeshService("stateless-place")]
    public interface IStatelessPlace : IPlace
    {
        [On<Happened>]
        ValueTask OnHappened(Happened happened);
    }

    /// <summary>A stateful service without <see cref="IMeshDb{TContext}"/>.</summary>
    [MeshService("plain-place")]
    public interface IPlainPlace : IStatefulPlace
    {
        [On<Happened>]
        ValueTask OnHappened(Happened happened);
    }

    [MeshService("table-place")]
    public interface ITablePlace : IStatefulPlace
    {
        [On<Happened>]
        ValueTask OnHappened(Happened happened);
    }

    [MeshService("step-place")]
    public interface IStepPlace : IWorkflow<string>;

    public StockCluster Stock { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        if (PostgresServer.Missing is not null)
        {
            return;
        }

        await _postgres.InitializeAsync();
        var connection = await _postgres.CreateDatabaseAsync();
        Stock = await StockCluster.StartAsync(
            connection,
            services => AddDb(services.AddRouting().AddSingleton(_ => new DiagnosticListener("places"))),
            mesh =>
            {
                Add<IStatelessPlace, StatelessPlace>(mesh);
                Add<IPlainPlace, PlainPlace>(mesh);
                Add<ITablePlace, TablePlace>(mesh);
                mesh.AddWorkflow<IStepPlace, StepPlace>();
            });
        _http = new ApplicationBuilder(Stock.Cluster.Nodes[0].Services).UseRouting()
            .UseEndpoints(endpoints => endpoints.MapGet("/{id}", (string id, HttpContext http) => EnterAsync(id, http.RequestServices).AsTask()))
            .Build();
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        AddDb(builder.Services);
        _withoutNode = builder.AddMeshOutbox(mesh => mesh.UsePostgresCluster($"{connection};Search Path=runtime")).Build();

        void AddDb(IServiceCollection services) => services
            .AddDbContextPool<StockDb>(options => options.UseNpgsql(connection).UseMeshOutbox())
            .AddScoped<ScopeEnd>();
    }

    public async Task DisposeAsync()
    {
        _withoutNode?.Dispose();
        await (Stock?.DisposeAsync() ?? default);
        await _postgres.DisposeAsync();
    }

    /// <summary>Runs code once, waits for the end of its scope, and throws the code's exception.</summary>
    /// <typeparam name="T">The service, if the path leads to one.</typeparam>
    internal async Task RunAsync<T>(string path, Func<IServiceProvider, Task> code)
        where T : class, IPlace
    {
        var (id, cluster) = ($"{Guid.NewGuid():N}", Stock.Cluster);
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Waiting[id] = (code, ended);
        var entering = path switch
        {
            "endpoint" => InScopeAsync(cluster.Nodes[0].Services, services =>
                _http(new DefaultHttpContext { RequestServices = services, Request = { Method = "GET", Path = $"/{id}" } })),
            "no node" => InScopeAsync(_withoutNode!.Services, services => EnterAsync(id, services).AsTask()),
            "call" => cluster.Get<T>(id).Run(id).AsTask(),
            "route" => cluster.GetRoute<T>().Ask(new Happened(id, ""), TimeSpan.FromSeconds(30)),
            "message" => SendAsync(messages => messages.To<T>(id).Send(place => place.Run(id))),
            "event" => SendAsync(messages => messages.Publish(id, new Happened(id, typeof(T).Name))),
            "job" => SendAsync(messages => messages.Enqueue<T>(place => place.Run(id))),
            "reminder" => ((IStatefulPlace)cluster.Get<T>(id)).Remind(id).AsTask(),
            "step" => cluster.Get<IStepPlace>(id).StartAsync(id).AsTask(),
            _ => throw new ArgumentOutOfRangeException(nameof(path)),
        };
        var error = await Record.ExceptionAsync(() => entering);
        Assert.False(error is not null && Waiting.ContainsKey(id), $"{error}");
        await ended.Task.WaitAsync(TimeSpan.FromSeconds(30));

        async Task SendAsync(Action<IOutgoingMessages> write) => await cluster.SendAsync(write);
    }

    private static void Add<TContract, TService>(MeshBuilder mesh)
        where TContract : class, IPlace
        where TService : class, TContract => mesh
        .AddService<TContract, TService>()
        .AddRoute<TContract, TContract>(route => route.On<Happened>(message => message.Id).Call((place, message) => place.Run(message.Id)));

    private static async Task InScopeAsync(IServiceProvider host, Func<IServiceProvider, Task> code)
    {
        await using var scope = host.CreateAsyncScope();
        await code(scope.ServiceProvider);
    }

    /// <summary>Does nothing in a retry.</summary>
    private static async ValueTask EnterAsync(string id, IServiceProvider services)
    {
        if (Waiting.TryRemove(id, out var waiting))
        {
            services.GetRequiredService<ScopeEnd>().Ended = waiting.Ended;
            if (await Record.ExceptionAsync(() => waiting.Code(services)) is { } failure)
            {
                waiting.Ended.SetException(failure);
            }
        }
    }

    public sealed record Happened(string Id, string Contract);

    /// <summary>The scope of a method with <see cref="IMeshDb{TContext}"/> ends after the commit or the rollback.</summary>
    private sealed class ScopeEnd : IDisposable
    {
        public TaskCompletionSource? Ended { get; set; }

        public void Dispose() => Ended?.TrySetResult();
    }

    private sealed class StatelessPlace(IServiceProvider services) : IStatelessPlace
    {
        public ValueTask Run(string id) => EnterAsync(id, services);

        public ValueTask OnHappened(Happened happened) => happened.Contract == nameof(IStatelessPlace) ? Run(happened.Id) : default;
    }

    private sealed class PlainPlace(IServiceProvider services, IReminders<IPlainPlace> reminders) : IPlainPlace
    {
        public ValueTask Run(string id) => EnterAsync(id, services);

        public ValueTask OnHappened(Happened happened) => happened.Contract == nameof(IPlainPlace) ? Run(happened.Id) : default;

        public ValueTask Remind(string id)
        {
            reminders.Set("run", TimeSpan.Zero, place => place.Run(id));
            return default;
        }
    }

    private sealed class TablePlace(IServiceProvider services, IReminders<ITablePlace> reminders, IMeshDb<StockDb> db) : ITablePlace
    {
        public ValueTask Run(string id)
        {
            Assert.Same(db.Context, services.GetRequiredService<StockDb>());
            return EnterAsync(id, services);
        }

        public ValueTask OnHappened(Happened happened) => happened.Contract == nameof(ITablePlace) ? Run(happened.Id) : default;

        public ValueTask Remind(string id)
        {
            reminders.Set("run", TimeSpan.Zero, place => place.Run(id));
            return default;
        }
    }

    private sealed class StepPlace : IWorkflowDefinition<string>
    {
        public Task RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken) =>
            context.StepAsync("run", step => EnterAsync(input, step.Services), cancellationToken);
    }
}
