using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Registrations;

public sealed class RequestScopeTests(ITestOutputHelper output) : IAsyncLifetime
{
    private readonly ObservedCluster _test = new(output);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _test.StopAsync();

    [Fact]
    public async Task ScopedMesh_ReminderIsRetriedForHours_CallTakesEffectOnce()
    {
        await _test.StartAsync(
            mesh => mesh.AddService<IPlan, Plan>().AddService<IShelf, ShelfService>(),
            services => services.AddScoped<Func<IMesh>>(scope => scope.GetRequiredService<IMesh>));

        await _test.Cluster.Get<IPlan>("anna").Begin();
        await _test.AdvanceUntilAsync(() => _test.Calls.Received.Count >= 4, TimeSpan.FromHours(1));

        Assert.Equal(10, await _test.Cluster.Get<IShelf>("tea").Taken());
    }

    [Fact]
    public async Task ScopedMesh_UsedAfterItsRequest_HasNoDeadlineFromThatRequest()
    {
        IMesh? kept = null;
        await _test.StartAsync(
            mesh => mesh.AddService<IRunner, Runner<Helper>>().AddService<IPause, Pause>(),
            services => services.AddScoped(scope => new Helper($"{kept = scope.GetRequiredService<IMesh>()}")));
        await _test.Cluster.Get<IRunner>("anna").Run();
        _test.Clock.Advance(TimeSpan.FromMinutes(1));

        var call = kept!.Get<IPause>("a").Wait().AsTask();
        await _test.AdvanceUntilAsync(() => call.IsCompleted, TimeSpan.FromMilliseconds(100));

        Assert.Equal("waited", await call);
    }

    [Fact]
    public void Mesh_ResolvedOutsideOfRequestsWithScopeValidation_IsTheNodesClient()
    {
        var services = new ServiceCollection().AddLogging().AddSingleton<MeshUser>();
        services.AddMesh(Akka.Configuration.ConfigurationFactory.Empty, mesh => mesh.AddService<IPause, Pause>());
        using var provider = services.BuildServiceProvider(validateScopes: true);
        using var scope = provider.CreateScope();

        var singleton = scope.ServiceProvider.GetRequiredService<MeshUser>();

        Assert.Same(provider.GetRequiredService<IMesh>(), singleton.Mesh);
        Assert.Same(scope.ServiceProvider.GetRequiredService<IMesh>(), singleton.Mesh);
    }

    [Fact]
    public async Task ScopedHelper_TakesEventsOptionallyAndServiceHasNone_GetsNull()
    {
        await _test.StartAsync(mesh => mesh.AddService<IRunner, Runner<OptionalHelper>>(), services => services.AddScoped<OptionalHelper>());

        Assert.Equal("no events", await _test.Cluster.Get<IRunner>("anna").Run());
    }

    [Fact]
    public async Task ScopedHelper_FactoryPassesNullForMessages_ServiceNeedsNoStore()
    {
        await _test.StartAsync(
            mesh => mesh.AddService<IRunner, Runner<NullableHelper>>(),
            services => services.AddScoped(_ => new NullableHelper(messages: null)));

        Assert.Equal("no messages", await _test.Cluster.Get<IRunner>("anna").Run());
    }

    [Fact]
    public async Task ScopedHelper_TakesEverythingOfTheRequest_ChangesAreCommittedWithTheRequest()
    {
        await _test.StartAsync(
            mesh => mesh.AddService<IRunner, Runner<IHelper>>().AddService<IShelf, ShelfService>(),
            services => services.AddScoped<IHelper, FullHelper>());
        var runner = _test.Cluster.Get<IRunner>("anna");

        Assert.Equal("anna 1 1", await runner.Run());
        Assert.Equal("anna 2 2", await runner.Run());
        await _test.Cluster.Settle();

        Assert.Equal(2, await _test.Cluster.Get<IShelf>("anna").Taken());
        Assert.Equal(1, (await _test.Cluster.Listen<Counter>("anna").FirstAsync()).Value.Count);
    }

    [Fact]
    public async Task Startup_FactoryResolvesStateThatTheServiceDoesNotDeclare_NamesTheRemedy()
    {
        var failure = await Assert.ThrowsAsync<MeshConfigurationException>(() => _test.StartAsync(
            mesh => mesh.AddService<IRunner, Runner<IHelper>>(),
            services => services.AddScoped<IHelper>(scope => new Helper($"{scope.GetRequiredService<IState<Counter>>()}"))));

        Mentions.All(failure.Message, "Mesh.IState", "constructor", "Runner");
    }

    [Fact]
    public async Task Startup_DependencyParsesItsKey_StartsAndExplainsTheSkippedCheck()
    {
        await _test.StartAsync(
            mesh => mesh.AddService<IRunner, Runner<Helper>>(),
            services => services.AddScoped(scope => new Helper(scope.GetRequiredService<MeshKey>().Value.Split('/')[1])));

        Assert.Equal("17", await _test.Cluster.Get<IRunner>("north/17").Run());
        Mentions.Any(_test.Log, "Helper", "runner", "MeshKey", "start");
    }

