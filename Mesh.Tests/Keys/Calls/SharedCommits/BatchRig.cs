using System.Collections.Concurrent;
using System.Text;
using Mesh.Background;
using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Membership;
using Mesh.Services;
using Mesh.Storage;
using Mesh.Storage.Sqlite;
using Mesh.Telemetry;
using Mesh.Tests.Support;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Keys;

/// <summary>One wallet with a real queue, stored in an SQLite file. Time stands still until the test moves it.</summary>
internal sealed class BatchRig : IAsyncDisposable
{
    public const int MaxStateBytes = 2_000;

    private static readonly DurableKey Key = new("wallet", "a");

    private readonly string _directory = Directory.CreateTempSubdirectory("mesh-state-").FullName;
    private readonly TestKeys _store;
    private StateStore _open = null!;
    private long _lastId;

    private BatchRig(Safeguards safeguards, SharedCommits setting)
    {
        Database = new(new SqliteDatabase(_directory));
        var node = new NodeContext("node1", Clock, NullLogger.Instance, safeguards);
        _store = new(new SqliteStoreProvider("a file"), node, new(MaxPayloadBytes: 10_000), () => MeshView.Empty);
        var definition = TestOptions.Of().ServiceDefaults with
        {
            Name = Key.Service,
            Type = typeof(KeyedActor),
            Affinity = Affinity.Preferred,
            SharedCommits = setting,
        };
        var waitLimit = new QueueWaitLimit(definition.MaxQueueWait!.Value, Clock);
        Host = new(definition, 10_000, Clock, new(Clock, TimeSpan.FromMinutes(1)), waitLimit) { Safeguards = safeguards, IsTyped = true };
        Activation = Host.Activations[Key.Key] = Host.NewActivation(Key.Key);
    }

    public FakeTimeProvider Clock { get; } = new();

    public BreakableDatabase Database { get; }

    public KeyedHost Host { get; }

    public Activation Activation { get; }

    /// <summary>The method <c>first</c> waits here, so that other calls can queue behind it.</summary>
    public Stop First { get; private set; } = new();

    /// <summary>The method <c>slow</c> waits here.</summary>
    public Stop Slow { get; } = new();

    /// <summary>The balances that the method <c>export</c> has exposed outside the key.</summary>
    public ConcurrentQueue<int> Exported { get; } = [];

    /// <summary>Runs at the start of the method <c>first</c>.</summary>
    public Action? OnFirst { get; set; }

    /// <summary>The commits since the key was activated.</summary>
    public int Commits => Database.Commits - 1;

    /// <summary>Starts a wallet with 100 cents.</summary>
    public static async Task<BatchRig> StartAsync(Safeguards? safeguards = null, SharedCommits setting = SharedCommits.On)
    {
        var rig = new BatchRig(safeguards ?? Safeguards.All, setting);
        rig._open = await StateStore.OpenAsync(rig.Database, new StoreOptions { MaxStateBytes = MaxStateBytes }, default);
        rig._store.Connection.Use(rig._open);
        var service = ServiceClass.Read(BuiltInFeatures.All, typeof(IWallet), typeof(WalletService)).Class!;
        var provider = new ServiceCollection().AddCallServices().AddSingleton(rig).BuildServiceProvider();
        var typed = TestServices.Create(service, provider, 10_000, rig.Clock);
        rig.Activation.Handler = rig._store.Handlers.Create<Wallet>(typed, true, rig.Activation, new(rig.Host, rig.Activation));
        Assert.Equal("100", await rig.Call("add 100"));
        return rig;
    }

    /// <summary>Sends a call such as <c>add 5</c>. Returns the result, or the outcome and the reason.</summary>
    /// <param name="call">The method and its argument. <c>#x</c> adds a caller's request ID, <c>!</c> removes the ID, and <c>@150</c> sets
    /// a deadline in milliseconds.</param>
    public Task<string> Call(string call)
    {
        var words = call.Split(' ');
        var number = words.Skip(1).FirstOrDefault(word => char.IsAsciiDigit(word[0]));
        var callersId = words.FirstOrDefault(word => word[0] == '#');
        var milliseconds = words.FirstOrDefault(word => word[0] == '@') is { } text ? int.Parse(text[1..], provider: null) : 30_000;
        var payload = TypedCall.ToPayload(words[0], Encoding.UTF8.GetBytes(number is null ? "" : $$"""{"number":{{number}}}"""));
        var sink = new TextSink();
        Host.Accept(new IncomingRequest(0, sink, Key.Service, Key.Key, payload, Host.Now + TimeSpan.FromMilliseconds(milliseconds))
        {
            RequestId = words.Contains("!") ? null : callersId ?? $"node1 {Interlocked.Increment(ref _lastId)}",
            MayHaveRun = callersId is not null,
            Metadata = RequestMetadata.Create(RunningCall.CurrentChain),
        });
        return sink.Text.WaitAsync(TimeSpan.FromMinutes(1));
    }

