using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using System.Transactions;
using Mesh.Background;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.TestKit.Tests.Sending;

/// <summary><see cref="IMesh.SendAsync"/> and its inbox.</summary>
public sealed class DurableSendTests : IAsyncLifetime
{
    private readonly FakeTimeProvider _clock = new();
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("mesh-state-");
    private MeshTestCluster _cluster = null!;

    [MeshService("journal")]
    public interface IJournal
    {
        ValueTask Add(string line);

        [On<Noted>]
        ValueTask Take(Noted noted);

        ValueTask<string> SendFromMethod();

        [ReadOnly]
        ValueTask<string> Show();
    }

    [MeshService("absent")]
    public interface IAbsent
    {
        ValueTask Add(int number);
    }

    [MeshService("stateless")]
    public interface IStateless
    {
        ValueTask Ping();
    }

    private string Sqlite => $"mesh.state.directory = \"{_directory.FullName.Replace('\\', '/')}\"";

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _directory.Delete(recursive: true);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Send_SameIdDaysLaterOnAnotherNode_TakesEffectOnceUntilTheIdExpires(bool usesSqlite)
    {
        await StartAsync(usesSqlite ? Sqlite : "", nodes: 2);
        await AddAsync("a", "first", "m1");
        await _cluster.Settle();
        await _cluster.StopNode("node1");

        await AdvanceAsync(TimeSpan.FromDays(6));
        await AddAsync("a", "duplicate", "m1");
        await AddAsync("b", "other-key", "m1");
        await AddAsync("a", "second", "m2");
        Assert.Equal(("first second", "other-key"), (await ShowAsync("a"), await ShowAsync("b")));

        await AdvanceAsync(TimeSpan.FromDays(8));
        if (_cluster.Nodes[0].ExternalStore is { } sqlite) // its cleanup runs in real time
        {
            await sqlite.Inbox.RemoveExpiredAsync(_clock.GetUtcNow());
        }

        await AddAsync("a", "expired", "m1");
        Assert.Equal("first second expired", await ShowAsync("a"));
    }

    [Fact]
    public async Task Send_WithoutId_StoresEachSendInOrder()
    {
        await StartAsync();

        await AddAsync("a", "1", id: null);
        await _cluster.SendAsync(messages =>
        {
            messages.To<IJournal>("a").Send(journal => journal.Add("1"));
            messages.To<IJournal>("a").Send(journal => journal.Add("2"));
            messages.Publish("a", new Noted("3"));
        });

        Assert.Equal("1 1 2 3", await ShowAsync("a"));
    }

    [Fact]
    public async Task Send_WithContext_ReachesTheReceiver()
    {
        await StartAsync();

        await _cluster.WithContext(new Tenant("acme")).SendAsync(messages => messages.To<IJournal>("a").Send(journal => journal.Add("1")));

        Assert.Equal("acme:1", await ShowAsync("a"));
    }