    [Fact]
    public async Task Startup_DependencyFailsWithoutUsingTheKey_Fails()
    {
        var failure = await Assert.ThrowsAsync<MeshConfigurationException>(() => _test.StartAsync(
            mesh => mesh.AddService<IRunner, Runner<Helper>>(),
            services => services.AddScoped<Helper>(_ => throw new IOException("no database"))));

        Mentions.All(failure.Message, "runner", "no database");
    }

    [Fact]
    public async Task Log_WrittenByCallReminderMessageEventAndStream_HasServiceKeyAndMethod()
    {
        await _test.StartAsync(mesh => mesh.AddService<ITalker, Talker>());
        var talker = _test.Cluster.Get<ITalker>("anna");

        await talker.Begin();
        await talker.Stream().ToListAsync();
        await _test.AdvanceUntilAsync(() => _test.Log.Count(line => line.Contains("said")) == 5, TimeSpan.FromSeconds(1));

        Mentions.Any(_test.Log, "said call", "service=talker key=anna method=begin");
        Mentions.Any(_test.Log, "said reminder", "service=talker key=anna method=say");
        Mentions.Any(_test.Log, "said message", "service=talker key=ben method=say");
        Mentions.Any(_test.Log, "said event", "service=talker key=anna method=hear");
        Mentions.Any(_test.Log, "said stream", "service=talker key=anna method=stream");
    }

    public sealed record Counter
    {
        public int Count { get; init; }
    }

    [MeshService("plan")]
    public interface IPlan
    {
        ValueTask Begin();

        ValueTask Renew();
    }

    [MeshService("runner")]
    public interface IRunner
    {
        ValueTask<string> Run();
    }

    [MeshService("pause")]
    public interface IPause
    {
        ValueTask<string> Wait();
    }

    [MeshService("talker")]
    public interface ITalker
    {
        ValueTask Begin();

        ValueTask Say(string text);

        [On<Counter>]
        ValueTask Hear(Counter counter);

        [ReadOnly]
        IAsyncEnumerable<int> Stream();
    }

    internal interface IHelper
    {
        string Run();
    }

    internal sealed record MeshUser(IMesh Mesh);

    internal sealed class Plan(IReminders<IPlan> reminders, Func<IMesh> getMesh, Calls calls) : IPlan
    {
        public ValueTask Begin()
        {
            reminders.Set("renew", TimeSpan.FromSeconds(1), plan => plan.Renew());
            return default;
        }

        public async ValueTask Renew()
        {
            await getMesh().Get<IShelf>("tea").Take(10);
            await calls.Record("charged");
            throw new IOException("The mail server does not answer.");
        }
    }

    internal sealed class Runner<THelper>(THelper helper) : IRunner
        where THelper : IHelper
    {
        public ValueTask<string> Run() => new(helper.Run());
    }

    internal sealed class Pause(TimeProvider clock) : IPause
    {
        public async ValueTask<string> Wait()
        {
            await Task.Delay(TimeSpan.FromMilliseconds(300), clock);
            return "waited";
        }
    }

    internal sealed class Helper(string text) : IHelper
    {
        public string Run() => text;
    }

    internal sealed class OptionalHelper(IEvents? events = null) : IHelper
    {
        public string Run() => events is null ? "no events" : "events";
    }

    internal sealed class NullableHelper(IMessages? messages) : IHelper
    {
        public string Run() => messages is null ? "no messages" : "messages";
    }

    internal sealed class FullHelper(MeshKey key, IState<Counter> state, IMessages messages, IReminders<IRunner> reminders, IEvents events)
        : IHelper
    {
        public string Run()
        {
            state.Value = new() { Count = state.Value.Count + 1 };
            messages.To<IShelf>(key.Value).Send(async shelf => await shelf.Take(1));
            reminders.Set($"again{state.Value.Count}", TimeSpan.FromDays(1), async runner => await runner.Run());
            events.Publish(state.Value);
            return $"{key} {state.Value.Count} {reminders.All.Count}";
        }
    }

    internal sealed class Talker(ILogger<Talker> log, IReminders<ITalker> reminders, IMessages messages, IEvents events) : ITalker
    {
        public ValueTask Begin()
        {
            reminders.Set("later", TimeSpan.FromSeconds(1), talker => talker.Say("reminder"));
            messages.To<ITalker>("ben").Send(talker => talker.Say("message"));
            events.Publish(new Counter());
            return Say("call");
        }

        public ValueTask Say(string text)
        {
            log.LogInformation("said {Text}", text);
            return default;
        }

        public ValueTask Hear(Counter counter) => Say("event");

        public async IAsyncEnumerable<int> Stream()
        {
            await Say("stream");
            yield return 1;
        }
    }
}