    /// <summary>
    /// Starts <c>first</c>, which adds one cent, and queues calls behind it. No call continues until <see cref="First"/> is released.
    /// </summary>
    public async Task<Task<string>[]> QueueAsync(params string[] calls)
    {
        First = new();
        var first = Call("first");
        await First.Reached;
        return [first, .. calls.Select(Call)];
    }

    /// <summary>Runs <c>first</c> with calls behind it, and returns all answers.</summary>
    public async Task<string[]> RunAsync(params string[] calls)
    {
        var answers = await QueueAsync(calls);
        First.Release();
        return await Task.WhenAll(answers);
    }

    /// <summary>Claims the key as another node would, so that the next commit fails.</summary>
    public Task StealAsync() => _open.ClaimAsync(Key, default);

    /// <summary>Stops the next transaction before it reaches the database.</summary>
    public Stop StopDatabase()
    {
        var stop = new Stop();
        Database.Before = stop.WaitAsync;
        return stop;
    }

    public async Task<string[]> ReadMailboxAsync(string key) =>
        [.. (await _open.TakeAsync(new(Key with { Key = key }, MailboxBatch.FirstLimit), default))
            .Select(message => Encoding.UTF8.GetString(message.Body))];

    public async ValueTask DisposeAsync()
    {
        Database.Mend();
        await _open.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    /// <summary>A point at which code waits for the test.</summary>
    internal sealed class Stop
    {
        private readonly TaskCompletionSource _reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Reached => _reached.Task.WaitAsync(TimeSpan.FromMinutes(1));

        public Task WaitAsync()
        {
            _reached.TrySetResult();
            return _released.Task;
        }

        public void Release() => _released.TrySetResult();
    }

    private sealed class TextSink : IReplySink
    {
        private readonly TaskCompletionSource<string> _text = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<string> Text => _text.Task;

        public void Reply(ulong id, in AttemptReply answer) => _text.SetResult(
            answer.Outcome == Outcome.Replied ? Encoding.UTF8.GetString(answer.Payload.Span) : $"{answer.Outcome} {answer.Reason}");
    }
}

public sealed record Wallet
{
    public int Cents { get; init; }

    public string Note { get; init; } = "";
}

/// <summary>Unless stated otherwise, a method returns the balance.</summary>
[MeshService("wallet")]
public interface IWallet
{
    ValueTask<int> First();

    ValueTask<int> Add(int number);

    ValueTask<int> Take(int number);

    ValueTask<int> Fail();

    ValueTask<int> Look();

    /// <summary>Adds one cent, and a note of that many bytes.</summary>
    ValueTask<int> Note(int number);

    /// <summary>Adds one cent after the test has released it, and returns the sum of the collection.</summary>
    ValueTask<int> Slow();

    /// <summary>Waits as a call through <see cref="IMesh"/> does, and lets the balance leave the key.</summary>
    ValueTask<int> Export();

    /// <summary>Sends a message to the key <c>b</c>.</summary>
    ValueTask<int> Send(int number);

    /// <summary>Adds an entry to the collection, and returns the sum of the collection.</summary>
    ValueTask<int> Enter(int number);

    /// <summary>Adds one cent, and returns how often this method has used the current live object.</summary>
    ValueTask<int> Tally();

    [ReadOnly]
    ValueTask<int> Show();
}

internal sealed class WalletTally
{
    public int Count { get; set; }
}

internal sealed class WalletService(
    IState<Wallet> state, IMessages messages, IStateMap<int, int> entries, ILocal<WalletTally> tally, BatchRig rig) : IWallet
{
    public async ValueTask<int> First()
    {
        rig.OnFirst?.Invoke();
        await rig.First.WaitAsync();
        return await Add(1);
    }

    public ValueTask<int> Add(int number)
    {
        state.Value = state.Value with { Cents = state.Value.Cents + number };
        return Look();
    }

    public async ValueTask<int> Take(int number) =>
        await Add(-number) is >= 0 and var left ? left : throw MeshException.Refused("insufficient-funds", "The wallet has too few cents.");

    public async ValueTask<int> Fail()
    {
        await Send(await Add(1_000));
        throw new TimeoutException("as asked");
    }

    public ValueTask<int> Look() => new(state.Value.Cents);

    public ValueTask<int> Note(int number)
    {
        state.Value = state.Value with { Note = new('x', number) };
        return Add(1);
    }

    public async ValueTask<int> Slow()
    {
        await rig.Slow.WaitAsync();
        await Add(1);
        return await entries.Values().SumAsync();
    }

    public async ValueTask<int> Export()
    {
        await RunningCall.BeforeLeavingAsync();
        rig.Exported.Enqueue(state.Value.Cents);
        return await Look();
    }

    public ValueTask<int> Send(int number)
    {
        messages.To<IWallet>("b").Send(wallet => wallet.Add(number));
        return Look();
    }

    public ValueTask<int> Enter(int number)
    {
        entries.Set(number, number);
        return entries.Values().SumAsync();
    }

    public async ValueTask<int> Tally()
    {
        await Add(1);
        return ++tally.GetOrCreate(() => new()).Count;
    }

    public ValueTask<int> Show() => Look();
}