    [Fact]
    public async Task Send_InvalidUse_IsRefusedAndStoresNothing()
    {
        await StartAsync();
        IOutgoingMessages? kept = null;
        await _cluster.SendAsync(messages => kept = messages);

        await Assert.ThrowsAsync<ArgumentException>(() => AddAsync("a", "1", id: ""));
        await Assert.ThrowsAsync<ArgumentException>(() => AddAsync("a", "1", new string('x', 1_025)));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => _cluster.SendAsync(Write, new() { Deadline = TimeSpan.Zero }).AsTask());
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _cluster.SendAsync(Write, default, new(canceled: true)).AsTask());
        await Assert.ThrowsAsync<ArgumentException>(() => _cluster.SendAsync(async messages =>
        {
            await Task.Yield();
            Write(messages);
        }).AsTask());
        var stateless = await Assert.ThrowsAsync<InvalidOperationException>(() => _cluster.SendAsync(messages =>
        {
            Write(messages);
            messages.To<IStateless>("a").Send(service => service.Ping());
        }).AsTask());
        var transient = await Assert.ThrowsAsync<InvalidOperationException>(
            () => _cluster.SendAsync(messages => messages.Publish("a", new Typing("anna"))).AsTask());

        Mentions.All(transient.Message, "transient", "IMesh.PublishAsync");
        Mentions.All(stateless.Message, "stateless", "does not use a store");
        Mentions.All(Assert.Throws<InvalidOperationException>(() => Write(kept!)).Message, "after its lambda has returned");
        Mentions.All(await _cluster.Get<IJournal>("a").SendFromMethod(), "IMesh.SendAsync", "journal", "IMessages");
        Assert.Equal("", await ShowAsync("a"));

        static void Write(IOutgoingMessages messages) => messages.To<IJournal>("a").Send(journal => journal.Add("1"));
    }

    [Fact]
    public async Task Send_InATransactionScope_IsRefusedUnlessTheScopeIsSuppressed()
    {
        await StartAsync(Sqlite);

        using (new TransactionScope(TransactionScopeAsyncFlowOption.Enabled))
        {
            var error = await Assert.ThrowsAsync<InvalidOperationException>(() => AddAsync("a", "refused", "1"));
            Mentions.All(error.Message, "TransactionScope", "IMeshOutbox", "TransactionScopeOption.Suppress");
            using var suppressed = new TransactionScope(TransactionScopeOption.Suppress, TransactionScopeAsyncFlowOption.Enabled);
            await AddAsync("a", "sent", "1");
        }

        Assert.Equal("sent", await ShowAsync("a"));
    }

    [Theory]
    [InlineData(true, "before sent")]
    [InlineData(false, "before")]
    public async Task Send_InATransactionScopeInMemory_IsStoredAtTheCommit(bool completes, string expected)
    {
        await StartAsync();
        await AddAsync("a", "before", id: null);

        using (var scope = new TransactionScope(TransactionScopeAsyncFlowOption.Enabled))
        {
            await AddAsync("a", "sent", id: null);
            if (completes)
            {
                scope.Complete();
            }
        }

        Assert.Equal(expected, await ShowAsync("a"));
    }

    /// <summary>The sweep, a call and the wait for an idle cluster would each wake the receiver, and hide a missing notification.</summary>
    [Theory]
    [InlineData(TransactionScopeOption.Suppress)]
    [InlineData(TransactionScopeOption.Required)]
    public async Task Send_WithoutTheSweep_NotifiesTheReceiver(TransactionScopeOption option)
    {
        await StartAsync();
        _cluster.Nodes[0].Services.GetRequiredService<MailSweep>().Dispose();

        using (var scope = new TransactionScope(option, TransactionScopeAsyncFlowOption.Enabled))
        {
            await AddAsync("a", "sent", id: null);
            scope.Complete();
        }

        await _cluster.Settle();
        Assert.Equal("sent", await _cluster.Get<IJournal>("a").Show());
    }

    [Fact]
    public async Task Send_MailboxIsFull_IsOverloadedAndDoesNotRecordTheId()
    {
        await StartAsync(Sqlite);
        await SendToAbsentAsync(10_000, "fill");

        var error = await Assert.ThrowsAsync<MeshException>(() => SendToAbsentAsync(200, "more")); // a sample of the messages is checked

        Assert.Equal((Outcome.Rejected, Reason.Overloaded, "overloaded"), (error.Outcome, error.Reason, error.Code));
        Assert.NotNull(error.RetryAfter);
        Assert.Equal(1, (await _cluster.Nodes[0].ExternalStore!.Inbox.SummarizeAsync()).Count);
    }

    [Fact]
    public async Task Send_NodeWithoutStatefulServices_NeedsAlwaysOpen()
    {
        _cluster = await MeshTestCluster.StartAsync(1, _clock, mesh => mesh.AddService<IStateless, Stateless>(), new() { Hocon = Sqlite });
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => AddAsync("a", "1", "m1"));
        Mentions.All(error.Message, "mesh.state.always-open");
        await _cluster.DisposeAsync();

        var options = new MeshTestOptions { Hocon = $"{Sqlite}\nmesh.state.always-open = on" };
        _cluster = await MeshTestCluster.StartAsync(1, _clock, mesh => mesh.AddService<IStateless, Stateless>(), options);
        await AddAsync("a", "1", "m1");
        await _cluster.DisposeAsync();

        await StartAsync(Sqlite);
        await AddAsync("a", "duplicate", "m1");
        Assert.Equal("1", await ShowAsync("a"));
    }

    [Fact]
    public async Task Send_ReceiverUsesAnotherStore_IsRefused()
    {
        var isSender = false;
        void Configure(MeshBuilder mesh)
        {
            if (isSender)
            {
                mesh.Set("mesh.state.directory", Path.Combine(_directory.FullName, "other")).Set("mesh.state.always-open", "on");
            }
            else
            {
                mesh.Set("mesh.state.directory", _directory.FullName).AddService<IJournal, JournalService>().AddContext<Tenant>();
            }
        }

        _cluster = await MeshTestCluster.StartAsync(1, _clock, Configure, new() { Hocon = "mesh.state.store = sqlite" });
        isSender = true;
        var sender = (await _cluster.StartNode()).Services.GetRequiredService<IMesh>();

        var error = await Assert.ThrowsAsync<InvalidOperationException>(
            () => sender.SendAsync(messages => messages.To<IJournal>("a").Send(journal => journal.Add("1"))).AsTask());

        Mentions.All(error.Message, "journal", "another store");
    }

    [Fact]
    public async Task Metric_StoredAndDuplicateSends_AreCounted()
    {
        await StartAsync();
        var (factory, counts) = (_cluster.Nodes[0].Services.GetRequiredService<IMeterFactory>(), new List<string>());
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Name == "mesh.state.sends" && instrument.Meter.Scope == factory)
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((_, value, tags, _) => counts.Add($"{tags[0].Value} {tags[1].Value} {value}"));
        listener.Start();

        await AddAsync("a", "1", "m1");
        await AddAsync("a", "1", "m1");
        await AddAsync("a", "1", "m2");
        listener.RecordObservableInstruments();

        Assert.Equal(["journal stored 2", "journal duplicate 1", "journal failed 0"], counts);
    }

    private async Task StartAsync(string hocon = "", int nodes = 1) => _cluster = await MeshTestCluster.StartAsync(
        nodes,
        _clock,
        mesh => mesh.AddContext<Tenant>().AddTransientTopic<Typing>()
            .AddService<IJournal, JournalService>().AddService<IStateless, Stateless>().Set("mesh.services.stateless.state", "memory"),
        new() { Hocon = hocon });

    private Task AddAsync(string key, string line, string? id) =>
        _cluster.SendAsync(messages => messages.To<IJournal>(key).Send(journal => journal.Add(line)), new() { MessageId = id }).AsTask();

    private Task SendToAbsentAsync(int count, string id) => _cluster.SendAsync(
        messages =>
        {
            foreach (var number in Enumerable.Range(0, count))
            {
                messages.To<IAbsent>("a").Send(absent => absent.Add(number));
            }
        },
        new() { MessageId = id }).AsTask();

    private async Task AdvanceAsync(TimeSpan time)
    {
        _clock.Advance(time);
        await _cluster.Settle();
    }

    private async Task<string> ShowAsync(string key)
    {
        await _cluster.Settle();
        return await _cluster.Get<IJournal>(key).Show();
    }

    public sealed record Noted(string Line);

    public sealed record Typing(string Name);

    public sealed record Tenant(string Name);

    public sealed record Journal
    {
        public ImmutableList<string> Lines { get; init; } = [];
    }

    internal sealed class Stateless : IStateless
    {
        public ValueTask Ping() => default;
    }

    internal sealed class JournalService(IState<Journal> state, IMeshContext<Tenant> tenant, IMesh mesh) : IJournal
    {
        public ValueTask Add(string line)
        {
            state.Value = new() { Lines = state.Value.Lines.Add(tenant.TryGetValue(out var caller) ? $"{caller.Name}:{line}" : line) };
            return default;
        }

        public ValueTask Take(Noted noted) => Add(noted.Line);

        public async ValueTask<string> SendFromMethod() => (await Assert.ThrowsAsync<InvalidOperationException>(
            () => mesh.SendAsync(messages => messages.To<IJournal>("a").Send(journal => journal.Add("1"))).AsTask())).Message;

        public ValueTask<string> Show() => new(string.Join(' ', state.Value.Lines));
    }
}
